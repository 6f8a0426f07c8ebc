package dev.quorate.ensemble.container;

import static dev.quorate.ensemble.config.ImageDemands.EXTRA;
import static dev.quorate.ensemble.config.ImageDemands.PEER_KEY;
import static dev.quorate.ensemble.config.ImageDemands.PEER_KEY_FILE;

import dev.quorate.ensemble.config.ZooKeeperKeys;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.settings.TlsKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares the variables of ZooKeeper's container images, and what each means for a member. {@link Translation}
 * applies the table, and docs/reference/image.md is generated from it.
 */
public final class VariableTable {
    static final String CONF_DIR = "ZOO_CONF_DIR";
    static final String HEAP_MIB = "ZOO_HEAP_SIZE";
    static final String CLIENT_TLS = "ZOO_TLS_CLIENT_ENABLE";
    static final String OLD_PORT = "ZOO_PORT";
    static final String SCRIPT_CONF_DIR = "ZOOCFGDIR";
    static final String SCRIPT_CONF_FILE = "ZOOCFG";
    static final String CONFLUENT_DATA_DIR = "ZOOKEEPER_DATA_DIR";
    static final String CONFLUENT_LOG_DIR = "ZOOKEEPER_DATA_LOG_DIR";
    static final String DEBEZIUM_COUNT = "SERVER_COUNT";
    static final String AUTH = "ZOO_ENABLE_AUTH";
    static final String ANONYMOUS = "ALLOW_ANONYMOUS_LOGIN";

    private static final String DEBEZIUM_ID = "SERVER_ID";
    private static final String USERS = "ZOO_SERVER_USERS";
    private static final String PASSWORDS = "ZOO_SERVER_PASSWORDS";
    private static final String QUORUM_TLS = "ZOO_TLS_QUORUM_ENABLE";
    private static final String LIST_SEPARATOR = "[;,\\s]+";
    /** Matches an address that contains the syntax of another image's list. */
    private static final String MIXED_SYNTAX = "(?s).*[=,\\s].*";

    /** The images that define a variable. */
    enum Dialect {
        QUORATE,
        OFFICIAL,
        OFFICIAL_AND_BITNAMI,
        BITNAMI,
        CONFLUENT,
        /** Only the drop-in image reads these rows, and they replace the others of the same name. */
        DROP_IN
    }

    /** Applies one variable, which is set and not empty. */
    interface Rule {
        void apply(Translation to, String name, String value);
    }

    /**
     * @param name a final {@code *} stands for any text; a row with the exact name takes precedence
     * @param meaning for the manual
     * @param needs the switch without which the variable has no effect
     */
    record Row(
            String name,
            Dialect dialect,
            String meaning,
            @Nullable String needs,
            Rule rule) {
        boolean covers(String variable) {
            return name.endsWith("*") && variable.startsWith(name.substring(0, name.length() - 1));
        }
    }

    static final List<Row> ROWS = Stream.of(
                    dropIn(), own(), official(), shared(), bitnami(), bitnamiSecurity(), confluent())
            .flatMap(section -> section.rows.stream())
            .toList();

    private VariableTable() {}

    public static List<String> names() {
        return ROWS.stream().map(Row::name).distinct().toList();
    }

    private static Section own() {
        return new Section(Dialect.QUORATE)
                .add(
                        PEER_KEY,
                        "The secret with which members authenticate each other: at least 16 bytes, the same on all.",
                        (to, name, value) -> to.setPeerKey(value))
                .key(PEER_KEY_FILE, Settings.PEER_KEY_FILE);
    }

    private static Section official() {
        return new Section(Dialect.OFFICIAL)
                .memberId("ZOO_MY_ID")
                .add(
                        EXTRA,
                        "Any [keys](configuration.md#keys), as `key=value` words. Overrides the other variables.",
                        VariableTable::extraKeys)
                .add(CONF_DIR, "The folder of a mounted `zoo.cfg`, instead of `/conf`.", (to, name, value) -> {})
                .key("ZOO_DATA_DIR", Settings.DATA_DIR)
                .onOff("ZOO_STANDALONE_ENABLED", Settings.STANDALONE_ENABLED)
                .onOff("ZOO_ADMINSERVER_ENABLED", Settings.ADMIN_ENABLED)
                .key("ZOO_AUTOPURGE_SNAPRETAINCOUNT", Settings.SNAP_RETAIN_COUNT)
                .key("ZOO_AUTOPURGE_PURGEINTERVAL", Settings.PURGE_INTERVAL)
                .add(
                        OLD_PORT,
                        "No effect, as in the current official image. Use `ZOO_PORT_NUMBER`.",
                        (to, name, value) -> to.warn(name + " has no effect: set the client port with ZOO_PORT_NUMBER"))
                .unused(
                        "The official image ignores it too.",
                        "ZOO_AUTOPURGE_PURGE_INTERVAL",
                        "ZOO_AUTOPURGE_SNAP_RETAIN_COUNT")
                .unused("See [log files](#log-files).", "ZOO_LOG_DIR", "ZOO_LOG4J_PROP")
                .unused("Use the [metrics](metrics.md).", "JMXPORT");
    }

