package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.Operator;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that scaling, rolling updates, replacement, recovery and other changes of an Ensemble complete after an
 * operator crash. Each round kills the operator after a later write to the API server, and lets an undisturbed operator
 * finish.
 *
 * <p>The rounds skip some writes, unless {@code -Dquorate.calls.step=1} is set. {@link EachChangeTest} always covers
 * every write, but disturbs every operator.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class LifeCycleFailpointTest {
    /** Gives each test its own range of Pod addresses. */
    private static final AtomicInteger NETWORKS = new AtomicInteger();

    private static final int STEP =
            Integer.getInteger("quorate.calls.step", Boolean.getBoolean("quorate.full") ? 13 : 29);

    @AutoClose
    private ModelCluster cluster;

    private LifecycleScenarios scenarios;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = ModelCluster.start(folder, "127.76." + NETWORKS.getAndIncrement());
        scenarios = new LifecycleScenarios(cluster);
        cluster.finish(cluster::isSettled);
    }

    @Test
    void scaleSurvivesAnOperatorCrash() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            boolean diedGrowing = diesInScale(5, calls);
            died = diesInScale(3, calls) || diedGrowing;
        }
        assertThat(cluster.members().quorumLosses()).isEmpty();
        assertThat(cluster.kubelet().bootstraps()).hasSize(1);
    }

    private boolean diesInScale(int replicas, int calls) throws Exception {
        boolean died = disturbed(ModelCluster.ensemble(replicas, "model:0"), calls);
        assertThat(cluster.members().voters()).as("killed after call " + calls).hasSize(replicas);
        assertThat(cluster.pods()).hasSize(replicas);
        return died;
    }

    @Test
    void rollingUpdateSurvivesAnOperatorCrash() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            String image = "model:" + calls;
            died = disturbed(ModelCluster.ensemble(3, image), calls);
            assertThat(cluster.pods())
                    .as("killed after call " + calls)
                    .hasSize(3)
                    .allMatch(pod ->
                            pod.getSpec().getContainers().getFirst().getImage().equals(image));
        }
        assertThat(cluster.members().quorumLosses()).isEmpty();
    }

    @Test
    void replacementSurvivesAnOperatorCrash() throws Exception {
        int replaced = 1;
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            int replacedId = replaced++;
            scenarios.replace(replacedId);
            died = disturbed(() -> scenarios.isSettledWithout(List.of(replacedId)), calls);
            assertThat(cluster.members().voters())
                    .as("killed after call " + calls)
                    .hasSize(3)
                    .doesNotContain(replacedId);
            assertThat(cluster.pods()).hasSize(3);
        }
        assertThat(cluster.members().quorumLosses()).isEmpty();
        assertThat(cluster.kubelet().bootstraps()).hasSize(1);
    }

    @Test
    void recoverySurvivesAnOperatorCrash() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            List<Integer> lost = scenarios.loseQuorum();
            scenarios.authorizeRecovery(lost);
            died = disturbed(() -> scenarios.isSettledWithout(lost), calls);
            assertThat(cluster.members().voters())
                    .as("killed after call " + calls)
                    .hasSize(3);
        }
        assertThat(cluster.kubelet().bootstraps()).hasSize(1);
    }

    @Test
    void volumeExpansionSurvivesAnOperatorCrash() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            String size = 10 + calls + "Gi";
            died = disturbed(LifecycleScenarios.withStorage(3, StorageSpec.of(size, null, null)), calls);
            assertThat(scenarios.volumes(size, null))
                    .as("killed after call " + calls)
                    .isEqualTo(3);
        }
    }

    @Test
    void storageClassMoveSurvivesAnOperatorCrash() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            String className = "class-" + calls;
            died = disturbed(LifecycleScenarios.withStorage(3, StorageSpec.of(null, className, null)), calls);
            assertThat(cluster.pods()).as("killed after call " + calls).hasSize(3);
            assertThat(scenarios.volumes(null, className)).isEqualTo(3);
        }
        assertThat(cluster.members().quorumLosses()).isEmpty();
        assertThat(cluster.kubelet().bootstraps()).hasSize(1);
    }

    @Test
    void recreationSurvivesAnOperatorCrash() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            scenarios.recreate(ModelCluster.ensemble(3, "model:0"));
            died = disturbed(cluster::isSettled, calls);
            assertThat(cluster.pods()).as("killed after call " + calls).hasSize(3);
        }
        assertThat(scenarios.pvcs()).hasSize(3);
        assertThat(cluster.kubelet().bootstraps()).hasSize(1);
    }

    /** No spec names the image, so the new members can have it only from the old PVCs. */
    @Test
    void restoreKeepsTheImageAndTheOldPvcsWhenEachOperatorDiesAfterOneChange() throws Exception {
        var storage = StorageSpec.of(null, null, StorageSpec.ClaimPolicy.Delete);
        cluster.change(ensemble -> ensemble.setSpec(EnsembleSpec.of(3, "", storage)));
        cluster.finish(cluster::isSettled);
        assertThat(scenarios.pvcs())
                .noneMatch(pvc -> pvc.getMetadata().getOwnerReferences().isEmpty());

        scenarios.restore((what, isDone) ->
                FaultyOperators.crashingAfterEachChange(cluster.url(), cluster.members()::state, isDone));

        assertThat(cluster.pods())
                .map(pod -> pod.getSpec().getContainers().getFirst().getImage())
                .containsExactly("model:0", "model:0", "model:0");
    }

    /** The killed operator cannot know whether its command took effect. */
    @Test
    void nextOperatorFinishesAnUnansweredRecovery() {
        List<Integer> lost = scenarios.loseQuorum();
        var killed = new CountDownLatch(1);
        cluster.kubelet().answerRecoveriesAfter(killed);
        scenarios.authorizeRecovery(lost);
        try (var connection = ModelCluster.connect(cluster.url());
                var operator = Operator.start(connection, ModelCluster.SETTINGS, expected -> {})) {
            assertThat(operator.httpPort()).isEmpty();
            await().atMost(ModelCluster.SETTLED_WITHIN)
                    .until(() -> cluster.members().voters().size() == 1);
            connection.close(); // From here on the operator can neither read nor write.
        }
        killed.countDown();
        cluster.finish(() -> scenarios.isSettledWithout(lost));
        assertThat(cluster.members().voters()).hasSize(3);
    }

    @Test
    void membersKeepRunningWhilePvcsDisagreeOnTheClusterId() {
        List<Pod> before = cluster.pods();
        cluster.client()
                .persistentVolumeClaims()
                .inNamespace("default")
                .withName("data-zk-1")
                .edit(pvc -> new PersistentVolumeClaimBuilder(pvc)
                        .editMetadata()
                        .addToAnnotations("quorate.dev/cluster-id", "another")
                        .endMetadata()
                        .build());
        cluster.finish(() -> cluster
                .client()
                .resources(Ensemble.class)
                .inNamespace("default")
                .withName("zk")
                .get()
                .getStatus()
                .conditions()
                .stream()
                .anyMatch(condition -> condition.reason().equals("ClaimsDisagree")));
        assertThat(cluster.pods())
                .extracting(pod -> pod.getMetadata().getUid())
                .containsExactlyElementsOf(
                        before.stream().map(pod -> pod.getMetadata().getUid()).toList());
    }

    @Test
    void featureLevelIsRaisedStepByStep() {
        var spec = EnsembleSpec.of(3, "model:0", StorageSpec.defaults()).toBuilder()
                .levelSettleSeconds(0);
        cluster.change(ensemble -> ensemble.setSpec(spec.build()));
        cluster.finish(() -> cluster.members().level() == ModelMembers.SUPPORTED_LEVEL);
        assertThat(cluster.members().quorumLosses()).isEmpty();
    }

    /** Applies a change and kills the operator after this many calls. Returns false if it finished first. */
    private boolean disturbed(Ensemble changed, int calls) throws Exception {
        cluster.change(ensemble -> ensemble.setSpec(changed.getSpec()));
        return disturbed(cluster::isSettled, calls);
    }

    private boolean disturbed(BooleanSupplier isDone, int calls) throws Exception {
        boolean died = CrashingOperator.work(cluster.url(), FaultInjectingProxy.Rules.cutOffAfter(calls, false), isDone)
                != null;
        cluster.finish(isDone);
        return died;
    }
}
