package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate delete}: deletes a znode, or a subtree from the bottom up. */
@Command(
        name = "delete",
        description = {
            "Delete a znode or a subtree.",
            "A subtree is listed and checked against its ACLs first, and then deleted from the bottom up, which is not"
                    + " atomic."
        })
@Connects(Connects.Port.CLIENT)
@Examples({"quorate delete /app/lock", "quorate delete /app/old --recursive --yes"})
public final class DeleteCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "PATH", converter = ZnodePath.class, description = "The znode.")
    private String path = "";

    @Option(
            names = {"-r", "--recursive"},
            description = "Also delete everything below the znode.")
    private boolean recursive;

    @Option(names = "--if-version", paramLabel = "N", description = "Fail unless the data has this version.")
    private int version = -1;

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    record Result(String path, long deleted) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        SubtreeDelete.requireDeletable(path);
        if (recursive && version != -1) {
            throw CliException.usage("--if-version cannot be combined with --recursive");
        }
        ZooKeeper zooKeeper = target().zooKeeper();
        long deleted = 1;
        if (recursive) {
            var subtree = SubtreeDelete.list(zooKeeper, terminal(), path);
            confirm.require(
                    terminal(),
                    "Delete " + path + " and " + Units.count(subtree.paths().size() - 1L, "znode") + " below it?");
            deleted = subtree.run();
        } else {
            confirm.require(terminal(), "Delete " + path + "?");
            try {
                zooKeeper.delete(path, version);
            } catch (KeeperException e) {
                throw ZooKeeperErrors.explainWrite(e);
            }
        }
        output.print(terminal(), new Result(path, deleted), "Deleted " + Units.count(deleted, "znode"));
    }
}
