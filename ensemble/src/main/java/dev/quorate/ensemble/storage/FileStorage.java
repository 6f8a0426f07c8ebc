package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.FreeSpace;
import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the member's {@link Storage} interface on files. It queues each request from the event loop for the log
 * thread and posts the result back to the loop.
 */
public final class FileStorage implements Storage {
    /** The shortest time between two marks. A mark costs two fsyncs, which is twice what a write costs. */
    static final long MARK_INTERVAL_MS = 1_000;

    private static final String MARK = "record the end of the log";

    private final LogExecutor executor;
    private final Consumer<Runnable> loop;
    private final RecoveredDataDir dataDir;
    private final int batchBytes;
    private final HistoryReader reader;
    private final WorkQueue work;
    private @Nullable Listener listener;
    /** Whether something was appended after the last mark was queued. Confined to the loop. */
    private boolean hasUnmarkedAppends;

    private long nextMarkMs = Deadline.NOW;
    /** The number of the latest load. Pieces of earlier loads are dropped. Confined to the loop. */
    private long latestLoad;
    /** Makes the log thread mark the end of its next batch. */
    private volatile boolean markIsDue;

    private final AtomicBoolean freeSpaceCheckIsQueued = new AtomicBoolean();

    private @Nullable QuarantinedData quarantined;

    private FileStorage(
            LogExecutor executor,
            Consumer<Runnable> loop,
            StorageSettings settings,
            RecoveredDataDir dataDir,
            HistoryReader reader) {
        this.executor = executor;
        this.loop = loop;
        this.dataDir = dataDir;
        quarantined = dataDir.quarantined();
        batchBytes = settings.limits().batchBytes();
        this.reader = reader;
        work = new WorkQueue(executor, this::appendBatch, this::fail);
    }

    /**
     * Locks and recovers the data directory and increments the boot number. This runs on the calling thread; all later
     * disk work runs on {@code executor}.
     *
     * @param loop posts a task to the event loop; every listener call goes through it
     * @throws UnusableDataDirException if this member must not use the directory
     * @throws IOException if the disk fails
     */
    public static FileStorage open(Disk disk, LogExecutor executor, Consumer<Runnable> loop, StorageSettings settings)
            throws IOException {
        ReadWindow window = new ReadWindow();
        RecoveredDataDir dataDir = RecoveredDataDir.open(disk, settings, window, DataDirRecovery::run);
        return new FileStorage(executor, loop, settings, dataDir, new HistoryReader(disk, window));
    }

    /**
     * Atomically quarantines the data. When it is opened next, the member has a new incarnation and an empty history.
     * The data directory must not be open.
     *
     * @param reason the sentence to store in the epoch file, see {@code DataLoss}
     * @throws UnusableDataDirException if the directory is in use
     * @throws IOException if the disk fails
     */
    public static void quarantineOutdated(Disk disk, StorageSettings settings, String reason) throws IOException {
        RecoveredDataDir.open(disk, settings, new ReadWindow(), recovery -> recovery.quarantineOutdated(reason))
                .close();
    }

    /**
     * Atomically discards the data, so that the member joins another ensemble. The data directory must not be open.
     *
     * @throws UnusableDataDirException if the directory is in use
     * @throws IOException if the disk fails
     */
    public static void yieldTo(Disk disk, StorageSettings settings, String clusterId) throws IOException {
        RecoveredDataDir.open(disk, settings, new ReadWindow(), recovery -> recovery.yieldTo(clusterId))
                .close();
    }

    /**
     * Restores the quarantined data, unless the member has received another history since. When it is opened next, the
     * member has the restored history but no vote. The data directory must not be open. An interrupted call can be
     * repeated.
     *
     * @throws UnusableDataDirException if the directory is in use
     * @throws IOException if the disk fails
     */
    public static void restoreQuarantined(Disk disk, StorageSettings settings) throws IOException {
        RecoveredDataDir.restoreQuarantined(disk, settings);
    }

    /** Must be called before any other method except {@link #identity}. */
    public void setListener(Listener newListener) {
        listener = newListener;
    }

    /** Returns the way for other threads to read the history. */
    public HistoryExports exports() {
        return new HistoryExports(work, reader, () -> store().current());
    }

    @Override
    public DiskIdentity identity() {
        return dataDir.identity();
    }

    @Override
    public @Nullable QuarantinedData quarantinedData() {
        return quarantined;
    }

    @Override
    public Standing standing() {
        return store().standing();
    }

    @Override
    public void confirmCopy() {
        submit("confirm the copied tree", () -> store().confirmCopy());
    }

    @Override
    public void saveVerdict(DigestVerdict verdict) {
        submit("save the verdict", () -> store().saveVerdict(verdict));
    }

    @Override
    public void load() {
        long load = ++latestLoad;
        submit("load", () -> {
            reader.beginLoad(store().current());
            loadNextPiece(load);
        });
    }

