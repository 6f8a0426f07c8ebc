package dev.quorate.ensemble.config;

import dev.quorate.ensemble.net.client.ClientLimits;
import dev.quorate.ensemble.net.peer.TransportSettings;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Config} from a zoo.cfg and the environment, and checks the rules that span several settings. */
final class ConfigReader {
    private static final int MIN_KEY_BYTES = 16;
    private static final int MAX_NETWORK_THREADS = 8;

    private final ConfigFile file;
    private final Map<String, String> environment;
    private final @Nullable String bind;
    private final List<ServerLine> servers;
    private final SettingValues values;

    ConfigReader(ConfigFile file, Map<String, String> environment, @Nullable String bind) {
        this.file = file;
        this.environment = environment;
        this.bind = bind;
        this.servers = file.servers();
        this.values = resolveDefaults(parseSettings());
    }

    Config read() throws ConfigException {
        if (!file.has(Settings.DATA_DIR)) {
            file.problem("dataDir is missing: set it to the directory for this member's data");
        }
        var identity = identity(values.get(Settings.DATA_DIR));
        var own = servers.stream().filter(server -> server.id() == identity.id()).findFirst().orElse(null);
        checkServers(identity.id(), own);
        checkSessionTimeouts();
        var config = new Config(identity, new Config.Live(values, file.liveTexts()), servers, ports(own),
                clients(), peers(own), adminToken(), warnings());
        file.throwProblems();
        return config;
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
        var text = environment.getOrDefault(variable, "").strip();
        return text.isEmpty() ? parsed : parsed.with(setting, file.parse(setting, variable, text));
    }

