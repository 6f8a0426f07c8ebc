package dev.quorate.cli.migrate.kube;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.meta.Selectors;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeerBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Builds the NetworkPolicies that let the migration Job reach ZooKeeper and the members, and let ZooKeeper's clients
 * reach the members. A policy also isolates the Pods that it selects, so one is built only for Pods that are isolated
 * already.
 *
 * @param existing the policies in the namespace, without the Ensemble's default policy
 * @param sourceLabels the labels of ZooKeeper's Pods
 * @param memberLabels the labels of the members' Pods
 */
record MigrationPolicies(
        MigrationNames names,
        SourceStatefulSet source,
        List<NetworkPolicy> existing,
        Map<String, String> sourceLabels,
        Map<String, String> memberLabels) {
    private static final String INGRESS = "Ingress";
    private static final String EGRESS = "Egress";

    /** Returns the policies that are deleted with the bridge. */
    List<NetworkPolicy> forBridge() {
        var policies = new ArrayList<NetworkPolicy>();
        List<NetworkPolicyPeer> bridge = List.of(pods(names.bridgeLabels()));
        if (isolates(sourceLabels, INGRESS)) {
            var ports = new TreeSet<>(Set.of(source.clientPort()));
            source.servers().forEach(server -> ports.addAll(List.of(server.quorumPort(), server.electionPort())));
            LabelSelector servers = new LabelSelectorBuilder()
                    .addNewMatchExpression()
                    .withKey(ZooKeeperPod.NAME_LABEL)
                    .withOperator("In")
                    .withValues(source.pods().stream().map(ZooKeeperPod::name).toList())
                    .endMatchExpression()
                    .build();
            policies.add(ingress(names.bridge() + "-source", servers, bridge, ports));
        }
        if (isolates(memberLabels, INGRESS)) {
            policies.add(ingress(
                    names.bridge() + "-admin",
                    Selectors.of(names.memberLabels()),
                    bridge,
                    List.of(EnsembleNames.CLIENT_PORT, EnsembleNames.ADMIN_PORT)));
        }
        if (isolates(names.bridgeLabels(), EGRESS)) {
            // No selector can name the API server.
            policies.add(egress(
                    names.bridge() + "-egress", Selectors.of(names.bridgeLabels()), new NetworkPolicyEgressRule()));
        }
        policies.forEach(policy -> policy.getMetadata().getLabels().putAll(names.bridgeLabels()));
        return policies;
    }

    /** Returns the policies that stay: they allow toward the members what was allowed toward ZooKeeper's client ports. */
    List<NetworkPolicy> forClients() {
        var policies = new ArrayList<NetworkPolicy>();
        String name = names.ensemble() + "-migrated-clients";
        List<NetworkPolicyIngressRule> rules = clientRules();
        if (isolates(memberLabels, INGRESS) && !rules.isEmpty()) {
            List<NetworkPolicyPeer> clients =
                    rules.stream().anyMatch(rule -> rule.getFrom().isEmpty())
                            ? List.of()
                            : rules.stream()
                                    .flatMap(rule -> rule.getFrom().stream())
                                    .distinct()
                                    .toList();
            policies.add(
                    ingress(name, Selectors.of(names.memberLabels()), clients, List.of(EnsembleNames.CLIENT_PORT)));
        }
        for (NetworkPolicy policy : existing) {
            if (hasType(policy, EGRESS) && policy.getSpec().getEgress().stream().anyMatch(this::namesSource)) {
                policies.add(egress(
                        name + "." + policy.getMetadata().getName(),
                        policy.getSpec().getPodSelector(),
                        new NetworkPolicyEgressRule(
                                ports(List.of(EnsembleNames.CLIENT_PORT)), List.of(pods(names.memberLabels())))));
            }
        }
        return policies;
    }

    /** Returns whether the members accept clients that ZooKeeper's policies lock out. */
    boolean membersAreMoreOpen() {
        return !isolates(memberLabels, INGRESS)
                && clientRules().stream().noneMatch(rule -> rule.getFrom().isEmpty());
    }

    /** Returns whether ZooKeeper admits clients from outside its namespace, and {@link #forClients} does not. */
    boolean needsOpenMembers() {
        return !isolates(memberLabels, INGRESS)
                && clientRules().stream()
                        .anyMatch(rule -> rule.getFrom().isEmpty()
                                || rule.getFrom().stream()
                                        .anyMatch(peer ->
                                                peer.getNamespaceSelector() != null || peer.getIpBlock() != null));
    }

    /** Returns the rules that admit clients to ZooKeeper. A rule without sources admits all. */
    private List<NetworkPolicyIngressRule> clientRules() {
        if (!isolates(sourceLabels, INGRESS)) {
            return List.of(new NetworkPolicyIngressRule());
        }
        return selecting(sourceLabels, INGRESS)
                .flatMap(policy -> policy.getSpec().getIngress().stream())
                .filter(rule -> coversClientPort(rule.getPorts()))
                .toList();
    }

    private boolean namesSource(NetworkPolicyEgressRule rule) {
        // A rule without destinations covers the members too, unless it names a port that they do not have.
        boolean anywhere = rule.getTo().isEmpty() && !covers(rule.getPorts(), EnsembleNames.CLIENT_PORT);
        return coversClientPort(rule.getPorts())
                && (anywhere
                        || rule.getTo().stream()
                                .anyMatch(peer -> peer.getIpBlock() == null
                                        && Selectors.matches(
                                                peer.getNamespaceSelector(),
                                                Map.of("kubernetes.io/metadata.name", names.namespace()))
                                        && Selectors.matches(peer.getPodSelector(), sourceLabels)));
    }

    private boolean coversClientPort(List<NetworkPolicyPort> ports) {
        return source.clientPorts().stream().anyMatch(number -> covers(ports, number));
    }

    private boolean covers(List<NetworkPolicyPort> ports, int number) {
        return ports.isEmpty()
                || ports.stream()
                        .filter(port ->
                                port.getProtocol() == null || port.getProtocol().equals("TCP"))
                        .anyMatch(port -> {
                            if (port.getPort() == null) {
                                return true;
                            }
                            int first = source.resolve(port.getPort());
                            return first <= number && number <= Objects.requireNonNullElse(port.getEndPort(), first);
                        });
    }

    private boolean isolates(Map<String, String> labels, String type) {
        return selecting(labels, type).findAny().isPresent();
    }

    private Stream<NetworkPolicy> selecting(Map<String, String> labels, String type) {
        return existing.stream()
                .filter(policy -> hasType(policy, type)
                        && Selectors.matches(policy.getSpec().getPodSelector(), labels));
    }

    /** The API server fills in the types. */
    private static boolean hasType(NetworkPolicy policy, String type) {
        return policy.getSpec().getPolicyTypes().contains(type);
    }

    private NetworkPolicy ingress(
            String name, LabelSelector pods, List<NetworkPolicyPeer> from, Collection<Integer> ports) {
        return new NetworkPolicyBuilder()
                .withMetadata(names.metadata(name))
                .withNewSpec()
                .withPodSelector(pods)
                .withPolicyTypes(INGRESS)
                .withIngress(new NetworkPolicyIngressRule(from, ports(ports)))
                .endSpec()
                .build();
    }

    private NetworkPolicy egress(String name, LabelSelector pods, NetworkPolicyEgressRule rule) {
        return new NetworkPolicyBuilder()
                .withMetadata(names.metadata(name))
                .withNewSpec()
                .withPodSelector(pods)
                .withPolicyTypes(EGRESS)
                .withEgress(rule)
                .endSpec()
                .build();
    }

    private static List<NetworkPolicyPort> ports(Collection<Integer> numbers) {
        return numbers.stream()
                .map(number -> new NetworkPolicyPort(null, new IntOrString(number), "TCP"))
                .toList();
    }

    private static NetworkPolicyPeer pods(Map<String, String> labels) {
        return new NetworkPolicyPeerBuilder()
                .withPodSelector(Selectors.of(labels))
                .build();
    }
}
