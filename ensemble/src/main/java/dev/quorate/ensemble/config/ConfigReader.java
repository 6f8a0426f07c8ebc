package dev.quorate.ensemble.config;

import dev.quorate.admin.Utf8;
import dev.quorate.ensemble.config.Config.Imitation;
import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.member.port.UnlistedServers;
import dev.quorate.ensemble.net.peer.TransportSettings;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.ensemble.net.tls.TlsSettings;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.MemberIds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Config} from a zoo.cfg and the environment, and checks the rules that span several settings. */
public final class ConfigReader {
    private static final int MAX_NETWORK_THREADS = 8;
    private static final String METRICS_HTTPS_PORT = "metricsProvider.httpsPort";
    private final ConfigFile file;
    private final Map<String, String> environment;
    private final @Nullable String bind;
    private final List<ServerLine> servers;
    private final SettingValues values;
    private final SecretFiles secrets;
    /** Null unless the variables of the images apply. */
    private final @Nullable InlineSecrets inline;

    private final Set<Imitation> imitations;

    private boolean peerAuthRequired = true;
    private boolean lacksPeerAuth;

    ConfigReader(ConfigFile file, Map<String, String> environment, @Nullable String bind) {
        this(file, environment, bind, null, Set.of());
    }

    public ConfigReader(
            ConfigFile file,
            Map<String, String> environment,
            @Nullable String bind,
            @Nullable InlineSecrets inline,
            Set<Imitation> imitations) {
        this.imitations = imitations;
        this.inline = inline;
        this.file = file;
        this.environment = environment;
        this.bind = bind;
        this.servers = file.servers();
        this.values = resolveDefaults(parseSettings());
        this.secrets = new SecretFiles(file, inline == null ? null : inline.peerKey());
    }

    /** Reads the file of a ZooKeeper server, which cannot be expected to name a peer key. */
    void review() throws ConfigException {
        peerAuthRequired = false;
        read();
    }

    /** Returns whether the file, once read, names remote peers and no way to authenticate them. */
    boolean lacksPeerAuth() {
        return lacksPeerAuth;
    }

    public Config read() throws ConfigException {
        if (!file.has(Settings.DATA_DIR)) {
            file.problem("dataDir is missing: set it to the directory for this member's data");
        }
        var givenId = givenId(values.get(Settings.DATA_DIR));
        boolean standalone = isStandalone(givenId);
        var identity = identity(givenId == null ? defaultId(standalone) : givenId);
        // The line of a standalone server supplies only its id and its client address.
        List<ServerLine> members = standalone ? List.of() : withOwnWildcard(identity.id());
        var own = (standalone ? servers : members)
                .stream()
                        .filter(server -> server.id() == identity.id())
                        .findFirst()
                        .orElse(null);
        if (!standalone) {
            checkServers(identity.id(), own);
        } else if (!values.get(Settings.STANDALONE_ENABLED)) {
            file.safetyWarning(
                    "standaloneEnabled=false has no effect, because no server.N line names a host. Unless its"
                            + " data belongs to an ensemble, this member serves alone: add the lines, or remove the setting");
        }
        checkPeerType(own);
        checkSessionTimeouts();
        checkDirectoriesExist();
        var sasl = new SaslConfigReader(file, values, secrets, inline == null ? Map.of() : inline.saslUsers()).read();
        ClientAuthChecks.check(file, values, sasl != null);
        var secure = secureClientAddress(own);
        boolean secureOnly = secure != null && hasNoPlainPort(own, secure.getPort());
        var tlsReader = new TlsConfigReader(file, values);
        var tls = tlsReader.read(secure, secureOnly);
        if (own != null && members.size() > 1) {
            tlsReader.checkOwnHost(tls, own);
        }
        var budget = MemoryBudget.ofProcess().withMaxRequestBytes(values.get(Settings.JUTE_MAXBUFFER));
        var config = new Config(
                identity,
                new Config.Live(values, file.liveTexts()),
                new Config.Memory(budget, file.has(Settings.TREE_BYTES) ? values.get(Settings.TREE_BYTES) : null),
                members,
                // With variables, the official image supplies a line for the container itself.
                servers.isEmpty() && !values.get(Settings.STANDALONE_ENABLED) && !file.isFromVariables(),
                ports(own, standalone, secureOnly ? secure : null),
                clients(budget),
                file.has(Settings.NO_QUORUM_LIMIT_MS),
                file.has(Settings.DRAIN_MS),
                peers(members, standalone ? null : own, tls, budget),
                unlistedServers(tls),
                tls,
                secrets,
                sasl,
                imitations,
                file.warnings(),
                file.safetyWarnings(),
                file.ignoredKeys());
        ImageDemands.check(file, environment, config);
        file.throwProblems();
        return config;
    }

