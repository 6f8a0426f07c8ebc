package dev.quorate.ensemble.member.leader;

import dev.quorate.ensemble.tree.LowerIds;
import dev.quorate.ensemble.tree.SharedLoopback;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.PendingChange;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the leader's next transaction in a reconfig. It works from the replicated state, so a new leader continues
 * where the previous one stopped. In order of priority:
 *
 * <ol>
 * <li>A joint configuration is replaced by the final one.
 * <li>An accepted reconfig starts when all its new voters are in sync and one voter has a tree, or is abandoned after
 * a timeout.
 * <li>A higher feature level is committed if all members support it, or is abandoned after a timeout.
 * <li>A voter that returned with another disk is readmitted once it is in sync. The old quorum does not count its new
 * disk; the new quorum does.
 * </ol>
 */
final class ReconfigDriver {
    private final int id;
    private final long incarnation;
    private final int level;
    private final long syncTimeoutMs;
    private boolean ordered;
    private long waitingZxid;
    private long waitingSinceMs;

    /**
     * @param incarnation the incarnation of the leader's disk
     * @param level the highest feature level that the leader supports
     * @param syncTimeoutMs how long to wait for new voters to be in sync; they need this time after an election
     */
    ReconfigDriver(int id, long incarnation, int level, long syncTimeoutMs) {
        this.id = id;
        this.incarnation = incarnation;
        this.level = level;
        this.syncTimeoutMs = syncTimeoutMs;
    }

    /** Allows the next step once the previous one is applied. */
    void onApplied(Outcome outcome) {
        switch (outcome) {
            case Outcome.ChangeBegun begun -> ordered = false;
            case Outcome.Configured configured -> ordered = false;
            case Outcome.ChangeDone done -> ordered = false;
            default -> {
                // Other outcomes do not change the configuration.
            }
        }
    }

    /** Returns the command to propose now, or null. */
    @Nullable
    Command next(Membership membership, PeerView view, long nowMs) {
        if (ordered) {
            return null;
        }
        Configuration current = membership.configuration();
        PendingChange change = membership.pending();
        Command command;
        if (current.isJoint()) {
            command = leaveJoint(membership);
        } else if (change == null) {
            command = readmit(current, view);
        } else {
            command = change.level() > current.level()
                    ? raiseFeatureLevel(change, current, view, nowMs)
                    : enterJoint(change, current, view, nowMs);
        }
        ordered = command != null;
        return command;
    }

    /**
     * Whether a current or future voter has accepted a later epoch. Its acknowledgments count only in an epoch above
     * that one.
     */
    boolean needsNewEpoch(Membership membership, PeerView view) {
        for (LearnerView learner : view.learners()) {
            if (learner.inSync() && !learner.counts() && isCurrentOrFutureVoter(learner, membership)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a learner needs a step although no reconfig is in progress. */
    boolean hasLearnerToAdmit(Membership membership, PeerView view) {
        return needsNewEpoch(membership, view) || readmit(membership.configuration(), view) != null;
    }

    private static boolean isCurrentOrFutureVoter(LearnerView learner, Membership membership) {
        ConfigMember current = membership.configuration().member(learner.id());
        PendingChange change = membership.pending();
        boolean joins = change != null
                && requested(change, membership.configuration()).stream()
                        .anyMatch(member -> member.id() == learner.id() && member.voter());
        return joins || (current != null && current.voter());
    }

    private static List<ConfigMember> requested(PendingChange change, Configuration current) {
        return LowerIds.unmark(
                change.members().stream().map(SharedLoopback::unmark).toList(), current);
    }

    private static Command leaveJoint(Membership membership) {
        Configuration joint = membership.configuration();
        List<ConfigMember> next = joint.next();
        if (next == null) {
            throw new IllegalStateException("The configuration is not joint");
        }
        return new Command.Final(membership.jointFor(), joint.level(), joint.highestId(), next);
    }

    private @Nullable Command enterJoint(PendingChange change, Configuration current, PeerView view, long nowMs) {
        List<ConfigMember> next = new ArrayList<>();
        boolean ready = true;
        for (ConfigMember wanted : requested(change, current)) {
            ConfigMember before = current.member(wanted.id());
            if (!wanted.voter()) {
                next.add(wanted);
            } else if (before != null && before.voter()) {
                next.add(wanted.withIncarnation(before.incarnation()));
            } else {
                LearnerView learner = findInSync(view, wanted.id());
                ready &= learner != null;
                next.add(wanted.withIncarnation(learner == null ? 0 : learner.incarnation()));
            }
        }
        ready = ready
                && Configuration.initial(next).isQuorum((voter, disk) -> isInSync(view, voter, disk))
                && next.stream().anyMatch(member -> member.voter() && canLead(view, member.id()));
        return ready ? new Command.Joint(change.zxid(), current.joint(next)) : abandonIfTimedOut(change, nowMs);
    }

    private @Nullable Command raiseFeatureLevel(
            PendingChange change, Configuration current, PeerView view, long nowMs) {
        boolean supported = level >= change.level();
        for (ConfigMember member : current.members()) {
            supported &= member.id() == id
                    || view.learners().stream()
                            .anyMatch(learner -> learner.id() == member.id() && learner.level() >= change.level());
        }
        return supported
                ? new Command.Final(change.zxid(), change.level(), current.highestId(), current.members())
                : abandonIfTimedOut(change, nowMs);
    }

    private @Nullable Command abandonIfTimedOut(PendingChange change, long nowMs) {
        if (waitingZxid != change.zxid()) {
            waitingZxid = change.zxid();
            waitingSinceMs = nowMs;
        }
        return nowMs - waitingSinceMs < syncTimeoutMs
                ? null
                : new Command.Abandon(change.zxid(), ErrorCode.NEW_CONFIG_NO_QUORUM);
    }

    private static @Nullable Command readmit(Configuration current, PeerView view) {
        for (ConfigMember member : current.members()) {
            LearnerView learner = member.voter() ? findInSync(view, member.id()) : null;
            if (learner != null && learner.incarnation() != member.incarnation()) {
                List<ConfigMember> next = new ArrayList<>(current.members());
                next.set(next.indexOf(member), member.withIncarnation(learner.incarnation()));
                return new Command.Joint(0, current.joint(next));
            }
        }
        return null;
    }

    /** A voter that is loading its tree counts in a quorum, but no client is served unless another one leads. */
    private boolean canLead(PeerView view, int voter) {
        LearnerView learner = findInSync(view, voter);
        return voter == id || (learner != null && learner.hasTree());
    }

    private boolean isInSync(PeerView view, int voter, long disk) {
        if (voter == id) {
            return disk == incarnation;
        }
        LearnerView learner = findInSync(view, voter);
        return learner != null && learner.incarnation() == disk;
    }

    /** A build that lacks the active feature level is in sync only until it loads its tree, and then exits. */
    private static @Nullable LearnerView findInSync(PeerView view, int learnerId) {
        int activeLevel = view.configuration().level();
        for (LearnerView learner : view.learners()) {
            if (learner.id() == learnerId && learner.inSync() && learner.counts() && learner.level() >= activeLevel) {
                return learner;
            }
        }
        return null;
    }
}
