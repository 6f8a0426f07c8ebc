package dev.quorate.ensemble.config;

import dev.quorate.admin.Utf8;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.MemberIds;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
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
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the lines of a zoo.cfg and parses their values. It collects problems and warnings instead of failing at the
 * first, so that one run reports them all.
 */
public final class ConfigFile {
    private static final String SERVER_PREFIX = "server.";

    /** A forgotten line in another letter case must not remove a protection. */
    private static final List<Setting<?>> NEED_EXACT_CASE =
            List.of(Settings.PEER_AUTH, Settings.ADMIN_DETAILS, Settings.ON_DIVERGENCE);

    private final Properties lines = new Properties();
    /** The variable that each line comes from, by key. Null for a file. */
    private final @Nullable Map<String, String> variables;
    /** Whether a value that only ZooKeeper accepts is replaced, with a warning, instead of being a problem. */
    private final boolean substitutes;

    private final boolean hasLogbackFile;
    /** Sets, so that a finding that is detected twice is reported once. */
    private final Set<String> problems = new LinkedHashSet<>();

    private final List<String> unresolved = new ArrayList<>();

    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> safetyWarnings = new LinkedHashSet<>();
    private final Set<String> ignoredKeys = new TreeSet<>();
    /** The values of ZooKeeper's keys that are not declared settings, from the file or from a flag. */
    private final Map<String, String> undeclared = new TreeMap<>();
    /** The spelling of each key that was written in another letter case, by the declared key. */
    private final Map<String, String> correctedKeys = new TreeMap<>();
    /** The keys whose values the server has chosen. */
    private final Set<String> chosen = new TreeSet<>();
    /** Warnings that are also reported with the problems, because a misspelled key may be their cause. */
    private final List<String> spellingHints = new ArrayList<>();
    /** The hints for misspelled keys that demand security, by the intended key. They are problems unless it is set. */
    private final Map<String, String> unmetDemands = new TreeMap<>();

    /** The key that each problem with an unsupported setting is about. */
    private final Map<String, String> rejections = new TreeMap<>();

    /** @param flags the system properties, of which those that ZooKeeper reads are settings */
    public ConfigFile(Path file, Properties flags) throws ConfigException {
        this(load(file, "pass the path of a zoo.cfg"), null, flags);
    }

    /** @param variables the variable that each value comes from; null if they come from a file */
    public ConfigFile(Map<String, String> values, @Nullable Map<String, String> variables, Properties flags)
            throws ConfigException {
        substitutes = true;
        hasLogbackFile = flags.containsKey(Logging.CONFIGURATION_PROPERTY);
        this.variables = variables;
        values.forEach((key, value) -> lines.setProperty(key, variables == null ? value : clean(key, value)));
        if (has(Settings.DYNAMIC_CONFIG_FILE)) {
            var dynamicFile = parse(Settings.DYNAMIC_CONFIG_FILE);
            throwProblems();
            addDynamicConfig(dynamicFile);
        }
        lines.stringPropertyNames().stream().sorted().forEach(this::checkKey);
        var names = new TreeSet<>(flags.stringPropertyNames());
        names.stream().filter(ZooKeeperKeys::isSettingFlag).forEach(flag -> addFlag(flag, flags));
        names.stream().filter(flag -> !ZooKeeperKeys.isSettingFlag(flag)).forEach(flag -> checkBareFlag(flag, flags));
        if (Boolean.parseBoolean(flags.getProperty("com.sun.net.ssl.checkRevocation"))) {
            // ZooKeeper 3.10 takes the default of both keys from this flag of the JDK.
            lines.putIfAbsent(Settings.CLIENT_TLS.crl().key(), "true");
            lines.putIfAbsent(Settings.QUORUM_TLS.crl().key(), "true");
        }
        unmetDemands.forEach((key, hint) -> {
            if (!lines.containsKey(key)) {
                warnings.remove(hint);
                spellingHints.remove(hint);
                problem(hint);
            }
        });
    }

    /** Creates a configuration from the key-value pairs of a request, whose sender can correct a value at once. */
    ConfigFile(Map<String, String> lines) {
        substitutes = false;
        hasLogbackFile = false;
        variables = null;
        this.lines.putAll(lines);
        lines.keySet().stream().sorted().forEach(this::checkKey);
    }

