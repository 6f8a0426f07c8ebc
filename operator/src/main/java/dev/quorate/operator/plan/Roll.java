package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Reports the progress of a rolling update: which Pods have the current spec, and whether the update may continue.
 */
final class Roll {
    private Roll() {}

    /** Returns the member Pods that do not have the current spec. */
    static List<ObservedPod> outdated(Observed seen, Membership membership) {
        return pods(seen, membership, false);
    }

    /** Returns the member Pods that have the current spec and can show whether it works. */
    static List<ObservedPod> updated(Observed seen, Membership membership) {
        return pods(seen, membership, true).stream().filter(pod -> !waitsForRoom(seen, membership, pod.id()))
                .toList();
    }

    /**
     * Whether this is a joining member whose Pod cannot be created or scheduled. The ensemble does not depend on
     * it, and it may wait forever, for example if an autoscaler asks for more replicas than the cluster can hold.
     */
    private static boolean waitsForRoom(Observed seen, Membership membership, int id) {
        ObservedPod pod = seen.pods().get(id);
        return isNewcomer(seen, membership, id)
                && (pod == null || pod.isRejected() || (pod.trouble() != null && pod.node() == null));
    }

    /** If no member reports the configuration, a member that has never been Ready counts as joining. */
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

    /** Whether every member is Ready according to a recent report, and no membership change is in progress. */
    static boolean mayGoOn(Observed seen, Membership membership) {
        return areInSync(seen, membership) && Diagnosis.areReady(seen, membership, 0);
    }

    /**
     * Like {@link #canProceed}, but the Pods need not be Ready. Membership rules run before a rolling update, so
     * any scaling that is still pending here cannot make progress now.
     */
    static boolean areInSync(Observed seen, Membership membership) {
        return membership.known() && !membership.changing() && !seen.spec().paused()
                && membership.joining().stream()
                        .allMatch(id -> Diagnosis.isReady(seen, id) || waitsForRoom(seen, membership, id))
                && membership.all().stream().allMatch(id -> seen.isAsked(id) && Diagnosis.isInSync(seen, id));
    }

    /** Returns the Pod that halts the rolling update because it has the new spec and is not becoming Ready. */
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

    /** Whether the Pod has the new spec while others still have the old one. */
    static boolean isTried(Observed seen, Membership membership, ObservedPod pod) {
        return seen.inputHash().equals(pod.inputHash()) && !outdated(seen, membership).isEmpty();
    }

    /** Whether the Pod cannot start or keeps crashing. */
    static boolean halts(ObservedPod pod) {
        return pod.trouble() != null || pod.crashing();
    }
}
