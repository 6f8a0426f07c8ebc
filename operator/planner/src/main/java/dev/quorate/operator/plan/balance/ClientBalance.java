package dev.quorate.operator.plan.balance;

import dev.quorate.admin.RebalanceRequest;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The rule for {@code spec.rebalanceClients}. It acts only for a few minutes after a member has begun to serve. Clients
 * that insist on one member are thus disconnected once for each restart, and not again and again.
 */
public final class ClientBalance {
    private ClientBalance() {}

    public static Optional<Step> rebalance(ObservedState observed, DesiredState desired, Membership membership) {
        if (!Boolean.TRUE.equals(observed.spec().rebalanceClients())
                || !QuietPeriod.holds(observed, membership)
                || QuietPeriod.durationMs(observed, membership)
                        >= QuietPeriod.MIN_MS + RebalanceRequest.MAX_DURATION_MS) {
            return Optional.empty();
        }
        List<Integer> connections = membership.all().stream()
                .map(id -> observed.report(id).orElseThrow().connections())
                .toList();
        return RebalanceRequest.toEvenOut(connections)
                .map(RebalanceRequest::targetConnections)
                .map(target -> new Step.RebalanceClients(above(target, observed, membership), target))
                .filter(step -> !step.members().isEmpty())
                .map(Step.class::cast);
    }

    private static List<Step.Contact> above(long target, ObservedState observed, Membership membership) {
        return membership.all().stream()
                .filter(id -> observed.report(id)
                        .filter(report -> report.connections() > target)
                        .isPresent())
                .flatMap(id ->
                        MemberContacts.of(Objects.requireNonNull(observed.pods().get(id))).stream())
                .toList();
    }
}
