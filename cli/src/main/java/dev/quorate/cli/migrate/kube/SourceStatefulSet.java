package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.Quorums;
import dev.quorate.cli.migrate.live.SourceServer;
import io.fabric8.kubernetes.api.model.IntOrString;
import java.util.List;
import java.util.Map;

/**
 * The ZooKeeper ensemble that a StatefulSet runs.
 *
 * @param headlessService the Service under which the Pods have their DNS names
 * @param container the container that runs ZooKeeper
 * @param securePort the container's client port with TLS, or 0
 * @param namedPorts the TCP ports that the containers declare by name
 * @param settings the keys of zoo.cfg that a migration depends on; none is secret
 */
record SourceStatefulSet(
        String name,
        String headlessService,
        String container,
        List<SourceServer> servers,
        int clientPort,
        int securePort,
        Map<String, Integer> namedPorts,
        Map<String, String> settings) {

    List<ZooKeeperPod> pods() {
        return servers.stream().map(ZooKeeperPod::new).toList();
    }

    Quorums quorums() {
        return Quorums.of(servers, settings);
    }

    List<Integer> clientPorts() {
        return securePort == 0 ? List.of(clientPort) : List.of(clientPort, securePort);
    }

    /** Returns the number of a port that is given by name or by number, or 0 for an unknown name. */
    int resolve(IntOrString port) {
        return port.getIntVal() != null ? port.getIntVal() : namedPorts.getOrDefault(port.getStrVal(), 0);
    }

    boolean usesQuorumTls() {
        return "true".equals(settings.get("sslQuorum"));
    }

    boolean requiresQuorumSasl() {
        return "true".equals(settings.get("quorum.auth.serverRequireSasl"));
    }
}
