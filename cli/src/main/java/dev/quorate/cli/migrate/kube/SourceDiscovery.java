package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.Quorums;
import dev.quorate.cli.migrate.live.ServerReport;
import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.tree.model.ServerLine;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Finds the members and the settings of the ZooKeeper in a StatefulSet. What the user gives overrides what the running
 * servers tell, and that overrides the {@link ManifestSettings manifests}.
 */
final class SourceDiscovery {
    private static final int DEFAULT_CLIENT_PORT = 2181;
    private static final int MIN_VOTERS = 3;
    private static final String MEMBERS = "(server|group|weight)\\..*";
    /** The keys that the Job needs. */
    private static final String PLANNED = "(group|weight)\\..*|sslQuorum|skipACL"
            + "|quorum\\.auth\\.(serverRequireSasl|kerberos\\..+)"
            + "|ssl\\.quorum\\.(protocol|enabledProtocols|ciphersuites|hostnameVerification)";

    private final StatefulSet statefulSet;
    private final Container container;
    private final Map<String, String> settings = new TreeMap<>();
    private final SourceStatefulSet source;

    /**
     * @param configMaps returns the data of a ConfigMap, which is empty if there is none
     * @param servers asks the server in a Pod on a port
     * @throws CliException if the StatefulSet has another shape, or cannot be moved safely
     */
    SourceDiscovery(
            StatefulSet statefulSet,
            Function<String, Map<String, String>> configMaps,
            BiFunction<String, Integer, ServerReport> servers,
            Map<String, String> given) {
        this.statefulSet = statefulSet;
        PodSpec pod = statefulSet.getSpec().getTemplate().getSpec();
        container = pod.getContainers().stream()
                .filter(each -> each.getName().equals("zookeeper"))
                .findFirst()
                .or(() -> pod.getContainers().stream()
                        .filter(each -> declaredClientPort(each).isPresent())
                        .findFirst())
                .orElse(pod.getContainers().getFirst());
        override(ManifestSettings.read(pod, container, configMaps));
        override(given);
        int port = clientPort();
        List<ServerReport> reports =
                pods().stream().map(name -> servers.apply(name, port)).toList();
        boolean standalone = reports.stream().anyMatch(ServerReport::standalone);
        override(merge(reports));
        override(given);
        if (standalone) {
            settings.keySet().removeIf(key -> key.matches(MEMBERS));
        }
        source = describe(servers(standalone, port));
    }

    SourceStatefulSet source() {
        return source;
    }

    /** Returns all known settings by their keys in zoo.cfg. Some may be secret. */
    Map<String, String> settings() {
        return settings;
    }

    /** A list of servers replaces the earlier one as a whole, with its groups and weights. */
    private void override(Map<String, String> lines) {
        if (ServerReport.listsServers(lines)) {
            settings.keySet().removeIf(key -> key.matches(MEMBERS));
        }
        settings.putAll(lines);
    }

    /** A server may know itself only by a wildcard address. */
    private static Map<String, String> merge(List<ServerReport> reports) {
        var merged = new TreeMap<String, String>();
        for (ServerReport report : reports) {
            report.settings()
                    .forEach((key, value) -> merged.merge(
                            key,
                            value,
                            (first, next) -> key.startsWith("server.")
                                            && ServerLine.isWildcard(SourceServer.parse(key, first, 0)
                                                    .host())
                                    ? next
                                    : first));
        }
        return merged;
    }

    private int clientPort() {
        int declared = declaredClientPort(container).orElse(DEFAULT_CLIENT_PORT);
        int configured = port("clientPort", declared);
        return listed(configured).stream()
                .findFirst()
                .map(SourceServer::clientPort)
                .orElse(configured);
    }

    private static Optional<Integer> declaredClientPort(Container container) {
        return container.getPorts().stream()
                .filter(port -> "client".equals(port.getName()) || port.getContainerPort() == DEFAULT_CLIENT_PORT)
                .map(ContainerPort::getContainerPort)
                .findFirst();
    }

    private List<SourceServer> listed(int clientPort) {
        var servers = new ArrayList<SourceServer>();
        settings.forEach((key, value) -> {
            if (key.startsWith("server.")) {
                servers.add(SourceServer.parse(key, value, clientPort));
            }
        });
        servers.sort(Comparator.comparingLong(SourceServer::id));
        return servers;
    }

