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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the NetworkPolicy that restricts ingress to the members' peer, client and admin ports. Egress is not limited.
 */
public final class NetworkPolicies {
    private static final String NAMESPACE_NAME = "kubernetes.io/metadata.name";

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

    private static List<NetworkPolicyPeer> clients(NetworkPolicySpec spec, @Nullable TenantsSpec tenants) {
        var clients = new ArrayList<NetworkPolicyPeer>(Objects.requireNonNullElse(spec.clients(), List.of()));
        if (tenants != null && !tenants.namespaces().isEmpty()) {
            clients.add(new NetworkPolicyPeerBuilder()
                    .withNewNamespaceSelector()
                    .addNewMatchExpression()
                    .withKey(NAMESPACE_NAME)
                    .withOperator("In")
                    .withValues(tenants.namespaces())
                    .endMatchExpression()
                    .endNamespaceSelector()
                    .build());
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
