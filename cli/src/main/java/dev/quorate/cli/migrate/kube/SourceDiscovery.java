package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds ZooKeeper's servers in the manifests of a StatefulSet: in a mounted zoo.cfg, in {@code ZOO_SERVERS} as the
 * Bitnami chart sets it, or in the {@code env.sh} that the pravega operator mounts.
 */
final class SourceDiscovery {
    private static final int MIN_VOTERS = 3;
    private static final String SETTINGS = "sslQuorum|skipACL|quorum\\.auth\\.(serverRequireSasl|kerberos\\..+)"
            + "|ssl\\.quorum\\.(protocol|enabledProtocols|ciphersuites|hostnameVerification)";

    /** A {@code server.N} line, or its value with the id after two colons, or with no id. */
    private static final Pattern SERVER =
            Pattern.compile("(?:server\\.(?<id>[^=]*)=)?(?<value>.*?)(?:::(?<lastId>\\d+))?$", Pattern.DOTALL);

    private final StatefulSet statefulSet;
    private final Container container;
    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, String> zooCfg = new TreeMap<>();
    private final Map<String, String> envSh = new HashMap<>();

    /** @param configMaps returns the data of a ConfigMap, which is empty if there is none */
    private SourceDiscovery(StatefulSet statefulSet, Function<String, Map<String, String>> configMaps) {
        this.statefulSet = statefulSet;
        PodSpec pod = statefulSet.getSpec().getTemplate().getSpec();
        this.container = pod.getContainers().stream()
                .filter(each -> each.getName().equals("zookeeper"))
                .findFirst()
                .orElse(pod.getContainers().getFirst());
        container.getEnvFrom().stream()
                .filter(from -> from.getConfigMapRef() != null && from.getPrefix() == null)
                .forEach(from -> environment.putAll(
                        configMaps.apply(from.getConfigMapRef().getName())));
        container.getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
        for (Volume volume : pod.getVolumes()) {
            if (volume.getConfigMap() != null) {
                Map<String, String> files =
                        configMaps.apply(volume.getConfigMap().getName());
                readAssignments(files.getOrDefault("zoo.cfg", ""), zooCfg);
                readAssignments(files.getOrDefault("env.sh", ""), envSh);
            }
        }
    }

    /** @throws CliException if the StatefulSet has another shape, or cannot be moved safely */
    static SourceStatefulSet discover(StatefulSet statefulSet, Function<String, Map<String, String>> configMaps) {
        return new SourceDiscovery(statefulSet, configMaps).describe();
    }

    private static void readAssignments(String file, Map<String, String> into) {
        file.lines()
                .map(line -> line.strip().split("\\s*=\\s*", 2))
                .filter(parts -> parts.length == 2 && !parts[0].startsWith("#"))
                .forEach(parts -> into.put(parts[0], parts[1]));
    }

    private SourceStatefulSet describe() {
        int clientPort =
                number(2181, zooCfg.get("clientPort"), environment.get("ZOO_PORT_NUMBER"), envSh.get("CLIENT_PORT"));
        int securePort = number(
                isOn("ZOO_TLS_CLIENT_ENABLE") ? number(3181, environment.get("ZOO_TLS_PORT_NUMBER")) : 0,
                zooCfg.get("secureClientPort"));
        List<SourceServer> servers = servers(clientPort);
        check(servers);
        var namedPorts = new TreeMap<String, Integer>();
        statefulSet.getSpec().getTemplate().getSpec().getContainers().stream()
                .flatMap(each -> each.getPorts().stream())
                .filter(port -> port.getName() != null
                        && (port.getProtocol() == null || port.getProtocol().equals("TCP")))
                .forEach(port -> namedPorts.put(port.getName(), port.getContainerPort()));
        return new SourceStatefulSet(
                name(),
                statefulSet.getSpec().getServiceName(),
                container.getName(),
                servers,
                servers.getFirst().clientPort(),
                securePort,
                namedPorts,
                settings());
    }

