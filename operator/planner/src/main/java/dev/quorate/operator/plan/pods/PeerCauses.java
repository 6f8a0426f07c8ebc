package dev.quorate.operator.plan.pods;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.operator.plan.state.ObservedState;
import java.util.Optional;

/** Quotes why a member without a leader gets no link to another member. */
public final class PeerCauses {
    private PeerCauses() {}

    /** Returns a failure toward a member that responds to the operator. One that is down has a problem of its own. */
    static Optional<DialFailure> of(ObservedState observed, int id) {
        return observed.report(id).stream()
                .flatMap(report -> report.vitals().dialFailures().stream())
                .filter(failure ->
                        observed.report(failure.member()).isPresent() && !observed.isTerminating(failure.member()))
                .min(DialFailure.MOST_TELLING_FIRST);
    }

    /** Returns the sentences that follow the member's problem, or an empty text if it knows no cause. */
    public static String describe(ObservedState observed, int id) {
        return of(observed, id)
                .map(failure -> ". It cannot connect to " + observed.names().pod(failure.member()) + ": "
                        + failure.message() + advice(observed, failure))
                .orElse("");
    }

    private static String advice(ObservedState observed, DialFailure failure) {
        return switch (failure.kind()) {
            case UNRESOLVED ->
                ". If that lasts, check the cluster's DNS, the Service "
                        + observed.names().members() + ", and that NetworkPolicies allow egress to DNS";
            case UNREACHABLE ->
                ". If that lasts, check that the nodes reach each other, and that NetworkPolicies allow the members"
                        + " ingress and egress on port 2888";
            case REFUSED, UNKNOWN -> "";
        };
    }
}
