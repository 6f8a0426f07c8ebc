package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.BuildInfo;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Release;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an upgrade of the operator's chart from the last release, while an Ensemble that the release created is under
 * load. The upgrade must restart no member.
 */
@Tag("cluster")
@Tag("timed")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class OperatorUpgradeTest {
    private static final int CLIENTS = 4;

    @Test
    void chartUpgradeRestartsNoMember(@TempDir Path folder) throws Exception {
        Release release = Release.last();
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            cluster.startOlderOperator(release.version());
            create(cluster, serverImage(cluster, release));
            ensemble.start(3, CLIENTS);
            var before = ensemble.uids();
            ensemble.scenario("the chart upgraded from " + release.version(), () -> {
                cluster.upgradeOperator();
                ensemble.change("{\"readyTimeoutSeconds\":301}"); // Affects no member.
                ensemble.awaitSettled(3);
            });
            assertThat(ensemble.uids()).isEqualTo(before);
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
            ensemble.finish();
        }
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
