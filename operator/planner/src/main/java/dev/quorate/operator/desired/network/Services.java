package dev.quorate.operator.desired.network;

import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import java.util.Map;
import java.util.TreeMap;

/** Builds the ensemble's Services and the ServiceAccount of its members. */
public final class Services {
    private Services() {}

    /**
     * The headless Service. It includes members that are not Ready, because they must find each other to become Ready.
     */
    public static Service members(ResourceNames names, Owner owner) {
        return new ServiceBuilder()
                .withMetadata(metadata(names, owner, names.members()))
                .withNewSpec()
                .withClusterIP("None")
                .withPublishNotReadyAddresses(true)
                .withSelector(Labels.selector(names))
                .withPorts(
                        opaquePort("client", ServerConfig.CLIENT_PORT),
                        opaquePort("peer", ServerConfig.PEER_PORT),
                        port("admin", ServerConfig.ADMIN_PORT))
                .endSpec()
                .build();
    }

    public static Service client(ResourceNames names, Owner owner) {
        return new ServiceBuilder()
                .withMetadata(metadata(names, owner, names.client()))
                .withNewSpec()
                .withSelector(Labels.selector(names))
                .withPorts(opaquePort("client", ServerConfig.CLIENT_PORT))
                .endSpec()
                .build();
    }

    /** The Service that selects the Ready Pod with the leader label. The label can lag, so this is only a hint. */
    public static Service leader(ResourceNames names, Owner owner) {
        Map<String, String> selector = new TreeMap<>(Labels.selector(names));
        selector.put(Labels.ROLE, Labels.LEADER);
        return new ServiceBuilder()
                .withMetadata(metadata(names, owner, names.leader()))
                .withNewSpec()
                .withSelector(selector)
                .withPorts(opaquePort("client", ServerConfig.CLIENT_PORT))
                .endSpec()
                .build();
    }

    /** The Service for scraping, including members that are not Ready. No other Service has a port named metrics. */
    public static Service metrics(ResourceNames names, Owner owner) {
        ServicePort port = new ServicePortBuilder(port("admin", ServerConfig.ADMIN_PORT))
                .withName("metrics")
                .build();
        return new ServiceBuilder()
                .withMetadata(metadata(names, owner, names.metrics()))
                .withNewSpec()
                .withClusterIP("None")
                .withPublishNotReadyAddresses(true)
                .withSelector(Labels.selector(names))
                .withPorts(port)
                .endSpec()
                .build();
    }

    /** The ServiceAccount mounts no token, because members never call the API server. */
    public static ServiceAccount serviceAccount(ResourceNames names, Owner owner) {
        return new ServiceAccountBuilder()
                .withMetadata(owner.metadata(names, names.serviceAccount()))
                .withAutomountServiceAccountToken(false)
                .build();
    }

    /**
     * Kubernetes copies the label to the Service's EndpointSlices. Velero would restore those with the original's
     * addresses, and a client that connects before Kubernetes corrects them stays with the original.
     */
    private static ObjectMeta metadata(ResourceNames names, Owner owner, String name) {
        return owner.metadata(names, name)
                .edit()
                .addToLabels(Labels.NOT_IN_BACKUPS, "true")
                .build();
    }

    /** Tells a service mesh to forward the bytes without trying to detect their protocol. */
    private static ServicePort opaquePort(String name, int port) {
        return new ServicePortBuilder(port(name, port)).withAppProtocol("tcp").build();
    }

    private static ServicePort port(String name, int port) {
        return new ServicePortBuilder()
                .withName(name)
                .withPort(port)
                .withTargetPort(new IntOrString(name))
                .withProtocol("TCP")
                .build();
    }
}
