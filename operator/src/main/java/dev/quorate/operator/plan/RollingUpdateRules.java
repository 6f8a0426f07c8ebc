package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Members take up a changed spec one after the other, by a restart: those that do not serve, observers, followers, and
 * the leader last, after it has handed over. The first that does not come back halts it all.
 */
final class RollingUpdateRules {
    /** No election of members that can elect takes so long. */
    private static final long ELECTION_MS = 60_000;

    private RollingUpdateRules() {}

    /**
     * A member that does not serve loses nothing by a restart. While a quorum serves, nothing else is touched as long
     * as one with the new spec does not serve; without a quorum the old spec may be what keeps it from serving.
     */
    static Optional<Step> restartBroken(Observed seen, Desired desired, Membership membership) {
        if (seen.spec().paused()) {
            return Optional.empty();
        }
        boolean halted = Roll.updated(seen, membership).stream().anyMatch(pod -> !Diagnosis.isReady(seen, pod.id()))
                && Contacts.leader(seen).isPresent();
        return Roll.outdated(seen, membership).stream()
                .filter(pod -> isBroken(seen, membership, pod) && !pod.terminating() && !pod.ended()
                        && (!Replacements.losesVolume(seen, pod.id()) || hasNeverRun(seen, pod))
                        && (!halted || membership.joining().contains(pod.id())
                                || StartupSpecSelector.servedAsNow(seen, desired, pod.id()))
                        && mayRestart(seen, desired, membership, pod))
                .flatMap(pod -> successor(seen, desired, membership, pod).stream()
                        .map(next -> (Step) new Step.RestartBroken(pod.id(), pod.name(), pod.uid(),
                                membership.joining().contains(pod.id()), next)))
                .findFirst();
    }

    /** The Pod that would take this one's place; empty where it would be made as this one was. */
    private static Optional<Pod> successor(Observed seen, Desired desired, Membership membership, ObservedPod pod) {
        return Optional.ofNullable(seen.claims().get(pod.id()))
                .map(claim -> StartupSpecSelector.of(seen.without(pod.id()), desired, membership, pod.id(), true)
                        .pod(pod.id(), claim.uid(), Diagnosis.isFounded(seen), List.of()))
                .filter(next -> !Objects.equals(next.getMetadata().getAnnotations().get(Labels.INPUT_HASH),
                        pod.inputHash()));
    }

    /** Nobody relies on a newcomer, even if it is in sync. */
    private static boolean isBroken(Observed seen, Membership membership, ObservedPod pod) {
        return !pod.ready() && (membership.joining().contains(pod.id())
                || !Diagnosis.isInSync(seen, pod.id()));
    }

    /** Its volume is empty. */
    private static boolean hasNeverRun(Observed seen, ObservedPod pod) {
        return !Diagnosis.isFounded(seen) && pod.exitCode() == null && seen.answer(pod.id()).isEmpty();
    }

    private static boolean mayRestart(Observed seen, Desired desired, Membership membership, ObservedPod pod) {
        if (Roll.halts(pod) || membership.joining().contains(pod.id())) {
            return true;
        }
        if (Contacts.leader(seen).isPresent()) {
            return seen.answer(pod.id()).isPresent() || isQuorumWithout(seen, membership, pod.id());
        }
        // An election is given its time, and nothing is at stake where nobody is Ready. They follow one another as soon
        // as the one before answers, so that they can find together.
        long limitMs = seen.spec().readyTimeoutSeconds() * 1000L;
        return pod.unreadyMs() > ELECTION_MS && seen.pods().values().stream().noneMatch(ObservedPod::ready)
                && (StartupSpecSelector.servedAsNow(seen, desired, pod.id()) || Roll.updated(seen, membership).stream()
                        .allMatch(other -> seen.answer(other.id()).isPresent() || other.unreadyMs() > limitMs));
    }

    /**
     * Whether the leader can do without a voter that says nothing, but may be in sync all the same. So may others that
     * say nothing, unless they have just started.
     */
    private static boolean isQuorumWithout(Observed seen, Membership membership, int silent) {
        List<Integer> outdated = Roll.outdated(seen, membership).stream().filter(pod -> !pod.terminating())
                .map(ObservedPod::id).toList();
        return membership.voters().stream().filter(id -> id != silent).filter(
                id -> seen.answer(id).map(MemberReport::inSync).orElse(outdated.contains(id)))
                .count() >= membership.quorum();
    }

    /**
     * Restarts a member that serves, where all others do, too; the disruption budget has the last word. One that is in
     * sync in a Pod that does not get Ready is the first: it may be what the spec was set back for.
     */
    static Optional<Step> restartNext(Observed seen, Desired desired, Membership membership) {
        ObservedPod next = Roll.outdated(seen, membership).stream()
                .filter(pod -> !Replacements.losesVolume(seen, pod.id()))
                .max(Comparator.<ObservedPod>comparingInt(pod -> order(seen, membership, pod))
                        .thenComparingInt(ObservedPod::id))
                .orElse(null);
        if (next == null || next.terminating() || !Roll.areInSync(seen, membership)) {
            return Optional.empty();
        }
        Optional<Step> restart = Windows.isOpen(seen) && Diagnosis.areReady(seen, membership, next.id())
                ? evict(seen, desired, next)
                : restartUnready(seen, desired, membership, next);
        return restart.isPresent() && Contacts.isLeader(seen, next.id()) && membership.voters().size() > 1
                ? Contacts.leader(seen).map(Step.HandOverLeader::new)
                : restart;
    }

