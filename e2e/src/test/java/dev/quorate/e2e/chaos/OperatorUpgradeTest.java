package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.BuildInfo;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Release;
import dev.quorate.localcluster.Cluster;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an upgrade of the operator's chart from the last release, and its rollback, while an Ensemble is under load.
 */
@Tag("cluster")
@Tag("timed")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class OperatorUpgradeTest {
    private static final int CLIENTS = 4;

    @Test
    void upgradeAndRollbackOfTheChartRestartNoMember(@TempDir Path folder) throws Exception {
        Release release = Release.last();
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            cluster.startOlderOperator(release.version());
            create(cluster, serverImage(cluster, release));
            ensemble.start(3, CLIENTS);
            var before = ensemble.uids();
            var policies = policies(cluster);
            ensemble.scenario("the chart upgraded from " + release.version(), () -> {
                cluster.upgradeOperator();
                ensemble.change("{\"readyTimeoutSeconds\":301}"); // Affects no member.
                ensemble.awaitSettled(3);
            });
            assertThat(ensemble.uids()).isEqualTo(before);
            assertThat(policies(cluster))
                    .as("policies that could cut off clients")
                    .isEqualTo(policies);

            ensemble.scenario("the image and the empty template removed from the spec", () -> {
                ensemble.change("{\"image\":null,\"podTemplate\":null}");
                ensemble.awaitSettled(3);
            });
            assertThat(ensemble.uids()).isEqualTo(before);

            ensemble.scenario("members upgraded from " + release.version(), () -> {
                ensemble.change("{\"image\":\"" + cluster.image() + "\"}");
                ensemble.awaitSettled(3);
            });
            assertThat(ensemble.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
            String version = BuildInfo.load().version();
            ensemble.awaitStatus(status -> version.equals(status.version()));

            var upgraded = ensemble.uids();
            ensemble.scenario("the chart rolled back", () -> rollBack(cluster, ensemble));
            assertThat(ensemble.uids()).isEqualTo(upgraded);
            ensemble.scenario("members rolled back", () -> {
                ensemble.change("{\"image\":\"" + serverImage(cluster, release) + "\"}");
                ensemble.awaitSettled(3);
            });
            ensemble.awaitStatus(status -> release.version().equals(status.version()));
            ensemble.finish();
        }
    }

    @Test
    void rollbackKeepsTheMembersAndTheTlsOfANewEnsemble(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            cluster.startOperator();
            ensemble.createWithoutSleep(3);
            ensemble.start(3, CLIENTS);
            assertThat(ensemble.status().tls()).isNotNull();
            var before = ensemble.uids();
            ensemble.scenario("the chart rolled back", () -> rollBack(cluster, ensemble));
            assertThat(ensemble.status().tls()).isNotNull();
            assertThat(ensemble.uids()).isEqualTo(before);
            ensemble.finish();
        }
    }

    private static List<String> policies(Cluster cluster) {
        return cluster
                .client()
                .resources(NetworkPolicy.class)
                .inNamespace(cluster.namespace())
                .withLabel(Labels.ENSEMBLE)
                .list()
                .getItems()
                .stream()
                .map(policy -> policy.getMetadata().getName())
                .toList();
    }

    private static void rollBack(Cluster cluster, LoadedEnsemble ensemble) {
        cluster.startOlderOperator(Release.last().version());
        // A replica of this build could otherwise still be the one that reports the change.
        await().atMost(LoadedEnsemble.LIMIT)
                .until(() -> cluster
                        .client()
                        .pods()
                        .inNamespace(cluster.namespace())
                        .withLabel("app.kubernetes.io/name", "quorate-operator")
                        .list()
                        .getItems()
                        .stream()
                        .map(pod -> pod.getSpec().getContainers().getFirst().getImage())
                        .allMatch(image -> image.endsWith(":" + Release.last().version())));
        ensemble.change("{\"readyTimeoutSeconds\":302}");
        ensemble.awaitSettled(3);
    }

    private static String serverImage(Cluster cluster, Release release) {
        return cluster.image().substring(0, cluster.image().lastIndexOf(':') + 1) + release.version();
    }

    /** Sends the spec as a user writes it, without the defaults of this build's model. */
    private static void create(Cluster cluster, String image) {
        var ensemble = new GenericKubernetesResource();
        ensemble.setApiVersion("quorate.dev/v1alpha1");
        ensemble.setKind("Ensemble");
        ensemble.setMetadata(new ObjectMetaBuilder()
                .withName("zk")
                .withNamespace(cluster.namespace())
                .build());
        ensemble.setAdditionalProperty("spec", Map.of("replicas", 3, "image", image, "podTemplate", Map.of()));
        cluster.client().resource(ensemble).create();
    }
}