    /** @param whenMissing what to do if the file does not exist */
    private static Map<String, String> load(Path file, String whenMissing) throws ConfigException {
        var properties = new Properties();
        try {
            properties.load(new StringReader(TextFiles.read(file)));
        } catch (NoSuchFileException missing) {
            throw new ConfigException("The file " + file + " does not exist: " + whenMissing);
        } catch (IOException unreadable) {
            throw new ConfigException("Cannot read the configuration " + file + ": " + TextFiles.describe(unreadable));
        } catch (IllegalArgumentException malformed) {
            throw new ConfigException("The configuration " + file + " is malformed: a backslash followed by u starts"
                    + " a Unicode escape. Write paths with / or with doubled backslashes");
        }
        var values = new TreeMap<String, String>();
        for (String key : properties.stringPropertyNames()) {
            values.put(key, clean(key, properties.getProperty(key)));
            if (!Utf8.isIntact(key + values.get(key))) {
                throw new ConfigException("The line " + key + " of " + file + " " + Utf8.ADVICE);
            }
        }
        return values;
    }

    /**
     * Removes whitespace, quotes and a trailing comment. ZooKeeper takes quotes and comments as part of a path, so data
     * may exist under that name. It also takes them as part of a password.
     */
    private static String clean(String key, String value) {
        var text = value.strip();
        boolean isDirectory = key.equals(Settings.DATA_DIR.key()) || key.equals(Settings.DATA_LOG_DIR.key());
        boolean isPassword = key.endsWith("Store.password") || key.equals(Settings.SASL_SUPER_PASSWORD.key());
        var unquoted = TextFiles.unquote(text);
        var cleaned = unquoted.equals(text) ? TextFiles.unquote(text.replaceFirst("\\s+#\\s.*", "")) : unquoted;
        // A name that could not be decoded cannot be looked up.
        boolean mayHoldData =
                isDirectory && (Utf8.isIntact(text) ? new File(text).isDirectory() : !new File(cleaned).isDirectory());
        return isPassword || mayHoldData ? text : cleaned;
    }

    private void addDynamicConfig(Path file) throws ConfigException {
        if (lines.stringPropertyNames().stream().anyMatch(key -> key.startsWith(SERVER_PREFIX))) {
            problem("dynamicConfigFile and server.N lines are mutually exclusive: move the lines to " + file);
        }
        load(file, "correct dynamicConfigFile").forEach((key, value) -> {
            if (key.matches("(server|group|weight)\\..*")) {
                lines.setProperty(key, value);
            } else if (!key.equals("version")) {
                problem(file + " may hold only server.N lines: move " + key + " to the main configuration file");
            }
        });
    }

    /** Returns the value without surrounding whitespace, or null if the key is absent or its value is blank. */
    @Nullable
    String text(Setting<?> setting) {
        var value = lines.getProperty(setting.key());
        return value == null || value.isBlank() ? null : value.strip();
    }