    private static Optional<Step> evict(Observed seen, Desired desired, ObservedPod next) {
        return Optional.ofNullable(seen.claims().get(next.id())).map(claim -> new Step.EvictMember(next.id(),
                next.name(), next.uid(), desired.pod(next.id(), claim.uid(), true, List.of())));
    }

    /**
     * Where several Pods are not Ready the disruption budget lets none of them go, not even for the spec that would
     * help them. As long as all members are in sync the quorum can do without one, and clients lose nobody.
     * Outside of the window {@link StartupSpecSelector} gives a changed spec only to who does not get Ready without it.
     */
    private static Optional<Step> restartUnready(Observed seen, Desired desired, Membership membership,
            ObservedPod next) {
        List<Step.Contact> others = membership.all().stream().filter(id -> id != next.id())
                .flatMap(id -> Contacts.of(Objects.requireNonNull(seen.pods().get(id))).stream()).toList();
        return next.ready()
                ? Optional.empty()
                : successor(seen, desired, membership, next)
                        .map(pod -> new Step.RestartUnready(next.id(), next.name(), next.uid(), pod, others));
    }

    private static int order(Observed seen, Membership membership, ObservedPod pod) {
        boolean leads = Contacts.isLeader(seen, pod.id());
        if (!pod.ready()) {
            return leads ? 3 : 4;
        }
        return leads ? 0 : membership.voters().contains(pod.id()) ? 1 : 2;
    }

    /** How far a roll is. */
    static final class Roll {
        private Roll() {}

        /** The Pods of members that do not have the spec of now. */
        static List<ObservedPod> outdated(Observed seen, Membership membership) {
            return pods(seen, membership, false);
        }

        /** The Pods of members that have the spec of now, and show whether it is good. */
        static List<ObservedPod> updated(Observed seen, Membership membership) {
            return pods(seen, membership, true).stream().filter(pod -> !waitsForRoom(seen, membership, pod.id()))
                    .toList();
        }

        /**
         * Whether it is a newcomer that can't be made, or that no node takes. Nobody misses it, and it may wait for
         * ever: an autoscaler asks for more than there is room for.
         */
        private static boolean waitsForRoom(Observed seen, Membership membership, int id) {
            ObservedPod pod = seen.pods().get(id);
            return isNewcomer(seen, membership, id)
                    && (pod == null || pod.isRejected() || (pod.trouble() != null && pod.node() == null));
        }

        /** While nobody tells who is a member: one that was never Ready is none yet. */
        private static boolean isNewcomer(Observed seen, Membership membership, int id) {
            ObservedPvc claim = seen.claims().get(id);
            return membership.joining().contains(id) || (membership.isGuess() && Diagnosis.isFounded(seen)
                    && claim != null && claim.inputs() == null);
        }

        private static List<ObservedPod> pods(Observed seen, Membership membership, boolean updated) {
            String hash = seen.inputHash();
            return membership.running().stream().filter(id -> seen.pods().containsKey(id))
                    .map(id -> Objects.requireNonNull(seen.pods().get(id)))
                    .filter(pod -> pod.ours() && hash.equals(pod.inputHash()) == updated).toList();
        }

        /** Whether every member serves by news of now, and nobody is under way. */
        static boolean mayGoOn(Observed seen, Membership membership) {
            return areInSync(seen, membership) && Diagnosis.areReady(seen, membership, 0);
        }

        /**
         * The same where Pods may not be Ready. Whatever else the spec asks for comes before a roll, so what is left of
         * it can't be done now.
         */
        static boolean areInSync(Observed seen, Membership membership) {
            return membership.known() && !membership.changing() && !seen.spec().paused()
                    && membership.joining().stream()
                            .allMatch(id -> Diagnosis.isReady(seen, id) || waitsForRoom(seen, membership, id))
                    && membership.all().stream().allMatch(id -> seen.isAsked(id) && Diagnosis.isInSync(seen, id));
        }

        /** The Pod that halts the roll: it has the new spec, and does not get ready. */
        static Optional<ObservedPod> halting(Observed seen, Membership membership) {
            if (outdated(seen, membership).isEmpty()) {
                return Optional.empty();
            }
            long limitMs = seen.spec().readyTimeoutSeconds() * 1000L;
            return updated(seen, membership).stream()
                    .filter(pod -> !Diagnosis.isReady(seen, pod.id())
                            && (pod.trouble() != null || pod.crashing() || pod.unreadyMs() > limitMs))
                    .findFirst();
        }

        /** Whether a Pod has the new spec while others still have the old one. */
        static boolean isTried(Observed seen, Membership membership, ObservedPod pod) {
            return seen.inputHash().equals(pod.inputHash()) && !outdated(seen, membership).isEmpty();
        }

        /** Whether a Pod can't run. */
        static boolean halts(ObservedPod pod) {
            return pod.trouble() != null || pod.crashing();
        }
    }
}
