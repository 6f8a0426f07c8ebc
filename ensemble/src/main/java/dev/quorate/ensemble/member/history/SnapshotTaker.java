package dev.quorate.ensemble.member.history;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes snapshots while transactions continue to be applied. It serializes one slice of the tree at the end of each
 * batch, and no faster than the disk writes.
 */
public final class SnapshotTaker {
    private static final int SLICE_ZNODES = 256;
    /** The longest time that one slice may occupy the loop. A batch ends at least every 10 ms. */
    private static final long SLICE_NS = 2_000_000;

    private static final int CHUNK_BYTES = 256 << 10;
    private static final int MAX_UNWRITTEN_CHUNKS = 4;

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
    private int unwrittenChunks;
    private boolean finishing;
    private SnapshotCodec.@Nullable Writer writer;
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
        this.schedule = new SnapshotSchedule(random.nextLong(), settings.snapCount());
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

    /**
     * Starts a snapshot if one is due, or serializes the next slice of the snapshot in progress.
     *
     * @param committed whether all transactions in the tree are known to be committed
     */
    public void step(boolean committed) {
        if (walked == null) {
            if (committed && !finishing && schedule.isDue(replica.tree().znodeCount())) {
                begin();
            }
        } else if (writer != null && writer.hasOverflowed()) {
            abandon(); // One batch changed more znodes than the buffer holds.
        } else if (writer != null && writer.size() > maxBufferedBytes && unwrittenChunks > 0) {
            abandon(); // Changed znodes are buffered faster than the disk writes. A later snapshot may succeed.
        } else {
            long untilNs = clock.monotonicNs() + SLICE_NS;
            while (walked != null && unwrittenChunks < MAX_UNWRITTEN_CHUNKS && clock.monotonicNs() < untilNs) {
                walk(walked);
            }
        }
    }

    private void begin() {
        schedule.onSnapshotStarted();
        startedNs = clock.monotonicNs();
        writtenBytes = 0;
        unwrittenChunks = 0;
        DataTree tree = replica.tree();
        znodes = tree.znodeCount();
        // The buffer holds at least one chunk, so the walk itself never overflows it.
        SnapshotCodec.Writer bytes = new SnapshotCodec.Writer(Math.max(maxBufferedBytes, CHUNK_BYTES));
        storage.beginSnapshot(tree.lastZxid(), tree.lastTimeMs());
        tree.startSnapshot(bytes);
        writer = bytes;
        walked = tree;
    }

    private void walk(DataTree tree) {
        SnapshotCodec.Writer bytes = writer;
        if (bytes == null) {
            throw new IllegalStateException("A snapshot is in progress but has no writer");
        }
        boolean complete = false;
        for (int i = 0; i < SLICE_ZNODES && bytes.size() < CHUNK_BYTES && !complete; i++) {
            complete = tree.continueSnapshot(1);
        }
        if (bytes.size() >= CHUNK_BYTES || complete) {
            unwrittenChunks++;
            Payload chunk = new Payload(bytes.take());
            writtenBytes += chunk.size();
            storage.writeSnapshot(chunk);
        }
        if (complete) {
            walked = null;
            writer = null;
            finishing = true;
            storage.endSnapshot();
        }
    }

    void onChunkWritten() {
        unwrittenChunks--;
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

    /** Discards the snapshot in progress. Must be called before the tree is replaced. */
    void abandon() {
        finishing = false;
        if (walked == null) {
            return;
        }
        walked.abandonSnapshot();
        walked = null;
        writer = null;
        storage.abandonSnapshot();
    }
}
