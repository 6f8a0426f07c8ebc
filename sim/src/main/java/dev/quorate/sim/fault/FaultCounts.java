package dev.quorate.sim.fault;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts injected faults by kind. A fault that applies throughout a run counts once. */
public final class FaultCounts {
    private final Map<Fault, Long> counts = new EnumMap<>(Fault.class);

    public void count(Fault fault) {
        counts.merge(fault, 1L, Long::sum);
    }

    public void add(FaultCounts other) {
        other.counts.forEach((fault, count) -> counts.merge(fault, count, Long::sum));
    }

    /** Returns the counts by command-line name. */
    public Map<String, Long> byName() {
        Map<String, Long> named = new TreeMap<>();
        counts.forEach((fault, count) -> named.put(fault.flag(), count));
        return named;
    }
}
