package dev.quorate.operator.plan.pods;

import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.List;
import java.util.Optional;

/**
 * Finds members that the Services still offer to clients although they may be unreachable. When a node freezes or is cut
 * off, its Pods stay Ready until Kubernetes gives up on the node, which takes most of a minute.
 */
public final class UnreachableMembers {
    /**
     * Ready Pods that do not respond to the operator.
     *
     * @param leader must confirm that it has lost each of them too, because the fault may be on the operator's side
     */
    public record Suspects(List<ObservedPod> pods, Contact leader) {}

    /** A Pod that has only just become Ready may not have been polled yet. */
    private static final long FIRST_REPORT_MS = 5_000;

    private UnreachableMembers() {}

    /** Returns empty unless a leader and a Ready member respond, so that a Service is never left without endpoints. */
    public static Optional<Suspects> of(ObservedState observed) {
        List<ObservedPod> silent = observed.pods().values().stream()
                .filter(pod -> pod.ours() && pod.ready() && !pod.terminating())
                .filter(pod -> observed.report(pod.id()).isEmpty() && !observed.isUnsupported(pod.id()))
                .filter(pod -> observed.planningInputs().steadyMs(pod.id()) >= FIRST_REPORT_MS)
                .toList();
        boolean othersServe =
                observed.pods().keySet().stream().anyMatch(id -> observed.hasRecentReport(id) && observed.isReady(id));
        return silent.isEmpty() || !othersServe
                ? Optional.empty()
                : MemberContacts.leader(observed).map(leader -> new Suspects(silent, leader));
    }
}
