package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeSeen;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Lists the problems of an ensemble, most severe first, and assesses the health of single members. */
public final class Diagnosis {
    /** How long a member may search for the leader before it is reported. A healthy start takes less. */
    private static final long CUT_OFF_MS = 30_000;

    private Diagnosis() {}

    /** Returns everything that is wrong or unfinished. The list is empty for a healthy, settled ensemble. */
    public static List<Problem> of(Observed seen) {
        var problems = new ArrayList<Problem>();
        Planner.blockingProblem(seen).ifPresent(problems::add);
        Optional<Identity> identity = Identities.of(seen);
        if (identity.isPresent()) {
            Membership membership = Membership.of(seen, identity.get());
            SortedMap<Integer, String> lost = QuorumLoss.lost(seen, membership);
            if (!lost.isEmpty()) {
                problems.add(QuorumLoss.problem(seen, membership, lost));
            }
            BootstrapRules.stuck(seen, identity.get()).ifPresent(problems::add);
            VolumeRules.shortOfRoom(seen).ifPresent(problems::add);
            problems.addAll(PendingChanges.of(seen, membership));
            for (int id : membership.all()) {
                // If the membership is only a guess, a member without a PVC may have been removed long ago. A lost
                // quorum is reported above.
                if (!membership.isGuess() || seen.claims().containsKey(id) || !isFounded(seen)) {
                    justRemoved(seen, identity.get(), membership, id).or(() -> member(seen, identity.get(), id))
                            .filter(problem -> problem.reason() != Reason.ClaimLost || !isTold(lost, membership, id))
                            .ifPresent(problems::add);
                }
            }
            for (int id : membership.joining()) {
                newcomer(seen, identity.get(), id).ifPresent(problems::add);
            }
        }
        problems.sort(Comparator.comparing(Problem::gravity));
        return problems;
    }

    /** Recognizes a member that reports its own removal before the other members have been polled again. */
    private static Optional<Problem> justRemoved(Observed seen, Identity identity, Membership membership, int id) {
        return seen.answer(id).filter(answer -> membership.known() && answer.clusterId().equals(identity.clusterId()))
                .map(MemberReport::committed).filter(own -> own.version() > membership.version() && !own.names(id))
                .map(own -> new Problem(Reason.Scaling, seen.names().pod(id) + " has just been removed from the ensemble"));
    }

    /** Whether the QuorumLost message already describes this member. */
    private static boolean isTold(SortedMap<Integer, String> lost, Membership membership, int id) {
        return lost.containsKey(id) && membership.voters().contains(id);
    }

    /**
     * Diagnoses a joining member. The ensemble does not depend on it, and its empty disk is a problem only if it stays
     * empty.
     */
    private static Optional<Problem> newcomer(Observed seen, Identity identity, int id) {
        ObservedPod pod = seen.pods().get(id);
        boolean late = pod != null && pod.unreadyMs() > CUT_OFF_MS && seen.answer(id).filter(
                answer -> answer.leader() != 0).isEmpty();
        return member(seen, identity, id).map(problem -> switch (problem.reason()) {
            case MemberNotReady -> new Problem(Reason.Scaling, problem.message());
            case MemberStaysOut -> late
                    ? problem
                    : new Problem(Reason.Scaling, seen.names().pod(id) + " is receiving its data from the ensemble");
            default -> problem;
        });
    }

    /** Diagnoses one member, reporting the cause rather than its effects. */
    private static Optional<Problem> member(Observed seen, Identity identity, int id) {
        ObservedPvc claim = seen.claims().get(id);
        ObservedPod pod = seen.pods().get(id);
        if (claim == null) {
            return isFounded(seen)
                    ? Optional.of(claimLost(seen, id))
                    : Optional.of(notReady(seen, id, "is being created"));
        }
        if (claim.terminating()) {
            return Optional.of(new Problem(Reason.ClaimTerminating, "PVC " + claim.name() + " is being deleted. Its data is lost as soon as Pod " + seen.names().pod(id) + " terminates. "
                    + (serves(seen, id)
                            ? "The operator replaces the member as soon as all members are serving"
                            : replacement(seen, id))));
        }
        if (pod == null || !pod.ours()) {
            return oldProcess(seen, claim).or(() -> Optional.of(notReady(seen, id, pod == null
                    ? "is waiting to be started"
                    : "starts as soon as the Pod of the same name, left by an earlier Ensemble, has terminated")));
        }
        if (pod.trouble() != null) {
            return Optional.of(new Problem(Reason.PodTrouble, pod.name() + ": " + pod.trouble()));
        }
        return answer(seen, identity, pod);
    }

    private static Problem claimLost(Observed seen, int id) {
        return new Problem(Reason.ClaimLost, "PVC " + seen.names().claim(id) + " of member " + id + " is gone, so the member can no longer vote. The other members continue without it. " + replacement(seen, id));
    }

    /** Returns the advice on how to replace a member that is permanently lost. */
    static String replacement(Observed seen, int id) {
        Integer limitSeconds = seen.spec().heal().replaceAfterSeconds();
        String command = seen.names().kubectl() + "annotate ensemble " + seen.names().ensemble()
                + " --overwrite quorate.dev/replace="
                + id;
        return limitSeconds == null
                ? "If the member is permanently lost, replace it: " + command
                : "The operator replaces the member when it has not served for " + limitSeconds + " s. To replace it now: "
                        + command;
    }

