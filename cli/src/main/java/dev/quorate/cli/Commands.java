package dev.quorate.cli;

import dev.quorate.cli.backup.BackupCommand;
import dev.quorate.cli.backup.BackupsCommand;
import dev.quorate.cli.backup.InspectCommand;
import dev.quorate.cli.backup.PluginRestoreCommand;
import dev.quorate.cli.backup.PruneCommand;
import dev.quorate.cli.backup.RestoreCommand;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.console.UiCommand;
import dev.quorate.cli.kube.AuthorizeRecoveryCommand;
import dev.quorate.cli.kube.EnsembleStatusCommand;
import dev.quorate.cli.kube.ReplaceCommand;
import dev.quorate.cli.kube.RestartCommand;
import dev.quorate.cli.kube.RolloutCommand;
import dev.quorate.cli.migrate.ExportCommand;
import dev.quorate.cli.migrate.ImportCommand;
import dev.quorate.cli.migrate.kube.BridgeCommand;
import dev.quorate.cli.migrate.kube.MigrateStatefulSetCommand;
import dev.quorate.cli.migrate.live.MigrateCommand;
import dev.quorate.cli.operate.ChangeMembersCommand;
import dev.quorate.cli.operate.HandOverCommand;
import dev.quorate.cli.operate.LevelCommand;
import dev.quorate.cli.operate.MembersCommand;
import dev.quorate.cli.operate.RaiseLevelCommand;
import dev.quorate.cli.operate.RebalanceCommand;
import dev.quorate.cli.operate.RecoverCommand;
import dev.quorate.cli.operate.SlowCommand;
import dev.quorate.cli.operate.StatusCommand;
import dev.quorate.cli.operate.TenantCommand;
import dev.quorate.cli.operate.TopCommand;
import dev.quorate.cli.plan.PlanCommand;
import dev.quorate.cli.report.ReportCommand;
import dev.quorate.cli.znode.AclCommand;
import dev.quorate.cli.znode.CreateCommand;
import dev.quorate.cli.znode.DeleteCommand;
import dev.quorate.cli.znode.DiskUsageCommand;
import dev.quorate.cli.znode.GetCommand;
import dev.quorate.cli.znode.ListCommand;
import dev.quorate.cli.znode.QuotaCommand;
import dev.quorate.cli.znode.SetCommand;
import dev.quorate.cli.znode.StatCommand;
import dev.quorate.cli.znode.TreeCommand;
import dev.quorate.cli.znode.WatchCommand;
import java.util.List;

/** The commands of {@code quorate} and of {@code kubectl quorate}, in the groups and the order of the help. */
final class Commands {
    record Group(String title, List<CliCommand> commands) {}

    private Commands() {}

    /** Returns the commands of {@code quorate}. */
    static List<Group> standalone() {
        return List.of(
                znodes(),
                diagnosis(new StatusCommand()),
                group(
                        "Administration",
                        new ChangeMembersCommand(),
                        new HandOverCommand(),
                        new RebalanceCommand(),
                        new TenantCommand(),
                        new RaiseLevelCommand(),
                        new RecoverCommand()),
                group(
                        "Backups",
                        new BackupCommand(),
                        new BackupsCommand(),
                        new PruneCommand(),
                        new RestoreCommand(),
                        new InspectCommand()),
                group(
                        "Migration",
                        new MigrateCommand(),
                        new BridgeCommand(),
                        new ImportCommand(),
                        new ExportCommand()));
    }

    /** Returns the commands of {@code kubectl quorate}. */
    static List<Group> plugin() {
        return List.of(
                znodes(),
                diagnosis(new EnsembleStatusCommand()),
                group(
                        "Administration",
                        new MembersCommand(),
                        new HandOverCommand(),
                        new RebalanceCommand(),
                        new TenantCommand(),
                        new LevelCommand(),
                        new PlanCommand(),
                        new RestartCommand(),
                        new RolloutCommand(),
                        new ReplaceCommand(),
                        new AuthorizeRecoveryCommand()),
                group("Backups", new BackupCommand(), new PluginRestoreCommand(), new InspectCommand()),
                group("Migration", new ExportCommand(), new MigrateStatefulSetCommand()));
    }

    private static Group znodes() {
        return group(
                "Znodes",
                new ListCommand(),
                new TreeCommand(),
                new GetCommand(),
                new SetCommand(),
                new CreateCommand(),
                new DeleteCommand(),
                new StatCommand(),
                new AclCommand(),
                new QuotaCommand(),
                new WatchCommand(),
                new DiskUsageCommand());
    }

    private static Group diagnosis(CliCommand status) {
        return group("Diagnosis", status, new TopCommand(), new SlowCommand(), new UiCommand(), new ReportCommand());
    }

    private static Group group(String title, CliCommand... commands) {
        return new Group(title, List.of(commands));
    }
}
