package dev.quorate.ensemble.member.history;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes snapshots while transactions continue to be applied. It serializes one slice of the tree at the end of each
 * batch, and no faster than the disk writes.
 *
 * <p>A znode that changes before its turn is serialized at once, however far behind the disk is. The snapshot is
 * abandoned if the bytes that wait for the disk exceed {@link MemberSettings#snapshotBufferBytes}.
 */
public final class SnapshotTaker {
    private static final int SLICE_ZNODES = 256;
    /** The longest time that one slice may occupy the loop. During the walk, a batch ends at least every 10 ms. */
    private static final long SLICE_NS = 2_000_000;

    /** The walk pauses while this much waits for the disk. */
    private static final int WALK_AHEAD_BYTES = 4 * SnapshotBuffer.CHUNK_BYTES;

    private final Storage storage;
    private final Replica replica;
    private final Clock clock;
    private final Histogram latency;
    private final Logger log;
    private final SnapshotSchedule schedule;
    private final long maxBufferedBytes;
    private long startedNs;
    private int znodes;
    private long writtenBytes;
    private long lastDurationMs;
    private long taken;
    private Latest latest = new Latest(Zxid.NONE, 0);
    /** The sizes of the chunks that wait for the disk, including those of abandoned snapshots. */
    private final ArrayDeque<Integer> unwrittenChunks = new ArrayDeque<>();

    private long unwrittenBytes;
    private boolean finishing;
    private @Nullable SnapshotBuffer buffer;
    private @Nullable DataTree walked;

    SnapshotTaker(
            Storage storage,
            Replica replica,
            Clock clock,
            MemberSettings settings,
            RandomSource random,
            Histogram latency,
            Logger log) {
        this.storage = storage;
        this.replica = replica;
        this.clock = clock;
        this.latency = latency;
        this.log = log;
        this.maxBufferedBytes = settings.snapshotBufferBytes();
        this.schedule = new SnapshotSchedule(
                random.nextLong(), settings.snapCount(), settings.get(Settings.SNAP_SIZE_LIMIT_KB));
    }

    public long taken() {
        return taken;
    }

    /**
     * The snapshot that this process took or loaded last.
     *
     * @param zxid {@link Zxid#NONE} if there is none
     * @param timeMs when it was taken or loaded, in milliseconds since 1970
     */
    public record Latest(long zxid, long timeMs) {}

    public Latest latest() {
        return latest;
    }

    void onLoaded(long snapshotZxid) {
        latest = new Latest(snapshotZxid, clock.wallMs());
    }

    public long lastDurationMs() {
        return lastDurationMs;
    }

    public void onApplied(List<Entry> entries) {
        schedule.onApplied(entries);
    }

    /** Requests a snapshot as soon as possible, unless one is in progress. */
    public void request() {
        if (walked == null && !finishing) {
            schedule.request();
        }
    }

    /** Whether a snapshot is in progress that needs more calls of {@link #step}. */
    boolean isWalking() {
        return walked != null;
    }

    /**
     * Starts a snapshot if one is due, or serializes the next slice of the snapshot in progress.
     *
     * @param committed whether all transactions in the tree are known to be committed
     */
    public void step(boolean committed) {
        DataTree tree = walked;
        SnapshotBuffer records = buffer;
        if (tree == null || records == null) {
            if (committed
                    && !finishing
                    && schedule.isDue(
                            replica.tree().znodeCount(), replica.tree().sizeBytes())) {
                begin();
            }
        } else if (records.hasOverflowed()) {
            log.info("Snapshot abandoned: znodes changed faster than the disk wrote them. A later one may succeed");
            abandon();
        } else if (tree.snapshotHoldsDiscardedZnodes()) {
            abandon(); // The next import would fill a second tree.
            request();
        } else {
            walk(tree, records);
        }
    }

    private void begin() {
        schedule.onSnapshotStarted();
        startedNs = clock.monotonicNs();
        writtenBytes = 0;
        DataTree tree = replica.tree();
        znodes = tree.znodeCount();
        SnapshotBuffer records = new SnapshotBuffer();
        storage.beginSnapshot(tree.lastZxid(), tree.lastTimeMs());
        tree.startSnapshot(records);
        records.setLimit(maxBufferedBytes - unwrittenBytes);
        buffer = records;
        walked = tree;
    }

    private void walk(DataTree tree, SnapshotBuffer records) {
        records.setLimit(Long.MAX_VALUE); // The walk paces itself.
        write(records);
        long untilNs = clock.monotonicNs() + SLICE_NS;
        boolean complete = false;
        while (!complete && unwrittenBytes < WALK_AHEAD_BYTES && clock.monotonicNs() < untilNs) {
            for (int i = 0; i < SLICE_ZNODES && !records.hasChunk() && !complete; i++) {
                complete = tree.continueSnapshot(1);
            }
            write(records);
        }
        records.setLimit(maxBufferedBytes - unwrittenBytes);
        if (complete) {
            records.flush();
            write(records);
            walked = null;
            buffer = null;
            finishing = true;
            storage.endSnapshot();
        }
    }

    private void write(SnapshotBuffer records) {
        for (Payload chunk = records.poll(); chunk != null; chunk = records.poll()) {
            unwrittenChunks.add(chunk.size());
            unwrittenBytes += chunk.size();
            writtenBytes += chunk.size();
            storage.writeSnapshot(chunk);
        }
    }

    void onChunkWritten() {
        unwrittenBytes -= unwrittenChunks.remove();
    }

    /** Requests a snapshot when free space becomes low, because the purge that follows it may free some. */
    void onFreeSpace(long usableBytes, boolean isLow) {
        if (schedule.onFreeSpace(usableBytes, isLow)) {
            request();
        }
    }

    /** @param zxid of the snapshot, or {@link Zxid#NONE} if the disk had no space for it */
    void onFinished(long zxid) {
        finishing = false;
        if (zxid == Zxid.NONE) {
            return;
        }
        taken++;
        latest = new Latest(zxid, clock.wallMs());
        long durationNs = clock.monotonicNs() - startedNs;
        lastDurationMs = TimeUnit.NANOSECONDS.toMillis(durationNs);
        latency.record(durationNs);
        log.info(
                "Snapshot taken at zxid {} in {} ms: {} znodes, {} bytes",
                Zxid.text(zxid),
                lastDurationMs,
                znodes,
                writtenBytes);
    }

    /** Discards the snapshot in progress, unless all of it has already gone to the disk. */
    public void abandonIfUnwritten() {
        if (walked != null) {
            abandon();
        }
    }

    /** Discards the snapshot in progress. Must be called before the tree is replaced. */
    void abandon() {
        finishing = false;
        if (walked == null) {
            return;
        }
        walked.abandonSnapshot();
        walked = null;
        buffer = null;
        storage.abandonSnapshot();
    }
}
