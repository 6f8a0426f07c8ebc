package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.status.Notice;
import dev.quorate.operator.status.StatusWriter;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who can reach the members, by evaluating all policies as a network plugin without ranges of ports would. */
class NetworkPolicyRulesTest {
    private static final int CLIENT = 2181;
    private static final int PEER = 2888;
    private static final int ADMIN = 8080;
    private static final List<Integer> TUNNELS = List.of(4143, 15008);
    private static final String DENY = "NetworkPolicy/deny";
    private static final String DEFAULT = "NetworkPolicy/zk-default-ingress";

    private record Source(String namespace, Map<String, String> labels) {}

    private static final Source MEMBER = new Source("ns", Labels.common(ClusterModel.NAMES));
    private static final Source OPERATOR = new Source("operators", Map.of(Labels.COMPONENT, "operator"));
    private static final Source JOB = new Source("ns", Map.of(Labels.COMPONENT, "backup", Labels.BACKUP_OF, "zk"));
    private static final Source NEIGHBOR = new Source("ns", Map.of());
    private static final Source SHOP = new Source("shop", Map.of());
    private static final Source OUTSIDER = new Source("other", Map.of());

    private final ClusterModel cluster = new ClusterModel(1, new Owner("zk", "cr"));

    @Test
    void laterPolicyClosesAllPortsAndKeepsTheClients() {
        create(Defaults.ALL);
        annotate("shop");
        assertThat(ports(OUTSIDER)).containsExactly(ADMIN, 4143, 15008);

        denyIngress();

        assertThat(ports(OUTSIDER)).isEmpty();
        assertThat(List.of(NEIGHBOR, SHOP))
                .allSatisfy(client -> assertThat(ports(client)).containsExactly(CLIENT, 4143, 15008));
        assertOperable();
        assertThat(access()).contains("NetworkPolicy deny also selects");

        cluster.objects.remove(DENY);
        cluster.reconcile();
        assertThat(ports(OUTSIDER)).contains(ADMIN);
    }

    @Test
    void policyNamesAnIpv6AddressOnlyIfTheMembersHaveOne() {
        create(Defaults.ALL);
        denyIngress();
        assertThat(blocks()).containsExactly("169.254.7.127/32");

        ((Service) Objects.requireNonNull(cluster.objects.get("Service/zk-members")))
                .getSpec()
                .setIpFamilies(List.of("IPv6"));
        cluster.reconcile();

        assertThat(blocks()).containsExactly("169.254.7.127/32", "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128");
    }

    private Stream<String> blocks() {
        return ((NetworkPolicy) Objects.requireNonNull(cluster.objects.get(DEFAULT)))
                .getSpec().getIngress().stream()
                        .flatMap(rule -> rule.getFrom().stream())
                        .flatMap(peer -> Stream.ofNullable(peer.getIpBlock()))
                        .map(block -> block.getCidr());
    }

    @Test
    void onlyTheStepThatClosesThePortsHasAnEvent() {
        create(Defaults.ALL);
        var status = new ModelStatus(cluster);
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, "shop");
        status.reconcile();

