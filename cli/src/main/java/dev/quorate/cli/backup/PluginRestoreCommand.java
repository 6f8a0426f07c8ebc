package dev.quorate.cli.backup;

import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.InPlugin;
import dev.quorate.cli.kube.EnsembleRestore;
import dev.quorate.cli.kube.KubeTarget;
import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kubectl quorate restore}: has the operator replace all data with a backup, or copies a subtree itself. */
@Command(name = "restore")
@InPlugin(
        description = "Replace the Ensemble's data with a backup, or copy a subtree of one into it.",
        without = {
            "--config",
            "--data-dir",
            "--data-log-dir",
            "--member",
            "--id",
            "--cluster-id",
            "--member-memory",
            "--level",
            "--after-zxid",
            "--if-absent",
            "--tenant-credentials"
        },
        optional = "BACKUP",
        examples = {
            "kubectl quorate restore zk --latest",
            "kubectl quorate restore zk --backup before-upgrade",
            "kubectl quorate restore zk before.qbk --path /app"
        })
@Connects(Connects.Port.CLIENT)
public final class PluginRestoreCommand extends RestoreCommand {
    @Mixin
    private EnsembleRestore whole = new EnsembleRestore();

    @Override
    Result execute() throws IOException, InterruptedException {
        if (whole.given() == 0 && !whole.hasWait() && namesSubtree()) {
            return super.execute();
        }
        if (whole.given() != 1 || hasSubtreeArguments()) {
            throw CliException.usage("Use either one of --latest, --backup and --file, which replace all data from the"
                    + " Ensemble's backup destination and take --wait, or BACKUP with --path, which copies a subtree");
        }
        EnsembleRestore.Outcome outcome = whole.run((KubeTarget) target(), terminal(), confirm);
        return new Result(
                outcome.request(),
                outcome.served()
                        ? "Restored " + outcome.request().fromBackup().file() + ". The restored members serve"
                        : "Requested the restore. Follow it with '" + target().commandLine("status") + " --watch'");
    }
}
