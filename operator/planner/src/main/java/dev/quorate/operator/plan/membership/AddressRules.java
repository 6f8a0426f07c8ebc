package dev.quorate.operator.plan.membership;

import dev.quorate.crds.ServicesSpec;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.desired.network.ServiceTemplates;
import dev.quorate.operator.plan.rollout.RollingUpdate;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds or removes the client addresses in the committed configuration, which clients read in {@code /zookeeper/config}.
 * In a copy it also replaces the host names.
 *
 * <p>The initial members always bootstrap without client addresses, so a client never reads any that it should not.
 */
public final class AddressRules {
    private AddressRules() {}

    public static Optional<Step> change(ObservedState observed, DesiredState desired, Membership membership) {
        boolean advertised = areWanted(observed, membership);
        List<MemberLine> lines = outdated(observed, membership).stream()
                .map(id -> desired.memberLine(id, membership.voters().contains(id), advertised))
                .toList();
        return lines.isEmpty() || !RollingUpdate.areInSync(observed, membership)
                ? Optional.empty()
                : MemberContacts.leader(observed)
                        .map(leader -> new Step.ChangeMembers(
                                membership.version(), lines, List.of(), List.of(), List.of(), true, leader));
    }

    /**
     * Replaces the original's host names in a copy. It does not wait for the other members, because with TLS they cannot
     * connect under names that their certificate lacks. For the one voter after a recovery, it also ignores {@code paused}.
     */
    public static Optional<Step> replaceHosts(ObservedState observed, DesiredState desired, Membership membership) {
        if (!namesAnotherNamespace(observed, membership)
                || membership.changing()
                || (observed.spec().paused() && membership.voters().size() > 1)) {
            return Optional.empty();
        }
        boolean advertised = areWanted(observed, membership);
        List<MemberLine> lines = membership.all().stream()
                .map(id -> desired.memberLine(id, membership.voters().contains(id), advertised))
                .toList();
        return MemberContacts.leader(observed)
                .map(leader -> new Step.ChangeMembers(
                        membership.version(), lines, List.of(), List.of(), List.of(), true, leader));
    }

    public static boolean namesAnotherNamespace(ObservedState observed, Membership membership) {
        return committed(observed, membership)
                .anyMatch(committed -> observed.names()
                        .otherNamespaceIn(String.join(" ", committed.addresses()))
                        .isPresent());
    }

    public static Optional<Problem> problem(ObservedState observed, Membership membership) {
        if (outdated(observed, membership).isEmpty()) {
            return Optional.empty();
        }
        String change = areWanted(observed, membership) ? "added to" : "removed from";
        return Optional.of(
                observed.spec().paused()
                        ? new Problem(
                                Reason.Paused,
                                "The members' client addresses are not " + change
                                        + " /zookeeper/config while spec.paused is true")
                        : new Problem(
                                Reason.AddressesChanging,
                                "The members' client addresses are " + change
                                        + " /zookeeper/config as soon as all members are in sync"));
    }

    /** Whether the configuration keeps client addresses that a release before 0.4.0 added without being asked. */
    public static boolean areListedByDefault(ObservedState observed, Membership membership) {
        ServicesSpec services = observed.spec().services();
        return (services == null || services.advertiseMembers() == null) && areWanted(observed, membership);
    }

    static boolean areWanted(ObservedState observed, Membership membership) {
        boolean listed = committed(observed, membership)
                .anyMatch(committed -> !committed.unadvertised().containsAll(membership.all()));
        return ServiceTemplates.advertisesMembers(observed.spec(), listed);
    }

    private static List<Integer> outdated(ObservedState observed, Membership membership) {
        boolean advertised = areWanted(observed, membership);
        return committed(observed, membership)
                .flatMap(committed -> membership.all().stream()
                        .filter(id -> committed.unadvertised().contains(id) == advertised))
                .toList();
    }

    /** Returns the configuration from which the membership was taken, or nothing if the membership is unknown. */
    private static Stream<MemberReport.Committed> committed(ObservedState observed, Membership membership) {
        return observed.freshReports().stream()
                .map(MemberReport::committed)
                .filter(committed -> membership.known() && committed.version() == membership.version())
                .limit(1);
    }
}
