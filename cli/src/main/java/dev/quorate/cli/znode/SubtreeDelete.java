package dev.quorate.cli.znode;

import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.SignalNote;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Lists a subtree, so that the user can confirm it, and then deletes it from the bottom up. This is not atomic. */
public final class SubtreeDelete {
    /** The server refuses to delete these, but only after everything below them is gone. */
    private static final Set<String> PERMANENT = Set.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config");

    /** A member applies a multi in one step, during which other clients wait. */
    private static final int BATCH_ZNODES = 100;

    /** Far below the default {@code jute.maxbuffer}, which a client cannot ask for. */
    private static final int BATCH_BYTES = 32 << 10;

    /** Another client's write can queue behind these. */
    private static final int BATCHES_IN_FLIGHT = 8;

    /** A delete in a multi has a header, the length of its path, and a version. */
    private static final int BYTES_PER_DELETE = 9 + 4 + 4;

    private final ZooKeeper zooKeeper;
    private final Feedback feedback;
    private final List<LinkedPath> paths = new ArrayList<>();
    private long dataBytes;
    private long ephemerals;
    private long newestCzxid;
    private final AtomicLong deleted = new AtomicLong();
    private @Nullable KeeperException failure;

    /** The znodes at the start of {@link #paths} for which no request was sent. */
    private int unsent;

    /** The znodes of the multis that the server has refused, each before its parent. */
    private final Deque<String> refused = new ArrayDeque<>();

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
        unsent = paths.size();
        try (var progress = feedback.progress("Deleting znodes", paths.size(), Progress.Unit.ITEMS);
                var note = new SignalNote(feedback, () -> "Stopped after deleting at least " + tally())) {
            while (unsent > 0 && mayContinue()) {
                deleteInBatches(pipeline, progress);
                deleteRefusedSingly(pipeline);
            }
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
        if (unsent > 0 || !refused.isEmpty()) {
            throw new CliException(ExitCode.FAILED, "Stopped after deleting " + tally());
        }
        return deleted.get();
    }

    private boolean mayContinue() {
        return failure == null && !feedback.isStopRequested();
    }

    /** Stops at a refused multi, because the parents of its znodes cannot be deleted before them. */
    private void deleteInBatches(Pipeline pipeline, Progress progress) throws KeeperException, InterruptedException {
        while (unsent > 0 && refused.isEmpty() && mayContinue()) {
            List<Op> batch = nextBatch();
            pipeline.send(done -> zooKeeper.multi(
                    batch, (code, path, context, results) -> done.accept(() -> onBatch(code, batch)), null));
            progress.advance(batch.size());
            if (pipeline.inFlight() == BATCHES_IN_FLIGHT) {
                pipeline.handleNext();
            }
        }
        pipeline.finish();
    }

    private List<Op> nextBatch() {
        var batch = new ArrayList<Op>();
        int bytes = 0;
        while (unsent > 0 && batch.size() < BATCH_ZNODES) {
            String path = paths.get(unsent - 1).toString();
            bytes += BYTES_PER_DELETE + MultiReadClient.requestBytes(zooKeeper, path);
            if (bytes > BATCH_BYTES && !batch.isEmpty()) {
                break;
            }
            batch.add(Op.delete(path, -1));
            unsent--;
        }
        return batch;
    }

    private void onBatch(int resultCode, List<Op> batch) {
        try {
            Pipeline.check(resultCode, batch.getFirst().getPath());
            deleted.addAndGet(batch.size());
        } catch (KeeperException e) {
            if (ZooKeeperErrors.explainWrite(e).exitCode() == ExitCode.OUTCOME_UNKNOWN) {
                failure = failure == null ? e : failure;
            } else {
                batch.forEach(delete -> refused.add(delete.getPath()));
            }
        }
    }

    /** A multi fails as a whole, even if one of its znodes is merely gone. */
    private void deleteRefusedSingly(Pipeline pipeline) throws KeeperException, InterruptedException {
        while (!refused.isEmpty() && mayContinue()) {
            String next = refused.remove();
            pipeline.send(done -> zooKeeper.delete(
                    next, -1, (code, same, context) -> done.accept(() -> onDeleted(code, next)), null));
        }
        pipeline.finish();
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
