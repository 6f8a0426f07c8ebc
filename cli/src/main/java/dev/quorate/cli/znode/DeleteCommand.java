package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayList;
import java.util.Set;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate delete}: deletes a znode, or a subtree from the bottom up. */
@Command(
        name = "delete",
        description = {
            "Delete a znode or a subtree.",
            "A subtree is listed first and then deleted from the bottom up, which is not atomic."
        })
@Connects(Connects.Port.CLIENT)
@Examples({"quorate delete /app/lock", "quorate delete /app/old --recursive --yes"})
public final class DeleteCommand extends CliCommand {
    /** The server refuses to delete these, but only after everything below them is gone. */
    private static final Set<String> PERMANENT = Set.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config");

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

    private long deleted;
    private @Nullable KeeperException failure;

    record Result(String path, long deleted) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        if (PERMANENT.contains(path)) {
            throw CliException.usage(path + " cannot be deleted");
        }
        if (recursive && version != -1) {
            throw CliException.usage("--if-version cannot be combined with --recursive");
        }
        ZooKeeper zooKeeper = target().zooKeeper();
        if (recursive) {
            deleteSubtree(zooKeeper);
        } else {
            confirm.require(terminal(), "Delete " + path + "?");
            try {
                zooKeeper.delete(path, version);
                deleted = 1;
            } catch (KeeperException e) {
                throw ZooKeeperErrors.explainWrite(e);
            }
        }
        output.print(terminal(), new Result(path, deleted), "Deleted " + Units.count(deleted, "znode"));
    }

    private void deleteSubtree(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        var paths = new ArrayList<String>();
        var walk = new TreeWalk(zooKeeper, terminal());
        walk.run(path, TreeWalk.ALL_LEVELS, visit -> paths.add(visit.path()));
        walk.requireComplete("nothing was deleted");
        confirm.require(
                terminal(), "Delete " + path + " and " + Units.count(paths.size() - 1L, "znode") + " below it?");

        // The server applies a session's requests in order, so a parent need not wait for its children's responses.
        var pipeline = new Pipeline();
        try (var progress = terminal().progress("Deleting znodes", paths.size(), Progress.Unit.ITEMS)) {
            for (int i = paths.size() - 1; i >= 0 && failure == null; i--) {
                String next = paths.get(i);
                pipeline.send(done -> zooKeeper.delete(
                        next, -1, (code, same, context) -> done.accept(() -> onDeleted(code, next)), null));
                progress.advance(1);
            }
            pipeline.finish();
        }
        if (failure != null) {
            CliException cause = ZooKeeperErrors.explainWrite(failure);
            throw new CliException(
                    cause.exitCode(),
                    "Stopped after " + deleted + " of " + Units.count(paths.size(), "znode") + ": "
                            + (failure.code() == KeeperException.Code.NOTEMPTY
                                    ? "another client has created a child of " + failure.getPath()
                                    : cause.getMessage()),
                    failure);
        }
    }

    private void onDeleted(int resultCode, String znode) {
        try {
            if (!Pipeline.isGone(resultCode)) {
                Pipeline.check(resultCode, znode);
                deleted++;
            }
        } catch (KeeperException e) {
            failure = failure == null ? e : failure;
        }
    }
}
