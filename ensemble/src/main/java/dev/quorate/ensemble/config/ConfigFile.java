package dev.quorate.ensemble.config;

import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A zoo.cfg as written. Values are checked when they are asked for; all problems are gathered, so that one run shows
 * them all.
 */
final class ConfigFile {
    private static final String FLAG = "zookeeper.";

    private final Properties lines = new Properties();
    /** Each once, though some settings are read by several. */
    private final Set<String> problems = new LinkedHashSet<>();
    private final List<String> warnings = new ArrayList<>();

    /** @param flags properties of the JVM; of interest are those that ZooKeeper takes for settings */
    ConfigFile(Path file, Properties flags) throws ConfigException {
        try {
            lines.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
        } catch (NoSuchFileException missing) {
            throw new ConfigException("there is no file " + file + ": name a zoo.cfg");
        } catch (IOException unreadable) {
            throw new ConfigException("can't read the configuration " + file + ": " + unreadable.getMessage());
        } catch (IllegalArgumentException malformed) {
            throw new ConfigException("the configuration " + file + " is malformed: " + malformed.getMessage());
        }
        lines.stringPropertyNames().stream().sorted().forEach(this::checkKnown);
        flags.stringPropertyNames().stream().sorted()
                .filter(flag -> flag.startsWith(FLAG) || flag.equals(ConfigKey.JUTE_MAXBUFFER.text()))
                .forEach(flag -> take(flag, flags.getProperty(flag)));
    }

    /** Lines that stand in no file. */
    ConfigFile(Map<String, String> lines) {
        this.lines.putAll(lines);
        lines.keySet().stream().sorted().forEach(this::checkKnown);
    }

    /** The value without blanks around it; null without the key or when it is empty. */
    @Nullable
    String text(ConfigKey key) {
        var value = lines.getProperty(key.text());
        return value == null || value.isBlank() ? null : value.strip();
    }

    boolean has(ConfigKey key) {
        return text(key) != null;
    }

    /** The number, or its default; a problem when it is not one or is out of range. */
    long number(ConfigKey key) {
        var value = text(key);
        if (value == null) {
            return key.standard().isEmpty() ? 0 : Long.parseLong(key.standard());
        }
        try {
            // ZooKeeper's documents write jute.maxbuffer as 0xfffff.
            long number = value.startsWith("0x") ? Long.decode(value) : Long.parseLong(value);
            if (number >= key.min() && number <= key.max()) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // told below, like a number out of range
        }
        problem(key.text() + "=" + value + ": write a number from " + key.min() + " to " + key.max() + " (" + key.unit()
                + ")");
        return key.min();
    }

    int count(ConfigKey key) {
        return Math.toIntExact(number(key));
    }

    boolean flag(ConfigKey key) {
        var value = text(key);
        if (value != null && !value.equals("true") && !value.equals("false")) {
            problem(key.text() + "=" + value + ": write true or false");
        }
        return Boolean.parseBoolean(value == null ? key.standard() : value);
    }

    /** All {@code server.N}, ascending by id. */
    List<ServerLine> servers() {
        var servers = new TreeMap<Integer, ServerLine>();
        for (var key : lines.stringPropertyNames()) {
            if (key.startsWith("server.")) {
                try {
                    var server = ServerLine.parse(key, lines.getProperty(key));
                    if (servers.put(server.id(), server) != null) {
                        problem("server." + server.id() + " is there twice");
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

    /** @throws ConfigException when there was any problem */
    void throwProblems() throws ConfigException {
        if (!problems.isEmpty()) {
            throw new ConfigException(List.copyOf(problems));
        }
    }

    private void checkKnown(String key) {
        var refusal = UnsupportedSettings.of(key, lines.getProperty(key), lines::getProperty);
        if (refusal != null) {
            problem(key + ": " + refusal);
        } else if (!key.startsWith("server.") && ConfigKey.of(key) == null) {
            warning("the key " + key + " is not known and has no effect");
        }
    }

    /** A setting that was given as a flag: the file counts first, as it does in ZooKeeper. */
    private void take(String flag, String value) {
        var key = flag.startsWith(FLAG) ? flag.substring(FLAG.length()) : flag;
        var refusal = lines.containsKey(key) ? null : UnsupportedSettings.of(key, value, lines::getProperty);
        if (refusal != null) {
            problem("-D" + flag + ": " + refusal);
        } else if (ConfigKey.of(key) == null) {
            warning("the flag -D" + flag + " is not known and has no effect");
        } else if (lines.putIfAbsent(key, value) != null) {
            warning("the flag -D" + flag + " has no effect: the configuration file has " + key);
        }
    }
}
