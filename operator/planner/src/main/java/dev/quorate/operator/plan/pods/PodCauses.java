package dev.quorate.operator.plan.pods;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.crds.PodTemplate;
import dev.quorate.operator.plan.membership.ReplacementAdvice;
import dev.quorate.operator.plan.objects.DefaultPolicy;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.NodeTrouble;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.storage.UnboundPvcRules;
import io.fabric8.kubernetes.api.model.Affinity;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Explains why a member's Pod is not serving. The node comes first, because its state causes most other symptoms. */
public final class PodCauses {
    /** Far longer than an election, or than DNS takes to publish a new Pod. */
    private static final long NO_LEADER_MS = 45_000;

    /** A healthy provisioner usually needs less. */
    private static final long PROVISIONING_MS = 30_000;

    private static final String ZONE_ADVICE =
            ". spec.podTemplate.affinity requires a zone for each member. For more members than zones, change its"
                    + " topologyKey to kubernetes.io/hostname before you scale up";

    private PodCauses() {}

    /** Returns why Kubernetes does not run the Pod, or null if it reports no cause. */
    public static @Nullable Explanation trouble(ObservedState observed, ObservedPod pod) {
        NodeTrouble node = observed.planningInputs().nodes().troubles().get(pod.id());
        Explanation trouble = pod.status().trouble();
        if (trouble != null && node == null) {
            if (pod.flags().contains(ObservedPod.Flag.REPELLED) && needsZoneOfItsOwn(observed)) {
                return withUnboundPvcs(observed, pod, trouble.then(ZONE_ADVICE));
            }
            return withUnboundPvcs(observed, pod, trouble);
        }
        if (trouble == null || node == null || pod.node() != null) {
            return trouble;
        }
        String state = switch (node.kind()) {
            case NOT_READY -> "is not Ready";
            case GONE -> "is no longer part of the cluster";
            case CORDONED -> "is cordoned (to undo that, run kubectl uncordon " + node.node() + ")";
        };
        return Explanation.of("its volume belongs to node " + node.node() + ", which " + state + ". The Pod ")
                .then(trouble);
    }

