package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Detects that too many voters are lost for the rest to form a quorum, and explains why each member is lost. */
final class QuorumLoss {
    private QuorumLoss() {}

    /**
     * Returns the voters and observers that cannot come back by themselves, each with the reason. The map is empty
     * while the remaining voters form a quorum or any member is in sync.
     */
    static SortedMap<Integer, String> lost(ObservedState observed, Membership membership) {
        var lost = new TreeMap<Integer, String>();
        if (!membership.known() && Diagnosis.isBootstrapped(observed)) {
            for (int id : membership.running()) {
                String lossReason = lossReason(observed, id);
                if (lossReason != null) {
                    lost.put(id, lossReason);
                }
            }
        }
        return left(membership, lost) < membership.quorum() ? lost : new TreeMap<>();
    }

    /** Describes the loss of quorum and how to recover from it. */
    static Problem problem(ObservedState observed, Membership membership, SortedMap<Integer, String> lost) {
        long left = left(membership, lost);
        String missing = lost.entrySet().stream()
                .filter(each -> membership.voters().contains(each.getKey()))
                .map(each -> observed.names().pod(each.getKey()) + " (" + each.getValue() + ")")
                .collect(Collectors.joining(", "));
        return new Problem(
                Reason.QuorumLost,
                "Quorum is lost: " + membership.quorum() + " of "
                        + membership.voters().size() + " voters must be running with their data, and only " + left
                        + " can. Bring back at least " + (membership.quorum() - left) + " of " + missing + ". "
                        + QuorumRecovery.advice(observed, membership, lost));
    }

    private static long left(Membership membership, SortedMap<Integer, String> lost) {
        return membership.voters().stream().filter(id -> !lost.containsKey(id)).count();
    }

    /** Returns why the member cannot come back by itself, or null if it can. */
    private static @Nullable String lossReason(ObservedState observed, int id) {
        ObservedPvc pvc = observed.pvcs().get(id);
        ObservedPod pod = observed.pods().get(id);
        if (pvc == null) {
            return "its PVC " + observed.names().pvc(id) + " is gone";
        }
        if (pvc.terminating() && (pod == null || pod.terminating())) {
            return "its PVC " + pvc.name() + " is being deleted";
        }
        if (LogVolumeRules.isLost(observed, id) && (pod == null || pod.terminating())) {
            return "its log PVC " + observed.names().logPvc(id) + " is gone or being deleted";
        }
        if (pod == null) {
            return nodeProblem(pvc);
        }
        MemberReport.QuarantinedData quarantined =
                observed.report(id).map(MemberReport::quarantined).orElse(null);
        if (quarantined != null) {
            return "its volume is a copy or was restored from a backup"
                    + (quarantined.damaged() ? ", and is damaged" : "");
        }
        String exclusion =
                observed.report(id).map(MemberReport::exclusionReason).orElse(null);
        if (exclusion != null) {
            // The first sentence is the cause. The rest is advice that would compete with the operator's.
            return "it is excluded from the quorum: " + exclusion.replaceFirst("(?s)\\. .*", "");
        }
        return pod.trouble() == null && !pod.ready() && observed.report(id).isEmpty()
                ? unresponsiveReason(observed, pvc, pod)
                : PodCauses.trouble(observed, pod);
    }

    /** A Pod that does not respond may be starting, or may be on a lost node, where Kubernetes keeps it forever. */
    private static @Nullable String unresponsiveReason(ObservedState observed, ObservedPvc pvc, ObservedPod pod) {
        String lostNode = pvc.nodeState() == NodeState.UNREADABLE ? null : nodeProblem(pvc);
        boolean late = pod.unreadyMs() > observed.spec().readyTimeoutSeconds() * 1000L;
        return lostNode == null && late ? "its Pod is not becoming Ready" : lostNode;
    }

    private static @Nullable String nodeProblem(ObservedPvc pvc) {
        return pvc.node() == null
                ? null
                : switch (pvc.nodeState()) {
                    case READY -> null;
                    case NOT_READY -> "its node " + pvc.node() + " is not Ready";
                    case GONE -> "its node " + pvc.node() + " is no longer part of the cluster";
                    case UNREADABLE -> "the operator is not allowed to read its node " + pvc.node();
                };
    }
}
