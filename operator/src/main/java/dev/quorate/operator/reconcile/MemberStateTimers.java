package dev.quorate.operator.reconcile;

import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.plan.Diagnosis;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * For how long members serve, or do not, and Pods are not Ready, on a clock that nobody sets: the time of day may be
 * another one here than where an object was written. It is all that the operator remembers, and it only ever makes it
 * wait: another operator begins to count anew.
 */
final class MemberStateTimers {
    /**
     * @param podUid the Pod that serves; null while none does, since what does not serve may be tried again meanwhile
     */
    private record Spell(@Nullable String podUid, long sinceMs) {}

    private final Map<ResourceID, Map<Integer, Spell>> ensembles = new ConcurrentHashMap<>();
    private final Map<ResourceID, Map<Integer, Long>> cutOffSinceMs = new ConcurrentHashMap<>();
    /** By uid of the Pod. */
    private final Map<ResourceID, Map<String, Long>> unreadySinceMs = new ConcurrentHashMap<>();

    /** For how long a Pod is not Ready; 0 while it is. */
    long unreadyMs(ResourceID ensemble, Pod pod, long nowMs) {
        Map<String, Long> since = unreadySinceMs.computeIfAbsent(ensemble, unknown -> new ConcurrentHashMap<>());
        if (ObservedStateMapper.isReady(pod)) {
            since.remove(pod.getMetadata().getUid());
            return 0;
        }
        return nowMs - since.computeIfAbsent(pod.getMetadata().getUid(), unknown -> nowMs);
    }

    /** What is known by member id, the given picture included. */
    SortedMap<Integer, Long> steadyMs(ResourceID ensemble, ObservedState seen, ClusterIdentity identity) {
        Membership membership = Membership.of(seen, identity);
        unreadySinceMs.getOrDefault(ensemble, new HashMap<>()).keySet()
                .retainAll(seen.pods().values().stream().map(ObservedPod::uid).toList());
        Map<Integer, Spell> spells = ensembles.computeIfAbsent(ensemble, unknown -> new ConcurrentHashMap<>());
        if (membership.known()) {
            spells.keySet().retainAll(membership.running());
        }
        var steadyMs = new TreeMap<Integer, Long>();
        for (int id : membership.running()) {
            ObservedPod pod = seen.pods().get(id);
            String podUid = pod != null && Diagnosis.serves(seen, id) ? pod.uid() : null;
            Spell spell = spells.get(id);
            if (spell == null || !Objects.equals(spell.podUid(), podUid)) {
                spell = new Spell(podUid, seen.nowMs());
                spells.put(id, spell);
            }
            steadyMs.put(id, seen.nowMs() - spell.sinceMs());
        }
        return steadyMs;
    }

    /** For how long members have looked for a leader without a break while there was one. */
    SortedMap<Integer, Long> cutOffMs(ResourceID ensemble, ObservedState seen) {
        Map<Integer, Long> since = cutOffSinceMs.computeIfAbsent(ensemble, unknown -> new ConcurrentHashMap<>());
        since.keySet().removeIf(id -> !Diagnosis.isCutOff(seen, id));
        var cutOffMs = new TreeMap<Integer, Long>();
        seen.pods().keySet().stream().filter(id -> Diagnosis.isCutOff(seen, id)).forEach(
                id -> cutOffMs.put(id, seen.nowMs() - since.computeIfAbsent(id, unknown -> seen.nowMs())));
        return cutOffMs;
    }

    void forget(ResourceID ensemble) {
        ensembles.remove(ensemble);
        cutOffSinceMs.remove(ensemble);
        unreadySinceMs.remove(ensemble);
    }
}
