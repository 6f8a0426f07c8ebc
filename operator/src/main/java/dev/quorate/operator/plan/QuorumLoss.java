package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeSeen;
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
    static SortedMap<Integer, String> lost(Observed seen, Membership membership) {
        var lost = new TreeMap<Integer, String>();
        if (!membership.known() && Diagnosis.isFounded(seen)) {
            for (int id : membership.running()) {
                String why = why(seen, id);
                if (why != null) {
                    lost.put(id, why);
                }
            }
        }
        return left(membership, lost) < membership.quorum() ? lost : new TreeMap<>();
    }

    /** Describes the loss of quorum and how to recover from it. */
    static Problem problem(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        long left = left(membership, lost);
        String missing = lost.entrySet().stream().filter(each -> membership.voters().contains(each.getKey()))
                .map(each -> seen.names().pod(each.getKey()) + " (" + each.getValue() + ")")
                .collect(Collectors.joining(", "));
        return new Problem(Reason.QuorumLost, "Quorum is lost: " + membership.quorum() + " of " + membership.voters().size() + " voters must be running with their data, and only " + left + " can. Bring back at least " + (membership.quorum() - left) + " of " + missing + ". "
                + Recovery.wayOut(seen, membership, lost));
    }

    private static long left(Membership membership, SortedMap<Integer, String> lost) {
        return membership.voters().stream().filter(id -> !lost.containsKey(id)).count();
    }

    /** Returns why the member cannot come back by itself, or null if it can. */
    private static @Nullable String why(Observed seen, int id) {
        ObservedPvc claim = seen.claims().get(id);
        ObservedPod pod = seen.pods().get(id);
        if (claim == null) {
            return "its PVC " + seen.names().claim(id) + " is gone";
        }
        if (claim.terminating() && (pod == null || pod.terminating())) {
            return "its PVC " + claim.name() + " is being deleted";
        }
        if (pod == null) {
            return where(claim);
        }
        MemberReport.SetAside setAside = seen.answer(id).map(MemberReport::setAside).orElse(null);
        if (setAside != null) {
            return "its volume is a copy or was restored from a backup" + (setAside.damaged() ? ", and is damaged" : "");
        }
        String stayOut = seen.answer(id).map(MemberReport::stayOutReason).orElse(null);
        if (stayOut != null) {
            return "it is excluded from the quorum: " + stayOut;
        }
        return pod.trouble() == null && !pod.ready() && seen.answer(id).isEmpty()
                ? silence(seen, claim, pod)
                : pod.trouble();
    }

    /** A Pod that does not respond may be starting, or may be on a lost node, where Kubernetes keeps it forever. */
    private static @Nullable String silence(Observed seen, ObservedPvc claim, ObservedPod pod) {
        String lostNode = claim.nodeSeen() == NodeSeen.UNREADABLE ? null : where(claim);
        boolean late = pod.unreadyMs() > seen.spec().readyTimeoutSeconds() * 1000L;
        return lostNode == null && late ? "its Pod is not becoming Ready" : lostNode;
    }

    private static @Nullable String where(ObservedPvc claim) {
        return claim.node() == null
                ? null
                : switch (claim.nodeSeen()) {
                    case READY -> null;
                    case NOT_READY -> "its node " + claim.node() + " is not Ready";
                    case GONE -> "its node " + claim.node() + " is no longer part of the cluster";
                    case UNREADABLE -> "the operator is not allowed to read its node " + claim.node();
                };
    }
}
