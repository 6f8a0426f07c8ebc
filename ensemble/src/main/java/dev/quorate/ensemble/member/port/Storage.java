package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The member's durable state: transaction log, snapshots and epochs. Calls come from the loop and never block. They are
 * executed in call order on the log thread, and their results reach the {@link Listener} on the loop. Nothing is
 * executed after {@link Listener#onFailure}.
 */
public interface Storage {
    /**
     * Above this write backlog, a leader proposes nothing new and a learner stops reading proposals from the leader's
     * socket.
     */
    long MAX_QUEUED_BYTES = 32 << 20;

    /** Returns the disk's metadata, which was read when the storage was opened. Opening increments the boot number. */
    DiskIdentity identity();

    /** Returns the data that was in quarantine when the storage was opened; null if there is none or it is obsolete. */
    default @Nullable QuarantinedData quarantinedData() {
        return null;
    }

    /** Returns what the digest of the current history's tree is worth in a comparison. */
    Standing standing();

    /** Makes a copy a witness. */
    void confirmCopy();

    /** Stores the verdict. A history that it disputes is quarantined when it is replaced. */
    void saveVerdict(DigestVerdict verdict);

    /**
     * Reads the newest intact snapshot and the log after it. Calls {@link Listener#onSnapshotChunkLoaded} for each
     * chunk, then {@link Listener#onSnapshotLoaded}, then {@link Listener#onEntriesLoaded} for the log entries in order,
     * then {@link Listener#onLoaded}.
     *
     * <p>Other operations run between the pieces. The load follows appends, and ends when it reaches the end of the
     * log. It stops silently if the history is replaced, or truncated before what it has read. A new call cancels it.
     */
    void load();

    void append(long generation, List<Entry> entries);

    void saveEpochs(long generation, long acceptedEpoch, long currentEpoch);

    void truncate(long generation, long zxid);

    void fence(long generation);

    /**
     * Starts to replace a damaged log after {@code afterZxid}, which must not be beyond the first hole. Appends go to
     * the replacement until {@link #saveEpochs} installs it or {@link #fence} discards it.
     */
    void beginLogResync(long generation, long afterZxid);

    /**
     * Fills the first hole of a damaged log with log entries from other members, then calls {@link
     * Listener#onHoleFilled}. The log entries must continue the log without a gap and must not extend beyond the hole.
     * {@link #fence} discards an incomplete repair.
     *
     * @param entries none to give up the rest of a damaged last write, once that is the only hole
     */
    void fillHole(long generation, List<Entry> entries);

    /**
     * Reads log entries for a member that is repairing its log, then calls {@link Listener#onRecordsRead} with the same
     * token. The read covers ({@code afterZxid}, {@code toZxid}] and stops at about {@code maxBytes}, but not before
     * the first log entry.
     */
    void readRecords(long token, long afterZxid, long toZxid, int maxBytes);

    void saveInitialMembers(String clusterId, List<InitialMember> initialMembers);

    /**
     * Reads log entries for a learner, then calls {@link Listener#onHistoryRead} with the same token. The read covers
     * ({@code afterZxid}, {@code toZxid}] and stops at about {@code maxBytes}, but not before the first log entry. The
     * files being read are not purged until {@link #endRead} releases the token. The result is empty if the learner
     * must be sent a snapshot: the log was purged, or {@code afterZxid} is its start and a snapshot exists.
     */
    void readHistory(long token, long afterZxid, long toZxid, int maxBytes);

    /**
     * Reads a chunk of the newest snapshot, then calls {@link Listener#onSnapshotRead}. All reads with one token use
     * the same snapshot.
     */
    void readSnapshot(long token, long offset, int maxBytes);

    void endRead(long token);

    /** Starts a snapshot of the tree at {@code zxid}. {@link #writeSnapshot} supplies its content. */
    void beginSnapshot(long zxid, long timeMs);

    /** Writes the next chunk of the snapshot, then calls {@link Listener#onSnapshotChunkWritten}. */
    void writeSnapshot(Payload bytes);

    /**
     * Completes the snapshot once the log is durable up to its zxid, purges old snapshots and log segments, then calls
     * {@link Listener#onSnapshotFinished}.
     */
    void endSnapshot();

    /** Discards an unfinished snapshot. */
    void abandonSnapshot();

    /**
     * Starts to stage a history that begins with the leader's snapshot. Appends go to the staged history until {@link
     * #saveEpochs} installs it or {@link #fence} discards it. Once installed, it is a copy.
     *
     * @param sender the id of the leader
     */
    void beginStaging(long zxid, int sender);

    void writeStaged(Payload bytes);

    /**
     * Completes the staged snapshot, then calls {@link Listener#onSnapshotStaged}.
     *
     * @param lastTimeMs the timestamp of the last transaction in the snapshot
     */
    void endStaging(long generation, long lastTimeMs);

    /** Returns the approximate number of bytes waiting to be written. Any thread may call this. */
    long queuedBytes();

    /** Measures the free space, then calls {@link Listener#onFreeSpace}. Heavy writing also triggers that call. */
    void checkFreeSpace();

    /** Called on every tick of the loop. At most once a second, the log records its durable position. */
    void tick(long nowMs);

    /** Returns the deadline at which {@link #tick} next has a position to record. */
    long nextTickMs();

    /** Waits for all queued operations, then releases the disk. Called once, by the thread that shuts down. */
    void close();

    /**
     * The metadata of a member's disk.
     *
     * @param clusterId empty before bootstrap, unless it is configured
     * @param incarnation the random number that identifies this disk
     * @param boot the number of starts on this disk, from 1
     * @param recovered the epochs, the bounds of the log and the initial members
     * @param verdict the last one that was saved
     */
    record DiskIdentity(
            String clusterId, long incarnation, long boot, RecoveredState recovered, DigestVerdict verdict) {}

    /** Receives the results of storage operations on the loop. */
    interface Listener {
        void onSnapshotChunkLoaded(Payload bytes);

        /** The last chunk was delivered. The load waits until the loop runs {@code proceed}. */
        default void onSnapshotLoaded(Runnable proceed) {
            proceed.run();
        }

        void onEntriesLoaded(List<Entry> entries);

        /** Loading is complete. The tree must now be at {@code lastZxid}. */
        void onLoaded(long lastZxid);

        void onAppended(long generation, long zxid);

        void onEpochsSaved(long generation);

        void onTruncated(long generation, long zxid);

        void onFenced(long generation, long zxid);

        void onInitialMembersSaved();

        /**
         * Log entries were written into a hole.
         *
         * @param holes the remaining holes
         * @param repaired the state of the disk once no hole remains; null until then
         */
        void onHoleFilled(long generation, List<Hole> holes, @Nullable RecoveredState repaired);

        /**
         * @param entries empty if the log does not have the requested log entries, or cannot verify that it has them
         */
        void onRecordsRead(long token, List<Entry> entries);

        /** @param entries empty if that part of the log has been purged */
        void onHistoryRead(long token, List<Entry> entries);

        /**
         * @param zxid the zxid of the snapshot; {@code Zxid.NONE} if there is no snapshot
         * @param last whether this is the last chunk
         */
        void onSnapshotRead(long token, long zxid, long offset, Payload bytes, boolean last);

        void onSnapshotChunkWritten();

        /**
         * @param zxid the zxid of the snapshot; {@code Zxid.NONE} if the disk had no space for it
         * @param floorZxid the log is complete only after this zxid, because older segments were purged
         */
        void onSnapshotFinished(long zxid, long floorZxid);

        /**
         * Reports the free space.
         *
         * @param isLow whether it has fallen below the reserve and has not yet risen clearly above it
         */
        void onFreeSpace(long usableBytes, boolean isLow);

        void onSnapshotStaged(long generation);

        /**
         * A write, fsync or read has failed. It is never retried: the member leaves the quorum and exits with the exit
         * code for storage faults.
         */
        void onFailure(String operation, Exception cause);
    }
}
