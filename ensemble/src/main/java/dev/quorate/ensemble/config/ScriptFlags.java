package dev.quorate.ensemble.config;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The JVM flags that the start scripts of ZooKeeper and Kafka take from environment variables. Their {@code -D} flags
 * count as if they were on the command line, however the member is started. Other flags were written for another JVM.
 * Each flag and variable takes effect, or is reported. No message quotes a value, which may be a password.
 */
public final class ScriptFlags {
    /** In the order of the scripts' command lines, so a later one takes precedence. bin/quorate-server has a copy. */
    public static final List<String> VARIABLES = List.of(
            "KAFKA_HEAP_OPTS",
            "KAFKA_JVM_PERFORMANCE_OPTS",
            "KAFKA_JMX_OPTS",
            "KAFKA_OPTS",
            "EXTRA_ARGS",
            "JAVA_OPTS",
            "SERVER_JVMFLAGS",
            "JVMFLAGS");

    /** The shell scripts that ZooKeeper's own sources. The first is Debian's. */
    static final List<String> FILES = List.of("environment", "zookeeper-env.sh", "java.env");

    /** Is set by bin/quorate-server, which has run the {@link #FILES}. */
    private static final String FILES_SOURCED = "quorate.envFilesSourced";

    /** Is set by the scripts of the drop-in image. */
    private static final String DROP_IN = "quorate.dropIn";

    private static final Pattern PROPERTY = Pattern.compile("(?<![\\w-])-D([\\w.-]+)(?:=[\"']?([\\w,]*))?");
    /** A word that may hide a {@code -D} flag. */
    private static final Pattern OPAQUE = Pattern.compile("@.*|-XX:VMOptionsFile=.*|[\"']+-D.*");

    private final Map<String, String> properties = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<String, List<String>> wordsByVariable = new LinkedHashMap<>();
    private final UnusedFlags unusedFlags;
    private final UnusedVariables unusedVariables;

