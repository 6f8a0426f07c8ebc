package dev.quorate.crds;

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
 * @param accepted describes the accepted values; {@code MIN to MAX (UNIT)} for a number
 * @param pattern the regular expression that a value must match
 * @param live whether a running member applies a change
 * @param supportedLevel the feature level of the first release that offers the setting
 * @param activeLevel the feature level that must be active for the setting to have an effect
 */
public record ServerSetting(
        String key, String accepted, String pattern, boolean live, int supportedLevel, int activeLevel) {
    private static final String FILE = "server-settings.json";
    private static final SortedMap<String, ServerSetting> ALL = load();

    /** Returns all settings by key. */
    public static SortedMap<String, ServerSetting> all() {
        return ALL;
    }

    private static SortedMap<String, ServerSetting> load() {
        try (InputStream in = Objects.requireNonNull(ServerSetting.class.getResourceAsStream(FILE), FILE)) {
            var settings = new TreeMap<String, ServerSetting>();
            for (ServerSetting setting : new ObjectMapper().readValue(in, ServerSetting[].class)) {
                settings.put(setting.key(), setting);
            }
            return Collections.unmodifiableSortedMap(settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
