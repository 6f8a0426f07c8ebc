package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.FreeSpace;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.LogRun;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.storage.snapshot.SnapshotWriter;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the writable state of an open data directory: it saves the epochs, truncates the log, and writes and purges
 * snapshots. It also stages a history from the leader, or a repaired log, and switches to it atomically. Changes are
 * durable when a method returns, unless documented otherwise. Confined to the log thread.
 */
final class HistoryStore implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryStore.class);

    private final Disk disk;
    private final StorageSettings settings;
    private final DataDirLayout layout;
    private final EpochFile epochFile;
    private final ReadWindow window;
    private final FreeSpace freeSpace;
    private final DisputedHistory disputed;
    private final PurgeSummary purged = new PurgeSummary();
    private DiskState state;
    private StoredHistory current;
    private RecoveredLog recoveredLog;
    private @Nullable Staged staged;
    /** Receives the leader's entries. It replaces the damaged log when the epochs are saved next. */
    private @Nullable LogResync resync;
    /** Receives the missing entries from other members. It replaces the damaged log as soon as it has no holes. */
    private @Nullable LogResync repair;

    private @Nullable SnapshotWriter snapshot;
    private long snapshotTimeMs;
    private boolean snapshotDidNotFit;

    private boolean keepsDisputedHistory;
    private volatile Standing standing = Standing.COPY;

    /** A history that is being received from the leader. It gets a log once its snapshot is complete. */
    private static final class Staged {
        final long number;
        final int sender;
        final SnapshotWriter snapshot;

        @Nullable
        StoredHistory history;

        Staged(long number, int sender, SnapshotWriter snapshot) {
            this.number = number;
            this.sender = sender;
            this.snapshot = snapshot;
        }
    }

    HistoryStore(
            Disk disk,
            StorageSettings settings,
            ReadWindow window,
            EpochFile epochFile,
            DiskState state,
            StoredHistory current,
            RecoveredLog recoveredLog) {
        this.window = window;
        this.disk = disk;
        this.settings = settings;
        this.epochFile = epochFile;
        this.state = state;
        this.current = current;
        this.recoveredLog = recoveredLog;
        layout = new DataDirLayout(disk, settings);
        freeSpace = new FreeSpace(disk, settings);
        disputed = new DisputedHistory(layout);
        current.log().setSegmentListener(this::onSegmentCreated);
    }

    /** Describes the stored state for the protocol. */
    RecoveredState recovered() {
        LogPoint end = current.log().end();
        List<Hole> holes = recoveredLog.holesAfter(end.zxid());
        return new RecoveredState(
                state.acceptedEpoch(),
                state.currentEpoch(),
                holes.isEmpty()
                        ? end.zxid()
                        : Math.max(recoveredLog.reachedZxid(), holes.getLast().toZxid()),
                current.log().floor().zxid(),
                List.copyOf(recoveredLog.intact().epochEnds()),
                end.timeMs(),
                state.owner().initialMembers(),
                holes,
                state.owner().lossReason());
    }

    FreeSpace freeSpace() {
        return freeSpace;
    }

    StoredHistory current() {
        return current;
    }

    /** Returns all readable parts of the log. An undamaged log is a single run. */
    List<LogRun> readableRuns() {
        List<LogRun> runs = new ArrayList<>(recoveredLog.earlier());
        runs.add(new LogRun(current.log().segments(), current.log().end(), List.of()));
        runs.addAll(recoveredLog.later());
        return runs;
    }

    /** Returns the log that receives appends: a resynchronized or staged one if there is any, else the current one. */
    TxnLog log() {
        if (resync != null) {
            return resync.log();
        }
        return staged != null && staged.history != null ? staged.history.log() : current.log();
    }

    private void onSegmentCreated(LogFormat.SegmentHeader header, LogPoint durable) throws IOException {
        save(state.withLog(current.number(), header, durable));
    }

    private void save(DiskState next) throws IOException {
        epochFile.write(next);
        state = next;
        publishStanding();
    }

    /** Any thread may call this. */
    Standing standing() {
        return standing;
    }

    private void publishStanding() {
        Standing ofTree = state.comparison().isCopy() ? Standing.COPY : Standing.WITNESS;
        standing = keepsDisputedHistory ? Standing.QUARANTINE : ofTree;
    }

    /** Looks for a disputed history on the disk. An administrator may remove it at any time. */
    void checkDisputedHistory() throws IOException {
        boolean exists = disputed.exists();
        if (exists && !keepsDisputedHistory) {
            LOG.error(
                    "Keeping a disputed history in {}. Its tree may be the right one. The alarm lasts until you remove"
                            + " it: see the runbook QuorateTreesDiffer",
                    disputed);
        }
        keepsDisputedHistory = exists;
        publishStanding();
    }

    void confirmCopy() throws IOException {
        if (state.comparison().isCopy()) {
            save(state.withCopy(false));
            LOG.info("The tree that this member copied equals the others, and counts in comparisons again");
        }
    }

    void saveVerdict(DigestVerdict verdict) throws IOException {
        save(state.withVerdict(verdict));
    }

    /**
     * Whether the history must be quarantined if a snapshot of this sender replaces it. Only the first is, which bounds the
     * disk space: the later ones are copies.
     */
    boolean isDisputed(int sender) {
        List<Integer> differing = state.comparison().verdict().differing();
        return !keepsDisputedHistory && (differing.contains(settings.memberId()) || differing.contains(sender));
    }

    /**
     * Records the end of the current log in the epoch file, unless the log is damaged. The proof inside the log could
     * be lost together with the log's tail.
     *
     * @return the write, which any thread may run and any later save replaces; null if there is nothing to record
     */
    WorkQueue.@Nullable DiskAction mark() {
        LogPoint end = current.log().end();
        if (recoveredLog.isComplete() && !state.mark().equals(end)) {
            state = state.withLog(current.number(), current.log().newestHeader(), end);
            long generation = epochFile.request(state);
            return () -> epochFile.complete(generation);
        }
        return null;
    }

    /** Like {@link #mark}, but the mark is durable on return. */
    void markNow() throws IOException {
        mark();
        epochFile.flush();
    }

    void saveInitialMembers(String clusterId, List<InitialMember> initialMembers) throws IOException {
        DiskState.Owner owner = state.owner();
        save(state.withOwner(new DiskState.Owner(
                clusterId,
                List.copyOf(initialMembers),
                owner.memberId(),
                owner.incarnation(),
                owner.pvcUid(),
                owner.lossReason())));
    }

    /** Saves the epochs. The same write atomically commits a staged history or a resynchronized log. */
    void saveEpochs(long acceptedEpoch, long currentEpoch) throws IOException {
        boolean first = state.currentEpoch() == 0 && currentEpoch > 0;
        DiskState saved = state.withEpochs(acceptedEpoch, currentEpoch);
        if (first && isDisputed(staged == null ? settings.memberId() : staged.sender)) {
            disputed.announceLost(state);
        }
        if (resync != null) {
            commitResync(saved, resync);
        } else if (staged != null && staged.history != null) {
            commitStaged(saved, staged.history, staged.sender);
        } else if (recoveredLog.isComplete()) {
            save(saved.withLog(
                    current.number(),
                    current.log().newestHeader(),
                    current.log().end()));
        } else {
            save(saved);
        }
        if (first) {
            moveDisputedHistory();
            layout.deleteOthers(current.number());
        }
    }

    private void moveDisputedHistory() throws IOException {
        disputed.completeMove(current.number());
        checkDisputedHistory();
    }

    private void commitStaged(DiskState saved, StoredHistory next, int sender) throws IOException {
        if (state.currentEpoch() > 0 && isDisputed(sender)) {
            disputed.announce(state);
        }
        save(saved.withLog(next.number(), next.log().newestHeader(), next.log().end())
                .withCopy(true));
        abandonSnapshot();
        StoredHistory old = current;
        current = next;
        staged = null;
        recoveredLog = RecoveredLog.complete(LogRun.empty(next.log().end()));
        next.log().setSegmentListener(this::onSegmentCreated);
        old.close();
        moveDisputedHistory();
        layout.delete(old.number());
    }

    /** Switches to the repaired log, then deletes the damaged segments and the unreadable snapshots. */
    private void commitResync(DiskState saved, LogResync done) throws IOException {
        TxnLog log = done.log();
        save(saved.withLog(current.number(), log.newestHeader(), log.end()));
        current.log().close();
        current.snapshots().deleteAfter(recoveredLog.intact().end().zxid());
        current = new StoredHistory(current.number(), log, current.snapshots());
        recoveredLog = RecoveredLog.complete(new LogRun(log.segments(), log.end(), done.epochEnds()))
                .withEarlier(recoveredLog.earlier());
        resync = null;
        repair = null;
        log.setSegmentListener(this::onSegmentCreated);
        log.deleteOthers(recoveredLog.earlier());
    }

    /** Starts to replace the damaged log after {@code afterZxid}. Later appends continue from there. */
    void beginResync(long afterZxid) throws IOException {
        dropStaged();
        resync = branchAfter(afterZxid);
    }

    private LogResync branchAfter(long afterZxid) throws IOException {
        if (recoveredLog.isComplete()) {
            throw new IllegalStateException("The " + current.log() + " is not damaged");
        }
        if (!recoveredLog.hasAllProvenEntries()) {
            // Frees space for the copy of the entries after the damage.
            purged.measure(current, current.snapshots()::purgeOlder);
            purged.logAndReset(current);
        }
        TxnLog log = current.log();
        long floor = log.floor().zxid();
        boolean reachable = afterZxid == log.end().zxid()
                || (afterZxid >= floor && (floor == Zxid.NONE || current.snapshotBefore(afterZxid) != null));
        LogPoint point = reachable ? log.find(afterZxid, window) : null;
        if (point == null) {
            throw new IllegalStateException("The " + log + " cannot be resynchronized from " + Zxid.text(afterZxid));
        }
        return new LogResync(disk, window, settings.limits().batchBytes(), recoveredLog, log, point, state.mark());
    }

    /**
     * Fills the first hole with entries from another member. Once all holes are filled, the repaired log replaces the
     * damaged one.
     *
     * @param entries none to give up the rest of a damaged last write, which must be the only hole
     * @return the remaining holes
     */
    List<Hole> fill(List<Entry> entries) throws IOException {
        LogResync pending = repair == null ? branchAfter(current.log().end().zxid()) : repair;
        repair = pending;
        if (entries.isEmpty()) {
            dropLastWrite(pending);
            return List.of();
        }
        if (!pending.fill(entries)) {
            dropStaged();
            return recoveredLog.holes();
        }
        List<Hole> holes = pending.holes();
        if (holes.isEmpty()) {
            commitResync(state, pending);
        }
        return holes;
    }

    private void dropLastWrite(LogResync pending) throws IOException {
        if (!pending.holes().stream().allMatch(Hole::isLastWrite)) {
            throw new IllegalStateException("Durable log entries cannot be given up: " + pending.holes());
        }
        commitResync(state, pending);
        LOG.warn(
                "Dropped the damaged last write after zxid {}: no other voter has it intact",
                Zxid.text(current.log().end().zxid()));
    }

    /** Deletes the quarantine state of a restored history, which makes it an ordinary one. */
    void forgetQuarantine() throws IOException {
        new QuarantinedHistory(disk, layout).forget(current.number());
    }

    /** Drops all entries after {@code zxid}. */
    void truncate(long zxid) throws IOException {
        if (staged != null || !recoveredLog.isComplete()) {
            throw new IllegalStateException("A staged or damaged history cannot be truncated");
        }
        TxnLog log = current.log();
        if (zxid == log.end().zxid()) {
            return;
        }
        long floor = log.floor().zxid();
        boolean reachable = zxid >= floor && (floor == Zxid.NONE || current.snapshotBefore(zxid) != null);
        LogPoint point = reachable && zxid < log.end().zxid() ? log.find(zxid, window) : null;
        if (point == null) {
            throw new IllegalStateException("The " + log + " cannot be truncated at " + Zxid.text(zxid));
        }
        if (snapshot != null && snapshot.zxid() > zxid) {
            abandonSnapshot();
        }
        current.snapshots().deleteAfter(zxid);
        recoveredLog = recoveredLog.withEarlier(List.of()); // the earlier runs may be in segments that are deleted now
        log.truncate(point, this::onSegmentCreated);
    }

    /** Discards a staged history and an unfinished resynchronization or repair. */
    void dropStaged() throws IOException {
        if (resync != null) {
            resync.drop(current.log());
            resync = null;
        }
        if (repair != null) {
            repair.drop(current.log());
            repair = null;
        }
        if (staged == null) {
            return;
        }
        closeStaged(staged);
        layout.delete(staged.number);
        staged = null;
    }

    private static void closeStaged(Staged staged) throws IOException {
        if (staged.history != null) {
            staged.history.close();
        } else {
            staged.snapshot.close();
        }
    }

    /** Starts to receive a snapshot as a new history. Nothing is durable before {@link #endStaging}. */
    void beginStaging(long zxid, int sender) throws IOException {
        dropStaged();
        long number = current.number() + 1;
        layout.delete(number);
        layout.create(number);
        staged = new Staged(number, sender, new SnapshotWriter(disk, layout.snapshotDir(number), zxid));
    }

    void writeStaged(Payload bytes) throws IOException {
        if (staged == null || staged.history != null) {
            throw new IllegalStateException("No snapshot is being staged");
        }
        staged.snapshot.write(bytes);
    }

    void endStaging(long lastTimeMs) throws IOException {
        if (staged == null || staged.history != null) {
            throw new IllegalStateException("No snapshot is being staged");
        }
        SnapshotWriter writer = staged.snapshot;
        writer.finish(lastTimeMs);
        LogPoint start = new LogPoint(writer.zxid(), lastTimeMs, 0);
        TxnLog log = new TxnLog(disk, layout.logDir(staged.number), settings, List.of(), start);
        log.beginSegment(0);
        SnapshotStore snapshots = new SnapshotStore(disk, layout.snapshotDir(staged.number));
        // Verifying the file in one go would hold up appends. The load verifies each chunk that it reads.
        snapshots.add(writer.zxid(), lastTimeMs);
        staged.history = new StoredHistory(staged.number, log, snapshots);
    }

    /** Starts a snapshot. Nothing is durable before {@link #endSnapshot}. */
    void beginSnapshot(long zxid, long timeMs) throws IOException {
        abandonSnapshot();
        snapshotDidNotFit = false;
        snapshot = new SnapshotWriter(disk, layout.snapshotDir(current.number()), zxid);
        snapshotTimeMs = timeMs;
    }

    /**
     * Appends to the snapshot, or abandons it if it does not fit. Does nothing if it was already abandoned, for example
     * because its history was replaced.
     */
    void writeSnapshot(Payload bytes) throws IOException {
        if (snapshot == null) {
            return;
        }
        if (freeSpace.canWriteSnapshotBytes(bytes.size())) {
            snapshot.write(bytes);
        } else {
            abandonSnapshot();
            snapshotDidNotFit = true;
        }
    }

    /**
     * Completes the snapshot and purges obsolete snapshots and segments. The purge also runs if the snapshot did not
     * fit.
     *
     * @param readFrom the lowest zxid after which a reader still needs the log
     * @return the snapshot's zxid; {@code Zxid.NONE} if it did not fit; null if its history has been replaced
     */
    @Nullable
    Long endSnapshot(long readFrom) throws IOException {
        SnapshotWriter finished = snapshot;
        if (finished == null) {
            if (!snapshotDidNotFit) {
                return null;
            }
            purged.measure(current, () -> purge(readFrom));
            return Zxid.NONE;
        }
        if (finished.zxid() > current.log().end().zxid()) {
            throw new IllegalStateException(
                    "The snapshot at " + Zxid.text(finished.zxid()) + " is beyond the durable " + current.log());
        }
        snapshot = null;
        current.snapshots().quarantineDamaged(); // the new snapshot may have the name of a damaged one
        finished.finish(snapshotTimeMs);
        current.snapshots().add(finished.zxid(), snapshotTimeMs);
        purged.measure(current, () -> purge(readFrom));
        return finished.zxid();
    }

    /** Applies the retention limits. When disk space is low, keeps only what a restart needs. */
    private void purge(long readFrom) throws IOException {
        StorageSettings.Limits limits = settings.limits();
        LogRetention retention = freeSpace.isLow() || limits.logRetentionMs() == 0
                ? LogRetention.NONE
                : LogRetention.of(
                        current.snapshots().list(), current.log().end().timeMs(), limits.logRetentionMs());
        Long oldest =
                current.snapshots().purge(freeSpace.isLow() ? 1 : limits.snapshotsKept(), retention.snapshotZxids());
        if (freeSpace.isLow() || snapshotDidNotFit) {
            current.snapshots().deleteQuarantined();
        }
        if (oldest == null) {
            return;
        }
        if (!retention.keepsWholeLog()) {
            current.log().purge(Math.min(oldest, readFrom), freeSpace.isLow() ? 0 : limits.logKeptBytes());
        }
        if (!recoveredLog.earlier().isEmpty()) {
            recoveredLog = recoveredLog.withEarlier(List.of());
            current.log().deleteOthers(List.of());
        }
    }

    /**
     * Purges everything that a restart does not need. A member takes no snapshots while it catches up, so the regular
     * purge does not run then.
     *
     * @param readFrom the lowest zxid after which a reader still needs the log
     */
    void reclaimSpace(long readFrom) throws IOException {
        current.snapshots().deleteQuarantined();
        purged.measure(current, () -> {
            Long start = current.snapshots().purgeOlder();
            if (start != null && recoveredLog.isComplete()) {
                current.log().purge(Math.min(start, readFrom), 0);
            }
        });
    }

    /** Deletes the files of a few purged segments, and returns true if more remain. The last call logs the purge. */
    boolean deletePurged() throws IOException {
        purged.measure(current, current.log()::deletePurged);
        if (current.log().hasPendingDeletions()) {
            return true;
        }
        purged.logAndReset(current);
        return false;
    }

    void abandonSnapshot() throws IOException {
        if (snapshot != null) {
            snapshot.abandon();
        }
        snapshot = null;
    }

    @Override
    public void close() throws IOException {
        if (snapshot != null) {
            snapshot.close();
        }
        if (staged != null) {
            closeStaged(staged);
        }
        if (resync != null) {
            resync.close();
        }
        if (repair != null) {
            repair.close();
        }
        current.close();
        epochFile.close();
    }
}
