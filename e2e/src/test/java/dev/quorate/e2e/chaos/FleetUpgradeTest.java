package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.BuildInfo;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRolloutSpec;
import dev.quorate.crds.EnsembleRolloutStatus.Phase;
import dev.quorate.crds.JvmSpec;
import dev.quorate.crds.RolloutWave;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.Rollout;
import dev.quorate.localcluster.Cluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests a rollout from the last release to this build under load, and a rollback of the operator to that release. */
@Tag("cluster")
@Tag("timed")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class FleetUpgradeTest {
    private static final String OLD = Release.last().version();
    private static final int CLIENTS = 2;
    private static final int SOAK_SECONDS = 20;

    @Test
    void fourEnsemblesInThreeWavesAreUpgradedUnderLoad(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var canary = new LoadedEnsemble(cluster, "canary");
                var first = new LoadedEnsemble(cluster, "first");
                var second = new LoadedEnsemble(cluster, "second");
                var last = new LoadedEnsemble(cluster, "last");
                var outsider = new LoadedEnsemble(cluster, "outsider")) {
            List<LoadedEnsemble> fleet = List.of(canary, first, second, last);
            cluster.startOlderOperator(OLD);
            List.of("canary", "first", "second", "last").forEach(name -> create(cluster, name, 3));
            create(cluster, "outsider", 1);
            fleet.forEach(ensemble -> ensemble.start(3, CLIENTS));
            outsider.awaitSettled(1);
            List<String> before = uids(fleet);
            List<String> ofOutsider = outsider.uids();

            cluster.upgradeOperator();
            var rollout = new Rollout(cluster.client(), cluster.namespace());
            rollout.create(spec(
                    cluster,
                    List.of(
                            Rollout.wave("canary", SOAK_SECONDS).build(),
                            Rollout.wave("middle", SOAK_SECONDS)
                                    .maxConcurrent(2)
                                    .build(),
                            Rollout.wave("last", SOAK_SECONDS)
                                    .requireApproval(true)
                                    .build())));
            Map.of("canary", "canary", "first", "middle", "second", "middle", "last", "last")
                    .forEach(rollout::add);
            rollout.awaitComplete(4);
            assertThat(uids(fleet))
                    .as("after the operator's upgrade and the opt-in")
                    .isEqualTo(before);

            canary.scenario("the first wave", () -> {
                rollout.setImage(cluster.image());
                rollout.awaitPhase("canary", Phase.Soaking);
            });
            assertThat(uids(List.of(first, second, last))).isSubsetOf(before);
            first.scenario(
                    "the second wave, with the operator killed",
                    () -> second.scenario("the second wave", () -> {
                        await().atMost(LoadedEnsemble.LIMIT).until(() -> !before.containsAll(first.uids()));
                        cluster.replaceOperator();
                        rollout.awaitReason("AwaitingApproval");
                    }));
            assertThat(last.uids()).isSubsetOf(before);
            last.scenario("the last wave", () -> {
                rollout.change("{\"approvals\":{\"last\":\"" + cluster.image() + "\"}}");
                rollout.awaitPhase("last", Phase.Soaking);
            });

            assertThat(rollout.awaitComplete(4).completedImage()).isEqualTo(cluster.image());
            for (LoadedEnsemble ensemble : fleet) {
                ensemble.awaitSettled(3);
                assertThat(ensemble.status().version())
                        .isEqualTo(BuildInfo.load().version());
                ensemble.finish();
            }
            assertThat(rollout.warnings()).isEmpty();
            assertThat(outsider.uids()).isEqualTo(ofOutsider);
        }
    }

    @Test
    void rollbackOfTheOperatorDuringARolloutRestartsNoMember(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var canary = new LoadedEnsemble(cluster, "canary");
                var last = new LoadedEnsemble(cluster, "last")) {
            List<LoadedEnsemble> fleet = List.of(canary, last);
            cluster.startOlderOperator(OLD);
            List.of("canary", "last").forEach(name -> create(cluster, name, 3));
            fleet.forEach(ensemble -> ensemble.start(3, CLIENTS));
            cluster.upgradeOperator();
            var rollout = new Rollout(cluster.client(), cluster.namespace());
            rollout.create(spec(
                    cluster,
                    List.of(
                            Rollout.wave("canary", SOAK_SECONDS).build(),
                            Rollout.wave("last", SOAK_SECONDS)
                                    .requireApproval(true)
                                    .build())));
            List.of("canary", "last").forEach(name -> rollout.add(name, name));
            rollout.awaitComplete(2);
            rollout.setImage(cluster.image());
            rollout.awaitReason("AwaitingApproval");
            List<String> before = uids(fleet);

            rollout.change("{\"paused\":true}");
            rollout.awaitReason("Paused");
            cluster.startOlderOperator(OLD);
            fleet.forEach(ensemble -> ensemble.change("{\"readyTimeoutSeconds\":301}")); // Shows that it has seen them.
            last.awaitSettled(3);
            long generation = canary.resource().require().getMetadata().getGeneration();
            canary.awaitStatus(status -> status.observedGeneration() == generation && status.readyMembers() == 3);

            assertThat(uids(fleet)).isEqualTo(before);

            cluster.upgradeOperator();
            rollout.change("{\"paused\":false,\"approvals\":{\"last\":\"" + cluster.image() + "\"}}");
            rollout.awaitComplete(2);
            assertThat(canary.uids()).isSubsetOf(before);
            assertThat(last.status().image()).isEqualTo(cluster.image());
            canary.finish();
            last.finish();
        }
    }

    private static EnsembleRolloutSpec spec(Cluster cluster, List<RolloutWave> waves) {
        return EnsembleRolloutSpec.of(oldImage(cluster)).toBuilder()
                .waves(waves)
                .build();
    }

    private static void create(Cluster cluster, String name, int replicas) {
        Ensemble ensemble = Clusters.ensemble(cluster, name, replicas);
        ensemble.setSpec(ensemble.getSpec().toBuilder()
                .image(oldImage(cluster))
                .jvm(new JvmSpec(null, List.of("-XX:TieredStopAtLevel=1"))) // All members share one machine's CPUs.
                .build());
        cluster.client().resource(ensemble).create();
    }

    private static String oldImage(Cluster cluster) {
        return cluster.image().substring(0, cluster.image().lastIndexOf(':') + 1) + OLD;
    }

    private static List<String> uids(List<LoadedEnsemble> ensembles) {
        return ensembles.stream().flatMap(ensemble -> ensemble.uids().stream()).toList();
    }
}
