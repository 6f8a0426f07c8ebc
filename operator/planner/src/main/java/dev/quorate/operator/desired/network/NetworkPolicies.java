package dev.quorate.operator.desired.network;

import dev.quorate.crds.NetworkPolicySpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRuleBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeerBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the NetworkPolicies that restrict ingress to the members: that of {@code spec.networkPolicy}, and the default
 * one. Egress is not limited.
 */
public final class NetworkPolicies {
    private static final String NAMESPACE_NAME = "kubernetes.io/metadata.name";

    private static final int MAX_PORT = 65_535;

    private NetworkPolicies() {}

    /**
     * @param tenants null if the ensemble allows none
     * @param operatorNamespace the namespace in which the operator's Pods run
     */
    public static NetworkPolicy policy(
            ResourceNames names,
            Owner owner,
            NetworkPolicySpec spec,
            @Nullable TenantsSpec tenants,
            String operatorNamespace) {
        NetworkPolicyPeer members = pods(Labels.selector(names));
        NetworkPolicyPeer backups = pods(Map.of(Labels.COMPONENT, "backup"));
        NetworkPolicyPeer operator = new NetworkPolicyPeerBuilder(pods(Map.of(Labels.COMPONENT, "operator")))
                .withNewNamespaceSelector()
                .addToMatchLabels(NAMESPACE_NAME, operatorNamespace)
                .endNamespaceSelector()
                .build();
        return new NetworkPolicyBuilder()
                .withMetadata(owner.metadata(names, names.networkPolicy()))
                .withNewSpec()
                .withPodSelector(members.getPodSelector())
                .withPolicyTypes("Ingress")
                .withIngress(
                        rule(ServerConfig.PEER_PORT, List.of(), members),
                        rule(ServerConfig.CLIENT_PORT, clients(spec, tenants), members),
                        rule(
                                ServerConfig.ADMIN_PORT,
                                Objects.requireNonNullElse(spec.admin(), List.of()),
                                members,
                                operator,
                                backups))
                .endSpec()
                .build();
    }

    /**
     * Returns the policy that restricts only the client and peer ports, so that scrapers and sidecars keep working.
     *
     * @param namespaces those that it admits besides the ensemble's own and the tenants'
     */
    public static NetworkPolicy defaultPolicy(
            ResourceNames names, Owner owner, List<String> namespaces, @Nullable TenantsSpec tenants) {
        NetworkPolicyPeer members = pods(Labels.selector(names));
        List<NetworkPolicyPeer> listed = namespaces.isEmpty() ? List.of() : List.of(namespaces(namespaces));
        return new NetworkPolicyBuilder()
                .withMetadata(owner.metadata(names, names.defaultNetworkPolicy()))
                .withNewSpec()
                .withPodSelector(members.getPodSelector())
                .withPolicyTypes("Ingress")
                .withIngress(
                        rule(ServerConfig.PEER_PORT, List.of(), members),
                        rule(
                                ServerConfig.CLIENT_PORT,
                                clients(new NetworkPolicySpec(listed, null), tenants),
                                pods(Map.of())),
                        // The admin port has a rule of its own, because some network plugins support no range.
                        open(new NetworkPolicyPort(null, new IntOrString(ServerConfig.ADMIN_PORT), "TCP")),
                        open(
                                range(1, ServerConfig.CLIENT_PORT - 1),
                                range(ServerConfig.CLIENT_PORT + 1, ServerConfig.PEER_PORT - 1),
                                range(ServerConfig.PEER_PORT + 1, MAX_PORT),
                                new NetworkPolicyPort(null, null, "UDP")))
                .endSpec()
                .build();
    }

    private static NetworkPolicyIngressRule open(NetworkPolicyPort... ports) {
        return new NetworkPolicyIngressRuleBuilder().withPorts(ports).build();
    }

    private static NetworkPolicyPort range(int first, int last) {
        return new NetworkPolicyPort(last, new IntOrString(first), "TCP");
    }

    private static NetworkPolicyPeer namespaces(List<String> names) {
        return new NetworkPolicyPeerBuilder()
                .withNewNamespaceSelector()
                .addNewMatchExpression()
                .withKey(NAMESPACE_NAME)
                .withOperator("In")
                .withValues(names)
                .endMatchExpression()
                .endNamespaceSelector()
                .build();
    }

    private static List<NetworkPolicyPeer> clients(NetworkPolicySpec spec, @Nullable TenantsSpec tenants) {
        var clients = new ArrayList<NetworkPolicyPeer>(Objects.requireNonNullElse(spec.clients(), List.of()));
        if (tenants != null && !tenants.namespaces().isEmpty()) {
            clients.add(namespaces(tenants.namespaces()));
        }
        if (tenants != null && tenants.namespaceSelector() != null) {
            clients.add(new NetworkPolicyPeer(null, tenants.namespaceSelector(), null));
        }
        return clients;
    }

    /** A rule without sources would allow all of them, so every rule names at least the members. */
    private static NetworkPolicyIngressRule rule(int port, List<NetworkPolicyPeer> listed, NetworkPolicyPeer... own) {
        var sources = new ArrayList<>(List.of(own));
        sources.addAll(listed);
        return new NetworkPolicyIngressRuleBuilder()
                .withFrom(sources)
                .addNewPort()
                .withProtocol("TCP")
                .withPort(new IntOrString(port))
                .endPort()
                .build();
    }

    private static NetworkPolicyPeer pods(Map<String, String> labels) {
        return new NetworkPolicyPeerBuilder()
                .withNewPodSelector()
                .withMatchLabels(labels)
                .endPodSelector()
                .build();
    }
}
