package dev.quorate.sim.fault;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;

/**
 * Aims runs at states that few seeds reach by themselves. A profile replaces the faults that a seed selects, and fixes
 * some of its options. The seed still decides everything else. The profiles are in {@code profiles.properties}.
 */
public record Profile(String name, FaultOptions faults, Map<Option, Integer> fixed) {
    /** Leaves everything to the seed. */
    public static final Profile NONE = new Profile("", new FaultOptions(Map.of()), Map.of());

    /** What a profile can fix. */
    public enum Option {
        /** No fault phase begins after this time, so 1 gives a single one. */
        SECONDS,
        FAULT_PHASE_MS,
        /** The mean time until a crashed member restarts. */
        DOWNTIME_MS,
        VOTERS,
        OBSERVERS,
        PEER_TIMEOUT_MS,
        SNAP_COUNT,
        SEGMENT_BYTES,
        TAIL_ENTRIES,
        NETWORK_DELAY_MS,
        FSYNC_MS,
        CLIENTS,
        THINK_MS,
        SESSION_TIMEOUT_MS,
        /** The share of runs with TTL znodes and quotas. */
        TTL_QUOTA_PERCENT
    }

    /** @throws IllegalArgumentException if there is no such profile; the message lists the valid names */
    public static Profile named(String name) {
        var all = new Properties();
        try (InputStream in = Profile.class.getResourceAsStream("profiles.properties")) {
            all.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String words = all.getProperty(name);
        if (words == null) {
            throw new IllegalArgumentException("Unknown profile '%s'. Valid names: %s"
                    .formatted(name, String.join(", ", new TreeSet<>(all.stringPropertyNames()))));
        }
        Map<Fault, Long> faults = new EnumMap<>(Fault.class);
        Map<Option, Integer> fixed = new EnumMap<>(Option.class);
        for (String word : words.split(" +")) {
            String[] parts = word.split("[=/]", 2);
            if (word.contains("=")) {
                fixed.put(Option.valueOf(parts[0]), Integer.valueOf(parts[1]));
                continue;
            }
            Fault fault = Fault.of(parts[0]);
            long intervalMs = parts.length == 1 ? 0 : Long.parseLong(parts[1]);
            if ((intervalMs > 0) != (fault.timing() == Fault.Timing.PERIODIC)) {
                throw new IllegalArgumentException("A periodic fault needs an interval, and no other has one: " + word);
            }
            faults.put(fault, intervalMs);
        }
        return new Profile(name, new FaultOptions(faults), fixed);
    }

    public boolean isNone() {
        return name.isEmpty();
    }

    public int get(Option option, long otherwise) {
        return fixed.getOrDefault(option, Math.toIntExact(otherwise));
    }

    /** Converts an option from milliseconds. */
    public long getNs(Option option, long otherwiseNs) {
        return fixed.containsKey(option) ? fixed.get(option) * 1_000_000L : otherwiseNs;
    }
}
