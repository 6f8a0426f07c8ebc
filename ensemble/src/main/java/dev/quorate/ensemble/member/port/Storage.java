package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The disk. Calls come from the loop, never block, and are carried out in the order of the calls on the log's thread;
 * the listener is called on the loop. After {@link Listener#onFailure} nothing more is carried out.
 */
public interface Storage {
    /**
     * With more than this waiting for the disk nothing new is ordered, and no entries are read from the leader's
     * socket.
     */
    long MAX_QUEUED_BYTES = 32 << 20;

    /** What is on disk besides history: read (and the boot number raised) before this object is made. */
    DiskIdentity identity();

    /** Data that is here and was set aside when this object was made; null without it, or once it is outdated. */
    default @Nullable QuarantinedData quarantinedData() {
        return null;
    }

    /**
     * Reads the newest intact snapshot and the log after it: {@link Listener#onSnapshotChunkLoaded} for each piece in order,
     * then {@link Listener#onEntriesLoaded} for the log's entries in order, then {@link Listener#onLoaded}.
     */
    void load();

    void append(long generation, List<Entry> entries);

    void saveEpochs(long generation, long acceptedEpoch, long currentEpoch);

    void truncate(long generation, long zxid);

    void fence(long generation);

    /**
     * Starts to replace a damaged log after {@code afterZxid}, which is not beyond the first hole. Appends go to what
     * is to replace it, until {@link #saveEpochs} puts it in its place, or {@link #fence} drops it.
     */
    void beginLogResync(long generation, long afterZxid);

    /**
     * Fills the first hole of a damaged log with entries that other members hold → {@link Listener#onHoleFilled}. They follow
     * what is there, and each other, and do not go beyond the hole. {@link #fence} drops what is not whole by then.
     */
    void fillHole(long generation, List<Entry> entries);

    /**
     * Reads entries for a damaged member that has {@code afterZxid} and lacks what follows, up to {@code toZxid} and
     * about {@code maxBytes} (at least one) → {@link Listener#onRecordsRead} with the same token.
     */
    void readRecords(long token, long afterZxid, long toZxid, int maxBytes);

    void saveInitialMembers(String clusterId, List<InitialMember> initialMembers);

    /**
     * Reads entries after {@code afterZxid}, up to {@code toZxid} and about {@code maxBytes} (at least one) → {@link
     * Listener#onHistoryRead} with the same token. What is being read is not purged between two calls with the same
     * token; {@link #endRead} releases it.
     */
    void readHistory(long token, long afterZxid, long toZxid, int maxBytes);

    /** Reads a piece of the newest snapshot (always the same one for a token) → {@link Listener#onSnapshotRead}. */
    void readSnapshot(long token, long offset, int maxBytes);

    void endRead(long token);

    /** Starts a snapshot that is exact at {@code zxid}; the loop's walk over the tree then feeds it. */
    void beginSnapshot(long zxid, long timeMs);

    /** The next bytes of the snapshot; {@link Listener#onSnapshotChunkWritten} says when more are welcome. */
    void writeSnapshot(Payload bytes);

    /**
     * Completes it, once the log is durable up to its zxid; then old snapshots and segments are purged →
     * {@link Listener#onSnapshotFinished}.
     */
    void endSnapshot();

    /** Drops an unfinished snapshot. */
    void abandonSnapshot();

    /**
     * Stages a history that begins with a received snapshot. Appends go to it until {@link #saveEpochs} makes it the
     * history, or {@link #fence} drops it.
     */
    void beginStaging(long zxid);

    void writeStaged(Payload bytes);

    /**
     * Ends the staged snapshot → {@link Listener#onSnapshotStaged}.
     *
     * @param lastTimeMs {@code timeMs} of the entry at which the snapshot is exact, as its content says
     */
    void endStaging(long generation, long lastTimeMs);

    /** About how many bytes of what was asked for wait to be written. Any thread may call this. */
    long queuedBytes();

    /** Whether so much waits for the disk that no more should be asked of it now. */
    default boolean isFull() {
        return queuedBytes() > MAX_QUEUED_BYTES;
    }

    /** Asks how much room is left → {@link Listener#onFreeSpace}. That is told unasked, too, when much was written. */
    void checkFreeSpace();

    /**
     * Comes with each tick of the loop: when nothing was appended since the last one, the log marks what is durable.
     */
    void tick();

    /** Waits for what was asked so far, then releases the disk. Called once, from the thread that ends the process. */
    void close();

    /**
     * Who this disk belongs to.
     *
     * @param clusterId empty while not founded and not given
     * @param incarnation random number of this disk
     * @param boot number of this start, from 1
     * @param recovered epochs, the log's bounds, the founding set
     */
    record DiskIdentity(String clusterId, long incarnation, long boot, RecoveredState recovered) {}

    /** Called on the loop. */
    interface Listener {
        void onSnapshotChunkLoaded(Payload bytes);

        void onEntriesLoaded(List<Entry> entries);

        /** Everything is loaded; the tree must now stand at {@code lastZxid}. */
        void onLoaded(long lastZxid);

        void onAppended(long generation, long zxid);

        void onEpochsSaved(long generation);

        void onTruncated(long generation, long zxid);

        void onFenced(long generation, long zxid);

        void onInitialMembersSaved();

        /**
         * Entries were taken to fill a hole.
         *
         * @param holes what is missing now
         * @param repaired what the disk holds once nothing is missing any more; null before that
         */
        void onHoleFilled(long generation, List<Hole> holes, @Nullable RecoveredState repaired);

        /** An empty list: these records are not here, or it is not certain that they are the right ones. */
        void onRecordsRead(long token, List<Entry> entries);

        /** An empty list: the log does not reach back to there any more. */
        void onHistoryRead(long token, List<Entry> entries);

        /**
         * @param zxid where the snapshot is exact; {@code Zxid.NONE} when there is no snapshot
         * @param last whether this piece is the last
         */
        void onSnapshotRead(long token, long zxid, long offset, Payload bytes, boolean last);

        void onSnapshotChunkWritten();

        /**
         * @param zxid where it is exact; {@code Zxid.NONE} when there was no room for it
         * @param floorZxid the log is complete only after this zxid now: older segments were purged
         */
        void onSnapshotFinished(long zxid, long floorZxid);

        /**
         * How much room is left.
         *
         * @param isLow whether that is less than the reserve, or has been and is not clearly more yet
         */
        void onFreeSpace(long usableBytes, boolean isLow);

        void onSnapshotStaged(long generation);

        /**
         * A write, fsync or read failed: never retried. The member leaves the quorum and stops with its own exit code.
         */
        void onFailure(String operation, Exception cause);
    }
}
