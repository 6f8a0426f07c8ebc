package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quorate.crds.Ensemble;
import dev.quorate.localcluster.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a partial or empty {@code spec.podTemplate} keeps the operator's defaults, and that an Ensemble without a
 * spec gets the default image. The outcome depends on a real kubelet and a real API server.
 */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class PodTemplateScenarioTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @Test
    void partialAndEmptyTemplatesKeepTheDefaults(@TempDir Path folder) throws IOException {
        try (Cluster cluster = Clusters.open(folder)) {
            assumeFalse(cluster.spareNodes().isEmpty(), "skipped: the nodes are not the test's own");
            cluster.startOperator();
            String node = cluster.spareNodes().getFirst();
            KubernetesNodes.running().makeRootFolder(node, "/var/lib/fresh-disk");
            apply(cluster, manifest(cluster, "run-as-non-root.yaml").replace("node2", node));
            apply(cluster, manifest(cluster, "security-context-with-group.yaml"));
            String emptyTemplate = manifest(cluster, "empty-pod-template.yaml");
            apply(cluster, emptyTemplate.replace("  podTemplate: {}\n", ""));
            List.of("scv", "scg", "zk").forEach(name -> awaitReady(cluster, name));

            List<String> before = podUids(cluster, "zk");
            apply(cluster, emptyTemplate);
            assertThat(ensemble(cluster, "zk").getSpec().podTemplate()).isNotNull();
            awaitReady(cluster, "zk");
            assertThat(podUids(cluster, "zk")).hasSize(3).isEqualTo(before);

            apply(cluster, "apiVersion: quorate.dev/v1alpha1\nkind: Ensemble\nmetadata: {name: smallest}\n");
            await().atMost(LIMIT).until(() -> podUids(cluster, "smallest").size() == 3);
            assertThat(cluster.pods("smallest"))
                    .extracting(pod -> pod.getSpec().getContainers().getFirst().getImage())
                    .containsOnly(cluster.image());
        }
    }

    private static void apply(Cluster cluster, String manifests) {
        for (String manifest : manifests.split("(?m)^---\n", -1)) {
            cluster.client()
                    .resource(manifest)
                    .inNamespace(cluster.namespace())
                    .fieldManager("scenario")
                    .serverSideApply();
        }
    }

    private static void awaitReady(Cluster cluster, String name) {
        await(name).atMost(LIMIT).untilAsserted(() -> {
            Ensemble ensemble = ensemble(cluster, name);
            assertThat(ensemble.getStatus().observedGeneration())
                    .isEqualTo(ensemble.getMetadata().getGeneration());
            assertThat(ensemble.getStatus().conditions())
                    .anyMatch(condition -> condition.reason().equals("AllMembersServe"));
        });
    }

    private static Ensemble ensemble(Cluster cluster, String name) {
        return cluster.ensemble(name).require();
    }

    private static List<String> podUids(Cluster cluster, String name) {
        return cluster.pods(name).stream()
                .map(pod -> pod.getMetadata().getUid())
                .toList();
    }

    private static String manifest(Cluster cluster, String name) throws IOException {
        try (var in = Objects.requireNonNull(PodTemplateScenarioTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceFirst("image: .*", "image: " + cluster.image());
        }
    }
}