    /** Reports that a process of the PVC's member may still be running although its Pod is gone. */
    static Optional<Problem> oldProcess(Observed seen, ObservedPvc claim) {
        String node = claim.node();
        if (node == null || claim.nodeSeen() == NodeSeen.READY) {
            return Optional.empty();
        }
        String state = switch (claim.nodeSeen()) {
            case READY -> throw new IllegalStateException("A Ready node is handled above");
            case NOT_READY -> "The node is not Ready. The member starts as soon as it is. "
                    + replacement(seen, claim.id());
            case GONE -> "The node is no longer part of the cluster. If you are sure that it is powered off, remove the annotation quorate.dev/node from PVC " + claim.name() + ". "
                    + replacement(seen, claim.id());
            case UNREADABLE ->
                "The operator is not allowed to read nodes. Install it with rbac.readNodes=true, or bind it to the ClusterRole quorate-operator-nodes";
        };
        return Optional.of(new Problem(Reason.OldProcessMayRun, seen.names().pod(claim.id())
                + " is not restarted because its old process may still be running on node " + node + ". " + state));
    }

    private static Optional<Problem> answer(Observed seen, Identity identity, ObservedPod pod) {
        MemberReport any = seen.answers().get(pod.id());
        if (any != null && !any.apiVersion().equals(MemberReport.API_VERSION)) {
            return Optional.of(new Problem(Reason.UnknownAdminApi, pod.name() + " uses version " + any.apiVersion() + " of the admin API, which this operator does not support. Upgrade the operator"));
        }
        MemberReport answer = seen.answer(pod.id()).orElse(null);
        if (answer == null) {
            return Optional.of(notReady(seen, pod.id(), pod.terminating() ? "is terminating" : "is not responding yet"));
        }
        if (!answer.clusterId().isEmpty() && !answer.clusterId().equals(identity.clusterId())) {
            return Optional.of(new Problem(Reason.WrongCluster, pod.name() + " holds data of cluster " + answer.clusterId() + ", but this ensemble is cluster " + identity.clusterId() + ". Check which volume is bound to PVC " + seen.names().claim(pod.id())));
        }
        String stayOut = answer.stayOutReason();
        if (stayOut != null) {
            return Optional.of(new Problem(Reason.MemberStaysOut, pod.name() + " is excluded from the quorum: " + stayOut));
        }
        if (seen.asides().cutOffMs(pod.id()) > CUT_OFF_MS) {
            return Optional
                    .of(notReady(seen, pod.id(), "cannot find the leader, although one exists. Check that it and the other members can reach each other's peer ports. " + replacement(seen, pod.id())));
        }
        return isReady(seen, pod.id()) ? Optional.empty() : Optional.of(notReady(seen, pod.id(), state(answer)));
    }

    private static String state(MemberReport answer) {
        return answer.inSync()
                ? "is in sync, but its Pod is not Ready yet"
                : "is not in sync yet (role: " + answer.role().text() + ")";
    }

    private static Problem notReady(Observed seen, int id, String why) {
        return new Problem(Reason.MemberNotReady, seen.names().pod(id) + " " + why);
    }

    /** Whether the member reports that it is in sync and its Pod is Ready. */
    public static boolean isReady(Observed seen, int id) {
        ObservedPod pod = seen.pods().get(id);
        return pod != null && pod.ready() && !pod.terminating()
                && seen.answer(id).filter(MemberReport::inSync).isPresent();
    }

    /** Whether the member reports that it is in sync, regardless of its Pod's readiness. */
    static boolean isInSync(Observed seen, int id) {
        return seen.answer(id).filter(MemberReport::inSync).isPresent();
    }

    /** Whether all members are Ready. For member {@code exempt} (0 for none) it is enough to be in sync. */
    static boolean areReady(Observed seen, Membership membership, int one) {
        return membership.all().stream().allMatch(id -> isReady(seen, id) || (id == one && isInSync(seen, id)));
    }

    /**
     * Whether the member's Pod is Ready or the member reports that it is in sync. Either is enough, because the kubelet
     * and the operator's connection to the member can each fail on their own.
     */
    public static boolean serves(Observed seen, int id) {
        ObservedPod pod = seen.pods().get(id);
        return pod != null && ((pod.ready() && !pod.terminating())
                || seen.answer(id).filter(MemberReport::inSync).isPresent());
    }

    /**
     * Whether the member is running and searching for a leader although one exists, which means that it cannot reach
     * the other members. A member that is still loading its data (epoch 0) does not count.
     */
    public static boolean isCutOff(Observed seen, int id) {
        return Contacts.leader(seen).isPresent() && seen.answer(id)
                .filter(answer -> !answer.inSync() && answer.epoch() > 0 && answer.leader() == 0
                        && answer.stayOutReason() == null)
                .isPresent();
    }

    /** Whether the ensemble is known to have bootstrapped. */
    public static boolean isFounded(Observed seen) {
        String clusterId = Identities.of(seen).map(Identity::clusterId).orElse(null);
        return clusterId != null && (clusterId.equals(seen.founded())
                || seen.memberClaims().stream().anyMatch(claim -> clusterId.equals(claim.foundedMark()))
                || foundedByAnswer(seen, clusterId)
                || seen.freshAnswers().stream().anyMatch(answer -> answer.setAside() != null));
    }

    /** Whether a member that is in sync currently reports that the ensemble has bootstrapped. */
    static boolean foundedByAnswer(Observed seen, @Nullable String clusterId) {
        return seen.freshAnswers().stream()
                .anyMatch(answer -> answer.founded() && answer.inSync() && answer.clusterId().equals(clusterId));
    }

    /** Returns the desired state, or empty if the ensemble's identity cannot be determined. */
    static Optional<Desired> desired(Observed seen) {
        return Identities.of(seen).map(identity -> desired(seen, identity, Membership.of(seen, identity)));
    }

    /** Returns the desired state of an ensemble whose identity is known. */
    public static Desired desired(Observed seen, Identity identity, Membership membership) {
        return new Desired(seen.names(), seen.owner(), seen.spec(), identity,
                isFounded(seen) ? membership.all() : identity.founders());
    }
}
