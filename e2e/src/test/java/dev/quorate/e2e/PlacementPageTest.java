package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.pod.AntiAffinity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives the Pods of the manual's placement examples to a real scheduler. Each of the zones a, b and c has three Nodes
 * without a kubelet, of which the third is dedicated.
 */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlacementPageTest {
    private static final String PAGE = "operate/placement.md";
    private static final String PENDING = "Unschedulable";
    private static final ResourceNames NAMES = new ResourceNames("default", "zk");

    private final OneNode cluster;

    PlacementPageTest(@TempDir Path folder) throws Exception {
        cluster = new OneNode(folder);
    }

    @BeforeAll
    void createNodes() throws Exception {
        cluster.apply("--server-side", Ensemble.definitionYaml());
        cluster.run("""
                kubectl wait --for=condition=Established crd/ensembles.quorate.dev
                kubectl create serviceaccount zk-members
                for node in {a,b,c}{1,2,3}; do echo "
                ---
                apiVersion: v1
                kind: Node
                metadata:
                  name: $node
                  labels: {stand-in: 'true', kubernetes.io/hostname: $node, topology.kubernetes.io/zone: ${node:0:1}}
                status: {capacity: {cpu: 8, memory: 32Gi, pods: 10}}"
                done | kubectl create -f -""");
        cluster.run(
                ManualPage.blocks(PAGE, "Dedicated nodes", "sh").getFirst().replace("NODE1 NODE2 NODE3", "a3 b3 c3"));
    }

    @AfterEach
    void deletePods() throws Exception {
        cluster.run("kubectl delete pods --all --force");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void eachMemberNeedsItsOwnZone() throws Exception {
        List<String> nodes = schedule("Three zones", 4);
        assertThat(zones(nodes.subList(0, 3))).containsExactly('a', 'b', 'c');
        assertThat(nodes).endsWith(PENDING);
    }

    @Test
    void membersOnSeparateNodesAlsoSpreadOverTheZones() throws Exception {
        List<String> nodes = schedule("Separate nodes", 7);
        assertThat(zones(nodes.subList(0, 3))).containsExactly('a', 'b', 'c');
        assertThat(nodes).containsExactlyInAnyOrder("a1", "a2", "b1", "b2", "c1", "c2", PENDING);
    }

    @Test
    void membersRunOnlyOnTheDedicatedNodes() throws Exception {
        assertThat(schedule("Dedicated nodes", 4)).containsExactlyInAnyOrder("a3", "b3", "c3", PENDING);
    }

    @Test
    void productionExampleGrowsToFiveMembersInThreeZones() throws Exception {
        var example = Serialization.unmarshal(
                Files.readString(Path.of("../docs/examples/production.yaml")).split("\n---\n", -1)[0], Ensemble.class);
        String affinity = Serialization.asJson(
                Objects.requireNonNull(example.getSpec().podTemplate()).affinity());
        List<String> nodes = scheduleSpec("spec: {podTemplate: {affinity: " + affinity + "}}", 5);
        assertThat(nodes).doesNotHaveDuplicates().doesNotContain(PENDING);
        assertThat(zones(nodes.subList(0, 3))).containsExactly('a', 'b', 'c');
    }

    private static List<Character> zones(List<String> nodes) {
        return nodes.stream().map(node -> node.charAt(0)).sorted().toList();
    }

    /** Returns the node of each member, or {@link #PENDING}. */
    private List<String> schedule(String heading, int members) throws Exception {
        return scheduleSpec(ManualPage.blocks(PAGE, heading, "yaml").getFirst(), members);
    }

    private List<String> scheduleSpec(String yaml, int members) throws Exception {
        String admitted = cluster.apply(
                "--dry-run=server -o yaml",
                "apiVersion: quorate.dev/v1alpha1\nkind: Ensemble\nmetadata: {name: zk}\n" + yaml);
        var spec = Serialization.unmarshal(admitted, Ensemble.class).getSpec().toBuilder()
                .image("none")
                .build();
        var desired = new DesiredState(
                NAMES, new Owner("zk", "uid"), spec, new ClusterIdentity("c", List.of(1)), List.of(1), List.of(), true);
        var nodes = new ArrayList<String>();
        for (int id = 1; id <= members; id++) {
            cluster.apply("", Serialization.asYaml(forStandInNodes(desired.pod(id, "pvc", true, List.of()))));
            String outcome = "kubectl get pod " + NAMES.pod(id)
                    + " -o 'jsonpath={.spec.nodeName}{.status.conditions[?(@.type==\"PodScheduled\")].reason}'";
            nodes.add(await().atMost(Duration.ofMinutes(1)).until(() -> cluster.run(outcome), text -> !text.isEmpty()));
        }
        return nodes;
    }

    private static Pod forStandInNodes(Pod member) {
        Pod pod = AntiAffinity.exempting(member, NAMES, List.of());
        pod.getMetadata().setOwnerReferences(List.of());
        pod.getSpec().setVolumes(List.of());
        pod.getSpec().getContainers().getFirst().setVolumeMounts(List.of());
        pod.getSpec().getNodeSelector().put("stand-in", "true");
        for (String taint : List.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable")) {
            pod.getSpec().getTolerations().add(new Toleration(null, taint, "Exists", null, null));
        }
        return pod;
    }
}
