package dev.quorate.ensemble.config;

import dev.quorate.ensemble.auth.SaslSettings;
import dev.quorate.ensemble.member.client.admission.ClientLimits;
import dev.quorate.ensemble.member.port.UnlistedServers;
import dev.quorate.ensemble.net.peer.TransportSettings;
import dev.quorate.ensemble.net.tls.TlsSettings;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.MemberIds;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of a member: the values of all {@link Settings}, and what is derived from several of
 * them or from the environment. {@link #load} creates it.
 *
 * @param servers the {@code server.N} lines in the order of their ids; empty for a standalone member
 * @param lacksServerLines whether a file has {@code standaloneEnabled=false} and no {@code server.N} line
 * @param noQuorumLimitIsSet whether {@code quorate.noQuorumLimitMs} is set, and so also applies to silent peers
 * @param sasl null if this member does not offer SASL
 * @param warnings problems that do not prevent a start, to be logged once logging is configured
 * @param safetyWarnings those of the warnings that are logged at every level
 * @param ignoredKeys the keys of ZooKeeper that are set and have no effect here
 */
public record Config(
        Identity identity,
        Live live,
        Memory memory,
        List<ServerLine> servers,
        boolean lacksServerLines,
        Ports ports,
        ClientLimits clients,
        boolean noQuorumLimitIsSet,
        boolean drainIsSet,
        TransportSettings peers,
        UnlistedServers unlistedServers,
        TlsSettings tls,
        SecretFiles secrets,
        @Nullable SaslSettings sasl,
        Set<Imitation> imitations,
        List<String> warnings,
        Set<String> safetyWarnings,
        List<String> ignoredKeys) {

    /** A behavior of ZooKeeper that a member has only on request. No key of zoo.cfg sets it. */
    public enum Imitation {
        /** The member runs on if another process has its admin port. */
        OPTIONAL_ADMIN_PORT,
        /** Members start without authenticating each other, unless that would defeat other authentication. */
        OPTIONAL_PEER_AUTH,
        /** The log has the lines of ZooKeeper's start that test code waits for. */
        AWAITED_LOG_LINES
    }

    /**
     * Identifies a member and its ensemble.
     *
     * @param id see {@link MemberIds}
     * @param clusterId {@code QUORATE_CLUSTER_ID}; empty if the id is derived from the initial members
     * @param pvcUid {@code QUORATE_CLAIM_UID}, the UID of the PVC that holds the data; empty if there is none
     * @param ensembleExists {@code QUORATE_FOUNDED}; if true, a member with an empty disk does not bootstrap
     */
    public record Identity(int id, String clusterId, String pvcUid, boolean ensembleExists) {
        /** Returns whether the operator runs this member, and so writes its config file. */
        public boolean isManaged() {
            return !clusterId.isEmpty() && !pvcUid.isEmpty();
        }
    }

    /**
     * The listen addresses. The peer port is in {@link TransportSettings}.
     *
     * @param client the secure client port if there is no other
     * @param admin null if the admin port is disabled
     * @param metrics null if only the admin port serves the metrics
     * @param advertisedHost the host at which clients reach the client port
     */
    public record Ports(
            InetSocketAddress client,
            @Nullable InetSocketAddress admin,
            @Nullable InetSocketAddress metrics,
            String advertisedHost) {}

    /**
     * The state of {@link LiveSettings}: the values of all settings, and which live ones are set explicitly.
     *
     * @param effective all values, with the defaults that depend on other settings or on the machine resolved
     * @param given the text of each live setting that is set explicitly, by key
     */
    public record Live(SettingValues effective, SortedMap<String, String> given) {}

    /** @param givenTreeBytes {@code quorate.treeBytesLimit} if it is set, which then holds at every feature level */
    public record Memory(MemoryBudget budget, @Nullable Long givenTreeBytes) {
        public long treeBytes(int featureLevel) {
            return givenTreeBytes == null ? budget.treeBytes(featureLevel) : givenTreeBytes;
        }
    }

    /** Returns the value at start-up. {@link LiveSettings} has the current value of a live setting. */
    public <T> T get(Setting<T> setting) {
        return live.effective().get(setting);
    }

    public boolean has(Imitation imitation) {
        return imitations.contains(imitation);
    }

    /** Describes the settings that an administrator looks for first, for the start-up log line. Has no secrets. */
    public String summary() {
        var admin = ports.admin();
        var peer = peers.listen();
        var members = servers.isEmpty()
                ? List.of(identity.id())
                : servers.stream().map(ServerLine::id).toList();
        return "members=" + MemberIds.numbers(members)
                + ", clientAddress=" + clientAddress()
                + ", peerPort=" + (peer == null ? "none" : peer.getPort())
                + ", adminPort=" + (admin == null ? "none" : admin.getPort())
                + ", dataDir=" + get(Settings.DATA_DIR) + ", dataLogDir=" + get(Settings.DATA_LOG_DIR)
                + ", maxHeapMiB=" + (memory.budget().heapBytes() >> 20)
                + ", sessionTimeoutMs=" + get(Settings.MIN_SESSION_TIMEOUT_MS)
                + ".." + get(Settings.MAX_SESSION_TIMEOUT_MS)
                + ", peerTimeoutMs=" + get(Settings.PEER_TIMEOUT_MS)
                + ", noQuorumLimitMs=" + (noQuorumLimitIsSet ? get(Settings.NO_QUORUM_LIMIT_MS) : "unset");
    }

    /** Returns the {@code host:port} at which clients reach this member. */
    public String clientAddress() {
        return ServerLine.address(ports.advertisedHost(), ports.client().getPort());
    }

    /**
     * Returns the lines of the four-letter word {@code conf}, in ZooKeeper's order.
     *
     * @param current the values now in effect
     * @param clientPort the current client port, which a reconfig can change
     * @param secureClientPort 0 if there is none
     */
    public Map<String, String> conf(SettingValues current, int clientPort, int secureClientPort) {
        var lines = new LinkedHashMap<String, String>();
        lines.put(Settings.CLIENT_PORT.key(), Integer.toString(clientPort));
        lines.put(Settings.SECURE_CLIENT_PORT.key(), Integer.toString(secureClientPort == 0 ? -1 : secureClientPort));
        for (var setting : Settings.all(Setting.Trait.IN_CONF)) {
            lines.putIfAbsent(setting.key(), String.valueOf(current.get(setting)));
        }
        lines.put("serverId", Integer.toString(MemberIds.number(identity.id())));
        return lines;
    }

    /**
     * Reads and validates a configuration.
     *
     * @param file a zoo.cfg
     * @param environment the environment of the process, of which the {@code QUORATE_*} variables and the {@link ScriptFlags} are read
     * @param bind the listen address for every port, which overrides the file; null to use the file
     * @throws ConfigException listing all problems, if the configuration is invalid
     */
    public static Config load(Path file, Map<String, String> environment, @Nullable String bind)
            throws ConfigException {
        return load(file, environment, bind, new Properties());
    }

    /**
     * Like {@link #load(Path, Map, String)}, and also takes settings from system properties, as ZooKeeper does.
     *
     * @param flags the system properties, of which those that ZooKeeper reads are settings
     * @throws ConfigException listing all problems, if the configuration is invalid
     */
    public static Config load(Path file, Map<String, String> environment, @Nullable String bind, Properties flags)
            throws ConfigException {
        var scripts = new ScriptFlags(environment);
        var lines = new ConfigFile(file, scripts.below(flags));
        var directory = environment.getOrDefault("ZOOCFGDIR", "");
        scripts.check(lines, directory.isEmpty() ? file.resolveSibling("") : Path.of(directory), flags);
        return new ConfigReader(lines, environment, bind).read();
    }

    /**
     * Returns the configuration of {@code --dev}: one member that listens only on the loopback address.
     *
     * @param flags the system properties, which may set any key
     */
    public static Config forDevelopment(Map<String, String> environment, Properties flags) throws ConfigException {
        var scripts = new ScriptFlags(environment);
        var lines = new ConfigFile(Map.of(), null, scripts.below(flags));
        scripts.check(lines);
        if (!lines.has(Settings.DATA_DIR)) {
            var home = environment.getOrDefault("HOME", flags.getProperty("user.home", ""));
            var given = environment.getOrDefault("XDG_DATA_HOME", "");
            var parent = given.isEmpty() ? Path.of(home, ".local", "share") : Path.of(given);
            lines.set(
                    Settings.DATA_DIR.key(),
                    parent.resolve("quorate/dev").toAbsolutePath().toString());
        }
        if (!lines.has(Settings.CLIENT_PORT)) {
            lines.set(Settings.CLIENT_PORT.key(), "2181");
        }
        return new ConfigReader(lines, environment, "127.0.0.1").read();
    }

    /**
     * Returns the configuration of {@code --throwaway}. It has no fixed port unless a flag sets one, so that several
     * members can run at once.
     */
    public static Config forThrowaway(Path temporaryDir, Map<String, String> environment, Properties flags)
            throws ConfigException {
        var scripts = new ScriptFlags(environment);
        var lines = new ConfigFile(Map.of(), null, scripts.below(flags));
        scripts.check(lines);
        if (lines.has(Settings.DATA_DIR) || lines.has(Settings.DATA_LOG_DIR)) {
            lines.problem("--throwaway keeps no data: remove dataDir and dataLogDir, or use --dev");
        }
        if (!Files.isDirectory(temporaryDir) || !Files.isWritable(temporaryDir)) {
            lines.problem(temporaryDir + " is not a writable directory: choose another with TMPDIR");
        }
        // This directory is never created.
        lines.set(
                Settings.DATA_DIR.key(),
                temporaryDir.resolve("quorate-throwaway").toString());
        if (!lines.has(Settings.CLIENT_PORT)) {
            lines.set(Settings.CLIENT_PORT.key(), "0");
        }
        if (!lines.has(Settings.ADMIN_PORT)) {
            lines.set(Settings.ADMIN_ENABLED.key(), "false");
        }
        return new ConfigReader(lines, environment, "127.0.0.1").read();
    }

    /** Returns the schemes in one of which every client needs an identity. It is empty if a login is optional. */
    public List<String> requiredSchemes() {
        if (get(Settings.REQUIRE_SASL)) {
            return List.of("sasl");
        } else if (tls.authenticatesClients()) {
            return List.of("x509");
        }
        return get(Settings.ENFORCE_AUTH)
                ? get(Settings.ENFORCED_SCHEMES).stream().sorted().toList()
                : List.of();
    }
}