    private static Section shared() {
        return new Section(Dialect.OFFICIAL_AND_BITNAMI)
                .add(
                        "ZOO_SERVERS",
                        "The members: `server.N=host:2888:3888;2181` words, or a list of `host:2888:3888`, each with an"
                                + " optional `::N`.",
                        VariableTable::servers)
                .key("ZOO_DATA_LOG_DIR", Settings.DATA_LOG_DIR)
                .key("ZOO_TICK_TIME", Settings.TICK_TIME_MS)
                .key("ZOO_MAX_CLIENT_CNXNS", Settings.MAX_CLIENT_CNXNS)
                .key("ZOO_4LW_COMMANDS_WHITELIST", Settings.WORDS)
                .key("ZOO_INIT_LIMIT", Settings.INIT_LIMIT)
                .key("ZOO_SYNC_LIMIT", Settings.SYNC_LIMIT);
    }

    private static Section bitnami() {
        return new Section(Dialect.BITNAMI)
                .memberId("ZOO_SERVER_ID")
                .key("ZOO_PORT_NUMBER", Settings.CLIENT_PORT)
                .add(HEAP_MIB, "The largest heap in MiB, unless `JVMFLAGS` has `-Xmx`.", (to, name, value) -> {
                    if (!value.matches("[1-9]\\d{0,8}")) {
                        to.refuse(name + "=" + value + ": expected a number of MiB, such as 1024");
                    }
                })
                .logLevel("ZOO_LOG_LEVEL")
                .key("ZOO_MAX_CNXNS", Settings.MAX_CNXNS)
                .key("ZOO_MAX_SESSION_TIMEOUT", Settings.MAX_SESSION_TIMEOUT_MS)
                .key("ZOO_SNAPCOUNT", Settings.SNAP_COUNT)
                .key("ZOO_AUTOPURGE_RETAIN_COUNT", Settings.SNAP_RETAIN_COUNT)
                .onOff("ZOO_RECONFIG_ENABLED", Settings.RECONFIG_ENABLED)
                .onOff("ZOO_ENABLE_ADMIN_SERVER", Settings.ADMIN_ENABLED)
                .key("ZOO_ADMIN_SERVER_PORT_NUMBER", Settings.ADMIN_PORT)
                .whenOn(
                        "ZOO_ENABLE_PROMETHEUS_METRICS",
                        "Opens the metrics port.",
                        (to, name, value) -> to.set(name, Settings.METRICS_PROVIDER.key(), "PrometheusMetricsProvider"))
                .key("ZOO_PROMETHEUS_METRICS_PORT_NUMBER", Settings.METRICS_PORT)
                .add(
                        "ZOO_CFG_*",
                        "The key of that name, with `_` for `.`. Overrides the other variables.",
                        VariableTable::namedKey)
                .key("ZOO_AUTOPURGE_INTERVAL", Settings.PURGE_INTERVAL)
                .key("ZOO_PEER_TYPE", Settings.PEER_TYPE)
                .unused("A member listens on all addresses.", "ZOO_LISTEN_ALLIPS_ENABLED")
                .unused("", "ZOO_PRE_ALLOC_SIZE", "ZOO_HC_TIMEOUT", "BITNAMI_DEBUG")
                .refused("JVMFLAGS_FILE", "put the flags into JVMFLAGS");
    }

