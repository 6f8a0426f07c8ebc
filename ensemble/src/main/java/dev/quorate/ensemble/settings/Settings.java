package dev.quorate.ensemble.settings;

import static dev.quorate.ensemble.settings.Setting.Trait.IGNORED;
import static dev.quorate.ensemble.settings.Setting.Trait.IN_CONF;
import static dev.quorate.ensemble.settings.Setting.Trait.LIVE;
import static dev.quorate.ensemble.settings.Setting.Trait.SECRET;
import static dev.quorate.ensemble.settings.SettingType.BOOLEAN;
import static dev.quorate.ensemble.settings.SettingType.DEMAND;
import static dev.quorate.ensemble.settings.SettingType.FOUR_LETTER_WORDS;
import static dev.quorate.ensemble.settings.SettingType.HOST;
import static dev.quorate.ensemble.settings.SettingType.PATH;
import static dev.quorate.ensemble.settings.SettingType.PORT;
import static dev.quorate.ensemble.settings.SettingType.clamped;
import static dev.quorate.ensemble.settings.SettingType.integer;
import static dev.quorate.ensemble.settings.SettingType.lenientNumber;
import static dev.quorate.ensemble.settings.SettingType.lenientSwitch;
import static dev.quorate.ensemble.settings.SettingType.number;
import static dev.quorate.ensemble.settings.SettingType.oneOf;

import dev.quorate.ensemble.logging.Logging;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Declares every key of zoo.cfg except {@code server.N}. {@link TlsKeys} holds the TLS keys that exist under both
 * {@code ssl.} and {@code ssl.quorum.}.
 *
 * <p>To add a setting, declare it here and read it with {@code get} on {@code Config}, {@code MemberSettings} or
 * {@code LiveSettings}. Parsing, validation, {@code conf}, {@code POST /v1/settings} and the table in
 * docs/reference/configuration.md follow from the declaration.
 */
public final class Settings {
    private static final String FROM_BUDGET = "If unset, it follows the member's memory budget.";
    private static final long DEFAULT_SNAP_SIZE_LIMIT_KB = 4 << 20;

    /** Must be initialized before the declarations, which add themselves to it. */
    private static final List<Setting<?>> ALL = new ArrayList<>();

    // Reported by conf, in the order that ZooKeeper uses.
    public static final Setting<Integer> CLIENT_PORT = optional(
            "clientPort", PORT, 0, "The client port. Required, unless this member's `server.N` line has one.", IN_CONF);
    public static final Setting<Path> DATA_DIR = optional(
            "dataDir", PATH, Path.of("."), "Directory for snapshots, the epoch file and `myid`. Required.", IN_CONF);
    public static final Setting<Path> DATA_LOG_DIR = optional(
            "dataLogDir",
            PATH,
            Path.of(""),
            "Directory for the transaction log; `dataDir` if unset. A dedicated disk speeds up writes.",
            IN_CONF);
    public static final Setting<Integer> TICK_TIME_MS = define(
            "tickTime",
            integer(1, 100_000_000, "ms"),
            "3000",
            "The unit of `syncLimit`. It also sets the default session timeout bounds.",
            IN_CONF);
    public static final Setting<Integer> MAX_CLIENT_CNXNS = define(
            "maxClientCnxns",
            clamped(0, 10_000_000, "connections"),
            "60",
            "Connection limit per client address; 0 for no limit.",
            IN_CONF,
            LIVE);
    public static final Setting<Integer> MIN_SESSION_TIMEOUT_MS = define(
            "minSessionTimeout",
            clamped(-1, Integer.MAX_VALUE, "ms"),
            "-1",
            "Shortest session timeout granted; -1 for 2 × `tickTime`.",
            IN_CONF);
    public static final Setting<Integer> MAX_SESSION_TIMEOUT_MS = define(
            "maxSessionTimeout",
            clamped(-1, Integer.MAX_VALUE, "ms"),
            "-1",
            "Longest session timeout granted; -1 for 20 × `tickTime`.",
            IN_CONF);
    public static final Setting<Integer> MAX_CNXNS = define(
            "maxCnxns",
            clamped(0, 10_000_000, "connections"),
            "10000",
            "Limit on all client connections; 0 for no limit.",
            IN_CONF);
    public static final Setting<Integer> SNAP_COUNT = define(
            "snapCount",
            clamped(2, 1_000_000_000, "transactions"),
            "100000",
            "Snapshot interval, raised to half the znode count. A log that reaches 1/16 of the free space "
                    + "triggers one sooner.",
            IN_CONF,
            LIVE);
    public static final Setting<Integer> JUTE_MAXBUFFER = define(
            "jute.maxbuffer",
            clamped(64, 64 << 20, "bytes"),
            "1048575",
            "Largest request; a larger one closes the connection. Must be equal on all members.",
            IN_CONF);

