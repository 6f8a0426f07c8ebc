package dev.quorate.cli.znode;

import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Sends many writes in pipelined multis. The writes of a refused multi are sent again one by one, so each gets the result
 * that it would get alone. A write may depend on earlier ones. Results are handled on the caller's thread.
 */
public final class BatchedWrites {
    /** A member applies a multi in one step, during which other clients wait. */
    public static final int BATCH_OPS = 100;

    /** A rehearsed multi fires no watches. */
    private static final int REHEARSED_OPS = 4 * BATCH_OPS;

    /** Far below the usual {@code jute.maxbuffer}. A larger write goes alone. */
    public static final int BATCH_BYTES = 32 << 10;

    /** No znode has this version. */
    public static final int WRONG_VERSION = -2;

    /** Any usable {@code jute.maxbuffer} admits a batch of this size. It also covers the overhead of a full one. */
    private static final int SMALL_BYTES = 1 << 10;

    private static final int WINDOW_BYTES = 4 << 20;

    /** Limits the window to eight full batches, because the write of another client can queue behind them. */
    private static final int MIN_WINDOW_BYTES_PER_OP = WINDOW_BYTES / (8 * BATCH_OPS);

    private final ZooKeeper zooKeeper;
    private final boolean rehearsal;
    private final Pipeline pipeline = new Pipeline();
    private List<Write> unsent = new ArrayList<>();
    private List<Write> toRepeat = new ArrayList<>();
    private int unsentOps;
    private int unsentBytes;
    private long bytesInFlight;
    private boolean stopped;
    private boolean hasAsked;

    /** Operations that take effect together. */
    public interface Write {
        List<Op> ops();

        /** Returns an upper bound on their size in a request. */
        int bytes();

        /** Starts a request for only this write. Its result code goes to {@code done}. */
        void sendAlone(IntConsumer done);

        /** It must not add writes to the same instance. */
        void onResult(int code) throws KeeperException, InterruptedException;
    }

    private BatchedWrites(ZooKeeper zooKeeper, boolean rehearsal) {
        this.zooKeeper = zooKeeper;
        this.rehearsal = rehearsal;
    }

    public static BatchedWrites of(ZooKeeper zooKeeper) {
        return new BatchedWrites(zooKeeper, false);
    }

    /** Ends each multi with a check that fails, and reports OK if nothing else does. A write that is sent alone must fail by itself. */
    public static BatchedWrites rehearsing(ZooKeeper zooKeeper) {
        return new BatchedWrites(zooKeeper, true);
    }

    /** Adds a write, and may handle the results of earlier ones. */
    public void add(Write write) throws KeeperException, InterruptedException {
        if (unsentOps + write.ops().size() > (rehearsal ? REHEARSED_OPS : BATCH_OPS)
                || unsentBytes + write.bytes() > BATCH_BYTES) {
            flush();
        }
        unsent.add(write);
        unsentOps += write.ops().size();
        unsentBytes += write.bytes();
    }

    /** Adds a write that must not share a transaction. */
    public void addAlone(Write write) throws KeeperException, InterruptedException {
        flush();
        add(write);
        flush();
    }

    /** Drops the writes that are not in flight, and all later ones. They get no result. */
    public void stop() {
        stopped = true;
    }

    public void finish() throws KeeperException, InterruptedException {
        flush();
        repeatRefused();
    }

    private void flush() throws KeeperException, InterruptedException {
        if (!toRepeat.isEmpty()) {
            repeatRefused();
        }
        if (!unsent.isEmpty()) {
            if (unsent.size() == 1 || unsentBytes <= SMALL_BYTES || acceptsBatches()) {
                send(unsent);
            } else {
                for (Write write : unsent) {
                    send(List.of(write));
                }
            }
            unsent = new ArrayList<>();
            unsentOps = 0;
            unsentBytes = 0;
        }
    }

    private boolean acceptsBatches() throws KeeperException, InterruptedException {
        if (!hasAsked) {
            pipeline.finish(); // the question may close the connection
            hasAsked = true;
        }
        // A tenant may read below a znode that it writes.
        String below = ZnodePath.child(unsent.getFirst().ops().getFirst().getPath(), "x");
        return !(zooKeeper instanceof MultiReadClient client)
                || client.acceptsBatches(BATCH_BYTES + SMALL_BYTES, below);
    }

    private void repeatRefused() throws KeeperException, InterruptedException {
        pipeline.finish();
        List<Write> writes = toRepeat;
        toRepeat = new ArrayList<>();
        for (Write write : writes) {
            send(List.of(write));
        }
        pipeline.finish();
    }

    private void send(List<Write> batch) throws KeeperException, InterruptedException {
        var ops = new ArrayList<Op>();
        long bytes = 0;
        for (Write write : batch) {
            ops.addAll(write.ops());
            bytes += Math.max(write.bytes(), write.ops().size() * MIN_WINDOW_BYTES_PER_OP);
        }
        long cost = bytes;
        while (bytesInFlight > 0 && bytesInFlight + cost > WINDOW_BYTES) {
            pipeline.handleNext();
        }
        if (stopped) {
            return;
        }
        bytesInFlight += cost;
        pipeline.send(done -> {
            IntConsumer onCode = code -> done.accept(() -> onBatch(batch, cost, code));
            if (batch.size() == 1) {
                batch.getFirst().sendAlone(onCode);
            } else {
                sendMulti(ops, onCode);
            }
        });
    }

    private void sendMulti(List<Op> ops, IntConsumer done) {
        int count = ops.size();
        if (rehearsal) {
            ops.add(Op.check(ops.getFirst().getPath(), WRONG_VERSION));
        }
        zooKeeper.multi(
                ops, (code, path, context, results) -> done.accept(failedOp(results) == count ? 0 : code), null);
    }

    /** Returns the index of the operation at which a multi has failed, or -1. */
    public static int failedOp(@Nullable List<OpResult> results) {
        for (int i = 0; results != null && i < results.size(); i++) {
            if (results.get(i) instanceof OpResult.ErrorResult error && error.getErr() != 0) {
                return i;
            }
        }
        return -1;
    }

    private void onBatch(List<Write> batch, long cost, int code) throws KeeperException, InterruptedException {
        bytesInFlight -= cost;
        // A single write may have failed for lack of one that is yet to be repeated.
        if (isRefusal(code) && (batch.size() > 1 || !toRepeat.isEmpty())) {
            toRepeat.addAll(batch);
            return;
        }
        for (Write write : batch) {
            write.onResult(code);
        }
    }

    /** After a lost connection, a write may have been applied. */
    private static boolean isRefusal(int code) {
        return code != Code.OK.intValue()
                && ZooKeeperErrors.explain(KeeperException.create(Code.get(code)))
                                .exitCode()
                        != ExitCode.UNREACHABLE;
    }
}
