package dev.quorate.cli;

import dev.quorate.cli.backup.BackupCommand;
import dev.quorate.cli.backup.BackupsCommand;
import dev.quorate.cli.backup.InspectCommand;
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
import java.util.ArrayList;
import java.util.List;

/** The commands of {@code quorate} and of {@code kubectl quorate}, in the order of the help. */
final class Commands {
    private Commands() {}

    /** Returns the commands of {@code quorate}. */
    static List<CliCommand> standalone() {
        var commands = new ArrayList<>(znodeCommands());
        commands.add(new StatusCommand());
        commands.add(new TopCommand());
        commands.add(new SlowCommand());
        commands.add(new UiCommand());
        commands.add(new ChangeMembersCommand());
        commands.add(new HandOverCommand());
        commands.add(new RebalanceCommand());
        commands.add(new TenantCommand());
        commands.add(new RaiseLevelCommand());
        commands.add(new RecoverCommand());
        commands.add(new BackupCommand());
        commands.add(new BackupsCommand());
        commands.add(new PruneCommand());
        commands.add(new RestoreCommand());
        commands.add(new InspectCommand());
        commands.add(new MigrateCommand());
        commands.add(new BridgeCommand());
        commands.add(new ImportCommand());
        commands.add(new ExportCommand());
        return commands;
    }

    /** Returns the commands of {@code kubectl quorate}. */
    static List<CliCommand> plugin() {
        var commands = new ArrayList<>(znodeCommands());
        commands.add(new EnsembleStatusCommand());
        commands.add(new TopCommand());
        commands.add(new SlowCommand());
        commands.add(new UiCommand());
        commands.add(new MembersCommand());
        commands.add(new HandOverCommand());
        commands.add(new RebalanceCommand());
        commands.add(new TenantCommand());
        commands.add(new LevelCommand());
        commands.add(new RestartCommand());
        commands.add(new RolloutCommand());
        commands.add(new ReplaceCommand());
        commands.add(new AuthorizeRecoveryCommand());
        commands.add(new BackupCommand());
        commands.add(new RestoreCommand());
        commands.add(new InspectCommand());
        commands.add(new ExportCommand());
        commands.add(new MigrateStatefulSetCommand());
        return commands;
    }

    private static List<CliCommand> znodeCommands() {
        return List.of(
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
}
