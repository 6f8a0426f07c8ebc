package dev.quorate.operator.desired.network;

import dev.quorate.crds.NetworkPolicySpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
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
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the NetworkPolicies that restrict ingress to the members: that of {@code spec.networkPolicy}, and the default
 * one. Egress is not limited.
 */
public final class NetworkPolicies {
    private static final String NAMESPACE_NAME = "kubernetes.io/metadata.name";

    private static final int MAX_PORT = 65_535;

    /** Linkerd's proxy and Istio's ambient mode carry all meshed traffic on these ports. */
    private static final List<Integer> MESH_PORTS = List.of(4143, 15008);

    /** In Istio's ambient mode, the kubelet's probes come from these addresses. */
    private static final NetworkPolicyPeer AMBIENT_PROBES = block("169.254.7.127/32");

    private static final NetworkPolicyPeer AMBIENT_IPV6_PROBES = block("fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128");

    private NetworkPolicies() {}

    /**
     * @param tenants null if the ensemble allows none
     * @param operatorNamespace the namespace in which the operator's Pods run
     * @param ipv6 whether the members have such addresses. A plugin without IPv6 may fail on a policy that names one
     */
    public static NetworkPolicy policy(
            ResourceNames names,
            Owner owner,
            NetworkPolicySpec spec,
            @Nullable TenantsSpec tenants,
            String operatorNamespace,
            boolean ipv6) {
        List<NetworkPolicyPeer> admin = concat(
                List.of(operator(operatorNamespace), pods(Map.of(Labels.COMPONENT, "backup"))),
                Objects.requireNonNullElse(spec.admin(), List.of()));
        return closed(
                names.networkPolicy(),
                names,
                owner,
                concat(Objects.requireNonNullElse(spec.clients(), List.of()), tenants(tenants)),
                admin,
                ipv6);
    }

    /** Returns the default policy for members that no other policy selects. Scrapers and sidecars keep working. */
    public static NetworkPolicy openDefault(ResourceNames names, Owner owner, List<NetworkPolicyPeer> clients) {
        return ingress(
                names.defaultNetworkPolicy(),
                names,
                owner,
                rule(List.of(ServerConfig.PEER_PORT), List.of(members(names))),
                rule(List.of(ServerConfig.CLIENT_PORT), clients),
                // These ports have a rule of their own, because some network plugins support no range.
                rule(concat(List.of(ServerConfig.ADMIN_PORT), MESH_PORTS), List.of()),
                open(
                        range(1, ServerConfig.CLIENT_PORT - 1),
                        range(ServerConfig.CLIENT_PORT + 1, ServerConfig.PEER_PORT - 1),
                        range(ServerConfig.PEER_PORT + 1, MAX_PORT),
                        new NetworkPolicyPort(null, null, "UDP")));
    }

    /** Returns the default policy beside another one. Policies add up, so it opens no port to everyone. */
    public static NetworkPolicy closedDefault(
            ResourceNames names, Owner owner, List<NetworkPolicyPeer> clients, String operatorNamespace, boolean ipv6) {
        NetworkPolicyPeer jobs = pods(Map.of(Labels.COMPONENT, "backup", Labels.BACKUP_OF, names.ensemble()));
        return closed(
                names.defaultNetworkPolicy(), names, owner, clients, List.of(operator(operatorNamespace), jobs), ipv6);
    }

    private static NetworkPolicy closed(
            String name,
            ResourceNames names,
            Owner owner,
            List<NetworkPolicyPeer> clients,
            List<NetworkPolicyPeer> admin,
            boolean ipv6) {
        var probes = ipv6 ? List.of(AMBIENT_PROBES, AMBIENT_IPV6_PROBES) : List.of(AMBIENT_PROBES);
        // A rule without sources would allow all of them, so each names at least the members.
        List<NetworkPolicyPeer> members = List.of(members(names));
        return ingress(
                name,
                names,
                owner,
                rule(List.of(ServerConfig.PEER_PORT), members),
                rule(List.of(ServerConfig.CLIENT_PORT), concat(members, clients)),
                rule(List.of(ServerConfig.ADMIN_PORT), concat(concat(members, admin), probes)),
                rule(MESH_PORTS, concat(concat(members, clients), admin)));
    }

    private static NetworkPolicy ingress(
            String name, ResourceNames names, Owner owner, NetworkPolicyIngressRule... rules) {
        return new NetworkPolicyBuilder()
                .withMetadata(owner.metadata(names, name))
                .withNewSpec()
                .withPodSelector(members(names).getPodSelector())
                .withPolicyTypes("Ingress")
                .withIngress(rules)
                .endSpec()
                .build();
    }

    /** Returns the sources that a policy of the operator admits to the client port. */
    public static List<NetworkPolicyPeer> clientsOf(NetworkPolicy policy) {
        return policy.getSpec().getIngress().stream()
                .filter(rule -> rule.getPorts().equals(List.of(port(ServerConfig.CLIENT_PORT))))
                .flatMap(rule -> rule.getFrom().stream())
                .toList();
    }

    /** Whether the policy opens a port to everyone. */
    public static boolean isOpen(NetworkPolicy policy) {
        return policy.getSpec().getIngress().stream()
                .anyMatch(rule -> rule.getFrom().isEmpty());
    }

    /** Returns the source that stands for all Pods of the Ensemble's namespace. */
    public static NetworkPolicyPeer ownNamespace() {
        return pods(Map.of());
    }

    /** Returns the sources for these namespaces and for those of the tenants. */
    public static List<NetworkPolicyPeer> clients(List<String> namespaces, @Nullable TenantsSpec tenants) {
        return concat(namespaces.isEmpty() ? List.of() : List.of(namespaces(namespaces)), tenants(tenants));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    private static NetworkPolicyPeer block(String cidr) {
        return new NetworkPolicyPeer(new IPBlock(cidr, List.of()), null, null);
    }

    private static NetworkPolicyPeer members(ResourceNames names) {
        return pods(Labels.selector(names));
    }

    private static NetworkPolicyPeer operator(String namespace) {
        return new NetworkPolicyPeerBuilder(pods(Map.of(Labels.COMPONENT, "operator")))
                .withNewNamespaceSelector()
                .addToMatchLabels(NAMESPACE_NAME, namespace)
                .endNamespaceSelector()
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

    private static List<NetworkPolicyPeer> tenants(@Nullable TenantsSpec tenants) {
        var clients = new ArrayList<NetworkPolicyPeer>();
        if (tenants != null && !tenants.namespaces().isEmpty()) {
            clients.add(namespaces(tenants.namespaces()));
        }
        if (tenants != null && tenants.namespaceSelector() != null) {
            clients.add(new NetworkPolicyPeer(null, tenants.namespaceSelector(), null));
        }
        return clients;
    }

    /** A rule without sources allows all of them. */
    private static NetworkPolicyIngressRule rule(List<Integer> ports, List<NetworkPolicyPeer> sources) {
        return new NetworkPolicyIngressRuleBuilder()
                .withFrom(sources)
                .withPorts(ports.stream().map(NetworkPolicies::port).toList())
                .build();
    }

    private static NetworkPolicyPort port(int number) {
        return new NetworkPolicyPort(null, new IntOrString(number), "TCP");
    }

    private static NetworkPolicyPeer pods(Map<String, String> labels) {
        return new NetworkPolicyPeerBuilder()
                .withNewPodSelector()
                .withMatchLabels(new TreeMap<>(labels))
                .endPodSelector()
                .build();
    }
}