    // Clients.
    public static final Setting<String> CLIENT_PORT_ADDRESS =
            optional("clientPortAddress", HOST, "", "Listen address of the client port; all addresses if unset.");
    public static final Setting<Integer> GLOBAL_OUTSTANDING_LIMIT = define(
            "globalOutstandingLimit",
            clamped(1, 10_000_000, "requests"),
            "10000",
            "Unanswered requests of all clients. At the limit, clients with more than their share are paused; at "
                    + "twice the limit, all are.");
    public static final Setting<Long> OUTSTANDING_BYTES = optional(
            "quorate.outstandingBytesLimit",
            number(1 << 20, 1L << 40, "bytes"),
            64L << 20,
            "Like `globalOutstandingLimit`, by size. While the heap is free, a client without unanswered "
                    + "requests is always read. " + FROM_BUDGET);
    public static final Setting<Integer> CONNECTION_OUTSTANDING_LIMIT = define(
            "quorate.connectionOutstandingLimit",
            integer(1, 1_000_000, "requests"),
            "1000",
            "Unanswered requests of one connection. At the limit, its further requests wait.");
    public static final Setting<Integer> UNAPPLIED_LIMIT = define(
            "quorate.unappliedLimit",
            integer(100, 10_000_000, "writes"),
            "20000",
            "This member's writes that wait for the quorum. Above the limit, new sessions are refused.");
    public static final Setting<Integer> HANDSHAKE_TIMEOUT_MS = define(
            "quorate.handshakeTimeoutMs",
            integer(100, 600_000, "ms"),
            "5000",
            "Time for a new connection to send its connect request.");
    public static final Setting<Integer> SLOW_CLIENT_TIMEOUT_MS = define(
            "quorate.slowClientTimeoutMs",
            integer(100, 3_600_000, "ms"),
            "15000",
            "Time after which a [stalled client](limits.md#flow-control) is disconnected. If unset, that is its session "
                    + "timeout, or 15 s for the answer to a four-letter word.");
    public static final Setting<Integer> CLIENT_QUEUE_LIMIT = define(
            "quorate.clientQueueLimit",
            integer(1000, 10_000_000, "messages"),
            "100000",
            "Replies and events queued for one client. Above the limit, its requests wait.");
    public static final Setting<Long> CLIENT_QUEUE_BYTES = define(
            "quorate.clientQueueBytesLimit",
            number(1 << 10, 1L << 40, "bytes"),
            "4194304",
            "Replies queued for one client. Above the limit, its reads wait.");
    public static final Setting<Long> UNREAD_BYTES = optional(
            "quorate.unreadBytesLimit",
            number(1 << 20, 1L << 40, "bytes"),
            128L << 20,
            "Unread replies of all clients. Above the limit they use free heap, and then large replies wait. It also "
                    + "limits [watch events and send buffers](limits.md#flow-control). "
                    + FROM_BUDGET);
    public static final Setting<Integer> REPLY_BYTES = define(
            "quorate.replyBytesLimit",
            integer(1 << 16, 1 << 30, "bytes"),
            "33554432",
            "Largest child list, or reply to a `multiRead` of several operations. A larger one fails with "
                    + "`MarshallingError`.");
    public static final Setting<Long> WATCH_BYTES = optional(
            "quorate.sessionWatchBytesLimit",
            number(1 << 10, 1L << 40, "bytes"),
            16L << 20,
            "Watches of one session, each counted as its path plus 100 bytes. Further watches fail with "
                    + "`SystemError`. " + FROM_BUDGET);
    public static final Setting<Integer> NO_QUORUM_LIMIT_MS = define(
            "quorate.noQuorumLimitMs",
            integer(100, 3_600_000, "ms"),
            "5000",
            "How long clients stay connected while this member has no quorum. If unset, the limit depends on "
                    + "[the fault](../concepts/sessions.md#how-long-a-cut-off-member-keeps-its-clients).");
    public static final Setting<OnDivergence> ON_DIVERGENCE = define(
            "quorate.onDivergence",
            oneOf(OnDivergence.class),
            "stop",
            "With `stop`, a member whose [tree differs](../internals/repair.md#divergence) from a majority's serves "
                    + "no clients, and the operator holds its changes. `alarm` only reports it.",
            LIVE);
    public static final Setting<Integer> DRAIN_MS = define(
            "quorate.drainMs",
            integer(0, 600_000, "ms"),
            "500",
            "How long a member keeps serving its clients after SIGTERM. If unset, it serves for 500 ms, and then "
                    + "disconnects many TLS clients [gradually](#shutdown).");
    public static final Setting<String> ZONE = optional(
            "quorate.zone",
            new SettingType<>(
                    "up to 63 letters, digits, dots, dashes and underscores",
                    text -> text.matches("[-A-Za-z0-9_.]{0,63}") ? text : null),
            "",
            "This member's [availability zone](../operate/placement.md#see-each-members-zone). The operator sets it.",
            LIVE);
    public static final Setting<Long> SNAP_SIZE_LIMIT_KB = define(
            "snapSizeLimitInKb",
            lenientNumber(-1, 1_000_000_000_000L, "KiB", DEFAULT_SNAP_SIZE_LIMIT_KB),
            Long.toString(DEFAULT_SNAP_SIZE_LIMIT_KB),
            "Size of the transactions after which a snapshot is taken before `snapCount`. It is raised to the tree's"
                    + " size, and to 4 MiB. 0 or -1 turns it off.");
    public static final Setting<Integer> CONTAINER_CHECK_INTERVAL_MS = define(
            "znode.container.checkIntervalMs",
            integer(1, Integer.MAX_VALUE, "ms"),
            "60000",
            "Interval at which the leader deletes empty containers and expired TTL znodes.");
    public static final Setting<Integer> CONTAINER_CHECK_MS = optional(
            "quorate.containerCheckMs",
            integer(100, 86_400_000, "ms"),
            0,
            "Overrides `znode.container.checkIntervalMs`.");
    public static final Setting<Integer> CONTAINER_MAX_PER_MINUTE = define(
            "znode.container.maxPerMinute",
            integer(1, Integer.MAX_VALUE, "znodes"),
            "10000",
            "Maximum rate at which the leader deletes empty containers and expired TTL znodes, which"
                    + " [share it](compatibility.md#the-rate-of-deletes).");
    public static final Setting<Long> CONTAINER_MAX_NEVER_USED_MS = define(
            "znode.container.maxNeverUsedIntervalMs",
            number(0, Long.MAX_VALUE, "ms"),
            "0",
            "Time after which a container that never had a child is deleted. 0 keeps it.");
    public static final Setting<Boolean> EXTENDED_TYPES_ENABLED = define(
            "extendedTypesEnabled",
            BOOLEAN,
            "false",
            "Allows clients of this member to create TTL znodes.",
            Setting.Trait.NEEDS_LEVEL_2);
    public static final Setting<Boolean> ENFORCE_QUOTA = define(
            "enforceQuota",
            BOOLEAN,
            "false",
            "Refuses writes of this member's clients that exceed a hard quota.",
            Setting.Trait.NEEDS_LEVEL_2);
    public static final Setting<Boolean> SKIP_ACL =
            define("skipACL", SettingType.YES, "no", "Gives every client of this member all permissions.");
    public static final Setting<Set<String>> ENSEMBLE_AUTH_NAMES = optional(
            "ensembleAuthName",
            SettingType.NAMES,
            Set.of(),
            "Disconnects a client that sends another name with the `ensemble` auth scheme.");
    public static final Setting<Boolean> DIGEST_ENABLED = define(
            "DigestAuthenticationProvider.enabled",
            BOOLEAN,
            "true",
            "Allows `digest` authentication. If false, new `digest` ACLs are also invalid from feature level 2.");
    public static final Setting<String> DIGEST_ALGORITHM = define(
            "DigestAuthenticationProvider.digestAlg",
            SettingType.DIGEST_ALGORITHM,
            "SHA1",
            "The hash of `digest` identities. Existing ACLs do not match after a change.");
    public static final Setting<String> SUPER_DIGEST = optional(
            "DigestAuthenticationProvider.superDigest",
            new SettingType<>("user:hash", text -> text.indexOf(':') > 0 ? text : null),
            "",
            "The digest user that bypasses all ACLs. The hash is base64(digestAlg(user:password)).",
            SECRET);
    public static final Setting<Boolean> RECONFIG_ENABLED = define(
            "reconfigEnabled",
            BOOLEAN,
            "false",
            "Allows `reconfig` by clients that may write `/zookeeper/config`, initially only the superuser. "
                    + "Does not affect the admin port.");