    /** Reads one piece ahead of the loop, so that both threads work and at most two pieces are in memory. */
    private void loadNextPiece(long load) throws IOException {
        HistoryReader.Piece piece = reader.nextPiece(store().current());
        if (piece != null) {
            notifyListener(to -> {
                if (load == latestLoad) {
                    deliver(load, piece, to);
                }
            });
        }
    }

    private void deliver(long load, HistoryReader.Piece piece, Listener to) {
        switch (piece) {
            case HistoryReader.Piece.OfSnapshot chunk -> {
                if (chunk.last()) {
                    to.onSnapshotChunkLoaded(chunk.bytes());
                    to.onSnapshotLoaded(() -> requestPiece(load));
                } else {
                    requestPiece(load);
                    to.onSnapshotChunkLoaded(chunk.bytes());
                }
            }
            case HistoryReader.Piece.OfLog log -> {
                requestPiece(load);
                to.onEntriesLoaded(log.entries());
            }
            case HistoryReader.Piece.End end -> {
                if (!end.entries().isEmpty()) {
                    to.onEntriesLoaded(end.entries());
                }
                to.onLoaded(end.lastZxid());
            }
        }
    }

    private void requestPiece(long load) {
        if (load == latestLoad) {
            submit("load", () -> loadNextPiece(load));
        }
    }

    @Override
    public void append(long generation, List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        hasUnmarkedAppends = true;
        work.add(new WorkQueue.Work.Append(generation, entries));
    }

    private void appendBatch(WorkQueue.Work.Append first) throws IOException {
        TxnLog log = store().log();
        log.beginBatch();
        for (WorkQueue.Work.Append next = first;
                next != null;
                next = log.batchBytes() < batchBytes ? work.pollAppend(first.generation()) : null) {
            log.add(next.entries());
            reader.onAppended(next.entries().size(), next.bytes());
        }
        log.commitBatch();
        if (log.needsMark()) {
            store().markNow();
        }
        long durable = log.end().zxid();
        notifyListener(to -> to.onAppended(first.generation(), durable));
        if (store().freeSpace().recordWrite(log.batchBytes())) {
            refreshFreeSpace();
        }
        if (markIsDue) {
            mark();
        }
        if (work.queuedBytes() == 0 && !store().freeSpace().isLow()) {
            log.allocateAhead();
        }
    }

    /** No acknowledgment depends on this mark, so appends do not wait for its two fsyncs. */
    private void mark() {
        markIsDue = false;
        WorkQueue.DiskAction write = store().mark();
        if (write != null) {
            work.addAside(MARK, write);
        }
    }

    @Override
    public void checkFreeSpace() {
        // Each queued task ends a batch, so on a slow disk periodic checks would keep the log from catching up.
        if (freeSpaceCheckIsQueued.compareAndSet(false, true)) {
            submit("check the free space", () -> {
                freeSpaceCheckIsQueued.set(false);
                if (standing() == Standing.QUARANTINE) {
                    store().checkDisputedHistory();
                }
                refreshFreeSpace();
            });
        }
    }

    private void refreshFreeSpace() throws IOException {
        FreeSpace freeSpace = store().freeSpace();
        freeSpace.refresh();
        long usableBytes = freeSpace.usableBytes();
        boolean isLow = freeSpace.isLow();
        notifyListener(to -> to.onFreeSpace(usableBytes, isLow));
        if (isLow) {
            reclaimSpace();
        }
    }

    private void reclaimSpace() throws IOException {
        store().reclaimSpace(reader.lowestZxidInUse());
        deletePurged();
    }

    @Override
    public long queuedBytes() {
        return work.queuedBytes();
    }

    /**
     * Schedules a mark: the end of the log is recorded in the epoch file. Each batch proves that the previous one was
     * durable, but without a mark the loss of the last batches would go unnoticed.
     */
    @Override
    public void tick(long nowMs) {
        if (hasUnmarkedAppends && nowMs >= nextMarkMs) {
            nextMarkMs = nowMs + MARK_INTERVAL_MS;
            markIsDue = true;
        }
        // A task between queued appends would split their batch, so they carry the mark themselves.
        if (markIsDue && work.hasNoPendingAppends()) {
            markIsDue = false;
            hasUnmarkedAppends = false;
            submit(MARK, this::mark);
        }
    }

    @Override
    public long nextTickMs() {
        if (markIsDue) {
            return Deadline.NOW; // the last batch may have passed the point at which it carries the mark
        }
        return hasUnmarkedAppends ? nextMarkMs : Deadline.NEVER;
    }

    @Override
    public void saveEpochs(long generation, long acceptedEpoch, long currentEpoch) {
        submit("save the epochs", () -> {
            store().saveEpochs(acceptedEpoch, currentEpoch);
            notifyListener(to -> to.onEpochsSaved(generation));
        });
        if (quarantined != null && currentEpoch != identity().recovered().currentEpoch()) {
            quarantined = null;
            submit("clear the quarantine", () -> store().forgetQuarantine());
        }
    }