    /** Fills in the defaults that depend on another setting or on the machine. */
    private SettingValues resolveDefaults(SettingValues parsed) {
        int tickMs = parsed.get(Settings.TICK_TIME_MS);
        int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, MAX_NETWORK_THREADS);
        var resolved = file.has(Settings.DATA_LOG_DIR)
                ? parsed
                : parsed.with(Settings.DATA_LOG_DIR, parsed.get(Settings.DATA_DIR));
        resolved = unlessPositive(resolved, Settings.MIN_SESSION_TIMEOUT_MS, 2 * tickMs);
        resolved = unlessPositive(resolved, Settings.MAX_SESSION_TIMEOUT_MS, 20 * tickMs);
        resolved = unlessPositive(resolved, Settings.NETWORK_THREADS, threads);
        resolved = capDefaultByHeap(resolved, Settings.OUTSTANDING_BYTES, 16);
        // Peer queues use direct memory, whose limit equals the maximum heap size.
        return capDefaultByHeap(resolved, Settings.PEER_QUEUE_BYTES, 4);
    }

    private static SettingValues unlessPositive(SettingValues parsed, Setting<Integer> setting, int fallback) {
        return parsed.get(setting) > 0 ? parsed : parsed.with(setting, fallback);
    }

    private SettingValues capDefaultByHeap(SettingValues parsed, Setting<Long> setting, int divisor) {
        long capBytes = Runtime.getRuntime().maxMemory() / divisor;
        return file.has(setting) ? parsed : parsed.with(setting, Math.min(parsed.get(setting), capBytes));
    }

    private Config.Identity identity(Path dataDir) {
        return new Config.Identity(id(dataDir), environment.getOrDefault("QUORATE_CLUSTER_ID", "").strip(),
                environment.getOrDefault("QUORATE_CLAIM_UID", "").strip(),
                Boolean.parseBoolean(environment.getOrDefault("QUORATE_FOUNDED", "false")));
    }

    private int id(Path dataDir) {
        var given = environment.get("QUORATE_ID");
        var myid = dataDir.resolve("myid");
        try {
            if (given == null && Files.exists(myid)) {
                given = Files.readString(myid, StandardCharsets.UTF_8);
            }
            if (given != null) {
                int id = Integer.parseInt(given.strip());
                if (id > 0) {
                    return id;
                }
            } else if (servers.isEmpty()) {
                return 1;
            }
        } catch (IOException unreadable) {
            file.problem("Cannot read " + myid + ": " + unreadable.getMessage());
            return 1;
        } catch (NumberFormatException notANumber) {
            // reported below, like a missing id
        }
        file.problem("Write this member's id, the N of its server.N line, to " + myid + " or set QUORATE_ID"
                + (given == null ? "" : "; \"" + given.strip() + "\" is not a valid id"));
        return 1;
    }

    private void checkServers(int id, @Nullable ServerLine own) {
        if (servers.isEmpty()) {
            return;
        }
        if (own == null) {
            file.warning("Member " + id + " has no server.N line, so it does not bootstrap an ensemble. It connects to"
                    + " the listed members and joins when a reconfig adds it. If it is meant to be an initial member,"
                    + " correct myid or QUORATE_ID");
        }
        if (servers.stream().allMatch(ServerLine::observer)) {
            file.problem("Every server.N is an observer: an ensemble needs at least one participant");
        }
        checkWildcards(id);
        var addresses = new HashSet<String>();
        for (var server : servers) {
            if (!addresses.add(server.host() + ":" + server.peerPort())) {
                file.problem("server." + server.id() + " has the peer address of another member: " + server.host() + ":"
                        + server.peerPort());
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
                file.problem("server." + server.id() + ": peers cannot connect to " + server.host()
                        + ": use the host name; the member still listens on all addresses");
            }
        }
    }

    private Config.Ports ports(@Nullable ServerLine own) {
        int linePort = own == null ? 0 : own.clientPort();
        int keyPort = file.has(Settings.CLIENT_PORT) ? values.get(Settings.CLIENT_PORT) : -1;
        if (linePort == 0 && keyPort < 0) {
            file.problem("clientPort is missing: set the port that clients connect to, usually 2181");
        }
        if (linePort != 0 && keyPort >= 0 && keyPort != linePort) {
            file.problem("clientPort=" + keyPort + " differs from the client port " + linePort
                    + " in this member's server.N line: make them equal or remove one");
        }
        var lineHost = own == null || own.clientHost().isEmpty() ? null : own.clientHost();
        var clientHost = lineHost == null ? file.text(Settings.CLIENT_PORT_ADDRESS) : lineHost;
        var client = address(clientHost, linePort == 0 ? Math.max(0, keyPort) : linePort);
        var admin = values.get(Settings.ADMIN_ENABLED)
                ? address(file.text(Settings.ADMIN_ADDRESS), values.get(Settings.ADMIN_PORT))
                : null;
        return new Config.Ports(client, admin, advertisedHost(own, client));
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

    private ClientLimits clients() {
        return new ClientLimits(
                new ClientLimits.Connections(values.get(Settings.MAX_CLIENT_CNXNS), values.get(Settings.MAX_CNXNS),
                        values.get(Settings.HANDSHAKE_TIMEOUT_MS), values.get(Settings.SLOW_CLIENT_TIMEOUT_MS),
                        values.get(Settings.CLIENT_QUEUE_LIMIT), values.get(Settings.CLIENT_QUEUE_BYTES),
                        values.get(Settings.UNREAD_BYTES)),
                new ClientLimits.Requests(values.get(Settings.JUTE_MAXBUFFER),
                        values.get(Settings.CONNECTION_OUTSTANDING_LIMIT),
                        values.get(Settings.GLOBAL_OUTSTANDING_LIMIT), values.get(Settings.OUTSTANDING_BYTES)));
    }

    private TransportSettings peers(@Nullable ServerLine own) {
        // A member with a loopback address listens only there, unless a bind address overrides that.
        var listen = own == null ? null : address(own.isLoopback() ? own.host() : null, own.peerPort());
        return new TransportSettings(listen, bind, peerKey(own), values.get(Settings.PEER_TIMEOUT_MS),
                values.get(Settings.PEER_QUEUE_BYTES));
    }

    private byte @Nullable [] peerKey(@Nullable ServerLine own) {
        boolean authDisabled = file.has(Settings.PEER_AUTH);
        if (file.has(Settings.PEER_KEY_FILE)) {
            if (authDisabled) {
                file.problem("quorate.peerKeyFile and quorate.peerAuth=none are mutually exclusive: remove one");
            }
            return readKey(values.get(Settings.PEER_KEY_FILE));
        }
        if (!authDisabled && !servers.stream().allMatch(ServerLine::isLoopback)) {
            file.problem("Peer authentication is not configured: give all members the same secret (head -c 32"
                    + " /dev/urandom | base64 > peer.key) and set quorate.peerKeyFile to that file, or set"
                    + " quorate.peerAuth=none if only members can reach the peer ports");
        } else if (servers.size() > 1 || (own == null && !servers.isEmpty())) {
            file.warning("MEMBERS DO NOT AUTHENTICATE EACH OTHER"
                    + (authDisabled ? " (quorate.peerAuth=none)" : ", since every server.N is a loopback address")
                    + ": any process that reaches a peer port can change the data");
        }
        return null;
    }

    private byte @Nullable [] readKey(Path keyFile) {
        try {
            var key = Files.readString(keyFile, StandardCharsets.ISO_8859_1).strip();
            if (key.length() >= MIN_KEY_BYTES) {
                return key.getBytes(StandardCharsets.ISO_8859_1);
            }
            file.problem("The key in " + keyFile + " is shorter than " + MIN_KEY_BYTES
                    + " bytes: head -c 32 /dev/urandom | base64 > " + keyFile);
        } catch (IOException unreadable) {
            file.problem("Cannot read quorate.peerKeyFile " + keyFile + ": " + unreadable.getMessage());
        }
        return null;
    }

    private String adminToken() {
        if (!file.has(Settings.ADMIN_TOKEN_FILE)) {
            return "";
        }
        var tokenFile = values.get(Settings.ADMIN_TOKEN_FILE);
        try {
            var token = Files.readString(tokenFile, StandardCharsets.UTF_8).strip();
            if (token.isEmpty()) {
                file.problem("quorate.adminTokenFile " + tokenFile
                        + " is empty: head -c 32 /dev/urandom | base64 > " + tokenFile);
            }
            return token;
        } catch (IOException unreadable) {
            file.problem("Cannot read quorate.adminTokenFile " + tokenFile + ": " + unreadable.getMessage());
            return "";
        }
    }

    private List<String> warnings() {
        for (var setting : Settings.all(Setting.Trait.IGNORED)) {
            if (file.has(setting)) {
                file.warning(setting.key() + " is accepted and has no effect. " + setting.description());
            }
        }
        return file.warnings();
    }

    private InetSocketAddress address(@Nullable String host, int port) {
        var listenOn = bind == null ? host : bind;
        var address = listenOn == null ? new InetSocketAddress(port) : new InetSocketAddress(listenOn, port);
        if (address.isUnresolved()) {
            file.problem("Cannot resolve the listen address " + listenOn + ": use an address of this machine");
        }
        return address;
    }
}