    private Map<String, String> settings() {
        var settings = new TreeMap<>(zooCfg);
        settings.keySet().removeIf(key -> !key.matches(SETTINGS));
        if (isOn("ZOO_TLS_QUORUM_ENABLE")) {
            settings.put("sslQuorum", "true");
        }
        if (isOn("ZOO_ENABLE_QUORUM_AUTH")) {
            settings.put("quorum.auth.serverRequireSasl", "true");
        }
        return settings;
    }

    private List<SourceServer> servers(int clientPort) {
        List<String> lines = zooCfg.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith("server."))
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList();
        String listed = environment.getOrDefault("ZOO_SERVERS", "").strip();
        if (lines.isEmpty() && !listed.isEmpty()) {
            lines = List.of(listed.split("[\\s,]+"));
        }
        if (lines.isEmpty()) {
            return pravegaServers(clientPort);
        }
        var servers = new ArrayList<SourceServer>();
        for (String line : lines) {
            MatchResult parts = SERVER.matcher(line).results().findFirst().orElseThrow();
            int id = number(servers.size() + 1, parts.group("id"), parts.group("lastId"));
            servers.add(SourceServer.parse("server." + id, parts.group("value"), clientPort));
        }
        return servers;
    }

    /** The pravega operator keeps the server list on the servers' disks. Their start script derives it like this. */
    private List<SourceServer> pravegaServers(int clientPort) {
        if (!envSh.containsKey("DOMAIN")) {
            throw refusal(
                    "lists no ZooKeeper servers: expected ZOO_SERVERS, or a ConfigMap volume with server.N lines in"
                            + " zoo.cfg or with the pravega operator's env.sh");
        }
        if (environment.containsKey("SEED_NODE") || environment.containsKey("FQDN_TEMPLATE")) {
            throw refusal("sets SEED_NODE or FQDN_TEMPLATE, so its ensemble may have servers elsewhere");
        }
        return ordinals()
                .mapToObj(ordinal -> new SourceServer(
                        (long) ordinal + number(1, environment.get("OFFSET")),
                        name() + "-" + ordinal + "." + envSh.get("DOMAIN"),
                        number(2888, envSh.get("QUORUM_PORT")),
                        number(3888, envSh.get("LEADER_PORT")),
                        clientPort,
                        true))
                .toList();
    }

    private void check(List<SourceServer> servers) {
        String domain = "." + statefulSet.getSpec().getServiceName() + ".";
        List<String> expected =
                ordinals().mapToObj(ordinal -> name() + "-" + ordinal + domain).toList();
        List<String> hosts = servers.stream().map(SourceServer::host).toList();
        if (hosts.size() != expected.size()
                || !expected.stream()
                        .allMatch(prefix -> hosts.stream().anyMatch(host -> (host + ".").startsWith(prefix)))) {
            throw refusal("has " + Units.count(expected.size(), "replica") + ", but its servers are " + hosts
                    + ": each server must be one of its Pods, under that Pod's DNS name");
        }
        if (servers.stream().filter(SourceServer::voter).count() < MIN_VOTERS) {
            throw refusal("has fewer than " + MIN_VOTERS + " voters, which a live migration needs: scale it up first");
        }
        if (statefulSet.getSpec().getVolumeClaimTemplates().isEmpty()) {
            throw refusal(
                    "has no volumeClaimTemplates, so a stopped server would lose its data and an abort could not bring it back");
        }
    }

    private IntStream ordinals() {
        StatefulSetSpec spec = statefulSet.getSpec();
        int first = spec.getOrdinals() == null
                ? 0
                : Objects.requireNonNullElse(spec.getOrdinals().getStart(), 0);
        return IntStream.range(first, first + spec.getReplicas());
    }

    private boolean isOn(String variable) {
        return environment.getOrDefault(variable, "").matches("(?i)yes|true|1");
    }

    /** Returns the first of the values that is present. */
    private int number(int otherwise, @Nullable String... values) {
        for (String value : values) {
            if (value != null) {
                if (!value.matches("\\d{1,9}")) {
                    throw refusal("has '" + value + "' where a port or a server id belongs");
                }
                return Integer.parseInt(value);
            }
        }
        return otherwise;
    }

    private String name() {
        return statefulSet.getMetadata().getName();
    }

    private CliException refusal(String reason) {
        return new CliException(ExitCode.CONFLICT, "The StatefulSet " + name() + " " + reason);
    }
}
