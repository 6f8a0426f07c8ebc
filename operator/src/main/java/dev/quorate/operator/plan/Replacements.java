package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects the members to replace with new members that have new ids.
 *
 * <p>A member is replaced if it is lost, if the replace annotation names it, if its PVC is being deleted, or if its PVC
 * has a different StorageClass than the spec. The new member first synchronizes as a learner. One reconfiguration then
 * adds it and keeps the old member from ever voting again. Serving members are replaced one at a time.
 */
final class Replacements {
    private Replacements() {}

    /** Returns the members to replace now, by id, each with the reason. */
    static SortedMap<Integer, String> of(Observed seen, Membership membership) {
        var replaced = new TreeMap<Integer, String>();
        if (!membership.known() || seen.spec().paused()) {
            return replaced;
        }
        for (int id : membership.all()) {
            if (!Diagnosis.serves(seen, id)) {
                lost(seen, membership, id).ifPresent(why -> replaced.put(id, why));
            }
        }
        // A joining member is replaced only on request. If no new member can start, each automatic attempt would leave
        // another PVC behind.
        membership.joining().stream().filter(id -> seen.asides().replace().contains(id))
                .forEach(id -> replaced.put(id, wish(seen, id).orElseThrow()));
        if (replaced.isEmpty()) {
            next(seen, membership).ifPresent(id -> replaced.put(id, wish(seen, id).orElseThrow()));
        }
        return replaced;
    }

    /** Whether a replacement of the member is requested, now or later. */
    static boolean isWished(Observed seen, int id) {
        return wish(seen, id).isPresent();
    }

    /**
     * Whether other members should be kept in preference to this one, because it is due for replacement or has lost its
     * PVC. The second case lets a replacement finish if the PVC disappears in the middle of it.
     */
    static boolean hasNoFuture(Observed seen, int id) {
        return isWished(seen, id) || (!seen.claims().containsKey(id) && !Diagnosis.serves(seen, id));
    }

    private static Optional<String> lost(Observed seen, Membership membership, int id) {
        if (seen.asides().replace().contains(id)) {
            return wish(seen, id);
        }
        Integer limitSeconds = seen.spec().heal().replaceAfterSeconds();
        return limitSeconds == null || seen.asides().steadyMs(id) < limitSeconds * 1000L
                || comesBack(seen, membership, id, limitSeconds * 1000L)
                        ? Optional.empty()
                        : Optional.of("it has not served for " + limitSeconds + " s");
    }

    /**
     * Whether a replacement would not help: the member is running and catching up, or it is down because of a spec
     * change that would affect a new member too.
     */
    private static boolean comesBack(Observed seen, Membership membership, int id, long limitMs) {
        ObservedPod pod = seen.pods().get(id);
        boolean runs = seen.answer(id).filter(answer -> answer.stayOutReason() == null).isPresent();
        boolean learns = runs && seen.asides().cutOffMs(id) < limitMs;
        return learns || (pod != null && Roll.isTried(seen, membership, pod) && (runs || Roll.halts(pod)));
    }

    /**
     * Selects the next serving member to replace, the leader last. A replacement starts when all other members are
     * Ready and, unless it is urgent, a maintenance window is open. Once the new member exists, the replacement
     * continues regardless.
     */
    private static Optional<Integer> next(Observed seen, Membership membership) {
        boolean begun = membership.running().size() > seen.spec().replicas();
        return membership.all().stream()
                .filter(id -> Diagnosis.serves(seen, id) && isWished(seen, id)
                        && (begun || mayBegin(seen, membership, id)))
                .min(Comparator.<Integer>comparingInt(id -> Contacts.isLeader(seen, id) ? 1 : 0)
                        .thenComparingInt(id -> membership.voters().contains(id) ? 1 : 0)
                        .thenComparing(Comparator.reverseOrder()));
    }

    private static boolean mayBegin(Observed seen, Membership membership, int id) {
        return !membership.changing() && Diagnosis.areReady(seen, membership, id)
                && (Windows.isOpen(seen) || losesVolume(seen, id));
    }

    /** Whether the member's PVC is being deleted. It disappears as soon as no Pod uses it. */
    static boolean losesVolume(Observed seen, int id) {
        ObservedPvc claim = seen.claims().get(id);
        return claim != null && claim.terminating();
    }

    private static Optional<String> wish(Observed seen, int id) {
        if (seen.asides().replace().contains(id)) {
            return Optional.of("the annotation quorate.dev/replace requests it");
        }
        ObservedPvc claim = seen.claims().get(id);
        if (losesVolume(seen, id)) {
            return Optional.of("its PVC is being deleted");
        }
        String wanted = seen.spec().storage().className();
        String present = claim == null ? null : claim.className();
        return wanted == null || present == null || present.equals(wanted)
                ? Optional.empty()
                : Optional.of("its PVC has StorageClass " + present + ", but the spec asks for " + wanted);
    }
}
