package dev.quorate.cli.migrate.kube;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.ServiceSpecBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Builds the Services and EndpointSlices that redirect ZooKeeper's DNS names to the Ensemble's members.
 *
 * <p>Each server gets an <i>alias</i> Service, and its DNS name is pointed to the alias's cluster IP while it still
 * runs. The cut-over then changes only selectors, so no client has a stale address. Afterward Kubernetes itself keeps
 * the aliases current. An EndpointSlice may hold a cluster IP here, because only DNS reads those of a headless Service.
 */
record Routes(MigrationNames names, SourceStatefulSet source) {
    static final String MANAGED_BY = "endpointslice.kubernetes.io/managed-by";

    static final String MANAGER = "quorate.dev";

    /** Returns the alias as it is while the old server runs. Its peers use the name too, so it has all ports. */
    Service alias(ZooKeeperPod pod) {
        var ports = new TreeSet<>(source.namedPorts().values());
        ports.addAll(source.clientPorts());
        ports.addAll(List.of(pod.server().quorumPort(), pod.server().electionPort()));
        return new ServiceBuilder()
                .withMetadata(names.metadata(names.alias(pod)))
                .withNewSpec()
                .withSelector(pod.selector())
                .withPublishNotReadyAddresses(true)
                .withPorts(ports.stream()
                        .map(port -> new ServicePortBuilder()
                                .withName("tcp-" + port)
                                .withPort(port)
                                .withProtocol("TCP")
                                .withTargetPort(new IntOrString(port))
                                .build())
                        .toList())
                .endSpec()
                .build();
    }

    /** Returns the ports of a Service that lead to a client port of ZooKeeper. */
    List<ServicePort> clientPorts(ServiceSpec service) {
        return service.getPorts().stream()
                .filter(port -> source.clientPorts()
                        .contains(port.getTargetPort() == null ? port.getPort() : source.resolve(port.getTargetPort())))
                .toList();
    }

    /** Drops the other ports, which would expose the members' peer and admin ports. */
    ServiceSpec toMembers(ServiceSpec original) {
        return new ServiceSpecBuilder()
                .withSelector(names.memberLabels())
                .withPorts(clientPorts(original).stream()
                        .map(port -> new ServicePortBuilder(port)
                                .withTargetPort(new IntOrString(EnsembleNames.CLIENT_PORT))
                                .build())
                        .toList())
                .build();
    }

    /** Selects no Pod. Without any selector, Kubernetes would leave the last addresses in place. */
    ServiceSpec toNoPod(ServiceSpec original) {
        return new ServiceSpecBuilder(original)
                .withSelector(Map.of("quorate.dev/selects-no-pod", "true"))
                .build();
    }

    /**
     * Returns the EndpointSlice that makes {@code hostname.service} resolve to an address. No controller corrects it, so
     * in a restored namespace it would lead to the original permanently.
     */
    EndpointSlice name(String service, ServiceSpec spec, String hostname, String address) {
        return new EndpointSliceBuilder()
                .withNewMetadataLike(names.metadata(names.slice(service, hostname)))
                .addToLabels("kubernetes.io/service-name", service)
                .addToLabels(MANAGED_BY, MANAGER)
                .addToLabels(Labels.NOT_IN_BACKUPS, "true")
                .addToLabels("service.kubernetes.io/headless", "")
                .endMetadata()
                .withAddressType(address.contains(":") ? "IPv6" : "IPv4")
                .addNewEndpoint()
                .withAddresses(address)
                .withHostname(hostname)
                .withNewConditions()
                .withReady(true)
                .endConditions()
                .endEndpoint()
                .withPorts(spec.getPorts().stream()
                        .map(port -> new EndpointPortBuilder()
                                .withName(Objects.requireNonNullElse(port.getName(), ""))
                                .withProtocol(port.getProtocol())
                                .withPort(
                                        port.getTargetPort() == null || source.resolve(port.getTargetPort()) == 0
                                                ? port.getPort()
                                                : source.resolve(port.getTargetPort()))
                                .build())
                        .toList())
                .build();
    }
}
