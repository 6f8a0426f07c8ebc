package dev.quorate.sim.fault;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts injected faults by kind. A fault that applies throughout a run counts once. */
public final class FaultCounts {
    private final Map<Fault, Long> counts = new EnumMap<>(Fault.class);
    private final Map<String, Long> variants = new TreeMap<>();

    public void count(Fault fault) {
        counts.merge(fault, 1L, Long::sum);
    }

    /** Also counts the variant of the fault, which is listed under the fault's name, a space and {@code variant}. */
    public void count(Fault fault, String variant) {
        count(fault);
        variants.merge(fault.flag() + " " + variant, 1L, Long::sum);
    }

    public void add(FaultCounts other) {
        other.variants.forEach((name, count) -> variants.merge(name, count, Long::sum));
        other.counts.forEach((fault, count) -> counts.merge(fault, count, Long::sum));
    }

    /** Returns the counts by command-line name. */
    public Map<String, Long> byName() {
        Map<String, Long> named = new TreeMap<>(variants);
        counts.forEach((fault, count) -> named.put(fault.flag(), count));
        return named;
    }
}