    // Authentication of clients, and the audit log.

    public static final Setting<Path> SUPER_PASSWORD_FILE = optional(
            "quorate.superPasswordFile",
            PATH,
            Path.of(""),
            "File with the password of the user `super`, who bypasses all ACLs, by `digest` or by SASL.");
    public static final Setting<Path> JAAS_FILE = optional(
            "java.security.auth.login.config",
            PATH,
            Path.of(""),
            "The JAAS file with the DIGEST-MD5 users or the Kerberos keytab. It turns SASL on.");
    public static final Setting<String> JAAS_SECTION =
            define("sasl.serverconfig", SettingType.TEXT, "Server", "The section of the JAAS file that is used.");
    public static final Setting<Path> SASL_USERS_DIR = optional(
            "quorate.saslUsersDir",
            PATH,
            Path.of(""),
            "Directory with a password file for each DIGEST-MD5 user, named after the user. It turns SASL on.");
    public static final Setting<Path> KERBEROS_KEYTAB = optional(
            "quorate.kerberosKeytab",
            PATH,
            Path.of(""),
            "Keytab with the keys of `zookeeper/HOST` principals. It turns Kerberos on without a JAAS file.");
    public static final Setting<String> SASL_SUPER_USER = optional(
            "superUser",
            SettingType.TEXT,
            "",
            "The `sasl` id that bypasses all ACLs. `superUser.N` names further ones.");
    public static final Setting<String> SASL_SUPER_PASSWORD = optional(
            "SASLAuthenticationProvider.superPassword",
            SettingType.TEXT,
            "",
            "Replaces the password of `user_super` in the JAAS file.",
            SECRET);
    public static final Setting<String> SASL_ALIAS = optional(
            "letAnySaslUserDoX", SettingType.TEXT, "", "A `sasl` ACL entry with this id matches every SASL user.");
    public static final Setting<Boolean> ALLOW_SASL_FAILED_CLIENTS = define(
            "allowSaslFailedClients",
            lenientSwitch(false),
            "false",
            "Keeps a client connected, without an identity, after its SASL authentication fails.");
    public static final Setting<String> AUTH_TO_LOCAL = define(
            "security.auth_to_local", SettingType.TEXT, "DEFAULT", "Rules that map a Kerberos principal to a name.");
    public static final Setting<String> KERBEROS_REALM = optional(
            "quorate.kerberosRealm",
            SettingType.TEXT,
            "",
            "The realm to which the rule `DEFAULT` applies; the default realm of krb5.conf if unset.");
    public static final Setting<Boolean> KERBEROS_REMOVE_HOST = define(
            "kerberos.removeHostFromPrincipal",
            lenientSwitch(false),
            "false",
            "Omits the host from the `sasl` id of a principal.");
    public static final Setting<Boolean> KERBEROS_REMOVE_REALM = define(
            "kerberos.removeRealmFromPrincipal",
            lenientSwitch(false),
            "false",
            "Omits the realm from the `sasl` id of a principal.");
    public static final Setting<String> X509_SUPER_USER = optional(
            "X509AuthenticationProvider.superUser",
            SettingType.TEXT,
            "",
            "The subject of the client certificate that bypasses all ACLs, as `whoami` prints it.");
    public static final Setting<Boolean> ENFORCE_AUTH = define(
            "enforce.auth.enabled",
            DEMAND,
            "false",
            "Disconnects clients that have no identity in one of `enforce.auth.schemes`.");
    public static final Setting<Set<String>> ENFORCED_SCHEMES =
            optional("enforce.auth.schemes", SettingType.NAMES, Set.of(), "Any of `sasl`, `x509`, `digest` and `ip`.");
    public static final Setting<Boolean> REQUIRE_SASL = define(
            "sessionRequireClientSASLAuth",
            DEMAND,
            "false",
            "Disconnects clients that have no `sasl` identity. Overrides `enforce.auth.*`.");
    public static final Setting<Boolean> AUDIT_ENABLED = define(
            "audit.enable",
            lenientSwitch(false),
            "false",
            "Logs each write of this member's clients as a line of JSON.");
    public static final Setting<Path> AUDIT_FILE = optional(
            "quorate.auditFile", PATH, Path.of(""), "File to append the audit log to; standard output if unset.");

