package dev.quorate.cli.znode;

import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.SignalNote;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Lists a subtree, so that the user can confirm it, and then deletes it from the bottom up. This is not atomic. */
public final class SubtreeDelete {
    /** The server refuses to delete these, but only after everything below them is gone. */
    private static final Set<String> PERMANENT = Set.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config");

    private final ZooKeeper zooKeeper;
    private final Feedback feedback;
    private final List<LinkedPath> paths = new ArrayList<>();
    private long dataBytes;
    private long ephemerals;
    private long newestCzxid;
    private final AtomicLong deleted = new AtomicLong();
    private @Nullable KeeperException failure;

    private SubtreeDelete(ZooKeeper zooKeeper, Feedback feedback) {
        this.zooKeeper = zooKeeper;
        this.feedback = feedback;
    }

    public static void requireDeletable(String path) {
        if (PERMANENT.contains(path)) {
            throw CliException.usage(path + " cannot be deleted");
        }
    }

    /** Reads the subtree. It fails if the session may not read a part of it. */
    public static SubtreeDelete list(ZooKeeper zooKeeper, Feedback feedback, String top)
            throws KeeperException, InterruptedException {
        requireDeletable(top);
        var subtree = new SubtreeDelete(zooKeeper, feedback);
        var walk = new TreeWalk(zooKeeper, feedback);
        walk.run(top, TreeWalk.ALL_LEVELS, subtree::add);
        walk.requireComplete("nothing was deleted");
        return subtree;
    }

    private void add(TreeWalk.Visit visit) {
        Stat stat = Objects.requireNonNullElseGet(visit.stat(), Stat::new);
        paths.add(visit.znode());
        dataBytes += stat.getDataLength();
        ephemerals += stat.getEphemeralOwner() == 0 ? 0 : 1;
        newestCzxid = Math.max(newestCzxid, stat.getCzxid());
    }

    /** Returns the paths, each after its parent. */
    public List<String> paths() {
        return LinkedPath.texts(paths);
    }

    public long dataBytes() {
        return dataBytes;
    }

    public long ephemerals() {
        return ephemerals;
    }

    /** Returns the zxid that created the youngest znode. */
    public long newestCzxid() {
        return newestCzxid;
    }

    /** Deletes the listed znodes, and returns how many of them still existed. */
    public long run() throws KeeperException, InterruptedException {
        // The server applies a session's requests in order, so a parent need not wait for its children's responses.
        var pipeline = new Pipeline();
        int unsent = paths.size();
        try (var progress = feedback.progress("Deleting znodes", paths.size(), Progress.Unit.ITEMS);
                var note = new SignalNote(feedback, () -> "Stopped after deleting at least " + tally())) {
            while (unsent > 0 && failure == null && !feedback.isStopRequested()) {
                String next = paths.get(--unsent).toString();
                pipeline.send(done -> zooKeeper.delete(
                        next, -1, (code, same, context) -> done.accept(() -> onDeleted(code, next)), null));
                progress.advance(1);
            }
            pipeline.finish();
        } catch (KeeperException unanswered) {
            failure = unanswered;
        }
        if (failure != null) {
            CliException cause = ZooKeeperErrors.explainWrite(failure);
            throw new CliException(
                    cause.exitCode(),
                    "Stopped after " + tally() + ": "
                            + (failure.code() == KeeperException.Code.NOTEMPTY
                                    ? "another client has created a child of " + failure.getPath()
                                    : cause.getMessage()),
                    failure);
        }
        if (unsent > 0) {
            throw new CliException(ExitCode.FAILED, "Stopped after deleting " + tally());
        }
        return deleted.get();
    }

    private String tally() {
        return deleted + " of " + Units.count(paths.size(), "znode");
    }

    private void onDeleted(int resultCode, String znode) {
        try {
            if (!Pipeline.isGone(resultCode)) {
                Pipeline.check(resultCode, znode);
                deleted.incrementAndGet();
            }
        } catch (KeeperException e) {
            failure = failure == null ? e : failure;
        }
    }
}
