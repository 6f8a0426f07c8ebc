package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.crds.Condition;
import dev.quorate.e2e.Clusters;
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
 * Tests an upgrade of the operator's chart from the previous release, while an Ensemble that the previous release
 * created is under load. The upgrade must restart no member, and must finish a replacement that was stuck on
 * anti-affinity.
 */
@Tag("cluster")
@Tag("timed")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@EnabledIfSystemProperty(
        named = "quorate.test.before",
        matches = ".+",
        disabledReason = "-Dquorate.test.before names no previous release")
@Tag("lifecycle")
class OperatorUpgradeTest {
    private static final int CLIENTS = 4;

    @Test
    void chartUpgradeRestartsNoMember(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            assumeTrue(cluster.startOlderOperator(), "skipped: this cluster has no chart to upgrade");
            create(cluster);
            ensemble.start(3, CLIENTS);
            var before = ensemble.uids();
            ensemble.scenario("the chart upgraded from the previous release", () -> {
                cluster.upgradeOperator();
                ensemble.change("{\"readyTimeoutSeconds\":301}"); // Affects no member.
                ensemble.awaitSettled(3);
            });
            assertThat(ensemble.uids()).isEqualTo(before);
            ensemble.scenario("the image and the empty template removed from the spec", () -> {
                ensemble.change("{\"image\":null,\"podTemplate\":null}");
                ensemble.awaitSettled(3);
            });
            ensemble.scenario("a setting that the previous release lacks", () -> {
                ensemble.change("{\"config\":{\"quorate.logFormat\":\"json\"}}");
                ensemble.awaitStatus(
                        status -> LoadedEnsemble.is(status, "Ready", Condition.Status.False, "UpgradeRequired"));
            });
            assertThat(ensemble.uids()).isEqualTo(before);

            ensemble.scenario("members upgraded from the previous release", () -> {
                // The ensemble settles only after the operator has raised its feature level.
                ensemble.change("{\"image\":\"" + cluster.image() + "\",\"levelSettleSeconds\":0}");
                ensemble.awaitSettled(3);
            });
            assertThat(ensemble.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
            ensemble.finish();
        }
    }

    /** The previous release's Pods repel their successors, and a Pod's anti-affinity cannot change. */
    @Test
    @Tag("full")
    void replacementThatHungUnderRequiredAntiAffinityFinishes(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "aa")) {
            assumeTrue(cluster.startOlderOperator(), "skipped: this cluster has no chart to upgrade");
            cluster.client()
                    .resource(OneMemberPerZoneTest.manifest(
                            "replace-under-required-anti-affinity.yaml", cluster.olderImage()))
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

    /** Sets only fields that the previous release's CRD has. */
    private static void create(Cluster cluster) {
        var ensemble = new GenericKubernetesResource();
        ensemble.setApiVersion("quorate.dev/v1alpha1");
        ensemble.setKind("Ensemble");
        ensemble.setMetadata(new ObjectMetaBuilder()
                .withName("zk")
                .withNamespace(cluster.namespace())
                .build());
        ensemble.setAdditionalProperty(
                "spec", Map.of("replicas", 3, "image", cluster.olderImage(), "podTemplate", Map.of()));
        cluster.client().resource(ensemble).create();
    }
}