    // Memory.

    public static final Setting<Long> TREE_BYTES = optional(
            "quorate.treeBytesLimit",
            number(0, 1L << 40, "bytes"),
            0L,
            "Largest tree that this member holds; 0 for no limit. Above the smallest value among the voters, writes "
                    + "that grow the tree fail with `QuotaExceeded`. " + FROM_BUDGET);
    public static final Setting<Long> MEMBER_WATCH_BYTES = optional(
            "quorate.watchBytesLimit",
            number(1 << 10, 1L << 40, "bytes"),
            1L << 40,
            "Watches of all sessions on this member, each counted as its path plus 250 bytes. Further watches fail "
                    + "with `SystemError`. " + FROM_BUDGET);
    public static final Setting<Boolean> READ_ONLY_MODE = define(
            "readonlymode.enabled",
            BOOLEAN,
            "false",
            "Serves possibly stale reads without a quorum, to clients that ask for "
                    + "[read-only mode](../get-started/clients.md#read-only-mode).");

    // Storage.
    public static final Setting<Boolean> CREATE_DATA_DIR = define(
            "datadir.autocreate",
            BOOLEAN,
            "true",
            "Creates `dataDir` and `dataLogDir` if they are missing. If false, the member exits instead.");
    public static final Setting<Integer> SNAP_RETAIN_COUNT = define(
            "autopurge.snapRetainCount",
            clamped(1, 1000, "snapshots", 3),
            "3",
            "Snapshots to keep, with the log that follows them.");
    public static final Setting<Long> LOG_RETENTION_MINUTES = define(
            "quorate.logRetentionMinutes",
            number(0, 525_600, "minutes"),
            "0",
            "Keeps the log and the snapshots that `quorate backup --at` needs to go back this far, unless the member "
                    + "is low on disk space.");
    public static final Setting<Long> DISK_RESERVE_BYTES = define(
            "quorate.diskReserveBytes",
            number(0, 1L << 50, "bytes"),
            "67108864",
            "A leader with less free space hands over. Unless a quorum has this much, writes that add data "
                    + "fail with `SystemError`. 0 for no reserve. The default is at most a quarter of the volume.");