    private List<SourceServer> servers(boolean standalone, int clientPort) {
        List<SourceServer> listed = listed(clientPort);
        if (standalone && pods().size() > 1) {
            throw refusal("has " + pods().size() + " replicas, but its servers are standalone and form no ensemble");
        } else if (pods().size() == 1 && (standalone || listed.size() == 1)) {
            // No peer needs the name of the only server, so its line may have any.
            String host = pods().getFirst() + "." + statefulSet.getSpec().getServiceName();
            SourceServer only =
                    standalone ? new SourceServer(1, host, 2888, 3888, clientPort, true) : listed.getFirst();
            return List.of(new SourceServer(only.id(), host, only.quorumPort(), only.electionPort(), clientPort, true));
        } else if (listed.isEmpty()) {
            throw refusal("lists no ZooKeeper servers, and its Pods do not report them on port " + clientPort
                    + ". Correct the port with --zookeeper-setting clientPort=PORT, or name each server with"
                    + " --zookeeper-setting server.N=HOST:2888:3888");
        }
        check(listed);
        return listed;
    }

    private void check(List<SourceServer> servers) {
        String domain = "." + statefulSet.getSpec().getServiceName() + ".";
        List<String> hosts = servers.stream().map(SourceServer::host).toList();
        if (hosts.size() != pods().size()
                || !pods().stream()
                        .allMatch(pod -> hosts.stream().anyMatch(host -> (host + ".").startsWith(pod + domain)))) {
            throw refusal("has " + Units.count(pods().size(), "replica") + ", but its servers are " + hosts
                    + ": each server must be one of its Pods, under that Pod's DNS name");
        }
        // With an oracle, which no server reports, either of two voters can commit alone.
        if (servers.stream().filter(SourceServer::voter).count() == MIN_VOTERS - 1
                && Quorums.of(servers, settings).equals(Quorums.of(servers, Map.of()))) {
            throw refusal(
                    "has two voters, but a migration needs one or at least " + MIN_VOTERS + ": scale it up first");
        }
    }

    private SourceStatefulSet describe(List<SourceServer> servers) {
        var namedPorts = new TreeMap<String, Integer>();
        statefulSet.getSpec().getTemplate().getSpec().getContainers().stream()
                .flatMap(each -> each.getPorts().stream())
                .filter(port -> port.getName() != null
                        && (port.getProtocol() == null || port.getProtocol().equals("TCP")))
                .forEach(port -> namedPorts.put(port.getName(), port.getContainerPort()));
        var planned = new TreeMap<>(settings);
        planned.keySet().removeIf(key -> !key.matches(PLANNED));
        return new SourceStatefulSet(
                statefulSet.getMetadata().getName(),
                statefulSet.getSpec().getServiceName(),
                container.getName(),
                servers,
                servers.getFirst().clientPort(),
                port("secureClientPort", listedTlsPort()),
                namedPorts,
                planned);
    }

    private int listedTlsPort() {
        return settings.entrySet().stream()
                .filter(line -> line.getKey().startsWith("server."))
                .mapToInt(line -> SourceServer.tlsPort(line.getKey(), line.getValue()))
                .max()
                .orElse(0);
    }

    private List<String> pods() {
        StatefulSetSpec spec = statefulSet.getSpec();
        int first = spec.getOrdinals() == null
                ? 0
                : Objects.requireNonNullElse(spec.getOrdinals().getStart(), 0);
        return IntStream.range(first, first + spec.getReplicas())
                .mapToObj(ordinal -> statefulSet.getMetadata().getName() + "-" + ordinal)
                .toList();
    }

    /** A server reports a port that it does not have as -1. */
    private int port(String key, int otherwise) {
        String value = settings.getOrDefault(key, "-1");
        if (value.equals("-1")) {
            return otherwise;
        } else if (!value.matches("\\d{1,5}") || Integer.parseInt(value) > 65_535) {
            throw refusal("has '" + value + "' where a port belongs");
        }
        return Integer.parseInt(value);
    }

    private CliException refusal(String reason) {
        return new CliException(
                ExitCode.CONFLICT,
                "The StatefulSet " + statefulSet.getMetadata().getName() + " " + reason);
    }
}
