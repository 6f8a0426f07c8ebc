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
 * Which members are short of room on their disks, and what follows from it. Every member tells the leader of itself.
 * While the voters that have room are a quorum, all goes on: a leader that is short hands over to one of them, and a
 * follower writes on for as long as it can. When they are none, writes that grow the data are refused on every member,
 * where they come in, until there is room again; all else goes on in what is left.
 */
public final class DiskPressure {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPressure.class);
    /** How often a leader may go for want of room, while others say that they have some. */
    private static final long HAND_OVER_INTERVAL_MS = 10_000;
    private static final long CHECK_INTERVAL_MS = 1_000;
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final int id;
    private final long incarnation;
    /** The learners that said that they are short. */
    private final SortedSet<Integer> lowLearners = new TreeSet<>();
    private long usableBytes = Long.MAX_VALUE;
    private boolean isLow;
    private boolean rejectingWrites;
    private long nextCheckMs = NEVER;
    private long lastHandOverMs = NEVER;

    /** @param incarnation of this member's own disk */
    public DiskPressure(int id, long incarnation) {
        this.id = id;
        this.incarnation = incarnation;
    }

    /** Whether it is time to ask the disk. */
    public boolean isCheckDue(long nowMs) {
        if (nowMs < nextCheckMs) {
            return false;
        }
        nextCheckMs = nowMs + CHECK_INTERVAL_MS;
        return true;
    }

    /** The own disk has so much room. */
    public void onLocalFreeSpace(long nowUsableBytes, boolean nowLow) {
        if (nowLow != isLow) {
            if (nowLow) {
                LOG.warn("only {} bytes are left on the disk, less than the reserve: make room, or give it more",
                        nowUsableBytes);
            } else {
                LOG.info("there is room on the disk again: {} bytes", nowUsableBytes);
            }
        }
        usableBytes = nowUsableBytes;
        isLow = nowLow;
    }

    /** Whether this member's own disk is short of room. */
    public boolean isLow() {
        return isLow;
    }

    /** A learner told of its disk. */
    public void onLearnerReport(int peer, boolean nowLow) {
        if (nowLow) {
            lowLearners.add(peer);
        } else {
            lowLearners.remove(peer);
        }
    }

    /** Leader only: looks who has room now. */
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

    /** Whether the leader is to go now, for somebody has room who may follow it, and its disk can be done without. */
    public boolean shouldHandOver(PeerView view, long nowMs) {
        if (!isLow || nowMs - lastHandOverMs < HAND_OVER_INTERVAL_MS || !hasSuccessor(view) || !view.othersAreQuorum()) {
            return false;
        }
        lastHandOverMs = nowMs;
        return true;
    }

    private boolean hasSuccessor(PeerView view) {
        return view.learners().stream().anyMatch(learner -> learner.voter() && hasFreeSpace(learner));
    }

    /** Who should not be given the lead, for somebody has room to whom it may go. */
    public List<Integer> unfitSuccessors(PeerView view) {
        return hasSuccessor(view) ? List.copyOf(lowLearners) : List.of();
    }

    /** The leader decided so, here or elsewhere. */
    public void setRejectingWrites(boolean now) {
        if (now != rejectingWrites) {
            LOG.warn(now
                    ? "no quorum has room on its disks: writes that grow the data are refused"
                    : "a quorum has room on its disks again: all writes are taken");
        }
        rejectingWrites = now;
    }

    /** Whether the ensemble takes no writes that grow the data. */
    public boolean isRejectingWrites() {
        return rejectingWrites;
    }

    /** Whether this write is one of those that are not taken now. */
    public boolean rejects(Command command) {
        return rejectingWrites && command.mayGrowData();
    }

    /** Returns the free space on the local disk, or {@link Long#MAX_VALUE} before the first check. */
    public long usableBytes() {
        return usableBytes;
    }
}