    private static Section bitnamiSecurity() {
        return new Section(Dialect.BITNAMI)
                .whenOn(AUTH, "Admits only clients that log in by SASL.", VariableTable::requireSasl)
                .needing(AUTH)
                .add(USERS, "The DIGEST-MD5 users, separated by commas.", (to, name, value) -> {})
                .add(PASSWORDS, "Their passwords, in the same order.", (to, name, value) -> {})
                .needing(null)
                .add(ANONYMOUS, "`no` is refused without `" + AUTH + "`.", VariableTable::anonymous)
                .unused(
                        "Only the drop-in image's `zkCli.sh` logs in with it.",
                        "ZOO_CLIENT_USER",
                        "ZOO_CLIENT_PASSWORD")
                .add(
                        "ZOO_FIPS_MODE",
                        "No effect.",
                        (to, name, value) -> to.set(name, "fips-mode", Boolean.toString(to.isOn(name))))
                // ImageDemands checks it.
                .whenOn(
                        "ZOO_ENABLE_QUORUM_AUTH",
                        "Refused without `" + PEER_KEY + "` or mutual TLS between the members.",
                        (to, name, value) -> {})
                .unused(
                        "Use `" + PEER_KEY + "`.",
                        "ZOO_QUORUM_LEARNER_USER",
                        "ZOO_QUORUM_LEARNER_PASSWORD",
                        "ZOO_QUORUM_SERVER_USERS",
                        "ZOO_QUORUM_SERVER_PASSWORDS")
                .whenOn(
                        CLIENT_TLS,
                        "Opens the TLS port 3181, in addition to the plaintext port.",
                        (to, name, value) -> to.setDefault(name, Settings.SECURE_CLIENT_PORT.key(), "3181"))
                .needing(CLIENT_TLS)
                .key("ZOO_TLS_PORT_NUMBER", Settings.SECURE_CLIENT_PORT)
                .key("ZOO_TLS_CLIENT_AUTH", Settings.CLIENT_TLS.clientAuth())
                .stores("ZOO_TLS_CLIENT_", Settings.CLIENT_TLS)
                .needing(null)
                .onOff(QUORUM_TLS, Settings.SSL_QUORUM)
                .needing(QUORUM_TLS)
                .key("ZOO_TLS_QUORUM_CLIENT_AUTH", Settings.QUORUM_TLS.clientAuth())
                .stores("ZOO_TLS_QUORUM_", Settings.QUORUM_TLS);
    }

    private static Section confluent() {
        return new Section(Dialect.CONFLUENT)
                .memberId("ZOOKEEPER_SERVER_ID")
                .add(
                        "ZOOKEEPER_SERVERS",
                        "The members from 1 upward, as `host:2888:3888`, separated by semicolons.",
                        VariableTable::confluentServers)
                .add(
                        "ZOOKEEPER_*",
                        "The [key](configuration.md#keys) with the same letters and digits: `ZOOKEEPER_CLIENT_PORT`"
                                + " sets `clientPort`, and `ZOOKEEPER_SSL_KEYSTORE_LOCATION` sets"
                                + " `ssl.keyStore.location`.",
                        VariableTable::spelledKey)
                .add(
                        "ZOOKEEPER_AUTH_PROVIDER_*",
                        "Accepts ZooKeeper's own providers. SASL also needs a JAAS file in `KAFKA_OPTS`.",
                        (to, name, value) -> to.set(name, "authProvider." + name.replaceFirst(".*_", ""), value))
                .key("ZOOKEEPER_SSL_OCPS", Settings.CLIENT_TLS.ocsp())
                .key("ZOOKEEPER_SSL_QUORUM_OCPS", Settings.QUORUM_TLS.ocsp())
                .logLevel("ZOOKEEPER_LOG4J_ROOT_LOGLEVEL")
                .unused("Confluent's image ignores it too.", CONFLUENT_DATA_DIR, CONFLUENT_LOG_DIR)
                .unused("", "ZOOKEEPER_LOG4J_LOGGERS", "ZOOKEEPER_TOOLS_LOG4J_LOGLEVEL", "ZOOKEEPER_SERVER_CNXN_SOCKET")
                .unused("Use the [metrics](metrics.md).", "KAFKA_JMX_PORT", "KAFKA_JMX_HOSTNAME")
                .refused(
                        IgnoredSecurity.SCHEME_VARIABLE,
                        "ZooKeeper ignores it and admits every client, so replace it by ZOOKEEPER_SESSION_REQUIRE_CLIENT_SASL_AUTH=true")
                .refused("ZOOKEEPER_GROUPS", "hierarchical quorums are not supported, so unset it")
                .refused("ZOOKEEPER_WEIGHTS", "weighted quorums are not supported, so unset it");
    }

