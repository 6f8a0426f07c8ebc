package dev.quorate.cli.znode;

import dev.quorate.cli.connect.MultiReadClient;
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
import java.util.function.IntConsumer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Lists a subtree, so that the user can confirm it, and then deletes it from the bottom up. This is not atomic. */
public final class SubtreeDelete {
    /** The server refuses to delete these, but only after everything below them is gone. */
    private static final Set<String> PERMANENT = Set.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config");

    /** A delete in a multi has a header, the length of its path, and a version. */
    private static final int BYTES_PER_DELETE = 9 + 4 + 4;

    private final ZooKeeper zooKeeper;
    private final Feedback feedback;
    private final List<LinkedPath> paths = new ArrayList<>();
    private final DeleteRehearsal rehearsal;
    private long dataBytes;
    private long ephemerals;
    private long newestCzxid;
    private final AtomicLong deleted = new AtomicLong();
    private @Nullable KeeperException failure;

    /** The listed znodes that another client has deleted. */
    private long gone;

    private SubtreeDelete(ZooKeeper zooKeeper, Feedback feedback) {
        this.zooKeeper = zooKeeper;
        this.feedback = feedback;
        this.rehearsal = new DeleteRehearsal(zooKeeper);
    }

    public static void requireDeletable(String path) {
        if (PERMANENT.contains(path)) {
            throw CliException.usage(path + " cannot be deleted");
        }
    }

    /** Reads the subtree. It fails if the session may not read or delete a part of it. */
    public static SubtreeDelete list(ZooKeeper zooKeeper, Feedback feedback, String top)
            throws KeeperException, InterruptedException {
        requireDeletable(top);
        var subtree = new SubtreeDelete(zooKeeper, feedback);
        var walk = new TreeWalk(zooKeeper, feedback);
        walk.run(top, TreeWalk.ALL_LEVELS, subtree::add);
        walk.requireComplete("nothing was deleted");
        subtree.rehearsal.run(top);
        return subtree;
    }

    private void add(TreeWalk.Visit visit) {
        Stat stat = Objects.requireNonNullElseGet(visit.stat(), Stat::new);
        paths.add(visit.znode());
        rehearsal.add(visit.znode(), stat.getNumChildren() == 0);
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
        var writes = BatchedWrites.of(zooKeeper);
        try (var progress = feedback.progress("Deleting znodes", paths.size(), Progress.Unit.ITEMS);
                var note = new SignalNote(feedback, () -> "Stopped after deleting at least " + tally())) {
            for (int i = paths.size() - 1; i >= 0 && failure == null; i--) {
                if (feedback.isStopRequested()) {
                    writes.stop();
                    break;
                }
                writes.add(new Delete(paths.get(i).toString(), writes, progress));
            }
            writes.finish();
        } catch (KeeperException unanswered) {
            failure = unanswered;
        }
        if (failure != null) {
            if (failure.code() == KeeperException.Code.NOAUTH) {
                failure = rehearsal.blame(failure);
            }
            CliException cause = ZooKeeperErrors.explainWrite(failure);
            String bound = cause.exitCode() == ExitCode.OUTCOME_UNKNOWN ? "at least " : "";
            throw new CliException(
                    cause.exitCode(),
                    "Stopped after " + bound + tally() + ": "
                            + (failure.code() == KeeperException.Code.NOTEMPTY
                                    ? "another client has created a child of " + failure.getPath()
                                    : cause.getMessage()),
                    failure);
        }
        if (deleted.get() + gone < paths.size()) {
            throw new CliException(ExitCode.FAILED, "Stopped after deleting " + tally());
        }
        return deleted.get();
    }

    private String tally() {
        return deleted + " of " + Units.count(paths.size(), "znode");
    }

    private final class Delete implements BatchedWrites.Write {
        private final String path;
        private final BatchedWrites writes;
        private final Progress progress;
        private final List<Op> ops;
        private final int bytes;

        Delete(String path, BatchedWrites writes, Progress progress) {
            this.path = path;
            this.writes = writes;
            this.progress = progress;
            this.ops = List.of(Op.delete(path, -1));
            this.bytes = BYTES_PER_DELETE + MultiReadClient.requestBytes(zooKeeper, path);
        }

        @Override
        public List<Op> ops() {
            return ops;
        }

        @Override
        public int bytes() {
            return bytes;
        }

        @Override
        public void sendAlone(IntConsumer done) {
            zooKeeper.delete(path, -1, (code, same, context) -> done.accept(code), null);
        }

        @Override
        public void onResult(int code) {
            if (code == KeeperException.Code.OK.intValue()) {
                deleted.incrementAndGet();
            } else if (Pipeline.isGone(code)) {
                gone++;
            } else if (failure == null) {
                failure = KeeperException.create(KeeperException.Code.get(code), path);
                writes.stop();
            }
            progress.advance(1);
        }
    }
}
