package dev.quorate.crds;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A server setting that {@code spec.config} may contain. A test generates the list from the server's own declarations.
 *
 * @param accepted describes the accepted values in words
 * @param pattern the regular expression that a value must match
 * @param live whether a running member applies a change
 * @param activeLevel the feature level that must be active for the setting to have an effect
 */
public record ServerSetting(String key, String accepted, String pattern, boolean live, int activeLevel) {
    /** The inclusive bounds of a numeric setting, and the unit to show in messages. */
    public record Range(long min, long max, String unit) {}

    private static final String FILE = "server-settings.json";
    private static final SortedMap<String, ServerSetting> ALL = load(ServerSetting.class, "key");
    private static final SortedMap<String, Range> RANGES = load(Range.class, "min");

    /** Returns all settings by key. */
    public static SortedMap<String, ServerSetting> all() {
        return ALL;
    }

    /** Returns the ranges that this release's server accepts for the numeric settings, by key. */
    public static SortedMap<String, Range> ranges() {
        return RANGES;
    }

    /** Reads the entries that have the given field. */
    private static <T> SortedMap<String, T> load(Class<T> type, String field) {
        var json = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        try (InputStream in = Objects.requireNonNull(ServerSetting.class.getResourceAsStream(FILE), FILE)) {
            var settings = new TreeMap<String, T>();
            for (JsonNode entry : json.readTree(in)) {
                if (entry.has(field)) {
                    settings.put(entry.get("key").asText(), json.treeToValue(entry, type));
                }
            }
            return Collections.unmodifiableSortedMap(settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
