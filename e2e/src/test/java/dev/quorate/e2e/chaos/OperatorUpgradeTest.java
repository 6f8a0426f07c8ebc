package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.BuildInfo;
import dev.quorate.crds.Condition;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Conditions;
import dev.quorate.e2e.Release;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests an upgrade of the operator's chart from each release, while an Ensemble that the release created is under
 * load. The upgrade must restart no member, and must finish a replacement that was stuck on anti-affinity.
 */
@Tag("cluster")
@Tag("timed")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
@Tag("lifecycle")
class OperatorUpgradeTest {
    private static final int CLIENTS = 4;

    @ParameterizedTest
    @MethodSource("dev.quorate.e2e.Release#ofThisTier")
    void chartUpgradeRestartsNoMember(Release release, @TempDir Path folder) throws Exception {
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
            if (release.equals(Release.V0_1_0)) {
                ensemble.scenario("a setting that release 0.1.0 lacks", () -> {
                    ensemble.change("{\"config\":{\"quorate.logFormat\":\"json\"}}");
                    ensemble.awaitStatus(
                            status -> Conditions.is(status, "Ready", Condition.Status.False, "UpgradeRequired"));
                });
            }
            assertThat(ensemble.uids()).isEqualTo(before);

            ensemble.scenario("members upgraded from " + release.version(), () -> {
                ensemble.change("{\"image\":\"" + cluster.image() + "\",\"levelSettleSeconds\":0}");
                ensemble.awaitSettled(3);
                ensemble.awaitStatus(
                        status -> cluster.memberStatus("zk-1").level() == FeatureLevels.SUPPORTED.highest());
            });
            assertThat(ensemble.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
            String version = BuildInfo.load().version();
            ensemble.awaitStatus(status -> version.equals(status.version()));
            ensemble.finish();
        }
    }

    /** The Pods of release 0.1.0 repel their successors, and a Pod's anti-affinity cannot change. */
    @Test
    @Tag("full")
    void replacementThatHungUnderRequiredAntiAffinityFinishes(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "aa")) {
            cluster.startOlderOperator(Release.V0_1_0.version());
            cluster.client()
                    .resource(OneMemberPerZoneTest.manifest(
                            "replace-under-required-anti-affinity.yaml", serverImage(cluster, Release.V0_1_0)))
                    .inNamespace(cluster.namespace())
                    .create();
            ensemble.start(3, CLIENTS);
            ensemble.requestReplacement(2);
            ensemble.awaitStatus(status -> status.conditions().stream()
                    .anyMatch(condition -> condition.message().contains("anti-affinity")));
            ensemble.scenario("a replacement that hung, finished by the new operator", () -> {
                cluster.upgradeOperator();
                ensemble.awaitStatus(status -> status.members().stream().noneMatch(member -> member.id() == 2));
                ensemble.awaitSettled(3);
            });
            assertThat(ensemble.voters()).containsExactly(1, 3, 4);
            ensemble.finish();
        }
    }

    private static String serverImage(Cluster cluster, Release release) {
        return cluster.image().substring(0, cluster.image().lastIndexOf(':') + 1) + release.version();
    }

    /** Sets only fields that the CRD of release 0.1.0 has. */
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
