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

/** Whether so many voters are lost that the others can't go on, and who is lost. */
final class QuorumLoss {
    private QuorumLoss() {}

    /**
     * The members that can't come back by themselves, voters or not, each with the reason; empty as long as the voters
     * that are left are a quorum, or somebody serves.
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

    /** What an ensemble without a quorum needs, given those that are lost. */
    static Problem problem(Observed seen, Membership membership, SortedMap<Integer, String> lost) {
        long left = left(membership, lost);
        String missing = lost.entrySet().stream().filter(each -> membership.voters().contains(each.getKey()))
                .map(each -> seen.names().pod(each.getKey()) + " (" + each.getValue() + ")")
                .collect(Collectors.joining(", "));
        return new Problem(Reason.QuorumLost, "The ensemble can't serve: " + membership.quorum() + " of its "
                + membership.voters().size() + " voters must run with their data, and " + left
                + " can. Bring back at least " + (membership.quorum() - left) + " of " + missing + ". "
                + Recovery.wayOut(seen, membership, lost));
    }

    private static long left(Membership membership, SortedMap<Integer, String> lost) {
        return membership.voters().stream().filter(id -> !lost.containsKey(id)).count();
    }

    /** Why a member can't come back by itself; null where it can. */
    private static @Nullable String why(Observed seen, int id) {
        ObservedPvc claim = seen.claims().get(id);
        ObservedPod pod = seen.pods().get(id);
        if (claim == null) {
            return "its volume claim " + seen.names().claim(id) + " is gone";
        }
        if (claim.terminating() && (pod == null || pod.terminating())) {
            return "its volume claim " + claim.name() + " is being deleted";
        }
        if (pod == null) {
            return where(claim);
        }
        MemberReport.SetAside setAside = seen.answer(id).map(MemberReport::setAside).orElse(null);
        if (setAside != null) {
            return "its volume is a copy, or was put back from a backup" + (setAside.damaged() ? ", and damaged" : "");
        }
        String stayOut = seen.answer(id).map(MemberReport::stayOutReason).orElse(null);
        if (stayOut != null) {
            return "it stays out: " + stayOut;
        }
        return pod.trouble() == null && !pod.ready() && seen.answer(id).isEmpty()
                ? silence(seen, claim, pod)
                : pod.trouble();
    }

    /** A Pod that says nothing may be starting, or be on a node that is lost, where Kubernetes keeps it for ever. */
    private static @Nullable String silence(Observed seen, ObservedPvc claim, ObservedPod pod) {
        String lostNode = claim.nodeSeen() == NodeSeen.UNREADABLE ? null : where(claim);
        boolean late = pod.unreadyMs() > seen.spec().readyTimeoutSeconds() * 1000L;
        return lostNode == null && late ? "its Pod does not get ready" : lostNode;
    }

    private static @Nullable String where(ObservedPvc claim) {
        return claim.node() == null
                ? null
                : switch (claim.nodeSeen()) {
                    case READY -> null;
                    case NOT_READY -> "its node " + claim.node() + " does not answer";
                    case GONE -> "its node " + claim.node() + " is no part of the cluster any more";
                    case UNREADABLE -> "its node " + claim.node() + " may not be read by the operator";
                };
    }
}
