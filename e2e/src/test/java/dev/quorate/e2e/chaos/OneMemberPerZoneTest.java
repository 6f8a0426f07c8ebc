package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Conditions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests member replacement, node failures and status reporting for an Ensemble under load that has required
 * anti-affinity and no spare zone. It needs a real scheduler, real endpoints and nodes that can fail.
 */
@Tag("cluster")
@Tag("timed")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class OneMemberPerZoneTest extends UnderLoadTestBase {
    private static final String NAME = "aa";

    OneMemberPerZoneTest(@TempDir Path folder) {
        super(folder, NAME);
    }

    @BeforeAll
    void start() throws IOException {
        assumeFalse(cluster.spareNodes().isEmpty(), "skipped: the nodes are not the test's own");
        cluster.startOperator();
        client.resource(manifest("replace-under-required-anti-affinity.yaml", cluster.image()))
                .inNamespace(cluster.namespace())
                .create();
        ensemble.start(3, 2);
    }

    @Test
    @Order(1)
    void installRaisesNoWarningAndListsItsMembers() throws Exception {
        assertThat(Clusters.warnings(cluster, NAME)).isEmpty();
        assertThat(kubectlGet(cluster.namespace(), NAME))
                .containsEntry("Members", "3/3")
                .containsEntry("Available", "True");
    }

    @Test
    @Order(2)
    void ensembleInAnUnwatchedNamespaceSaysSo() throws Exception {
        var unwatched = client.resource(manifest("unwatched-namespace.yaml", cluster.image()))
                .inNamespace("default");
        unwatched.create();
        try {
            Ensemble live = client.resources(Ensemble.class)
                    .inNamespace("default")
                    .withName("zk")
                    .require();
            assertThat(live.getStatus().observedGeneration())
                    .as("kstatus reports InProgress while the generations differ")
                    .isNotEqualTo(live.getMetadata().getGeneration());
            assertThat(live.getStatus().conditions().getFirst().message()).contains("watch.namespaces");
            assertThat(kubectlGet("default", "zk"))
                    .containsEntry("Ready", "Unknown")
                    .containsEntry("Reason", "NotPickedUp");
        } finally {
            unwatched.delete();
        }
    }

    @Test
    @Order(3)
    void servingMemberIsReplacedOnRequest() {
        ensemble.quietScenario("a serving member replaced", () -> {
            ensemble.requestReplacement(2);
            awaitReplacementOf("aa-2");
        });
        assertThat(client.persistentVolumeClaims()
                        .inNamespace(cluster.namespace())
                        .withLabel("quorate.dev/removed")
                        .list()
                        .getItems())
                .extracting(pvc -> pvc.getMetadata().getName())
                .containsExactly("data-aa-2");
    }

    @Test
    @Order(4)
    void memberIsReplacedIfItsPodAndThenItsPvcAreDeleted() {
        ensemble.scenario("a Pod and then its PVC deleted", () -> {
            ensemble.pod("aa-1").delete();
            cluster.pvc("data-aa-1").delete();
            awaitReplacementOf("aa-1");
        });
    }

    @Test
    @Order(5)
    void memberOnACutOffNodeLeavesTheServiceBeforeTheNodeIsNotReady() {
        assertWithdrawn("a node cut off", cluster::cutOff, cluster::reconnect);
    }

    @Test
    @Order(6)
    void memberOnAFrozenNodeLeavesTheServiceBeforeTheNodeIsNotReady() {
        assertWithdrawn("a node frozen", cluster::freeze, cluster::thaw);
    }

    @Test
    @Order(7)
    void operatorThatReachesNoMemberLeavesTheServiceAlone() {
        cluster.stopOperator();
        assertThat(endpoints()).hasSize(3);
        var policy = client.resource("""
                        apiVersion: networking.k8s.io/v1
                        kind: NetworkPolicy
                        metadata: {name: no-admin-port}
                        spec:
                          podSelector: {matchLabels: {quorate.dev/ensemble: aa}}
                          ingress: [{ports: [{port: client}, {port: peer}]}]
                        """).inNamespace(cluster.namespace());
        policy.create();
        try {
            cluster.startOperator();
            ensemble.awaitStatus(status -> Conditions.is(status, "Available", Condition.Status.Unknown, "NoContact"));
            await().during(Duration.ofSeconds(3))
                    .atMost(Duration.ofSeconds(30))
                    .failFast(() -> endpoints().size() < 3)
                    .until(() -> endpoints().size() == 3);
        } finally {
            policy.delete();
        }
        ensemble.awaitSettled(3);
    }

    @Test
    @Order(8)
    void memberGetsItsZoneBackFromAMemberThatWaitedForCapacity() {
        List<Integer> voters = ensemble.voters();
        String member = NAME + "-" + voters.getFirst();
        String node = ensemble.pod(member).require().getSpec().getNodeName();
        ensemble.scenario("a member's zone taken", () -> {
            ensemble.change("{\"replicas\":5}");
            await().atMost(LoadedEnsemble.LIMIT).until(() -> ensemble.pods().size() == 5);
            // Otherwise the operator may recreate the Pod before the scheduler retries the pending ones.
            cluster.stopOperator();
            ensemble.pod(member).delete();
            await().atMost(LoadedEnsemble.LIMIT)
                    .until(() -> podsOn(node).size() == 1 && !podsOn(node).contains(member));
            cluster.startOperator();
            await().atMost(LoadedEnsemble.LIMIT)
                    .until(() ->
                            podsOn(node).equals(List.of(member)) && endpoints().contains(member));
            ensemble.scale(3);
        });
        assertThat(ensemble.voters()).isEqualTo(voters);
    }

    private List<String> podsOn(String node) {
        return ensemble.pods().stream()
                .filter(pod -> node.equals(pod.getSpec().getNodeName()))
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private void assertWithdrawn(String what, Consumer<String> fail, Consumer<String> repair) {
        String node = spareNodeWithoutActiveOperator();
        String pod = ensemble.pods().stream()
                .filter(member -> node.equals(member.getSpec().getNodeName()))
                .map(member -> member.getMetadata().getName())
                .findFirst()
                .orElseThrow();
        ensemble.fault(what, () -> {
            fail.accept(node);
            try {
                await().atMost(LoadedEnsemble.LIMIT).until(() -> !endpoints().contains(pod));
                assertThat(ensemble.pod(pod).require().getStatus().getConditions())
                        .as("the operator, not the node controller, withdrew the Pod")
                        .anyMatch(condition -> "MemberUnreachable".equals(condition.getReason()));
                assertThat(endpoints()).hasSize(2);
            } finally {
                repair.accept(node);
            }
            await().atMost(LoadedEnsemble.LIMIT).until(() -> endpoints().size() == 3);
            ensemble.awaitSettled(3);
        });
    }

    private String spareNodeWithoutActiveOperator() {
        String holder = client.leases()
                .inNamespace(cluster.namespace())
                .withName("quorate-operator")
                .require()
                .getSpec()
                .getHolderIdentity();
        String operator = holder.substring(0, holder.lastIndexOf('-'));
        String taken = ensemble.pod(operator).require().getSpec().getNodeName();
        return cluster.spareNodes().stream()
                .filter(node -> !node.equals(taken))
                .findFirst()
                .orElseThrow();
    }

    private void awaitReplacementOf(String pod) {
        ensemble.awaitStatus(status ->
                status.members().stream().noneMatch(member -> member.pod().equals(pod)));
        ensemble.awaitSettled(3);
        assertThat(ensemble.voters()).hasSize(3);
        assertThat(ensemble.pods())
                .extracting(member -> member.getSpec().getNodeName())
                .doesNotHaveDuplicates();
    }

    /** The Pods to which the client Service routes. */
    private List<String> endpoints() {
        return client
                .discovery()
                .v1()
                .endpointSlices()
                .inNamespace(cluster.namespace())
                .withLabel("kubernetes.io/service-name", NAME + "-client")
                .list()
                .getItems()
                .stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> Boolean.TRUE.equals(endpoint.getConditions().getReady()))
                .map(endpoint -> endpoint.getTargetRef().getName())
                .toList();
    }

    /** The cells that kubectl prints for an Ensemble, by column name. */
    private Map<String, String> kubectlGet(String namespace, String name) throws Exception {
        var request = client.getHttpClient()
                .newHttpRequestBuilder()
                .uri(client.getMasterUrl() + "apis/quorate.dev/v1alpha1/namespaces/" + namespace + "/ensembles/" + name)
                .header("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io")
                .build();
        JsonNode table = new ObjectMapper()
                .readTree(client.getHttpClient()
                        .sendAsync(request, String.class)
                        .get(1, TimeUnit.MINUTES)
                        .body());
        var cells = new TreeMap<String, String>();
        for (int i = 0; i < table.path("columnDefinitions").size(); i++) {
            cells.put(
                    table.at("/columnDefinitions/" + i + "/name").asText(),
                    table.at("/rows/0/cells/" + i).asText());
        }
        return cells;
    }

    static String manifest(String name, String image) throws IOException {
        try (var in = Objects.requireNonNull(OneMemberPerZoneTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceFirst("image: .*", "image: " + image);
        }
    }
}
