package dev.quorate.ensemble.container;

import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigFile;
import dev.quorate.ensemble.config.ImageDemands;
import dev.quorate.ensemble.config.InlineSecrets;
import dev.quorate.ensemble.config.TextFiles;
import dev.quorate.ensemble.config.UnsupportedSettings;
import dev.quorate.ensemble.container.OwnImage.Trait;
import dev.quorate.ensemble.container.VariableTable.Dialect;
import dev.quorate.ensemble.container.VariableTable.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link VariableTable} to an environment, and holds the result: the lines of a zoo.cfg, the member id, and
 * the secrets. Every variable of an image takes effect, is listed as ignored, or causes a warning or a problem.
 */
final class Translation {
    private static final String FILE_SUFFIX = "_FILE";

    /** Kubernetes sets these for each Service, so one named {@code zookeeper} yields {@code ZOOKEEPER_PORT}. */
    private static final Pattern SERVICE_VARIABLE = Pattern.compile(
            "[^=]+_(SERVICE_(HOST|PORT\\w*)|PORT_\\d+_(TCP|UDP|SCTP)\\w*)=.*|[^=]+_PORT=(tcp|udp|sctp)://.*");

    private static final Pattern SECURITY_NAME = Pattern.compile("(?i).*(AUTH|SASL|SSL|TLS|SECUR|KERBEROS).*");

    /** @param source the variable that the value comes from */
    private record Line(String source, String value) {}

    private final OwnImage image;
    private final List<Row> rows;
    private final Map<String, String> notUnderstood = new TreeMap<>();
    private final Map<String, String> variables = new TreeMap<>();
    private final Map<String, Line> defaults = new HashMap<>();
    private final Map<String, Line> lines = new HashMap<>();
    private final Map<String, Line> overrides = new HashMap<>();
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, String> users = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> securityWarnings = new ArrayList<>();
    /** About variables of authentication or TLS whose switch is off. */
    private final List<String> switchedOff = new ArrayList<>();

    private final List<String> ignored = new ArrayList<>();
    private @Nullable Line memberId;
    private @Nullable String peerKey;

    Translation(Map<String, String> environment, OwnImage image) {
        this.image = image;
        rows = VariableTable.ROWS.stream()
                .filter(row -> image.dialects().contains(row.dialect()))
                .toList();
        // In this order, NAME_FILE follows NAME and replaces it.
        new TreeMap<>(environment).forEach((name, value) -> {
            if (value.isBlank() || SERVICE_VARIABLE.matcher(name + "=" + value).matches()) {
                return;
            }
            if (name.startsWith("ZOO_") || row(name) != null) {
                read(name, value);
            } else {
                notUnderstood.put(name, TextFiles.unquote(value.strip()));
            }
        });
        variables.forEach(this::apply);
        if (environment.containsKey("QUORATE_ID")) {
            setMemberId(
                    "QUORATE_ID",
                    TextFiles.unquote(environment.get("QUORATE_ID").strip()));
        }
    }

    private @Nullable Row exactRow(String name) {
        return rows.stream().filter(row -> row.name().equals(name)).findFirst().orElse(null);
    }

    /** Among the rows with a wildcard, the longest name decides. */
    private @Nullable Row row(String name) {
        var exact = exactRow(name);
        return exact != null
                ? exact
                : rows.stream()
                        .filter(row -> row.covers(name))
                        .reduce((one, other) ->
                                one.name().length() > other.name().length() ? one : other)
                        .orElse(null);
    }

    /** The list syntax of a compose file keeps quotes, which are removed unless they may be part of a secret. */
    private void read(String name, String value) {
        var stem = name.substring(0, name.length() - (name.endsWith(FILE_SUFFIX) ? FILE_SUFFIX.length() : 0));
        if (exactRow(name) != null || exactRow(stem) == null) {
            boolean isSecret = name.contains("PASSWORD") || name.equals(ImageDemands.PEER_KEY);
            variables.put(name, isSecret ? value.strip() : TextFiles.unquote(value.strip()));
            return;
        }
        try {
            variables.put(stem, TextFiles.readValue(Path.of(TextFiles.unquote(value))));
            if (value(stem).isEmpty()) {
                refuse(name + ": the file " + value + " is empty");
            }
        } catch (IOException unreadable) {
            refuse(name + ": cannot read " + value + ": " + TextFiles.describe(unreadable));
        }
    }

    private void apply(String name, String value) {
        var row = row(name);
        if (value.isEmpty()) {
            return;
        }
        if (row == null) {
            unknown(name, value);
        } else if (row.needs() != null && !isOn(row.needs())) {
            switchedOff.add(name + " has no effect without " + row.needs() + "=yes");
        } else {
            row.rule().apply(this, name, value);
        }
    }

    /** Returns an empty string if the variable is unset. */
    String value(String name) {
        return variables.getOrDefault(name, "");
    }

    /** Returns a variable that its row leaves to another class. Unlike {@link #value}, it omits an ignored one. */
    Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    void setOption(String name, String value) {
        options.put(name, value);
    }

