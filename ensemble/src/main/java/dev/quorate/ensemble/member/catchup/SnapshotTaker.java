package dev.quorate.ensemble.member.catchup;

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
 * Takes snapshots while entries go on being applied: the tree is walked a slice at a time, at the end of each batch,
 * and the bytes are handed to the disk no faster than it takes them.
 */
public final class SnapshotTaker {
    private static final int SLICE_ZNODES = 256;
    /** How long the loop may be kept by one turn of the walk; the loop turns at least every 10 ms. */
    private static final long SLICE_NS = 2_000_000;
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int MAX_BUFFERED_BYTES = 128 << 20;
    private static final int MAX_UNWRITTEN_CHUNKS = 4;

    private final Storage storage;
    private final Replica replica;
    private final Clock clock;
    private final Histogram latency;
    private final Logger log;
    private final SnapshotSchedule schedule;
    private long startedNs;
    private int znodes;
    private long writtenBytes;
    private long lastDurationMs;
    private long taken;
    private int unwrittenChunks;
    private boolean finishing;
    private SnapshotCodec.@Nullable Writer writer;
    private @Nullable DataTree walked;

    public SnapshotTaker(Storage storage, Replica replica, Clock clock, MemberSettings settings, RandomSource random,
            Histogram latency, Logger log) {
        this.storage = storage;
        this.replica = replica;
        this.clock = clock;
        this.latency = latency;
        this.log = log;
        this.schedule = new SnapshotSchedule(random.nextLong(), settings.snapCount());
    }

    public long taken() {
        return taken;
    }

    /** How long the last one took, in milliseconds. */
    public long lastDurationMs() {
        return lastDurationMs;
    }

    public void onApplied(List<Entry> entries) {
        schedule.onApplied(entries);
    }

    /** A learner waits for one: unless one is being taken, the next is due at once. */
    public void request() {
        if (walked == null && !finishing) {
            schedule.request();
        }
    }

    /**
     * Does a slice of work if one is due.
     *
     * @param committed whether all that the tree holds is known to be committed
     */
    public void step(boolean committed) {
        if (walked == null) {
            if (committed && !finishing && schedule.isDue(replica.tree().znodeCount())) {
                begin();
            }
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
        SnapshotCodec.Writer bytes = new SnapshotCodec.Writer();
        storage.beginSnapshot(tree.lastZxid(), tree.lastTimeMs());
        tree.startSnapshot(bytes);
        writer = bytes;
        walked = tree;
    }

    private void walk(DataTree tree) {
        SnapshotCodec.Writer bytes = writer;
        if (bytes == null) {
            throw new IllegalStateException("a walk without a writer");
        }
        if (bytes.size() > MAX_BUFFERED_BYTES) {
            abandon(); // what changes goes there first, and the disk can't keep up; the next one may
            return;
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

    public void onChunkWritten() {
        unwrittenChunks--;
    }

    /** How much room is left on the disk. When it becomes short a snapshot, and what is purged with it, may make some. */
    public void onFreeSpace(long usableBytes, boolean isLow) {
        if (schedule.onFreeSpace(usableBytes, isLow)) {
            request();
        }
    }

    /** @param zxid of the snapshot, or {@link Zxid#NONE} if the disk had no space for it */
    public void onFinished(long zxid) {
        finishing = false;
        if (zxid == Zxid.NONE) {
            return;
        }
        taken++;
        long durationNs = clock.monotonicNs() - startedNs;
        lastDurationMs = TimeUnit.NANOSECONDS.toMillis(durationNs);
        latency.record(durationNs);
        log.info("Snapshot taken at zxid {} in {} ms: {} znodes, {} bytes", Zxid.text(zxid), lastDurationMs, znodes,
                writtenBytes);
    }

    /** The tree is about to be replaced: what is under way is dropped. */
    public void abandon() {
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