    @Override
    public void truncate(long generation, long zxid) {
        submit("truncate the log", () -> {
            store().truncate(zxid);
            notifyListener(to -> to.onTruncated(generation, zxid));
        });
    }

    @Override
    public void fence(long generation) {
        submit("drop staged data", () -> {
            store().dropStaged();
            long durable = store().log().end().zxid();
            notifyListener(to -> to.onFenced(generation, durable));
        });
    }

    @Override
    public void beginLogResync(long generation, long afterZxid) {
        submit("resynchronize the log", () -> store().beginResync(afterZxid));
    }

    @Override
    public void fillHole(long generation, List<Entry> entries) {
        submit("repair the log", () -> {
            List<Hole> holes = store().fill(entries);
            RecoveredState whole = holes.isEmpty() ? store().recovered() : null;
            notifyListener(to -> to.onHoleFilled(generation, holes, whole));
        });
    }

    @Override
    public void readRecords(long token, long afterZxid, long toZxid, int maxBytes) {
        submit("read records", () -> {
            List<Entry> entries = reader.readRecords(store(), afterZxid, toZxid, maxBytes);
            notifyListener(to -> to.onRecordsRead(token, entries));
        });
    }

    @Override
    public void saveInitialMembers(String clusterId, List<InitialMember> initialMembers) {
        submit("save the initial members", () -> {
            store().saveInitialMembers(clusterId, initialMembers);
            notifyListener(Listener::onInitialMembersSaved);
        });
    }

    @Override
    public void readHistory(long token, long afterZxid, long toZxid, int maxBytes) {
        submit("read the log", () -> {
            List<Entry> entries = reader.readHistory(store().current(), token, afterZxid, toZxid, maxBytes);
            notifyListener(to -> to.onHistoryRead(token, entries));
        });
    }

    @Override
    public void readSnapshot(long token, long offset, int maxBytes) {
        submit("read a snapshot", () -> {
            HistoryReader.SnapshotPiece piece = reader.readSnapshot(store().current(), token, offset, maxBytes);
            notifyListener(to -> to.onSnapshotRead(token, piece.zxid(), offset, piece.bytes(), piece.last()));
        });
    }

    @Override
    public void endRead(long token) {
        submit("finish a read", () -> reader.endRead(store().current(), token));
    }

    @Override
    public void beginSnapshot(long zxid, long timeMs) {
        submit("begin a snapshot", () -> store().beginSnapshot(zxid, timeMs));
    }

    @Override
    public void writeSnapshot(Payload bytes) {
        submit("write a snapshot", () -> {
            store().writeSnapshot(bytes);
            notifyListener(Listener::onSnapshotChunkWritten);
        });
    }

    @Override
    public void endSnapshot() {
        submit("finish a snapshot", () -> {
            Long zxid = store().endSnapshot(reader.lowestZxidInUse());
            long floor = store().current().log().floor().zxid();
            if (zxid != null) {
                notifyListener(to -> to.onSnapshotFinished(zxid, floor));
            }
            deletePurged();
        });
    }

    /** Deletes a few segments per task, so that other queued work can run in between. */
    private void deletePurged() throws IOException {
        if (store().deletePurged()) {
            submit("purge the log", this::deletePurged);
        }
    }

    @Override
    public void abandonSnapshot() {
        submit("drop a snapshot", () -> store().abandonSnapshot());
    }

    @Override
    public void beginStaging(long zxid, int sender) {
        submit("stage a snapshot", () -> {
            if (!store().isDisputed(sender)) {
                reclaimSpace(); // this history is about to be deleted
            }
            store().beginStaging(zxid, sender);
        });
    }

    @Override
    public void writeStaged(Payload bytes) {
        submit("stage a snapshot", bytes.size(), () -> store().writeStaged(bytes));
    }

    @Override
    public void endStaging(long generation, long lastTimeMs) {
        submit("stage a snapshot", () -> {
            store().endStaging(lastTimeMs);
            notifyListener(to -> to.onSnapshotStaged(generation));
        });
    }

    @Override
    public void close() {
        submit(MARK, () -> store().markNow());
        executor.close();
        dataDir.close();
    }

    private HistoryStore store() {
        return dataDir.store();
    }

    private void submit(String what, WorkQueue.DiskAction action) {
        submit(what, 0, action);
    }

    private void submit(String what, long bytes, WorkQueue.DiskAction action) {
        work.add(new WorkQueue.Work.Task(what, bytes, action));
    }

    private void notifyListener(Consumer<Listener> call) {
        Listener to = Objects.requireNonNull(listener, "No listener has been set");
        loop.accept(() -> call.accept(to));
    }

    private void fail(String what, Exception cause) {
        notifyListener(to -> to.onFailure(what, cause));
    }
}
