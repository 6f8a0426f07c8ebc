package dev.quorate.operator.reconcile;

import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.Diagnosis;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.storage.ExpansionTimers;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long members have been serving or not serving, how long Pods have not been Ready, and how long the leader
 * has led. It uses the operator's monotonic clock, because timestamps in objects may come from a skewed clock. No step's
 * safety depends on the timers, so a new operator restarts them from zero.
 */
final class MemberStateTimers {
    /**
     * An uninterrupted period of serving, or of not serving.
     *
     * @param podUid the Pod that serves; null while none does, so that restarts of a failing Pod do not reset the timer
     */
    private record Period(@Nullable String podUid, long sinceMs) {}

    private record Epoch(long number, long sinceMs) {}

    private final Map<Integer, Period> periods = new HashMap<>();
    private final Map<Integer, Long> cutOffSinceMs = new HashMap<>();
    /** By the uid of the Pod. */
    private final Map<String, Long> unreadySinceMs = new HashMap<>();

    private final ExpansionTimers expansions = new ExpansionTimers();

    private @Nullable Epoch epoch;
    private @Nullable Long relabeledSinceMs;

    /** Returns how long every reconciliation has had to wait for restored labels. */
    long labelWaitMs(boolean waiting, long nowMs) {
        relabeledSinceMs = waiting ? Objects.requireNonNullElse(relabeledSinceMs, nowMs) : null;
        return relabeledSinceMs == null ? 0 : nowMs - relabeledSinceMs;
    }

    /** Returns how long a Pod has not been Ready, or 0 if it is Ready. */
    long unreadyMs(Pod pod, long nowMs) {
        if (ObservedStateMapper.isReady(pod)) {
            unreadySinceMs.remove(pod.getMetadata().getUid());
            return 0;
        }
        return nowMs - unreadySinceMs.computeIfAbsent(pod.getMetadata().getUid(), unknown -> nowMs);
    }

    /**
     * Updates the timers from the observed state, and returns by member id how long each member has been serving or not
     * serving.
     */
    SortedMap<Integer, Long> steadyMs(ObservedState observed, ClusterIdentity identity) {
        Membership membership = Membership.of(observed, identity);
        unreadySinceMs
                .keySet()
                .retainAll(
                        observed.pods().values().stream().map(ObservedPod::uid).toList());
        if (membership.known()) {
            periods.keySet().retainAll(membership.running());
        }
        var steadyMs = new TreeMap<Integer, Long>();
        for (int id : membership.running()) {
            ObservedPod pod = observed.pods().get(id);
            String podUid = pod != null && observed.serves(id) ? pod.uid() : null;
            Period period = periods.get(id);
            if (period == null || !Objects.equals(period.podUid(), podUid)) {
                period = new Period(podUid, observed.nowMs());
                periods.put(id, period);
            }
            steadyMs.put(id, observed.nowMs() - period.sinceMs());
        }
        return steadyMs;
    }

    /** Returns by member id how long each member has continuously looked for a leader while a leader existed. */
    SortedMap<Integer, Long> cutOffMs(ObservedState observed) {
        cutOffSinceMs.keySet().removeIf(id -> !Diagnosis.isCutOff(observed, id));
        var cutOffMs = new TreeMap<Integer, Long>();
        observed.pods().keySet().stream()
                .filter(id -> Diagnosis.isCutOff(observed, id))
                .forEach(id -> cutOffMs.put(
                        id, observed.nowMs() - cutOffSinceMs.computeIfAbsent(id, unknown -> observed.nowMs())));
        return cutOffMs;
    }

    /** Returns how long the leader's epoch has lasted, or 0 if no leader is known. */
    long epochMs(ObservedState observed) {
        return MemberContacts.leader(observed)
                .flatMap(leader -> observed.report(leader.id()))
                .map(report -> epochMs(report.data().epoch(), observed.nowMs()))
                .orElse(0L);
    }

    private long epochMs(long number, long nowMs) {
        if (epoch == null || epoch.number() != number) {
            epoch = new Epoch(number, nowMs);
        }
        return nowMs - epoch.sinceMs();
    }

    Map<String, Long> growingMs(Stream<ObservedPvc> pvcs, long nowMs) {
        return expansions.update(pvcs, nowMs);
    }

    void reset() {
        expansions.reset();
        epoch = null;
        periods.clear();
        cutOffSinceMs.clear();
        unreadySinceMs.clear();
    }
}
