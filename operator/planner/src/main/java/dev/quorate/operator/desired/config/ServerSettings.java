package dev.quorate.operator.desired.config;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.ServerSetting;
import dev.quorate.crds.ServerSetting.Range;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates the zoo.cfg settings in {@code spec.config}, and separates the dynamic ones from those that require a
 * restart. A server exits at startup on an invalid value or replaces it, so the operator rejects such values before
 * they reach a member.
 */
public final class ServerSettings {

    /**
     * The dynamic settings, which a member applies while it runs. All others require a restart. No dynamic setting
     * affects the outcome of a write.
     */
    public static final Set<String> LIVE = ServerSetting.all().values().stream()
            .filter(ServerSetting::live)
            .map(ServerSetting::key)
            .collect(Collectors.toUnmodifiableSet());

    private static final String TICK_TIME = "tickTime";
    private static final String MIN_SESSION_TIMEOUT = "minSessionTimeout";
    private static final String MAX_SESSION_TIMEOUT = "maxSessionTimeout";
    private static final String DEFAULT_TICK_TIME_MS = "3000";
    private static final int MIN_SESSION_TICKS = 2;
    private static final int MAX_SESSION_TICKS = 20;

    private ServerSettings() {}

    /** Returns the dynamic settings in the spec. */
    public static SortedMap<String, String> live(EnsembleSpec spec) {
        return part(spec, true);
    }

    /** Returns the feature level from which each setting in the spec has an effect, by key. */
    public static SortedMap<String, Integer> levels(EnsembleSpec spec) {
        var levels = new TreeMap<String, Integer>();
        ServerSetting.all().values().stream()
                .filter(setting -> spec.config() != null && spec.config().containsKey(setting.key()))
                .forEach(setting -> levels.put(setting.key(), setting.activeLevel()));
        return levels;
    }

    /** Returns the settings in the spec that require a restart, or null if there are none. */
    public static @Nullable SortedMap<String, String> atStart(EnsembleSpec spec) {
        SortedMap<String, String> settings = part(spec, false);
        return settings.isEmpty() ? null : settings;
    }

    private static SortedMap<String, String> part(EnsembleSpec spec, boolean live) {
        var settings = new TreeMap<>(Objects.requireNonNullElse(spec.config(), Map.<String, String>of()));
        settings.keySet().removeIf(key -> LIVE.contains(key) != live);
        return settings;
    }

    /** Returns the validation errors, ordered by setting name. */
    public static List<String> problems(Map<String, String> settings) {
        var problems = new ArrayList<String>();
        new TreeMap<>(settings).forEach((key, value) -> {
            ServerSetting setting = ServerSetting.all().get(key);
            Range range = ServerSetting.ranges().get(key);
            if (setting == null) {
                problems.add("spec.config: '" + key + "' is not a supported setting: remove it or use one of "
                        + String.join(", ", ServerSetting.all().keySet()));
            } else if (!value.matches(setting.pattern()) || (range != null && !holds(range, value))) {
                problems.add(invalidValue(key, value)
                        + (range == null
                                ? setting.accepted()
                                : "a number from " + range.min() + " to " + range.max() + " (" + range.unit()
                                        + "), in quotes"));
            }
        });
        if (problems.isEmpty()) {
            sessionTimeouts(settings, problems);
        }
        return problems;
    }

    private static boolean holds(Range range, String value) {
        var number = new BigInteger(value);
        return number.compareTo(BigInteger.valueOf(range.min())) >= 0
                && number.compareTo(BigInteger.valueOf(range.max())) <= 0;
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
