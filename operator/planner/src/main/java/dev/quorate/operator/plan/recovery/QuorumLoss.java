package dev.quorate.operator.plan.recovery;

import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.plan.pods.PodCauses;
import dev.quorate.operator.plan.rollout.RollingUpdate;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Plurals;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Detects that too many voters are lost for the rest to form a quorum, and explains why each member is lost. */
public final class QuorumLoss {
    private QuorumLoss() {}

    /**
     * Returns the voters and observers that cannot come back by themselves, each with the reason. The map is empty
     * while the remaining voters form a quorum or any member is in sync.
     */
    public static SortedMap<Integer, Explanation> lost(ObservedState observed, Membership membership) {
        var lost = new TreeMap<Integer, Explanation>();
        if (!membership.known() && observed.isBootstrapped()) {
            for (int id : membership.running()) {
                Explanation lossReason = lossReason(observed, id);
                if (lossReason != null) {
                    lost.put(id, lossReason);
                }
            }
        }
        return left(membership, lost) < membership.quorum() ? lost : new TreeMap<>();
    }

    /** Describes the loss of quorum and how to recover from it, unless reverting a spec change would end it. */
    public static Optional<Problem> problem(
            ObservedState observed, Membership membership, SortedMap<Integer, Explanation> lost) {
        List<Integer> voters = membership.voters().stream()
                .filter(id -> !isEmptyLearner(observed, membership, id))
                .toList();
        if (voters.isEmpty() && !membership.voters().isEmpty()) {
            return Optional.of(new Problem(
                    Reason.QuorumLost,
                    "Quorum is lost: the PVCs of all voters are gone, and no data had reached the joining "
                            + Plurals.noun(membership.voters().size(), "member") + " "
                            + observed.names().pods(membership.voters())
                            + ". No member is left to recover from: " + QuorumRecovery.START_OVER));
        }
        List<Integer> missing =
                voters.stream().filter(id -> lost.containsKey(id)).toList();
        int quorum = voters.size() / 2 + 1;
        int left = voters.size() - missing.size();
        long revertible = missing.stream()
                .filter(id -> RollingUpdate.failsOnUnprovenSpec(observed, id))
                .count();
        if (missing.isEmpty() || left + revertible >= quorum) {
            return Optional.empty();
        }
        Explanation causes = missing.stream()
                .map(id -> Explanation.of(observed.names().pod(id) + " (")
                        .then(Objects.requireNonNull(lost.get(id)))
                        .then(")"))
                .reduce((some, next) -> some.then(", ").then(next))
                .orElseThrow();
        String need = voters.size() == 1
                ? "the only voter must be running with its data. Bring back "
                : quorum + " of " + voters.size() + " voters must be running with their data, and only " + left
                        + " can. Bring back at least " + (quorum - left) + " of ";
        return Optional.of(new Problem(
                Reason.QuorumLost,
                Explanation.of("Quorum is lost: " + need)
                        .then(causes)
                        .then(". ")
                        .then(QuorumRecovery.advice(observed, membership, lost))));
    }

    /** A membership that is guessed from the PVCs takes a joining member for a voter, even if it never got any data. */
    private static boolean isEmptyLearner(ObservedState observed, Membership membership, int id) {
        ObservedPvc pvc = observed.pvcs().get(id);
        ClusterIdentity identity = pvc == null ? null : pvc.recorded().identity();
        return membership.isGuess()
                && pvc != null
                && identity != null
                && !identity.initialMembers().contains(id)
                && pvc.recorded().inputs() == null
                && (pvc.volume().pendingRequest() != null
                        || observed.report(id)
                                .filter(report -> (report.data().epoch() == 0 || !report.bootstrapped())
                                        && report.data().quarantined() == null)
                                .isPresent());
    }

    private static long left(Membership membership, SortedMap<Integer, Explanation> lost) {
        return membership.voters().stream().filter(id -> !lost.containsKey(id)).count();
    }

    /** Returns why the member cannot come back by itself, or null if it can. */
    private static @Nullable Explanation lossReason(ObservedState observed, int id) {
        ObservedPvc pvc = observed.pvcs().get(id);
        ObservedPod pod = observed.pods().get(id);
        if (pvc == null) {
            return Explanation.of("its PVC " + observed.names().pvc(id) + " is gone");
        }
        if (pvc.terminating() && (pod == null || pod.terminating())) {
            return Explanation.of("its PVC " + pvc.name() + " is being deleted");
        }
        if (observed.hasLostLog(id) && (pod == null || pod.terminating())) {
            return Explanation.of("its log PVC " + observed.names().logPvc(id) + " is gone or being deleted");
        }
        if (pod == null) {
            return nodeProblem(pvc);
        }
        MemberReport.QuarantinedData quarantined =
                observed.report(id).map(report -> report.data().quarantined()).orElse(null);
        if (quarantined != null) {
            return Explanation.of("its volume is a copy or was restored from a backup"
                    + (quarantined.damaged() ? ", and is damaged" : ""));
        }
        String exclusion = observed.report(id)
                .map(report -> report.election().exclusionReason())
                .orElse(null);
        if (exclusion != null) {
            // The first sentence is the cause. The rest is advice that would compete with the operator's.
            return Explanation.of("it is excluded from the quorum: " + exclusion.replaceFirst("(?s)\\. .*", ""));
        }
        if (observed.isUnsupported(id) || mayStillStart(observed, pod)) {
            return null;
        }
        return pod.status().trouble() == null
                        && !pod.ready()
                        && observed.report(id).isEmpty()
                ? unresponsiveReason(observed, pvc, pod)
                : PodCauses.trouble(observed, pod);
    }

    /**
     * Whether a new Pod has trouble that often passes, as while it waits for an autoscaler, a volume or an image. An
     * administrator who knows better need not wait.
     */
    private static boolean mayStillStart(ObservedState observed, ObservedPod pod) {
        return pod.status().trouble() != null
                && !pod.started()
                && !pod.terminal()
                && !pod.crashing()
                && !isLate(observed, pod)
                && !observed.losesVolume(pod.id())
                && !observed.planningInputs().nodes().troubles().containsKey(pod.id())
                && !observed.spec().lostMembers().contains(pod.id());
    }

    private static boolean isLate(ObservedState observed, ObservedPod pod) {
        return pod.status().unreadyMs() > observed.spec().readyTimeoutSeconds() * 1000L;
    }

    /** A Pod that does not respond may be starting, or may be on a lost node, where Kubernetes keeps it forever. */
    private static @Nullable Explanation unresponsiveReason(ObservedState observed, ObservedPvc pvc, ObservedPod pod) {
        Explanation lostNode = pvc.host().state() == NodeState.UNREADABLE ? null : nodeProblem(pvc);
        return lostNode == null && isLate(observed, pod) ? Explanation.of("its Pod is not becoming Ready") : lostNode;
    }

    private static @Nullable Explanation nodeProblem(ObservedPvc pvc) {
        String node = pvc.host().node();
        return node == null
                ? null
                : switch (pvc.host().state()) {
                    case READY -> null;
                    case NOT_READY -> Explanation.of("its node " + node + " is not Ready");
                    case GONE -> Explanation.of("its node " + node + " is no longer part of the cluster");
                    case UNREADABLE -> Explanation.of("the operator is not allowed to read its node " + node);
                };
    }
}
