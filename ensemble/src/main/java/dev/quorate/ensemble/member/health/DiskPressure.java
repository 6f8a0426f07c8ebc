package dev.quorate.ensemble.member.health;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which members are low on disk space, and decides whether the leader hands over and whether writes are
 * rejected. Each learner reports its state to the leader.
 *
 * <p>While the voters with free space form a quorum, all writes are accepted: a leader that is low on space hands over
 * to one of them, and a follower keeps writing as long as it can. Otherwise each member rejects the writes that grow
 * the data until space is freed. All other operations continue in the remaining space.
 */
public final class DiskPressure {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPressure.class);
    /** The minimum time between two hand-overs for lack of disk space. */
    private static final long HAND_OVER_INTERVAL_MS = 10_000;

    private static final long CHECK_INTERVAL_MS = 1_000;

    /** Without appends and with enough space, only other programs can fill the disk, and no write depends on it. */
    private static final long IDLE_CHECK_INTERVAL_MS = 5_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final int id;
    private final long incarnation;
    /** The learners that have reported low disk space. */
    private final SortedSet<Integer> lowLearners = new TreeSet<>();

    private long usableBytes = Long.MAX_VALUE;
    private boolean isLow;
    private boolean rejectingWrites;
    private long checkedMs = NEVER;
    private boolean hasAppended;
    private long lastHandOverMs = NEVER;

    /** @param incarnation the incarnation of the local disk */
    public DiskPressure(int id, long incarnation) {
        this.id = id;
        this.incarnation = incarnation;
    }

    /** Whether it is time to measure the free space. Returning true starts the next interval. */
    public boolean isCheckDue(long nowMs) {
        if (nowMs < nextCheckMs()) {
            return false;
        }
        checkedMs = nowMs;
        hasAppended = false;
        return true;
    }

    public void onAppend() {
        hasAppended = true;
    }

    private long nextCheckMs() {
        return checkedMs + (hasAppended || isLow ? CHECK_INTERVAL_MS : IDLE_CHECK_INTERVAL_MS);
    }

    /** A check that is due may wait a little for a tick that has another cause. */
    long latestCheckMs() {
        return nextCheckMs() + CHECK_INTERVAL_MS / 4;
    }

    public void onLocalFreeSpace(long nowUsableBytes, boolean nowLow) {
        if (nowLow != isLow) {
            if (nowLow) {
                LOG.warn(
                        "Low on disk space: {} bytes free, less than the reserve. Free some space or enlarge the disk",
                        nowUsableBytes);
            } else {
                LOG.info("Disk space has recovered: {} bytes free", nowUsableBytes);
            }
        }
        usableBytes = nowUsableBytes;
        isLow = nowLow;
    }

    /** Whether the local disk is low on space. */
    public boolean isLow() {
        return isLow;
    }

    public void onLearnerReport(int peer, boolean nowLow) {
        if (nowLow) {
            lowLearners.add(peer);
        } else {
            lowLearners.remove(peer);
        }
    }

    /** Decides whether the ensemble rejects writes that grow the data. */
    public void updateAsLeader(PeerView view) {
        lowLearners.removeIf(peer -> view.learners().stream().noneMatch(learner -> learner.id() == peer));
        boolean anyLow = isLow || !lowLearners.isEmpty();
        setRejectingWrites(anyLow && !view.configuration().isQuorum((voter, disk) -> hasFreeSpace(view, voter, disk)));
    }

    private boolean hasFreeSpace(PeerView view, int voter, long disk) {
        if (voter == id && disk == incarnation) {
            return !isLow;
        }
        return view.learners().stream()
                .anyMatch(learner -> learner.id() == voter && learner.incarnation() == disk && hasFreeSpace(learner));
    }

    private boolean hasFreeSpace(LearnerView learner) {
        return learner.inSync() && !lowLearners.contains(learner.id());
    }

    /**
     * Whether the leader should hand over now: it is low on space, another voter is not, and the other voters form a
     * quorum.
     */
    public boolean shouldHandOver(PeerView view, long nowMs) {
        if (!isLow
                || nowMs - lastHandOverMs < HAND_OVER_INTERVAL_MS
                || !hasSuccessor(view)
                || !view.othersAreQuorum()) {
            return false;
        }
        lastHandOverMs = nowMs;
        return true;
    }

    private boolean hasSuccessor(PeerView view) {
        return view.learners().stream().anyMatch(learner -> learner.voter() && hasFreeSpace(learner));
    }

    /** Returns the learners that must not become leader: those low on space, provided that another voter is not. */
    public List<Integer> unfitSuccessors(PeerView view) {
        return hasSuccessor(view) ? List.copyOf(lowLearners) : List.of();
    }

    /** Applies the leader's decision, on the leader or on a learner. */
    public void setRejectingWrites(boolean now) {
        if (now != rejectingWrites) {
            LOG.warn(
                    now
                            ? "No quorum has free disk space: rejecting writes that grow the data"
                            : "A quorum has free disk space again: accepting all writes");
        }
        rejectingWrites = now;
    }

    /** Whether the ensemble rejects writes that grow the data. */
    public boolean isRejectingWrites() {
        return rejectingWrites;
    }

    /** Whether this write must be rejected now. */
    public boolean rejects(Command command) {
        return rejectingWrites && command.mayGrowData();
    }

    /** Returns the free space on the local disk, or {@link Long#MAX_VALUE} before the first check. */
    public long usableBytes() {
        return usableBytes;
    }
}