        addDenyPolicy();
        status.reconcile();
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, "shop,search");
        status.reconcile();

        assertThat(status.notices)
                .filteredOn(Notice::warning)
                .singleElement()
                .extracting(Notice::message)
                .asString()
                .contains("NetworkPolicy deny now selects", "Prometheus needs a rule for port 8080 in deny");
    }

    @Test
    void earlierPolicyLeavesOnlyTheNamedClients() {
        denyIngress(Defaults.OTHER_POLICY);
        assertOperable();
        assertThat(List.of(NEIGHBOR, SHOP, OUTSIDER))
                .allSatisfy(other -> assertThat(ports(other)).isEmpty());

        annotate("shop");
        assertThat(ports(SHOP)).contains(CLIENT).containsAll(TUNNELS);
        assertThat(ports(NEIGHBOR)).isEmpty();
        assertThat(access()).contains("clients in the namespace shop.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void namespaceIsAdmittedOnlyWhileTheEarlierPolicyIsAbsent(boolean listsShop) {
        denyIngress(Defaults.OTHER_POLICY);
        if (listsShop) {
            annotate("shop");
        }

        allowIngress();
        assertThat(ports(NEIGHBOR)).contains(CLIENT);
        assertThat(ports(OUTSIDER)).contains(ADMIN).doesNotContain(CLIENT, PEER);

        denyIngress();
        assertThat(ports(NEIGHBOR)).isEmpty();
        assertThat(ports(SHOP).contains(CLIENT)).isEqualTo(listsShop);
        assertOperable();
    }

    @Test
    void annotationStillRemovesThePolicyThatHasOutlastedTheEarlierOne() {
        denyIngress(Defaults.OTHER_POLICY);
        allowIngress();

        annotate("*");
        assertThat(cluster.objects).doesNotContainKey(DEFAULT);

        cluster.annotations.remove(Labels.CLIENT_NAMESPACES);
        cluster.reconcile();
        assertThat(cluster.objects).as("an ensemble without a policy gets none").doesNotContainKey(DEFAULT);
    }

    @Test
    void policyThatMustStayDropsTheNamespaceThatItAdmittedForTheTimeBeing() {
        denyIngress(Defaults.OTHER_POLICY);
        allowIngress();
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, "*");

        denyIngress();

        assertThat(ports(NEIGHBOR)).isEmpty();
        assertOperable();
    }

    @Test
    void namespaceThatAPolicyAdmitsWithoutTheMarkStaysAdmitted() {
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, "shop");
        create(Defaults.OTHER_POLICY);
        // Release 0.10.0 has stored such policies.
        Objects.requireNonNull(cluster.objects.get(DEFAULT))
                .getMetadata()
                .getAnnotations()
                .remove(Labels.TEMPORARY_ADMISSION);
        cluster.reconcile();

        denyIngress();

        assertThat(List.of(NEIGHBOR, SHOP))
                .allSatisfy(client -> assertThat(ports(client)).contains(CLIENT));
        assertThat(ports(OUTSIDER)).isEmpty();
    }

    @Test
    void policyThatMustStayKeepsItsClientsAndOpensNothingElse() {
        create(Defaults.ALL);
        annotate("shop");
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, "*");

        denyIngress();

        assertThat(ports(SHOP)).contains(CLIENT);
        assertThat(ports(OUTSIDER)).isEmpty();
        assertOperable();
    }

    @Test
    void policyOfTheSpecAdmitsItsSourcesToTheTunnels() {
        cluster.spec = SpecChange.set(cluster.spec, "networkPolicy", "{clients: [{podSelector: {}}]}");
        create(Defaults.ALL);

        assertOperable();
        assertThat(ports(NEIGHBOR)).containsExactly(CLIENT, 4143, 15008);
        assertThat(ports(OUTSIDER)).isEmpty();
    }

    @Test
    void silentMembersWithoutOurPolicyPointToTheOtherOne() {
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, "*");
        denyIngress(Defaults.OTHER_POLICY);
        assertThat(cluster.objects).doesNotContainKey(DEFAULT);
        ObservedState seen = cluster.observe();

        var silent = new ObservedState(
                seen.nowMs(),
                seen.ensemble(),
                seen.pvcs(),
                seen.pods(),
                new TreeMap<>(),
                seen.objects(),
                seen.planningInputs());

        assertThat(Diagnosis.of(silent).getFirst().message()).contains("NetworkPolicy deny selects the members");
    }

    private void assertOperable() {
        assertThat(ports(MEMBER)).contains(PEER).containsAll(TUNNELS);
        assertThat(List.of(OPERATOR, JOB))
                .allSatisfy(own -> assertThat(ports(own)).contains(ADMIN).doesNotContain(PEER));
    }

    private void create(Defaults defaults) {
        cluster.newDefaults = defaults;
        cluster.reconcile();
    }

    private void annotate(String namespaces) {
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, namespaces);
        cluster.reconcile();
    }

    private void allowIngress() {
        cluster.objects.remove(DENY);
        cluster.reconcile();
    }

    private void denyIngress(Defaults defaults) {
        cluster.newDefaults = defaults;
        denyIngress();
    }

    private void denyIngress() {
        addDenyPolicy();
        cluster.reconcile();
    }

    private void addDenyPolicy() {
        cluster.objects.put(
                DENY,
                Serialization.unmarshal(
                        "metadata: {name: deny}\nspec: {podSelector: {}, policyTypes: [Ingress]}",
                        NetworkPolicy.class));
    }

    private String access() {
        ObservedState observed = cluster.observe();
        var status =
                StatusWriter.status(observed, Planner.plan(observed), Optional.empty(), null, 1, Instant.EPOCH, null);
        return Objects.requireNonNull(status.access()).clients();
    }

    /** Returns the ports of the members that the source reaches. */
    private List<Integer> ports(Source source) {
        return cluster.objects.values().stream()
                .flatMap(object -> object instanceof NetworkPolicy policy
                        ? policy.getSpec().getIngress().stream()
                        : Stream.empty())
                .filter(rule ->
                        rule.getFrom().isEmpty() || rule.getFrom().stream().anyMatch(peer -> admits(peer, source)))
                .flatMap(rule -> rule.getPorts().stream())
                .filter(port -> port.getPort() != null && port.getEndPort() == null)
                .map(port -> port.getPort().getIntVal())
                .distinct()
                .toList();
    }

    private static boolean admits(NetworkPolicyPeer peer, Source source) {
        return peer.getIpBlock() == null
                && Selectors.matches(peer.getPodSelector(), source.labels())
                && (peer.getNamespaceSelector() == null
                        ? source.namespace().equals("ns")
                        : Selectors.matches(
                                peer.getNamespaceSelector(),
                                Map.of("kubernetes.io/metadata.name", source.namespace())));
    }
}