    private static Section dropIn() {
        return new Section(Dialect.DROP_IN)
                .add(
                        ZooKeeperImport.VARIABLE,
                        "`true` [converts ZooKeeper's data](../get-started/docker.md#keep-zookeepers-data) at the start.",
                        (to, name, value) -> to.isOn(name))
                .readElsewhere(OLD_PORT, "The client port, unless another variable or a `server.N` line has one.")
                .readElsewhere(IgnoredSecurity.SCHEME_VARIABLE, "No effect, as in ZooKeeper. The log warns.")
                .key("ZOO_ADMIN_SERVER_ADDRESS", Settings.ADMIN_ADDRESS)
                .add(
                        DEBEZIUM_COUNT,
                        "Debezium's number of members, whose hosts are `zookeeper-1` and upward.",
                        VariableTable::debeziumServers)
                .add(DEBEZIUM_ID, "The member id, with `" + DEBEZIUM_COUNT + "`.", (to, name, value) -> {
                    if (to.value(DEBEZIUM_COUNT).isEmpty()) {
                        to.unknown(name, value);
                    } else {
                        to.setMemberId(name, value);
                    }
                })
                .readElsewhere(CONFLUENT_DATA_DIR, "The data folder, if it is on a volume.")
                .readElsewhere(CONFLUENT_LOG_DIR, "The log folder that goes with it.")
                .readElsewhere("ZOO_LOG_DIR", "The folder for [log files](#log-files), instead of `/logs`.")
                .readElsewhere(SCRIPT_CONF_DIR, "The folder of the configuration file.")
                .readElsewhere(SCRIPT_CONF_FILE, "The name or the path of the configuration file.")
                .readElsewhere(RemoteJmx.PORT, "Opens remote JMX, which has only the JVM's beans.")
                .readElsewhere(RemoteJmx.KAFKA_PORT, "The same.")
                .readElsewhere(RemoteJmx.AUTH, "`true` makes remote JMX ask for a password.")
                .readElsewhere(RemoteJmx.TLS, "`true` makes remote JMX use TLS.")
                .readElsewhere(RemoteJmx.HOST, "The host name that remote JMX gives to its clients.")
                .readElsewhere(RemoteJmx.DEBEZIUM_HOST, "The same.")
                .readElsewhere(RemoteJmx.KAFKA_HOST, "The same.");
    }

    private static void debeziumServers(Translation to, String name, String value) {
        if (!value.matches("[1-9]\\d?")) {
            to.refuse(name + "=" + value + ": expected the number of members");
        } else if (!value.equals("1")) {
            for (int id = 1; id <= Integer.parseInt(value); id++) {
                to.set(name, "server." + id, "zookeeper-" + id + ":2888:3888");
            }
        }
    }

    private static void extraKeys(Translation to, String name, String value) {
        forEachPair(to, name, value, (key, text) -> to.override(name + ": " + key, key, text));
    }

    private static void servers(Translation to, String name, String value) {
        if (value.contains("=")) {
            forEachPair(to, name, value, (key, text) -> {
                if (text.matches(MIXED_SYNTAX)) {
                    to.refuse(name + ": write server.N=host:2888:3888;2181 for each member, separated by spaces");
                } else {
                    to.set(name + ": " + key, key, text);
                }
            });
            return;
        }
        var entries = List.of(value.split(LIST_SEPARATOR));
        long withId =
                entries.stream().filter(entry -> entry.matches(".+::\\d+")).count();
        if (withId == 0) {
            numberedServers(to, name, entries);
        } else if (withId < entries.size()) {
            to.refuse(name + ": either all members end in ::N, or none");
        } else {
            for (var entry : entries) {
                int at = entry.lastIndexOf("::");
                to.set(name, "server." + entry.substring(at + 2), entry.substring(0, at));
            }
        }
    }

    private static void confluentServers(Translation to, String name, String value) {
        var addresses = List.of(value.split("\\s*;\\s*"));
        if (addresses.stream().anyMatch(address -> address.matches(MIXED_SYNTAX))) {
            to.refuse(name + ": write host:2888:3888 for each member, separated by semicolons");
        } else {
            numberedServers(to, name, addresses);
        }
    }

    private static void numberedServers(Translation to, String name, List<String> addresses) {
        for (int i = 0; i < addresses.size(); i++) {
            to.set(name, "server." + (i + 1), addresses.get(i));
        }
    }