    private static boolean needsZoneOfItsOwn(ObservedState observed) {
        return Optional.ofNullable(observed.spec().podTemplate())
                .map(PodTemplate::affinity)
                .map(Affinity::getPodAntiAffinity)
                .stream()
                .flatMap(apart -> apart.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
                .anyMatch(term -> "topology.kubernetes.io/zone".equals(term.getTopologyKey()));
    }

    /** Returns the rest of a sentence that starts with the name of a Pod whose member is not Ready. */
    public static Explanation notReady(ObservedState observed, ObservedPod pod) {
        return observed.planningInputs().isNodeNotReady(pod.id())
                ? Explanation.of("is on node " + pod.node() + ", which is not Ready. ")
                        .then(ReplacementAdvice.of(observed, pod.id()))
                : withUnboundPvcs(
                        observed,
                        pod,
                        Explanation.of(
                                progress(pod, observed.report(pod.id()).orElse(null)) + networkAdvice(observed, pod)));
    }

    /**
     * Returns why the member gets no link, if it knows. Otherwise a guess follows the last member's cause, if all members
     * respond to the operator and none has found a leader for long.
     */
    private static String networkAdvice(ObservedState observed, ObservedPod pod) {
        if (!pod.terminating() && PeerCauses.of(observed, pod.id()).isPresent()) {
            return PeerCauses.describe(observed, pod.id()) + otherPolicy(observed);
        }
        if (observed.freshReports().isEmpty()) {
            return pod.started() && !pod.terminating() && !pod.crashing() ? otherPolicy(observed) : "";
        }
        boolean allAlone = observed.pods().values().stream()
                .allMatch(each -> each.status().unreadyMs() > NO_LEADER_MS
                        && observed.report(each.id())
                                .map(MemberReport::election)
                                .filter(election -> election.leader() == 0 && election.exclusionReason() == null)
                                .isPresent());
        boolean allRun =
                observed.memberPvcs().stream().allMatch(pvc -> observed.pods().containsKey(pvc.id()));
        return allAlone
                        && allRun
                        && observed.pods().size() > 1
                        && observed.pods().lastKey() == pod.id()
                ? ". The members do not seem to reach each other: check that NetworkPolicies allow them ingress and egress"
                        + " on port 2888, and egress to DNS" + otherPolicy(observed)
                : "";
    }

    /** Names a policy that may isolate the members, unless one of the operator opens their ports. */
    private static String otherPolicy(ObservedState observed) {
        return DefaultPolicy.other(observed)
                .filter(name -> observed.spec().networkPolicy() == null
                        && DefaultPolicy.live(observed).isEmpty())
                .map(
                        name -> ". NetworkPolicy " + name
                                + " selects the members. Let your policies admit the operator to port 8080 and the members to port 2888, or set spec.networkPolicy")
                .orElse("");
    }

    /** The scheduler names neither the PVC nor its StorageClass. While it waits for a provisioner, it reports nothing. */
    private static Explanation withUnboundPvcs(ObservedState observed, ObservedPod pod, Explanation cause) {
        boolean unexplained = pod.node() == null
                && pod.status().trouble() == null
                && pod.status().unreadyMs() > PROVISIONING_MS;
        return UnboundPvcRules.explain(observed, pod.id())
                .filter(pvcs -> unexplained || pod.flags().contains(ObservedPod.Flag.AWAITS_VOLUME))
                .map(pvcs -> cause.then(". ").then(pvcs))
                .orElse(cause);
    }

    private static String progress(ObservedPod pod, @Nullable MemberReport report) {
        String detail = pod.status().detail() == null ? "" : ": " + pod.status().detail();
        if (pod.terminating()) {
            return "is terminating" + detail;
        }
        if (report == null) {
            return silence(pod, detail);
        }
        // A member that reports has got over its last exit.
        if (report.inSync()) {
            return "is in sync, but its Pod is not Ready yet" + (pod.status().exitCode() == null ? detail : "");
        }
        return (report.election().leader() == 0 ? "is looking for the leader" : "is catching up with the leader")
                + (report.is(MemberReport.Flag.SLOW_DISK) ? ", and reports a slow disk" : "")
                + (report.is(MemberReport.Flag.SLOW_LINKS) ? ", and reports slow links" : "");
    }

    private static String silence(ObservedPod pod, String detail) {
        if (pod.status().invalidReply() != null) {
            return "sends no valid status (" + pod.status().invalidReply() + ")";
        }
        if (pod.ready()) {
            return "does not respond to the operator on port 8080, although its Pod on node " + pod.node()
                    + " is Ready";
        }
        if (pod.status().exitCode() != null) {
            return "is restarting"
                    + (detail.isEmpty() ? " after exit code " + pod.status().exitCode() : detail);
        }
        if (pod.node() == null) {
            return "is waiting to be scheduled" + detail;
        }
        return (pod.started() ? "does not respond on node " : "is starting on node ") + pod.node() + detail;
    }

    /** Returns the rest of a sentence about a member that cannot find a leader which the others have. */
    public static Explanation cutOff(ObservedState observed, ObservedPod pod) {
        boolean twin = observed.freshReports().stream()
                .flatMap(report -> report.vitals().twins().stream())
                .anyMatch(each -> each.member() == pod.id());
        Explanation lost = Explanation.of("cannot find the leader, although one exists");
        if (twin) {
            return lost.then(
                    ". Two processes claim its id, and the other members refuse one of them. Stop the other process");
        }
        Optional<DialFailure.Kind> failure = PeerCauses.of(observed, pod.id()).map(DialFailure::kind);
        Explanation cause = lost.then(
                failure.isPresent()
                        ? PeerCauses.describe(observed, pod.id())
                        : ". Check that it and the other members can reach each other's peer ports");
        // A successor may get another node, but it gets the same DNS, key and certificate.
        return failure.filter(kind -> kind != DialFailure.Kind.UNREACHABLE).isPresent()
                ? cause
                : cause.then(". ").then(ReplacementAdvice.of(observed, pod.id()));
    }

    /** Returns the cause of an exclusion without the member's advice, which is meant for plain hosts. */
    public static String exclusionCause(String exclusionReason) {
        return exclusionReason.replace(", or a forced recovery (POST /v1/recover)", "");
    }
}
