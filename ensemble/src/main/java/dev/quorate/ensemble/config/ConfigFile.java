package dev.quorate.ensemble.config;

import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the lines of a zoo.cfg and parses their values. It collects problems and warnings instead of failing at the
 * first, so that one run reports them all.
 */
final class ConfigFile {
    private static final String FLAG_PREFIX = "zookeeper.";
    /** ZooKeeper reads these system properties without its usual prefix. */
    private static final String CONTAINER_FLAG_PREFIX = "znode.container.";

    private final Properties lines = new Properties();
    /** A set, so that a problem that is detected twice is reported once. */
    private final Set<String> problems = new LinkedHashSet<>();
    private final List<String> warnings = new ArrayList<>();

    /** @param flags the system properties, of which {@code zookeeper.*} and {@code jute.maxbuffer} are settings */
    ConfigFile(Path file, Properties flags) throws ConfigException {
        try {
            lines.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
        } catch (NoSuchFileException missing) {
            throw new ConfigException("The file " + file + " does not exist: pass the path of a zoo.cfg");
        } catch (IOException unreadable) {
            throw new ConfigException("Cannot read the configuration " + file + ": " + unreadable.getMessage());
        } catch (IllegalArgumentException malformed) {
            throw new ConfigException("The configuration " + file + " is malformed: " + malformed.getMessage());
        }
        lines.stringPropertyNames().stream().sorted().forEach(this::checkKnown);
        flags.stringPropertyNames().stream().sorted()
                .filter(flag -> flag.startsWith(FLAG_PREFIX) || flag.startsWith(CONTAINER_FLAG_PREFIX)
                        || flag.equals(Settings.JUTE_MAXBUFFER.key()))
                .forEach(flag -> addFlag(flag, flags.getProperty(flag)));
    }

    /** Creates a configuration from key-value pairs instead of a file. */
    ConfigFile(Map<String, String> lines) {
        this.lines.putAll(lines);
        lines.keySet().stream().sorted().forEach(this::checkKnown);
    }

    /** Returns the value without surrounding whitespace, or null if the key is absent or its value is blank. */
    @Nullable
    String text(Setting<?> setting) {
        var value = lines.getProperty(setting.key());
        return value == null || value.isBlank() ? null : value.strip();
    }

    boolean has(Setting<?> setting) {
        return text(setting) != null;
    }

    /** Returns the configured value, or the default if it is unset or invalid. An invalid value is a problem. */
    <T> T parse(Setting<T> setting) {
        var text = text(setting);
        return text == null ? SettingValues.DEFAULTS.get(setting) : parse(setting, setting.key(), text);
    }

    /** @param source the key or the environment variable that the text comes from */
    <T> T parse(Setting<T> setting, String source, String text) {
        T value = setting.parse(text);
        if (value != null) {
            return value;
        }
        problem(source + (setting.is(Setting.Trait.SECRET) ? "" : "=" + text) + ": expected " + setting.accepted());
        return SettingValues.DEFAULTS.get(setting);
    }

    /** Returns {@code base} with the values of {@code settings} replaced by those of this file. */
    SettingValues parse(List<Setting<?>> settings, SettingValues base) {
        var values = base;
        for (var setting : settings) {
            values = parseInto(values, setting);
        }
        return values;
    }

    private <T> SettingValues parseInto(SettingValues values, Setting<T> setting) {
        return values.with(setting, parse(setting));
    }

    /** Returns the text of each live setting that this file sets, by key. */
    SortedMap<String, String> liveTexts() {
        var texts = new TreeMap<String, String>();
        for (var setting : Settings.all(Setting.Trait.LIVE)) {
            var text = text(setting);
            if (text != null) {
                texts.put(setting.key(), text);
            }
        }
        return Collections.unmodifiableSortedMap(texts);
    }

    /** Returns the {@code server.N} lines in the order of their ids. */
    List<ServerLine> servers() {
        var servers = new TreeMap<Integer, ServerLine>();
        for (var key : lines.stringPropertyNames()) {
            if (key.startsWith("server.")) {
                try {
                    var server = ServerLine.parse(key, lines.getProperty(key));
                    if (servers.put(server.id(), server) != null) {
                        problem("server." + server.id() + " is defined twice");
                    }
                } catch (InvalidServerLineException malformed) {
                    problem(String.valueOf(malformed.getMessage()));
                }
            }
        }
        return List.copyOf(servers.values());
    }

    void problem(String problem) {
        problems.add(problem);
    }

    void warning(String warning) {
        warnings.add(warning);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** @throws ConfigException if any problem was recorded */
    void throwProblems() throws ConfigException {
        if (!problems.isEmpty()) {
            throw new ConfigException(List.copyOf(problems));
        }
    }

    private void checkKnown(String key) {
        var rejection = UnsupportedSettings.rejection(key, lines.getProperty(key), lines::getProperty);
        if (rejection != null) {
            problem(key + ": " + rejection);
        } else if (!key.startsWith("server.") && !Settings.isDeclared(key)) {
            warning("The key " + key + " is not known and has no effect");
        }
    }

    /** Adds a setting from a system property. The file takes precedence, as in ZooKeeper. */
    private void addFlag(String flag, String value) {
        var key = flag.startsWith(FLAG_PREFIX) ? flag.substring(FLAG_PREFIX.length()) : flag;
        var rejection = lines.containsKey(key) ? null : UnsupportedSettings.rejection(key, value, lines::getProperty);
        if (rejection != null) {
            problem("-D" + flag + ": " + rejection);
        } else if (!Settings.isDeclared(key)) {
            warning("The flag -D" + flag + " is not known and has no effect");
        } else if (lines.putIfAbsent(key, value) != null) {
            warning("The flag -D" + flag + " has no effect: the configuration file sets " + key);
        }
    }
}