    /** A word that is no pair is not quoted, because it may be part of a password. */
    private static void forEachPair(Translation to, String name, String words, BiConsumer<String, String> action) {
        for (var word : words.split("\\s+", -1)) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                action.accept(word.substring(0, equals), word.substring(equals + 1));
            } else {
                to.refuse(name + " has a word that is not key=value: remove the spaces around = and within values");
            }
        }
    }

    private static void namedKey(Translation to, String name, String value) {
        var dotted = name.substring("ZOO_CFG_".length()).replace('_', '.');
        var known = ZooKeeperKeys.withSameLetters(dotted);
        if (known != null
                || ZooKeeperKeys.contains(dotted)
                || dotted.matches("(server|superUser|group|weight)\\..+|oraclePath")) {
            to.override(name, known == null ? dotted : known, value);
        } else {
            to.unknown(name, value);
        }
    }

    private static void spelledKey(Translation to, String name, String value) {
        var key = ZooKeeperKeys.withSameLetters(name.substring("ZOOKEEPER_".length()));
        if (key == null) {
            to.unknown(name, value);
        } else {
            to.set(name, key, value);
        }
    }

    /**
     * Bitnami's image admits every client, and gives the root an ACL of these users on the first start. Refusing the
     * other clients protects at least as much, and also holds for a tree that was imported.
     */
    private static void requireSasl(Translation to, String name, String value) {
        to.setDefault(name, Settings.REQUIRE_SASL.key(), "true");
        var users = list(to.value(USERS));
        var passwords = list(to.value(PASSWORDS));
        if (users.size() != passwords.size()) {
            to.refuse(USERS + " has " + users.size() + " entries and " + PASSWORDS + " has " + passwords.size()
                    + ": give each user one password, without commas, semicolons and spaces");
            return;
        }
        for (int i = 0; i < users.size(); i++) {
            to.addUser(users.get(i), passwords.get(i));
        }
    }

    private static List<String> list(String text) {
        return Stream.of(text.split(LIST_SEPARATOR))
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    private static void anonymous(Translation to, String name, String value) {
        if (to.isOn(name) && to.isOn(AUTH)) {
            to.warn(name + " has no effect with " + AUTH + ". To admit clients without SASL, protect the znodes with"
                    + " ACLs and set " + EXTRA + "=" + Settings.REQUIRE_SASL + "=false");
        } else if (!to.isOn(name) && !to.isOn(AUTH)) {
            to.refuse(
                    name + "=" + value + " needs authentication: set " + AUTH + "=yes, " + USERS + " and " + PASSWORDS);
        }
    }

    /** Collects the rows of one image. */
    private static final class Section {
        private static final Map<String, String> LOG4J_LEVELS =
                Map.of("all", "trace", "fatal", "error", "off", "error");

        private final List<Row> rows = new ArrayList<>();
        private final Dialect dialect;
        private @Nullable String needs;

        Section(Dialect dialect) {
            this.dialect = dialect;
        }

        /** Applies to the rows that follow. */
        Section needing(@Nullable String onOff) {
            needs = onOff;
            return this;
        }

        Section add(String name, String meaning, Rule rule) {
            rows.add(new Row(name, dialect, meaning, needs, rule));
            return this;
        }

        Section key(String variable, Setting<?> setting) {
            var meaning = setting.is(Setting.Trait.IGNORED) ? "No effect. " + setting.description() : sets(setting);
            return add(variable, meaning, (to, name, value) -> to.set(name, setting.key(), value));
        }

        Section onOff(String variable, Setting<Boolean> setting) {
            return add(
                    variable,
                    sets(setting),
                    (to, name, value) -> to.set(name, setting.key(), Boolean.toString(to.isOn(name))));
        }

        Section whenOn(String variable, String meaning, Rule rule) {
            return add(variable, meaning, (to, name, value) -> {
                if (to.isOn(name)) {
                    rule.apply(to, name, value);
                }
            });
        }

        Section readElsewhere(String variable, String meaning) {
            return add(variable, meaning, Translation::setOption);
        }

        Section memberId(String variable) {
            return add(variable, "The member id.", Translation::setMemberId);
        }

        Section logLevel(String variable) {
            return add(variable, sets(Settings.LOG_LEVEL), (to, name, value) -> {
                var level = value.toLowerCase(Locale.ROOT);
                to.set(name, Settings.LOG_LEVEL.key(), LOG4J_LEVELS.getOrDefault(level, level));
            });
        }

        Section stores(String prefix, TlsKeys keys) {
            return store(prefix + "KEYSTORE_", keys.keyStore()).store(prefix + "TRUSTSTORE_", keys.trustStore());
        }

        private Section store(String prefix, TlsKeys.Store store) {
            return key(prefix + "FILE", store.location())
                    .key(prefix + "PASSWORD", store.password())
                    .key(prefix + "TYPE", store.type());
        }

        Section unused(String reason, String... variables) {
            for (var variable : variables) {
                add(variable, ("No effect. " + reason).strip(), (to, name, value) -> to.ignore(name));
            }
            return this;
        }

        Section refused(String variable, String remedy) {
            return add(variable, "Refused: " + remedy + ".", (to, name, value) -> to.refuse(name + ": " + remedy));
        }

        private static String sets(Setting<?> setting) {
            return "Sets `" + setting.key() + "`.";
        }
    }
}