    // Peers.
    public static final Setting<Path> DYNAMIC_CONFIG_FILE = optional(
            "dynamicConfigFile",
            PATH,
            Path.of(""),
            "File with the `server.N` lines. It is read at start-up and never rewritten.");
    public static final Setting<Boolean> STANDALONE_ENABLED = define(
            "standaloneEnabled",
            BOOLEAN,
            "true",
            "If false, a single `server.N` line bootstraps an ensemble instead of a standalone server.");
    public static final Setting<Boolean> LISTEN_ON_ALL_IPS = define(
            "quorumListenOnAllIPs",
            lenientSwitch(false),
            "false",
            "Listens for peers on all addresses, even if this member's line has a [loopback host](#members).");
    public static final Setting<Boolean> MULTI_ADDRESS = define(
            "multiAddress.enabled",
            BOOLEAN,
            "false",
            "Accepts `server.N` lines with several addresses. Only the first address is used.");
    public static final Setting<Integer> PEER_TIMEOUT_MS = define(
            "quorate.peerTimeoutMs",
            integer(50, 600_000, "ms"),
            "1000",
            "Silence after which the members replace their leader. A broken connection counts at once.");
    public static final Setting<Integer> SYNC_LIMIT = define(
            "syncLimit",
            clamped(0, 1_000_000, "ticks"),
            "5",
            "Silence after which a link between members is closed. At least twice `quorate.peerTimeoutMs` applies.");
    public static final Setting<Path> PEER_KEY_FILE = optional(
            "quorate.peerKeyFile",
            PATH,
            Path.of(""),
            "File with the shared secret that authenticates members; at least 16 bytes.");
    public static final Setting<String> PEER_AUTH = optional(
            "quorate.peerAuth",
            new SettingType<>("none", text -> text.equals("none") ? text : null),
            "",
            "Lets a member start without peer authentication, and send protected data to [unlisted servers](../operate/security.md#unlisted-servers).");
    public static final Setting<Long> PEER_QUEUE_BYTES = optional(
            "quorate.peerQueueBytesLimit",
            number(1 << 20, 1L << 40, "bytes"),
            256L << 20,
            "Data queued for one peer. Above the limit, it is disconnected and resynchronized. " + FROM_BUDGET);