    public Map<String, String> lines() {
        return lines.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, lines::getProperty));
    }

    /** Sets a value that the server has chosen. */
    public void set(String key, String value) {
        lines.setProperty(key, value);
        chosen.add(key);
    }

    /** Removes the value if it comes from {@link #set}. */
    void unsetIfChosen(Setting<?> setting) {
        if (chosen.remove(setting.key())) {
            lines.remove(setting.key());
        }
    }

    /** Returns the value of a key of ZooKeeper that is not a declared setting, or an empty string. */
    String undeclared(String key) {
        return undeclared.getOrDefault(key, "");
    }

    public boolean isFromVariables() {
        return variables != null;
    }

    /** Returns whether a flag names a file that configures the log. */
    public boolean hasLogbackFile() {
        return hasLogbackFile;
    }

    /** Returns the key, or the variable that has set it. */
    private String source(String key) {
        return variables == null ? key : variables.getOrDefault(key, key);
    }

    public boolean has(Setting<?> setting) {
        return text(setting) != null;
    }

    /** Returns whether the key is unset, although it would take effect or be refused. */
    public boolean lacks(String key) {
        return (isRead(key) || UnsupportedSettings.isSecuritySetting(key)) && !lines.containsKey(key);
    }

    /** Returns the configured value, or the default if it is unset or invalid. An invalid value is a problem. */
    public <T> T parse(Setting<T> setting) {
        var text = text(setting);
        return text == null ? SettingValues.DEFAULTS.get(setting) : parse(setting, source(setting.key()), text);
    }

    /** @param source the key or the environment variable that the text comes from */
    <T> T parse(Setting<T> setting, String source, String text) {
        T value = setting.parse(text);
        if (value != null) {
            return value;
        }
        T substitute = substitutes ? setting.substitute(text) : null;
        if (substitute != null) {
            boolean isOutOfRange = substitute instanceof Number && text.matches("[-+]?(0x\\p{XDigit}+|\\d+)");
            var defect = isOutOfRange ? " is outside the range " : " is not ";
            warning(source + "=" + text + defect + setting.accepted() + ": using " + substitute);
            return substitute;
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

    /** Returns the values of the setting's key, and of that key followed by a dot and any suffix. */
    Set<String> valuesOfFamily(Setting<String> setting) {
        return lines.stringPropertyNames().stream()
                .filter(key -> key.equals(setting.key()) || key.startsWith(setting.key() + "."))
                .map(lines::getProperty)
                .filter(value -> !value.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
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
    public List<ServerLine> servers() {
        var servers = new TreeMap<Integer, ServerLine>();
        for (var key : lines.stringPropertyNames()) {
            if (key.startsWith(SERVER_PREFIX)) {
                try {
                    var server = serverLine(key);
                    if (servers.put(server.id(), server) != null) {
                        problem(SERVER_PREFIX + MemberIds.number(server.id()) + " is defined twice");
                    }
                } catch (InvalidServerLineException malformed) {
                    problem(String.valueOf(malformed.getMessage()));
                }
            }
        }
        return List.copyOf(servers.values());
    }

    private ServerLine serverLine(String key) throws InvalidServerLineException {
        var text = lines.getProperty(key);
        if (text.contains("|")) {
            if (!parse(Settings.MULTI_ADDRESS)) {
                return ServerLine.parse(key, text); // refuses it, as ZooKeeper does
            }
            warning(key + " has several addresses: only the first is used");
        }
        return ServerLine.parseFirstAddress(key, text);
    }

    public void problem(String problem) {
        problems.add(problem);
    }

    /** Removes a problem, and returns whether it was recorded. */
    public boolean withdraw(String problem) {
        return problems.remove(problem);
    }

    /** Returns the key of each unsupported setting by its problem, which starts with the key, flag or variable. */
    public Map<String, String> rejections() {
        return Collections.unmodifiableMap(rejections);
    }

    /** Returns the hints for misspelled keys that demand security. */
    public List<String> unmetDemands() {
        return List.copyOf(unmetDemands.values());
    }

    /** Records a problem that passes once DNS knows a name. */
    void unresolved(String problem) {
        problem(problem);
        unresolved.add(problem);
    }

    public void warning(String warning) {
        warnings.add(warning);
    }

    /** Records a warning that the member is less protected than it looks. It is logged at every level. */
    public void safetyWarning(String warning) {
        warning(warning);
        safetyWarnings.add(warning);
    }

    Set<String> safetyWarnings() {
        return Set.copyOf(safetyWarnings);
    }

    /** Records a variable that has no effect. */
    public void ignore(String variable) {
        ignoredKeys.add(variable);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the keys that are set, are known to ZooKeeper and have no effect here, in alphabetical order. */
    List<String> ignoredKeys() {
        var keys = new TreeSet<>(ignoredKeys);
        Settings.all(Setting.Trait.IGNORED).stream()
                .filter(this::has)
                .forEach(setting -> keys.add(source(setting.key())));
        return List.copyOf(keys);
    }

    /** @throws ConfigException if any problem was recorded */
    public void throwProblems() throws ConfigException {
        if (!problems.isEmpty()) {
            throw new ConfigException(
                    Stream.concat(problems.stream(), spellingHints.stream()).toList(),
                    unresolved.containsAll(problems));
        }
    }

    private static boolean isRead(String key) {
        return Settings.isDeclared(key) || key.startsWith(Settings.SASL_SUPER_USER.key() + ".");
    }

    private void checkKey(String key) {
        var declared = inDeclaredCase(key);
        var earlier = correctedKeys.get(declared);
        if (!lines.containsKey(declared)) {
            lines.put(declared, lines.remove(key));
            correctedKeys.put(declared, key);
        } else if (earlier != null) {
            // Neither spelling is the exact one, so nothing says which line is meant.
            if (!lines.getProperty(declared).equals(lines.remove(key))) {
                problem(source(earlier) + " and " + source(key) + " give " + declared
                        + " different values: remove one");
            }
        } else if (!key.startsWith(SERVER_PREFIX) && !isRead(key)) {
            classify(key, lines.getProperty(key), source(key), lines::getProperty);
        }
    }

    /** Corrects only Quorate's own keys, because ZooKeeper ignores its keys in another letter case. */
    private static String inDeclaredCase(String key) {
        return Settings.all().stream()
                .filter(setting -> setting.key().equalsIgnoreCase(key) && !NEED_EXACT_CASE.contains(setting))
                .map(Setting::key)
                .filter(declared -> declared.startsWith("quorate."))
                .findFirst()
                .orElse(key);
    }

    /** Adds a setting from a system property. The file takes precedence, as in ZooKeeper. */
    private void addFlag(String flag, Properties flags) {
        var key = inDeclaredCase(ZooKeeperKeys.keyOfFlag(flag));
        var value = clean(key, flags.getProperty(flag));
        if (lines.containsKey(key)) {
            if (!lines.getProperty(key).equals(value)) {
                warning("The flag -D" + flag + " has no effect: "
                        + (variables == null ? "the configuration file" : "a variable") + " sets " + key);
            }
        } else if (key.equals(Settings.DYNAMIC_CONFIG_FILE.key())) {
            problem("-D" + flag + ": set " + key + " in the configuration file");
        } else if (isRead(key)) {
            lines.setProperty(key, value);
        } else {
            classify(
                    key,
                    value,
                    "-D" + flag,
                    other -> lines.getProperty(other, flags.getProperty(ZooKeeperKeys.FLAG_PREFIX + other)));
        }
    }

    /** ZooKeeper ignores a flag that lacks its prefix, but the administrator believes that it takes effect. */
    private void checkBareFlag(String flag, Properties flags) {
        if (!lacks(flag)) {
            return;
        }
        var value = clean(flag, flags.getProperty(flag));
        if (isRead(flag)) {
            hint(
                    flag,
                    value,
                    "The flag -D" + flag + " has no effect: write it as -D" + ZooKeeperKeys.FLAG_PREFIX + flag);
        } else {
            classify(flag, value, "-D" + flag, other -> lines.getProperty(other, flags.getProperty(other)));
        }
    }

    /**
     * Rejects, ignores or warns of a key that is not a declared setting.
     *
     * @param source the key, the flag or the variable, as the administrator wrote it
     * @param others looks up the value of another key
     */
    private void classify(String key, String value, String source, Function<String, @Nullable String> others) {
        var rejection = UnsupportedSettings.rejection(key, value, others);
        if (rejection != null) {
            problem(source + ": " + rejection);
            rejections.put(source + ": " + rejection, key);
        } else if (ZooKeeperKeys.contains(key)) {
            if (!(hasLogbackFile && UnusedFlags.isForLogbackFile("-Dzookeeper." + key))) {
                ignoredKeys.add(source(key));
            }
            undeclared.put(key, value);
        } else {
            warnOfUnknown(
                    key,
                    value,
                    (source.equals(key) ? "The key " : source.startsWith("-D") ? "The flag " : "The variable ")
                            + source);
        }
    }

    private void warnOfUnknown(String key, String value, String subject) {
        var intended = ZooKeeperKeys.intendedKey(key);
        if (intended == null) {
            warning(subject + " is not known and has no effect");
        } else {
            hint(intended, value, subject + " has no effect: write the key as " + intended);
        }
    }

    private void hint(String intendedKey, String value, String hint) {
        warning(hint);
        spellingHints.add(hint);
        if (UnsupportedSettings.demandsSecurity(intendedKey, value)) {
            unmetDemands.put(intendedKey, hint);
        }
    }
}
