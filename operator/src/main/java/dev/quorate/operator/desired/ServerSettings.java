package dev.quorate.operator.desired;

import dev.quorate.crds.EnsembleSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates and classifies the server settings that {@code spec.config} may contain. A server exits at startup on an
 * invalid value or replaces it, so the operator rejects such values before they reach a member.
 */
public final class ServerSettings {
    /**
     * The integers that a setting accepts.
     *
     * @param min the lowest value, inclusive
     * @param max the highest value, inclusive
     * @param unit the unit to show in messages
     */
    public record Range(long min, long max, String unit) {
        private boolean holds(String value) {
            return INTEGER.matcher(value).matches() && Long.parseLong(value) >= min && Long.parseLong(value) <= max;
        }
    }

    /**
     * The dynamic settings, which a member applies while it runs. All others require a restart. No dynamic setting
     * affects the outcome of a write.
     */
    public static final Set<String> LIVE = Collections.unmodifiableSet(
            new TreeSet<>(List.of("maxClientCnxns", "snapCount", "4lw.commands.whitelist")));

    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,12}");
    private static final Pattern WORDS = Pattern.compile("\\*|[a-z]{4}( *, *[a-z]{4})*");
    private static final String WHITELIST = "4lw.commands.whitelist";
    private static final String TICK_TIME = "tickTime";
    private static final String MIN_SESSION_TIMEOUT = "minSessionTimeout";
    private static final String MAX_SESSION_TIMEOUT = "maxSessionTimeout";
    private static final String DEFAULT_TICK_TIME_MS = "3000";
    private static final int MIN_SESSION_TICKS = 2;
    private static final int MAX_SESSION_TICKS = 20;

    /**
     * The numeric settings and their ranges. These are the first release's ranges, some of which are narrower than the
     * current server's: the operator may run members of that release, and they exit at startup on any other value.
     */
    public static final SortedMap<String, Range> RANGES = Collections.unmodifiableSortedMap(new TreeMap<>(Map.of(
            TICK_TIME,
            new Range(1, 3_600_000, "ms"),
            "maxClientCnxns",
            new Range(0, 10_000_000, "connections"),
            MIN_SESSION_TIMEOUT,
            new Range(-1, 86_400_000, "ms"),
            MAX_SESSION_TIMEOUT,
            new Range(-1, 86_400_000, "ms"),
            "snapCount",
            new Range(100, 1_000_000_000, "transactions"),
            "autopurge.snapRetainCount",
            new Range(1, 1000, "snapshots"),
            "autopurge.purgeInterval",
            new Range(0, 1_000_000, "h"),
            "jute.maxbuffer",
            new Range(1024, 64 << 20, "bytes"),
            "quorate.peerTimeoutMs",
            new Range(50, 600_000, "ms"))));

    private ServerSettings() {}

    /** Returns the dynamic settings in the spec. */
    public static SortedMap<String, String> live(EnsembleSpec spec) {
        return part(spec, true);
    }

    /**
     * Returns the settings of {@code base} with the dynamic settings of {@code spec} that every release offers, or null
     * if there are none.
     */
    public static @Nullable SortedMap<String, String> withLiveOf(EnsembleSpec base, EnsembleSpec spec) {
        SortedMap<String, String> settings = part(base, false);
        settings.putAll(live(spec));
        return settings.isEmpty() ? null : settings;
    }

    /** Returns the settings in the spec that require a restart, or null if there are none. */
    static @Nullable SortedMap<String, String> atStart(EnsembleSpec spec) {
        SortedMap<String, String> settings = part(spec, false);
        return settings.isEmpty() ? null : settings;
    }

    private static SortedMap<String, String> part(EnsembleSpec spec, boolean live) {
        var settings = new TreeMap<>(Objects.requireNonNullElse(spec.config(), Map.<String, String>of()));
        settings.keySet().removeIf(key -> LIVE.contains(key) != live);
        return settings;
    }

    /** Returns the validation errors, ordered by setting name. */
    static List<String> problems(Map<String, String> settings) {
        var problems = new ArrayList<String>();
        new TreeMap<>(settings).forEach((key, value) -> {
            Range range = RANGES.get(key);
            if (range != null) {
                if (!range.holds(value)) {
                    problems.add(invalidValue(key, value) + "a number from " + range.min() + " to " + range.max() + " ("
                            + range.unit() + "), in quotes");
                }
            } else if (!key.equals(WHITELIST)) {
                problems.add("spec.config: '" + key + "' is not a supported setting: remove it or use one of "
                        + String.join(", ", RANGES.keySet()) + ", " + WHITELIST);
            } else if (!WORDS.matcher(value).matches()) {
                problems.add(invalidValue(key, value) + "a comma-separated list of four-letter words, or *");
            }
        });
        if (problems.isEmpty()) {
            sessionTimeouts(settings, problems);
        }
        return problems;
    }

    private static String invalidValue(String key, String value) {
        return "spec.config: '" + value + "' is not a valid value for " + key + ": use ";
    }

    private static void sessionTimeouts(Map<String, String> settings, List<String> problems) {
        long minMs = sessionTimeoutMs(settings, MIN_SESSION_TIMEOUT, MIN_SESSION_TICKS);
        long maxMs = sessionTimeoutMs(settings, MAX_SESSION_TIMEOUT, MAX_SESSION_TICKS);
        if (minMs > maxMs) {
            problems.add("spec.config: minSessionTimeout (" + minMs + " ms) is greater than maxSessionTimeout (" + maxMs
                    + " ms): set both, with the minimum at or below the maximum");
        }
    }

    /** A timeout that is absent or not positive is derived from the tick time. */
    private static long sessionTimeoutMs(Map<String, String> settings, String key, int ticks) {
        long givenMs = Long.parseLong(settings.getOrDefault(key, "-1"));
        return givenMs > 0 ? givenMs : ticks * Long.parseLong(settings.getOrDefault(TICK_TIME, DEFAULT_TICK_TIME_MS));
    }
}