    // TLS.
    public static final Setting<Integer> SECURE_CLIENT_PORT = optional(
            "secureClientPort",
            integer(-1, 65_535, "port").whenOff(-1),
            -1,
            "A client port that accepts only TLS. If `clientPort` is equal or unset, there is no plaintext port.");
    public static final Setting<String> SECURE_CLIENT_PORT_ADDRESS = optional(
            "secureClientPortAddress", HOST, "", "Listen address of the secure client port; all addresses if unset.");
    public static final Setting<Boolean> CLIENT_PORT_UNIFICATION = define(
            "client.portUnification",
            lenientSwitch(false),
            "false",
            "Accepts both TLS and plain text on `clientPort`.");
    public static final TlsKeys CLIENT_TLS = TlsKeys.declare("ssl.", "the client ports", "clients", false);
    public static final Setting<Boolean> SSL_QUORUM = define(
            "sslQuorum",
            DEMAND,
            "false",
            "Connects to peers with TLS. Without `portUnification`, also accepts only TLS.");
    public static final Setting<Boolean> PEER_PORT_UNIFICATION = define(
            "portUnification", lenientSwitch(false), "false", "Accepts both TLS and plain text on the peer port.");
    public static final TlsKeys QUORUM_TLS =
            TlsKeys.declare("ssl.quorum.", "the peer port and the admin port", "peers", true);
    public static final Setting<Boolean> ADMIN_PORT_UNIFICATION = define(
            "admin.portUnification", lenientSwitch(false), "false", "Accepts both HTTPS and HTTP on the admin port.");
    public static final Setting<Boolean> ADMIN_FORCE_HTTPS = define(
            "admin.forceHttps",
            DEMAND,
            "false",
            "Requires HTTPS on the admin port, except for `/livez`, `/readyz` and `/metrics`.");
    public static final Setting<Boolean> ADMIN_NEED_CLIENT_AUTH = define(
            "admin.needClientAuth",
            DEMAND,
            "false",
            "Requires a certificate from a CA of the peers for HTTPS. With `admin.forceHttps`, only `/livez` and `/readyz` then answer without one. With `admin.portUnification` alone, plain HTTP needs none.");

