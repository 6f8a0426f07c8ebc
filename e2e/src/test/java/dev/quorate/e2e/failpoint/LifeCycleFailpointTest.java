package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.Operator;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The operator is killed after some of its calls while it changes an Ensemble in one way or another; another one, which
 * nobody disturbs, goes on. {@code -Dquorate.calls.step=1} takes all calls; {@link EachChangeTest} always does, but
 * lets nobody go on undisturbed.
 */
@Execution(ExecutionMode.CONCURRENT)
class LifeCycleFailpointTest {
    /** Each test has Pods of its own addresses. */
    private static final AtomicInteger NETWORKS = new AtomicInteger();

    private static final int STEP = Integer.getInteger("quorate.calls.step",
            Boolean.getBoolean("quorate.full") ? 13 : 29);

    private ModelCluster cluster;
    private LifecycleScenarios stories;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = ModelCluster.start(folder, "127.76." + NETWORKS.getAndIncrement());
        stories = new LifecycleScenarios(cluster);
        cluster.finish(cluster::isSettled);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void killedInTheMiddleOfAScaleAndStartedAgainItReachesTheNumber() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            boolean diedGrowing = diesInScale(5, calls);
            died = diesInScale(3, calls) || diedGrowing;
        }
        assertThat(cluster.members().losses()).isEmpty();
        assertThat(cluster.kubelet().foundings()).hasSize(1);
    }

    private boolean diesInScale(int replicas, int calls) throws Exception {
        boolean died = disturbed(ModelCluster.ensemble(replicas, "model:0"), calls);
        assertThat(cluster.members().voters()).as("killed after call " + calls).hasSize(replicas);
        assertThat(cluster.pods()).hasSize(replicas);
        return died;
    }

    @Test
    void killedInTheMiddleOfARollAndStartedAgainItRestartsEveryMember() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            String image = "model:" + calls;
            died = disturbed(ModelCluster.ensemble(3, image), calls);
            assertThat(cluster.pods()).as("killed after call " + calls).hasSize(3)
                    .allMatch(pod -> pod.getSpec().getContainers().getFirst().getImage().equals(image));
        }
        assertThat(cluster.members().losses()).isEmpty();
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void killedInTheMiddleOfAReplacementAndStartedAgainItReplacesOneByOne() throws Exception {
        int replaced = 1;
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            int asked = replaced++;
            stories.replace(asked);
            died = disturbed(() -> stories.isWhole(List.of(asked)), calls);
            assertThat(cluster.members().voters()).as("killed after call " + calls).hasSize(3).doesNotContain(asked);
            assertThat(cluster.pods()).hasSize(3);
        }
        assertThat(cluster.members().losses()).isEmpty();
        assertThat(cluster.kubelet().foundings()).hasSize(1);
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void killedInTheMiddleOfARecoveryAndStartedAgainItMakesTheEnsembleWhole() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            List<Integer> lost = stories.loseQuorum();
            stories.giveUp(lost);
            died = disturbed(() -> stories.isWhole(lost), calls);
            assertThat(cluster.members().voters()).as("killed after call " + calls).hasSize(3);
        }
        assertThat(cluster.kubelet().foundings()).hasSize(1);
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void killedWhileVolumesGrowAndStartedAgainItGrowsAll() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            String size = 10 + calls + "Gi";
            died = disturbed(LifecycleScenarios.on(3, StorageSpec.of(size, null, null)), calls);
            assertThat(stories.volumes(size, null)).as("killed after call " + calls).isEqualTo(3);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void killedInTheMiddleOfAMoveToAnotherStorageClassAndStartedAgainItMovesAll() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            String className = "class-" + calls;
            died = disturbed(LifecycleScenarios.on(3, StorageSpec.of(null, className, null)), calls);
            assertThat(cluster.pods()).as("killed after call " + calls).hasSize(3);
            assertThat(stories.volumes(null, className)).isEqualTo(3);
        }
        assertThat(cluster.members().losses()).isEmpty();
        assertThat(cluster.kubelet().foundings()).hasSize(1);
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void killedWhileAnEnsembleIsMadeAgainAndStartedAgainItGoesOnWithItsData() throws Exception {
        boolean died = true;
        for (int calls = 1; died; calls += STEP) {
            stories.makeAgain(ModelCluster.ensemble(3, "model:0"));
            died = disturbed(cluster::isSettled, calls);
            assertThat(cluster.pods()).as("killed after call " + calls).hasSize(3);
        }
        assertThat(stories.claims()).hasSize(3);
        assertThat(cluster.kubelet().foundings()).hasSize(1);
    }

    /** It can't know whether its command was carried out. */
    @Test
    void killedBeforeARecoveryIsAnsweredItIsFinishedByTheNextOne() {
        List<Integer> lost = stories.loseQuorum();
        var killed = new CountDownLatch(1);
        cluster.kubelet().answerRecoveriesAfter(killed);
        stories.giveUp(lost);
        try (var connection = ModelCluster.connect(cluster.url());
                var operator = Operator.start(connection, ModelCluster.SETTINGS, expected -> {})) {
            assertThat(operator.httpPort()).isEmpty();
            await().atMost(ModelCluster.SETTLED_WITHIN).until(() -> cluster.members().voters().size() == 1);
            connection.close(); // dead: it can neither write nor read any more
        }
        killed.countDown();
        cluster.finish(() -> stories.isWhole(lost));
        assertThat(cluster.members().voters()).hasSize(3);
    }

    @Test
    void membersRunOnWhileNobodyKnowsWhoseClaimsTheyHave() {
        List<Pod> before = cluster.pods();
        cluster.client().persistentVolumeClaims().inNamespace("default").withName("data-zk-1")
                .edit(claim -> new PersistentVolumeClaimBuilder(claim).editMetadata()
                        .addToAnnotations("quorate.dev/cluster-id", "another").endMetadata().build());
        cluster.finish(() -> cluster.client().resources(Ensemble.class).inNamespace("default").withName("zk").get()
                .getStatus().conditions().stream().anyMatch(told -> told.reason().equals("ClaimsDisagree")));
        assertThat(cluster.pods()).extracting(pod -> pod.getMetadata().getUid())
                .containsExactlyElementsOf(before.stream().map(pod -> pod.getMetadata().getUid()).toList());
    }

    @Test
    void theLevelIsRaisedStepByStepWhenAllMembersKnowIt() {
        cluster.change(
                ensemble -> ensemble.setSpec(new EnsembleSpec(3, 7, "model:0", StorageSpec.defaults(), null, null,
                        null, false, 600, 0, HealSpec.defaults(), null, null)));
        cluster.finish(() -> cluster.members().level() == ModelMembers.SUPPORTED_LEVEL);
        assertThat(cluster.members().losses()).isEmpty();
    }

    /** One change during which the operator dies after the given number of calls; false if it lived to the end. */
    private boolean disturbed(Ensemble changed, int calls) throws Exception {
        cluster.change(ensemble -> ensemble.setSpec(changed.getSpec()));
        return disturbed(cluster::isSettled, calls);
    }

    private boolean disturbed(BooleanSupplier isDone, int calls) throws Exception {
        boolean died = CrashingOperator.work(cluster.url(), FaultInjectingProxy.Rules.shutAfter(calls, false),
                isDone) != null;
        cluster.finish(isDone);
        return died;
    }
}
