package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.localcluster.LocalCluster;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that one operator keeps Ensembles in several namespaces independent, even if they have the same name, and
 * ignores a namespace that it does not watch.
 */
@Tag("full")
class NamespacesTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void ensemblesInDifferentNamespacesAreIndependent(@TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder)) {
            var client = cluster.client();
            List.of("red", "blue", "unwatched").forEach(namespace -> createNamespace(client, namespace));
            cluster.startOperator("red", "blue");
            create(cluster, "red", "zk");
            create(cluster, "blue", "zk");
            create(cluster, "blue", "zk2");
            create(cluster, "unwatched", "zk");
            awaitReady(client, "red", "zk");
            awaitReady(client, "blue", "zk");
            awaitReady(client, "blue", "zk2");
            assertThat(List.of(
                            clusterId(client, "red", "zk"),
                            clusterId(client, "blue", "zk"),
                            clusterId(client, "blue", "zk2")))
                    .doesNotHaveDuplicates();
            try (var red = connect(client, "red");
                    var blue = connect(client, "blue")) {
                red.create().forPath("/color", "red".getBytes(UTF_8));
                assertThat(blue.checkExists().forPath("/color")).isNull();
                client.resources(Ensemble.class)
                        .inNamespace("blue")
                        .withName("zk")
                        .delete();
                await().atMost(LIMIT)
                        .until(() -> client.pods()
                                        .inNamespace("blue")
                                        .withName("zk-1")
                                        .get()
                                == null);
                assertThat(red.getData().forPath("/color")).isEqualTo("red".getBytes(UTF_8));
            }
            awaitReady(client, "blue", "zk2");
            assertThat(client.pods().inNamespace("unwatched").list().getItems()).isEmpty();
        }
    }

    /** An operator that starts lists each namespace, and one list must not displace another from its caches. */
    @Test
    void newOperatorFindsTheMembersOfEveryNamespace(@TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder)) {
            var client = cluster.client();
            List<String> namespaces = List.of("red", "blue");
            namespaces.forEach(namespace -> createNamespace(client, namespace));
            cluster.startOperator("red", "blue");
            namespaces.forEach(namespace -> create(cluster, namespace, "zk"));
            namespaces.forEach(namespace -> awaitReady(client, namespace, "zk"));
            cluster.stopOperator();
            namespaces.forEach(namespace -> client.resources(Ensemble.class)
                    .inNamespace(namespace)
                    .withName("zk")
                    .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"readyTimeoutSeconds\": 301}}"));

            cluster.startOperator("red", "blue");

            for (String namespace : namespaces) {
                var resource =
                        client.resources(Ensemble.class).inNamespace(namespace).withName("zk");
                Ensemble seen = await().atMost(LIMIT)
                        .until(
                                resource::require,
                                ensemble -> ensemble.getStatus().observedGeneration()
                                        == ensemble.getMetadata().getGeneration());
                assertThat(seen.getStatus().conditions())
                        .noneMatch(condition -> condition.reason().equals("DataLost"));
                awaitReady(client, namespace, "zk");
            }
        }
    }

    private static void createNamespace(KubernetesClient client, String name) {
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .build())
                .create();
    }

    private static void create(LocalCluster cluster, String namespace, String name) {
        var ensemble = Clusters.ensemble(cluster, name, 1);
        ensemble.getMetadata().setNamespace(namespace);
        cluster.client().resource(ensemble).create();
    }

    private static String clusterId(KubernetesClient client, String namespace, String name) {
        return Objects.requireNonNull(client.resources(Ensemble.class)
                .inNamespace(namespace)
                .withName(name)
                .get()
                .getStatus()
                .clusterId());
    }

    private static void awaitReady(KubernetesClient client, String namespace, String name) {
        await(namespace + "/" + name)
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    var status = client.resources(Ensemble.class)
                            .inNamespace(namespace)
                            .withName(name)
                            .get()
                            .getStatus();
                    return Conditions.isReady(status);
                });
    }

    private static CuratorFramework connect(KubernetesClient client, String namespace) {
        var address = client.pods()
                .inNamespace(namespace)
                .withName("zk-1")
                .get()
                .getStatus()
                .getPodIP();
        return CuratorClients.start(address + ":2181");
    }
}