    public ScriptFlags(Map<String, String> environment) {
        this(environment, () -> ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    ScriptFlags(Map<String, String> environment, Supplier<List<String>> jvmArguments) {
        unusedFlags = new UnusedFlags(jvmArguments);
        unusedVariables = new UnusedVariables(environment, unusedFlags);
        var heapMiB = environment.getOrDefault("ZK_SERVER_HEAP", "").strip();
        if (!heapMiB.isEmpty()) {
            wordsByVariable.put("ZK_SERVER_HEAP", List.of("-Xmx" + heapMiB + "m"));
        }
        if (!environment.getOrDefault("ZOO_DATADIR_AUTOCREATE_DISABLE", "").isEmpty()) {
            properties.put("zookeeper.datadir.autocreate", "false");
        }
        for (var variable : VARIABLES) {
            var text = environment.getOrDefault(variable, "").strip();
            if (!text.isEmpty()) {
                parse(variable, TextFiles.unquote(text));
            }
        }
    }

    /** Adds the {@code -D} flags that are not set yet. The JDK reads some, such as krb5.conf, only from the process. */
    public static void addTo(Properties target, Map<String, String> environment) {
        new ScriptFlags(environment).properties.forEach(target::putIfAbsent);
    }

    /** Splits at whitespace only, as the scripts do. */
    private void parse(String variable, String text) {
        var words = List.of(text.split("\\s+", -1));
        wordsByVariable.put(variable, words);
        for (var word : words) {
            if (word.startsWith("-D")) {
                int equals = word.indexOf('=');
                properties.put(
                        word.substring(2, equals < 0 ? word.length() : equals),
                        equals < 0 ? "" : word.substring(equals + 1));
            } else if (OPAQUE.matcher(word).matches()) {
                problems.add(variable + " has a flag in quotes, or names a file of flags, which would not take effect:"
                        + " write each flag into the variable, without quotes");
            }
        }
    }

    /** Returns the flags of the command line, together with those of the variables that it does not override. */
    public Properties below(Properties commandLine) {
        var flags = new Properties();
        flags.putAll(properties);
        commandLine.stringPropertyNames().forEach(name -> flags.setProperty(name, commandLine.getProperty(name)));
        return flags;
    }

    /** Reports the flags in the variables that do not take effect. */
    void check(ConfigFile file) {
        problems.forEach(file::problem);
        wordsByVariable.forEach((variable, words) ->
                unusedFlags.warnings(variable, words, file.hasLogbackFile()).forEach(file::warning));
    }

    /** Also reports the variables that have no effect, and the flags in a shell script that was not run. */
    public void check(ConfigFile file, Path directory, Properties flags) {
        check(file);
        boolean sourced = flags.containsKey(FILES_SOURCED);
        checkVariables(file, directory, sourced, Boolean.parseBoolean(flags.getProperty(DROP_IN)));
        if (!sourced) {
            missingSettings(file, directory)
                    .forEach((script, names) -> file.problem(script + " sets " + names + ", but only bin/quorate-server"
                            + " runs that file: move the settings to zoo.cfg, or pass them in SERVER_JVMFLAGS"));
        }
    }

    /** The drop-in image exports all that the scripts set, and its zkServer.sh writes a PID file and a log file. */
    private void checkVariables(ConfigFile file, Path directory, boolean sourced, boolean dropIn) {
        var exempt = new ArrayList<>(file.ignoredKeys());
        if (dropIn) {
            exempt.addAll(List.of("ZOOPIDFILE", "ZOO_LOG_DIR"));
        }
        unusedVariables.inEnvironment(exempt, file.hasLogbackFile()).forEach(file::warning);
        for (var script : dropIn ? List.<Path>of() : scriptsIn(directory)) {
            try {
                unusedVariables
                        .inScript(script.toString(), TextFiles.read(script), sourced, file.hasLogbackFile())
                        .forEach(file::warning);
            } catch (IOException unreadable) {
                file.warning("Cannot check the variables in " + script + ": " + TextFiles.describe(unreadable));
            }
        }
    }

    private static List<Path> scriptsIn(Path directory) {
        return FILES.stream()
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .toList();
    }

    /** Returns the flags of each script in the directory that would matter, and that the configuration lacks. */
    static Map<Path, String> missingSettings(ConfigFile file, Path directory) {
        var missing = new TreeMap<Path, String>();
        for (var script : scriptsIn(directory)) {
            try {
                var names = serverFlags(script)
                        .map(match -> match.group(1))
                        .filter(flag -> ZooKeeperKeys.isSettingFlag(flag) && file.lacks(ZooKeeperKeys.keyOfFlag(flag)))
                        .distinct()
                        .toList();
                if (!names.isEmpty()) {
                    missing.put(script, String.join(", ", names));
                }
            } catch (IOException unreadable) {
                missing.put(script, "flags that cannot be read (" + TextFiles.describe(unreadable) + ")");
            }
        }
        return missing;
    }

    /** Returns the settings that the scripts in the directory set, by their keys. A value ends with its first word or list. */
    static Map<String, String> settingsInScripts(Path directory) {
        var settings = new TreeMap<String, String>();
        for (var script : scriptsIn(directory)) {
            try {
                serverFlags(script)
                        .filter(flag -> ZooKeeperKeys.isSettingFlag(flag.group(1)) && flag.group(2) != null)
                        .forEach(flag -> settings.put(ZooKeeperKeys.keyOfFlag(flag.group(1)), flag.group(2)));
            } catch (IOException unreadable) {
                // missingSettings reports it.
            }
        }
        return settings;
    }

    private static Stream<MatchResult> serverFlags(Path script) throws IOException {
        return TextFiles.read(script)
                .lines()
                .filter(line -> !line.matches("\\s*(#|(export\\s+)?CLIENT_JVMFLAGS=).*"))
                .flatMap(line -> PROPERTY.matcher(line).results());
    }
}