    // Administration and the process.
    public static final Setting<Set<String>> WORDS = define(
            "4lw.commands.whitelist",
            FOUR_LETTER_WORDS,
            "srvr, stat, mntr, conf, isro, ruok",
            "The four-letter words that are answered. `srvr` always is.",
            LIVE);
    public static final Setting<Boolean> ADMIN_ENABLED =
            define("admin.enableServer", BOOLEAN, "true", "Enables the admin HTTP port.");
    public static final Setting<Integer> ADMIN_PORT = define("admin.serverPort", PORT, "8080", "The admin HTTP port.");
    public static final Setting<String> ADMIN_ADDRESS =
            optional("admin.serverAddress", HOST, "", "Listen address of the admin port; all addresses if unset.");
    public static final Setting<Boolean> ADMIN_DETAILS = define(
            "quorate.adminDetails",
            BOOLEAN,
            "false",
            "Serves the `/commands` pages that reveal znode paths, session ids, client addresses and the environment.");
    public static final Setting<String> METRICS_PROVIDER = optional(
            "metricsProvider.className",
            new SettingType<String>("a class name", text -> text),
            "",
            "A name that ends in `PrometheusMetricsProvider` opens the metrics port. No class is loaded.");
    public static final Setting<Integer> METRICS_PORT = define(
            "metricsProvider.httpPort",
            integer(0, 65_535, "port"),
            "7000",
            "The metrics port, which serves only `/metrics`.");
    public static final Setting<String> METRICS_ADDRESS = optional(
            "metricsProvider.httpHost", HOST, "", "Listen address of the metrics port; all addresses if unset.");
    public static final Setting<Path> ADMIN_TOKEN_FILE = optional(
            "quorate.adminTokenFile",
            PATH,
            Path.of(""),
            "File with the bearer token for admin commands that change state.");
    public static final Setting<Integer> NETWORK_THREADS = define(
            "quorate.networkThreads",
            integer(0, 256, "threads"),
            "0",
            "I/O threads. The first serves the loop and peers; clients use the others, if any. 0 for half the "
                    + "processors, from 1 to 8.");
    public static final Setting<Logging.Level> LOG_LEVEL = define(
            "quorate.logLevel",
            oneOf(Logging.Level.class),
            "info",
            "Lowest severity that is logged. `QUORATE_LOG_LEVEL` overrides the file.",
            LIVE);
    public static final Setting<Integer> SLOW_REQUEST_MS = define(
            "quorate.slowRequestMs",
            integer(0, 3_600_000, "ms"),
            "500",
            "A request that takes this long is logged, and kept for `quorate slow`; 0 for none.",
            LIVE);
    public static final Setting<Logging.Format> LOG_FORMAT = define(
            "quorate.logFormat",
            oneOf(Logging.Format.class),
            "text",
            "Format of log lines. `QUORATE_LOG_FORMAT` overrides it.");

    // Accepted for compatibility with ZooKeeper.
    public static final Setting<Integer> INIT_LIMIT = define(
            "initLimit",
            clamped(0, 1_000_000, "ticks"),
            "10",
            "Catch-up has no time limit while it makes progress.",
            IGNORED);

    public static final Setting<String> PEER_TYPE = optional(
            "peerType",
            new SettingType<>(
                    "participant or observer", text -> text.matches("(?i)participant|observer") ? text : null),
            "",
            "The member's `server.N` line decides its role, as in ZooKeeper.",
            IGNORED);
    public static final Setting<Integer> PURGE_INTERVAL = define(
            "autopurge.purgeInterval",
            SettingType.hours(1_000_000),
            "0",
            "Old files are purged after each snapshot. The number may have the unit `ms`, `s`, `m`, `h` or `d`.",
            IGNORED);

    private Settings() {}

    /** Returns all settings in the order of their declaration. */
    public static List<Setting<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    /** Returns the settings that have the trait, in the order of their declaration. */
    public static List<Setting<?>> all(Setting.Trait trait) {
        return ALL.stream().filter(setting -> setting.is(trait)).toList();
    }

    public static boolean isDeclared(String key) {
        return ALL.stream().anyMatch(setting -> setting.key().equals(key));
    }

    static <T> Setting<T> define(
            String key, SettingType<T> type, String defaultText, String description, Setting.Trait... traits) {
        T defaultValue = Objects.requireNonNull(type.parser().apply(defaultText), key);
        return add(new Setting<>(ALL.size(), key, type, defaultText, defaultValue, description, Set.of(traits)));
    }

    /** Declares a setting without a default. Its value is {@code whenUnset} if the key is absent. */
    static <T> Setting<T> optional(
            String key, SettingType<T> type, T whenUnset, String description, Setting.Trait... traits) {
        return add(new Setting<>(ALL.size(), key, type, "", whenUnset, description, Set.of(traits)));
    }

    private static <T> Setting<T> add(Setting<T> setting) {
        ALL.add(setting);
        return setting;
    }
}