    /**
     * As in ZooKeeper, a single server line describes a standalone server, which publishes no address. A member that is
     * prepared for peers, such as the operator's single replica, bootstraps an ensemble of one instead. This decides
     * only how an empty disk starts: a configuration that is committed stays in force.
     */
    private boolean isStandalone(@Nullable Integer givenId) {
        if (servers.size() != 1) {
            return servers.isEmpty();
        }
        var line = servers.getFirst();
        if (line.observer()) {
            return false;
        }
        if (ServerLine.isWildcard(line.host())) {
            return true;
        }
        boolean joinsThatMember = givenId != null && givenId != line.id();
        boolean preparedForPeers = !values.get(Settings.STANDALONE_ENABLED)
                || !variable("QUORATE_CLUSTER_ID").isEmpty()
                || !secrets.peerKeys().isEmpty()
                || (file.has(Settings.PEER_AUTH) && !line.isLoopback());
        return !joinsThatMember && !preparedForPeers;
    }

    /**
     * With {@code quorumListenOnAllIPs}, a file may call its own member localhost. Voters on other hosts cannot use that
     * name, so it counts as a wildcard, and they supply the real one.
     */
    private List<ServerLine> withOwnWildcard(int id) {
        boolean applies = values.get(Settings.LISTEN_ON_ALL_IPS)
                && servers.stream().anyMatch(line -> line.id() != id && !line.observer() && !line.isLoopback());
        return servers.stream()
                .map(line -> applies && line.id() == id && line.isLoopback() ? line.withHost("0.0.0.0") : line)
                .toList();
    }

    private SettingValues parseSettings() {
        var settings = new ArrayList<>(Settings.all());
        if (!file.parse(Settings.ADMIN_ENABLED)) {
            settings.remove(Settings.ADMIN_PORT); // any value is accepted for a disabled port
        }
        var parsed = file.parse(settings, SettingValues.DEFAULTS);
        parsed = overrideFromEnvironment(parsed, Settings.LOG_LEVEL, "QUORATE_LOG_LEVEL");
        return overrideFromEnvironment(parsed, Settings.LOG_FORMAT, "QUORATE_LOG_FORMAT");
    }

    private <T> SettingValues overrideFromEnvironment(SettingValues parsed, Setting<T> setting, String variable) {
        var text = variable(variable);
        return text.isEmpty() ? parsed : parsed.with(setting, file.parse(setting, variable, text));
    }