    /** A word that says neither yes nor no is a problem, because it may be meant to turn security on. */
    boolean isOn(String name) {
        if (!value(name).matches("(?i)yes|true|1|no|false|0|")) {
            refuse(name + "=" + value(name) + ": expected yes or no");
        }
        return value(name).matches("(?i)yes|true|1");
    }

    void set(String source, String key, String value) {
        checkAgreement(lines.put(key, new Line(source, value)), source, value, key);
    }

    void setDefault(String source, String key, String value) {
        defaults.put(key, new Line(source, value));
    }

    void override(String source, String key, String value) {
        overrides.put(key, new Line(source, value));
    }

    void setMemberId(String source, String value) {
        if (value.matches("\\d{1,9}")) {
            checkAgreement(memberId, source, value, "the member id");
            memberId = new Line(source, value);
        } else {
            refuse(source + "=" + value + ": expected this member's number in the list of members");
        }
    }

    private void checkAgreement(@Nullable Line earlier, String source, String value, String subject) {
        if (earlier != null && !earlier.value().equals(value)) {
            refuse(earlier.source() + " and " + source + " set " + subject + " to different values: keep one");
        }
    }

    void setPeerKey(String key) {
        peerKey = key;
    }

    void addUser(String user, String password) {
        users.put(user, password);
    }

    void unknown(String name, String value) {
        notUnderstood.put(name, value);
        var noEffect = "The variable " + name + " is not known and has no effect";
        if (!SECURITY_NAME.matcher(name).matches() || value.matches("(?i)no|false|0|none")) {
            warn(noEffect);
        } else if (image.has(Trait.TOLERATES_IGNORED_SECURITY) && originalStarts()) {
            securityWarnings.add(noEffect);
        } else {
            refuse("The variable " + name + " is not known, and may be meant to turn security on: use one from"
                    + " docs/reference/image.md, or unset it");
        }
    }

    /** Bitnami's image does not start unless its variables ask for a login or waive it. */
    private boolean originalStarts() {
        return !uses(Dialect.BITNAMI) || isOn(VariableTable.AUTH) || isOn(VariableTable.ANONYMOUS);
    }

    void ignore(String name) {
        ignored.add(name);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    void refuse(String problem) {
        problems.add(problem);
    }

    /** Returns the variables of the images, with the contents of the files that {@code NAME_FILE} names. */
    Map<String, String> variables() {
        return variables;
    }

    /** Returns the variables that mean nothing here, including those that have nothing to do with ZooKeeper. */
    Map<String, String> notUnderstood() {
        return notUnderstood;
    }

    /** Returns the {@code server.N} lines of the variables. */
    Map<String, String> serverLines() {
        var servers = new TreeMap<String, String>();
        allLines().forEach((key, line) -> servers.put(key, line.value()));
        servers.keySet().removeIf(key -> !key.startsWith("server."));
        return servers;
    }

    boolean uses(Dialect dialect) {
        return variables.keySet().stream().map(this::row).anyMatch(row -> row != null && row.dialect() == dialect);
    }

    /** Returns null if no variable sets it. */
    @Nullable
    String memberId() {
        return memberId == null ? null : memberId.value();
    }

    InlineSecrets secrets() {
        return new InlineSecrets(peerKey, Map.copyOf(users));
    }

    private Map<String, Line> allLines() {
        var all = new TreeMap<>(defaults);
        all.putAll(lines);
        all.putAll(overrides);
        return all;
    }

    /** Returns the configuration that the variables describe. */
    ConfigFile toFile(Properties flags) throws ConfigException {
        var values = new TreeMap<String, String>();
        var sources = new TreeMap<String, String>();
        allLines().forEach((key, line) -> {
            values.put(key, line.value());
            sources.put(key, line.source());
        });
        var file = new ConfigFile(values, sources, flags);
        report(file);
        return file;
    }

    /**
     * A mounted file replaces the lines, as in ZooKeeper's images. It must then have the security that they ask for.
     *
     * @param kept the lines that take effect nevertheless
     */
    void yieldTo(ConfigFile file, Path path, Map<String, String> kept) {
        report(file);
        allLines().forEach((key, line) -> {
            if (kept.containsKey(key)) {
                file.set(key, line.value());
            } else if (line.source().equals(ImageDemands.PEER_KEY_FILE) && file.lacks(key)) {
                file.set(key, line.value());
            } else if (UnsupportedSettings.demandsSecurity(key, line.value()) && file.lacks(key)) {
                file.problem(line.source() + " has no effect, because " + path + " is mounted: set " + key
                        + " there, or unset the variable");
            } else {
                file.ignore(line.source().replaceFirst(":.*", ""));
            }
        });
    }

    private void report(ConfigFile file) {
        problems.forEach(file::problem);
        switchedOff.forEach(file::safetyWarning);
        warnings.forEach(file::warning);
        securityWarnings.forEach(warning -> IgnoredSecurity.warn(file, warning));
        ignored.forEach(file::ignore);
    }
}
