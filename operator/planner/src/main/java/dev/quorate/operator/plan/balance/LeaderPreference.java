package dev.quorate.operator.plan.balance;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Flag;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rule for {@code spec.preferredLeaderZones}.
 *
 * <p>It moves the leadership only to a strictly better zone, so it never undoes its own hand-over. It yields to every
 * other cause of a leader change: to planned ones through the {@link QuietPeriod}, to a bad disk or slow
 * links through the member's report, and to unknown ones through {@link #HOLD_MS}.
 */
public final class LeaderPreference {
    /**
     * How long a leader stays that was elected although a better voter was healthy. That voter has given up the
     * leadership, lost it, or failed to take it over, and might do so again.
     */
    private static final long HOLD_MS = 600_000;

    private LeaderPreference() {}

    public static Optional<Step> move(ObservedState observed, DesiredState desired, Membership membership) {
        Contact leader = MemberContacts.leader(observed).orElse(null);
        if (leader == null || zones(observed).isEmpty() || !QuietPeriod.holds(observed, membership)) {
            return Optional.empty();
        }
        long epoch = observed.report(leader.id()).orElseThrow().data().epoch();
        return betterVoters(observed, membership).stream()
                .filter(pod -> obstacle(observed, pod).isEmpty())
                .flatMap(pod -> MemberContacts.of(pod).stream())
                .findFirst()
                .map(successor -> new Step.MoveLeader(
                        leader, epoch, successor, observed.zone(successor.id()).orElseThrow()));
    }

    /** Reports why the leader is not in the best preferred zone that has a voter. */
    public static Optional<Problem> problem(ObservedState observed, Membership membership) {
        Contact leader = MemberContacts.leader(observed).orElse(null);
        if (leader == null || zones(observed).isEmpty() || !membership.known()) {
            return Optional.empty();
        }
        List<ObservedPod> better = betterVoters(observed, membership);
        if (better.isEmpty()) {
            return rank(observed, leader.id()) < zones(observed).size()
                    ? Optional.empty()
                    : Optional.of(new Problem(Problem.Reason.LeaderNotPreferred, noVoter(observed, membership)));
        }
        ObservedPod best = better.getFirst();
        String wait = observed.spec().paused()
                ? "spec.paused is true"
                : obstacle(observed, best)
                        .orElse("the operator waits until no change is in progress and all members have served for "
                                + QuietPeriod.MIN_MS / 1000 + " s");
        return Optional.of(new Problem(
                Problem.Reason.LeaderNotPreferred,
                "The leader has not moved to " + best.name() + " in the preferred zone "
                        + observed.zone(best.id()).orElseThrow() + ", because " + wait));
    }

    private static String noVoter(ObservedState observed, Membership membership) {
        List<String> known = membership.voters().stream()
                .flatMap(id -> observed.zone(id).stream())
                .distinct()
                .sorted()
                .toList();
        return known.isEmpty()
                ? "spec.preferredLeaderZones has no effect, because no voter's zone is known. Check that the Nodes have "
                        + "the label topology.kubernetes.io/zone, and that the operator has rbac.readNodes=true"
                : "No voter runs in a zone of spec.preferredLeaderZones. The voters' zones are "
                        + String.join(", ", known);
    }

    /** Returns the Pods of the voters whose zones are preferred to the leader's, the best first. */
    public static List<ObservedPod> betterVoters(ObservedState observed, Membership membership) {
        int leaderRank = MemberContacts.leader(observed)
                .map(leader -> rank(observed, leader.id()))
                .orElse(0);
        return membership.voters().stream()
                .filter(id -> rank(observed, id) < leaderRank)
                .sorted(Comparator.comparingInt(id -> rank(observed, id)))
                .flatMap(id -> Stream.ofNullable(observed.pods().get(id)))
                .toList();
    }

    /** Returns why the leadership must not move to this Pod now, even in a quiet period. */
    private static Optional<String> obstacle(ObservedState observed, ObservedPod pod) {
        MemberReport report = observed.report(pod.id()).orElse(null);
        if (report == null || !observed.isReady(pod.id())) {
            return Optional.of("that member is not Ready");
        }
        if (report.is(Flag.SLOW_LINKS)) {
            return Optional.of("that member's links are slow or flapping");
        }
        if (!report.isFitToLead()) {
            return Optional.of(
                    report.is(Flag.SLOW_DISK)
                            ? "that member's disk has been slow within the last hour"
                            : "that member is low on disk space");
        }
        if (observed.planningInputs().nodes().unfitForLeader().contains(Objects.requireNonNull(pod.node()))) {
            return Optional.of("node " + pod.node() + " is cordoned or not Ready");
        }
        long epochMs = observed.planningInputs().timers().epochMs();
        boolean wasPassedOver = observed.planningInputs().steadyMs(pod.id()) - epochMs >= QuietPeriod.MIN_MS;
        return wasPassedOver && epochMs < HOLD_MS
                ? Optional.of("another leader took over while that member was healthy. The operator waits for "
                        + HOLD_MS / 60_000 + " minutes after such a change")
                : Optional.empty();
    }

    /** Returns the position of the member's zone in the list. All other zones, and an unknown one, share the last rank. */
    private static int rank(ObservedState observed, int id) {
        List<String> zones = zones(observed);
        return observed.zone(id).filter(zones::contains).map(zones::indexOf).orElse(zones.size());
    }

    private static List<String> zones(ObservedState observed) {
        return Objects.requireNonNullElse(observed.spec().preferredLeaderZones(), List.of());
    }
}