    /** Fills in the defaults that depend on another setting or on the machine. */
    private SettingValues resolveDefaults(SettingValues parsed) {
        int tickMs = parsed.get(Settings.TICK_TIME_MS);
        int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, MAX_NETWORK_THREADS);
        var dataDir = parsed.get(Settings.DATA_DIR);
        boolean separateLog =
                file.has(Settings.DATA_LOG_DIR) && !isSameDirectory(dataDir, parsed.get(Settings.DATA_LOG_DIR));
        var resolved = separateLog ? parsed : parsed.with(Settings.DATA_LOG_DIR, dataDir);
        resolved = unlessPositive(resolved, Settings.MIN_SESSION_TIMEOUT_MS, 2 * tickMs);
        resolved = unlessPositive(resolved, Settings.MAX_SESSION_TIMEOUT_MS, 20 * tickMs);
        resolved = unlessPositive(resolved, Settings.NETWORK_THREADS, threads);
        var volume = VolumeSize.of(dataDir, resolved.get(Settings.DATA_LOG_DIR));
        resolved = unlessSet(resolved, Settings.DISK_RESERVE_BYTES, volume.reserveBytes());
        var budget = MemoryBudget.ofProcess().withMaxRequestBytes(parsed.get(Settings.JUTE_MAXBUFFER));
        resolved = unlessSet(resolved, Settings.TREE_BYTES, budget.treeBytes(FeatureLevels.SUPPORTED.highest()));
        resolved = unlessSet(resolved, Settings.MEMBER_WATCH_BYTES, budget.watchBytes());
        resolved = unlessSet(resolved, Settings.WATCH_BYTES, budget.sessionWatchBytes());
        resolved = unlessSet(resolved, Settings.UNREAD_BYTES, budget.unreadBytes(parsed.get(Settings.REPLY_BYTES)));
        resolved = unlessSet(resolved, Settings.OUTSTANDING_BYTES, budget.queueBytes());
        return unlessSet(
                resolved, Settings.PEER_QUEUE_BYTES, budget.peerQueueBytes(resolved.get(Settings.OUTSTANDING_BYTES)));
    }

    /** Sees through relative paths, dots, symbolic links and bind mounts. The directories need not exist yet. */
    private static boolean isSameDirectory(Path one, Path other) {
        try {
            return one.toFile().getCanonicalFile().equals(other.toFile().getCanonicalFile())
                    || Files.isSameFile(one, other);
        } catch (IOException missingOrInaccessible) {
            return false;
        }
    }

    private static SettingValues unlessPositive(SettingValues parsed, Setting<Integer> setting, int fallback) {
        return parsed.get(setting) > 0 ? parsed : parsed.with(setting, fallback);
    }

    private SettingValues unlessSet(SettingValues parsed, Setting<Long> setting, long bytes) {
        return file.has(setting) ? parsed : parsed.with(setting, bytes);
    }

    private String variable(String name) {
        return environment.getOrDefault(name, "").strip();
    }

    private Config.Identity identity(int id) {
        return new Config.Identity(
                id,
                variable("QUORATE_CLUSTER_ID"),
                variable("QUORATE_CLAIM_UID"),
                Boolean.parseBoolean(environment.getOrDefault("QUORATE_FOUNDED", "false")));
    }

    /** Returns the id in {@code QUORATE_ID} or in the first line of {@code myid}; null if neither exists. */
    private @Nullable Integer givenId(Path dataDir) {
        var given = environment.get("QUORATE_ID");
        var myid = dataDir.resolve("myid");
        try {
            // Files.exists would also be false in a directory that this user cannot enter.
            if (given == null && !Files.notExists(myid)) {
                given = Utf8.requireIntact(
                        TextFiles.read(myid).strip().lines().findFirst().orElse(""));
            }
            if (given == null) {
                return null;
            }
            int number = Integer.parseInt(TextFiles.unquote(given.strip()));
            if (number >= 0) {
                return MemberIds.fromNumber(number);
            }
        } catch (IOException unreadable) {
            file.problem("Cannot read " + myid + ": " + TextFiles.describe(unreadable));
            return 1;
        } catch (NumberFormatException notANumber) {
            // reported below, like a negative number
        }
        file.problem(askForId() + "; \"" + String.valueOf(given).strip() + "\" is not a valid id");
        return 1;
    }

    private int defaultId(boolean standalone) {
        if (!standalone) {
            file.problem(askForId());
        }
        return servers.size() == 1 ? servers.getFirst().id() : 1;
    }

    private String askForId() {
        return "Write this member's id, the N of its server.N line, to "
                + values.get(Settings.DATA_DIR).resolve("myid") + " or set QUORATE_ID";
    }

    private void checkPeerType(@Nullable ServerLine own) {
        var peerType = values.get(Settings.PEER_TYPE);
        if (own != null && !peerType.isEmpty() && peerType.equalsIgnoreCase("observer") != own.observer()) {
            file.warning("peerType=" + peerType + " contradicts this member's server.N line, which decides its role");
        }
    }

    private void checkDirectoriesExist() {
        for (var directory : List.of(values.get(Settings.DATA_DIR), values.get(Settings.DATA_LOG_DIR))) {
            if (!values.get(Settings.CREATE_DATA_DIR) && !Files.isDirectory(directory)) {
                file.problem("The directory " + directory + " does not exist and datadir.autocreate is false: create"
                        + " or mount it");
            }
        }
    }

    private void checkServers(int id, @Nullable ServerLine own) {
        if (own == null) {
            file.warning("Member " + MemberIds.number(id) + " has no server.N line, so it does not bootstrap an"
                    + " ensemble. It connects to the listed members and joins when a reconfig adds it. If it is meant"
                    + " to be an initial member, correct " + (inline == null ? "myid or QUORATE_ID" : "its id"));
        }
        if (servers.stream().allMatch(ServerLine::observer)) {
            file.problem("Every server.N is an observer: an ensemble needs at least one participant");
        }
        checkWildcards(id);
        var addresses = new HashSet<String>();
        for (var server : servers) {
            if (!addresses.add(server.host() + ":" + server.peerPort())) {
                file.problem("server." + MemberIds.number(server.id()) + " has the peer address of another member: "
                        + server.host() + ":" + server.peerPort());
            }
        }
    }

    /**
     * Many configuration files for containers have a wildcard address in the member's own line. That is accepted if
     * there is another voter, because the other voters supply the real address during bootstrap.
     */
    private void checkWildcards(int id) {
        boolean alone = servers.stream().noneMatch(server -> server.id() != id && !server.observer());
        for (var server : servers) {
            if (ServerLine.isWildcard(server.host()) && (alone || server.id() != id)) {
                file.problem("server." + MemberIds.number(server.id()) + ": peers cannot connect to " + server.host()
                        + ": use the host name; the member still listens on all addresses");
            }
        }
    }

    private @Nullable InetSocketAddress secureClientAddress(@Nullable ServerLine own) {
        int port = values.get(Settings.SECURE_CLIENT_PORT);
        var host = file.text(Settings.SECURE_CLIENT_PORT_ADDRESS);
        if (own != null && own.tlsPort() != 0) {
            if (port >= 0 && port != own.tlsPort()) {
                file.problem("secureClientPort=" + port + " differs from the TLS port " + own.tlsPort()
                        + " in this member's server.N line: make them equal or remove one");
            }
            port = own.tlsPort();
            host = own.tlsHost().isEmpty() ? host : own.tlsHost();
            file.set(Settings.SECURE_CLIENT_PORT.key(), Integer.toString(port));
            // An image's default must not add a plaintext port to a line that has only a TLS address.
            file.unsetIfChosen(Settings.CLIENT_PORT);
        }
        if (port < 0) {
            return null;
        }
        // Requiring TLS on the client port must not open that port on further interfaces.
        boolean replacesClientPort =
                hasNoPlainPort(own, port) && (file.has(Settings.CLIENT_PORT) || (own != null && own.clientPort() != 0));
        return address(host == null && replacesClientPort ? clientHost(own) : host, port);
    }

    private @Nullable String clientHost(@Nullable ServerLine own) {
        return own == null || own.clientHost().isEmpty() ? file.text(Settings.CLIENT_PORT_ADDRESS) : own.clientHost();
    }

    /** The secure port may take the place of the client port, whose number the ensemble's configuration publishes. */
    private boolean hasNoPlainPort(@Nullable ServerLine own, int securePort) {
        if (own != null && own.clientPort() != 0) {
            return own.clientPort() == securePort;
        }
        return !file.has(Settings.CLIENT_PORT) || (securePort != 0 && values.get(Settings.CLIENT_PORT) == securePort);
    }

    /** @param onlySecure the secure client port if there is no other; otherwise null */
    private Config.Ports ports(@Nullable ServerLine own, boolean standalone, @Nullable InetSocketAddress onlySecure) {
        int linePort = own == null ? 0 : own.clientPort();
        int keyPort = file.has(Settings.CLIENT_PORT) ? values.get(Settings.CLIENT_PORT) : -1;
        if (linePort == 0 && keyPort < 0 && onlySecure == null) {
            file.problem("clientPort is missing: set the port that clients connect to, usually 2181");
        }
        if (linePort != 0 && keyPort >= 0 && keyPort != linePort) {
            file.problem("clientPort=" + keyPort + " differs from the client port " + linePort
                    + " in this member's server.N line: make them equal or remove one");
        }
        var client = onlySecure != null
                ? onlySecure
                : address(clientHost(own), linePort == 0 ? Math.max(0, keyPort) : linePort);
        var admin = values.get(Settings.ADMIN_ENABLED)
                ? address(file.text(Settings.ADMIN_ADDRESS), values.get(Settings.ADMIN_PORT))
                : null;
        boolean hasNoHost = standalone && own != null && ServerLine.isWildcard(own.host());
        return new Config.Ports(client, admin, metricsAddress(admin), advertisedHost(hasNoHost ? null : own, client));
    }

    private @Nullable InetSocketAddress metricsAddress(@Nullable InetSocketAddress admin) {
        int port = values.get(Settings.METRICS_PORT);
        boolean enabled = values.get(Settings.METRICS_PROVIDER).endsWith("PrometheusMetricsProvider");
        if (enabled && file.undeclared(METRICS_HTTPS_PORT).matches("\\+?\\d+")) {
            // ZooKeeper opens a plaintext port beside the HTTPS port only if httpPort is set.
            enabled = file.has(Settings.METRICS_PORT);
            file.safetyWarning(METRICS_HTTPS_PORT + " has no effect: "
                    + (enabled ? "the metrics port serves only plain HTTP" : "the metrics port stays closed")
                    + (admin == null ? "" : ". The admin port serves /metrics without authentication"));
        }
        boolean isAdminPort = admin != null && admin.getPort() == port;
        return enabled && !isAdminPort ? address(file.text(Settings.METRICS_ADDRESS), port) : null;
    }

    /** Prefers the listen address, unless that is the wildcard address, which a client cannot connect to. */
    private static String advertisedHost(@Nullable ServerLine own, InetSocketAddress client) {
        if (client.getAddress() != null && !client.getAddress().isAnyLocalAddress()) {
            return client.getHostString();
        }
        return own == null ? "localhost" : own.host();
    }

    private void checkSessionTimeouts() {
        int minMs = values.get(Settings.MIN_SESSION_TIMEOUT_MS);
        int maxMs = values.get(Settings.MAX_SESSION_TIMEOUT_MS);
        if (minMs > maxMs) {
            file.problem("minSessionTimeout (" + minMs + " ms) is above maxSessionTimeout (" + maxMs
                    + " ms): lower the first or raise the second");
        }
    }

    private ClientLimits clients(MemoryBudget budget) {
        return new ClientLimits(
                new ClientLimits.Connections(
                        values.get(Settings.MAX_CLIENT_CNXNS),
                        values.get(Settings.MAX_CNXNS),
                        values.get(Settings.HANDSHAKE_TIMEOUT_MS),
                        values.get(Settings.SLOW_CLIENT_TIMEOUT_MS),
                        file.has(Settings.SLOW_CLIENT_TIMEOUT_MS) ? values.get(Settings.SLOW_CLIENT_TIMEOUT_MS) : 0,
                        values.get(Settings.CLIENT_QUEUE_LIMIT),
                        values.get(Settings.CLIENT_QUEUE_BYTES),
                        values.get(Settings.UNREAD_BYTES)),
                new ClientLimits.Requests(
                        values.get(Settings.JUTE_MAXBUFFER),
                        budget.multiReadBytes(),
                        values.get(Settings.CONNECTION_OUTSTANDING_LIMIT),
                        values.get(Settings.GLOBAL_OUTSTANDING_LIMIT),
                        values.get(Settings.OUTSTANDING_BYTES),
                        budget.partialRequestBytes()));
    }

    private TransportSettings peers(
            List<ServerLine> members, @Nullable ServerLine own, TlsSettings tls, MemoryBudget budget) {
        // A member with a loopback address listens only there, unless a setting or a bind address overrides that.
        boolean onAll = listensOnAllAddresses(members, tls);
        var listen = own == null ? null : address(own.isLoopback() && !onAll ? own.host() : null, own.peerPort());
        return new TransportSettings(
                listen,
                bind == null && onAll ? new InetSocketAddress(0).getAddress().getHostAddress() : bind,
                peerKey(members, own, tls),
                values.get(Settings.PEER_TIMEOUT_MS),
                values.linkTimeoutMs(),
                values.get(Settings.PEER_QUEUE_BYTES),
                budget.peerInputBytes());
    }

    /** Members on loopback addresses need no authentication only because no other host reaches them. */
    private boolean listensOnAllAddresses(List<ServerLine> members, TlsSettings tls) {
        if (!values.get(Settings.LISTEN_ON_ALL_IPS)) {
            return false;
        }
        boolean mayOpen = hasChosenPeerAuth(tls) || !members.stream().allMatch(ServerLine::isLoopback);
        if (!mayOpen && !members.isEmpty()) {
            file.warning("quorumListenOnAllIPs has no effect, because the members have loopback addresses and do not"
                    + " authenticate each other: set quorate.peerKeyFile, or quorate.peerAuth=none");
        }
        return mayOpen;
    }

    private boolean hasChosenPeerAuth(TlsSettings tls) {
        return !secrets.peerKeys().isEmpty() || tls.authenticatesPeers() || file.has(Settings.PEER_AUTH);
    }

    private byte @Nullable [] peerKey(List<ServerLine> members, @Nullable ServerLine own, TlsSettings tls) {
        boolean authDisabled = file.has(Settings.PEER_AUTH);
        if (!secrets.peerKeys().isEmpty()) {
            if (authDisabled) {
                file.problem((file.has(Settings.PEER_KEY_FILE) ? Settings.PEER_KEY_FILE.key() : ImageDemands.PEER_KEY)
                        + " and quorate.peerAuth=none are mutually exclusive: remove one");
            }
            return secrets.peerKeys().getFirst();
        }
        // An unusable key file is a problem already.
        if (tls.authenticatesPeers() || file.has(Settings.PEER_KEY_FILE)) {
            return null;
        }
        lacksPeerAuth = !authDisabled && !members.stream().allMatch(ServerLine::isLoopback);
        if (lacksPeerAuth && imitations.contains(Imitation.OPTIONAL_PEER_AUTH) && !asksForAuthentication(tls)) {
            file.safetyWarning(
                    "MEMBERS DO NOT AUTHENTICATE EACH OTHER: a process that reaches the peer port with a listed id"
                            + " bypasses ACLs and tenants. Set " + ImageDemands.PEER_KEY
                            + " to the same secret on all members");
        } else if (lacksPeerAuth && inline != null) {
            file.problem("Members must authenticate each other: set " + ImageDemands.PEER_KEY
                    + " to the same secret on all of them. Create it with: head -c 32 /dev/urandom | base64");
        } else if (lacksPeerAuth && peerAuthRequired) {
            file.problem("Peer authentication is not configured: give all members the same secret (umask 077;"
                    + " head -c 32 /dev/urandom | base64 > peer.key) and set quorate.peerKeyFile to that file, use mutual TLS"
                    + " (sslQuorum=true without portUnification), or set"
                    + " quorate.peerAuth=none if only members can reach the peer ports");
        } else if (!lacksPeerAuth && (members.size() > 1 || (own == null && !members.isEmpty()))) {
            file.safetyWarning("MEMBERS DO NOT AUTHENTICATE EACH OTHER"
                    + (authDisabled ? " (quorate.peerAuth=none)" : ", since every server.N is a loopback address")
                    + (authDisabled ? ": any process that reaches a peer port" : ": a process with a listed id")
                    + " can change the data");
        }
        return null;
    }

    private UnlistedServers unlistedServers(TlsSettings tls) {
        if (!secrets.peerKeys().isEmpty() || file.has(Settings.PEER_AUTH)) {
            return UnlistedServers.ADMITTED;
        }
        return requiresLogin(tls) ? UnlistedServers.REFUSED : UnlistedServers.ADMITTED_TO_OPEN_TREE;
    }

    /** An open peer port would defeat each of these. */
    private boolean asksForAuthentication(TlsSettings tls) {
        return requiresLogin(tls) || tls.peerPort() == PortMode.TLS;
    }

    private boolean requiresLogin(TlsSettings tls) {
        return values.get(Settings.REQUIRE_SASL) || values.get(Settings.ENFORCE_AUTH) || tls.authenticatesClients();
    }

    private InetSocketAddress address(@Nullable String host, int port) {
        var listenOn = bind == null ? host : bind;
        var address = listenOn == null ? new InetSocketAddress(port) : new InetSocketAddress(listenOn, port);
        if (address.isUnresolved()) {
            file.unresolved("Cannot resolve the listen address " + listenOn + ": use an address of this machine");
        }
        return address;
    }
}
