package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.ObservedPod;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What proves that the processes of a Pod are gone. */
class ObservedStateMapperTest {
    @Test
    void aPhaseAloneDoesNotProveThatAPodHasStopped() {
        ObservedPod seen = seen(running(pod("Failed", "n")));
        assertThat(seen.terminal()).isTrue();
        assertThat(seen.stopped()).isFalse();
        assertThat(seen(pod("Failed", "n")).stopped()).as("its node has not said anything").isFalse();
    }

    @Test
    void aPodHasStoppedWhenItsNodeSaysSo() {
        assertThat(seen(terminated(pod("Failed", "n"))).stopped()).isTrue();
        assertThat(seen(terminated(pod("Running", "n"))).stopped()).as("it is started again in place").isFalse();
        assertThat(seen(terminated(deleted(pod("Running", "n")))).stopped()).isTrue();
        assertThat(seen(running(deleted(pod("Running", "n")))).stopped()).isFalse();
    }

    @Test
    void whatANodeSaidBeforeItWasLostProvesNothing() {
        var pod = terminated(pod("Failed", "n")).editStatus().addNewCondition().withType("DisruptionTarget")
                .withStatus("True").withReason("DeletionByPodGC").endCondition().endStatus();
        assertThat(seen(pod).stopped()).isFalse();
    }

    @Test
    void aPodWhoseNodeDoesNotBeginIsInTroubleAfterAWhile() {
        assertThat(seen(creating(), 300_000).trouble()).isNull();
        assertThat(seen(creating(), 300_001).trouble()).contains("node n", "kubectl -n ", " describe pod zk-2");
        assertThat(seen(running(creating()), 300_001).trouble()).isNull();
    }

    @Test
    void aPodThatItsNodeRejectsSaysWhyAndOneThatRanDoesNot() {
        var rejected = pod("Failed", "n").editStatus().withReason("OutOfcpu").withMessage("not enough cpu").endStatus();
        assertThat(seen(rejected).trouble()).contains("node n", "OutOfcpu", "not enough cpu");
        var evicted = rejected.editStatus().addNewContainerStatus().withNewState().withNewTerminated()
                .withStartedAt("2020-01-01T00:00:00Z").endTerminated().endState().endContainerStatus().endStatus();
        assertThat(seen(evicted).trouble()).isNull();
    }

    @Test
    void aPodTellsWhatItWasMadeForAndWhatItWaitsFor() {
        var pod = pod("Pending", "n").editSpec().addNewContainer().withName("of-a-mesh").endContainer()
                .addNewContainer().addNewEnv().withName("QUORATE_CLAIM_UID").withValue("c").endEnv()
                .addNewEnv().withName("QUORATE_ADMITTED").withNewValueFrom()
                .withNewConfigMapKeyRef("k", "zk-admission-1", false).endValueFrom().endEnv().endContainer()
                .endSpec();
        assertThat(seen(pod).pvcUid()).isEqualTo("c");
        assertThat(seen(pod).admission()).isEqualTo("zk-admission-1");
    }

    @Test
    void thatItWaitsToBeAdmittedIsNoTrouble() {
        var pod = creating().editSpec().addNewContainer().addNewEnv().withName("QUORATE_ADMITTED").withNewValueFrom()
                .withNewConfigMapKeyRef("k", "zk-admission-1", false).endValueFrom().endEnv().endContainer().endSpec();
        assertThat(seen(lacking(pod, "configmap \"zk-admission-1\" not found")).trouble()).isNull();
        assertThat(seen(lacking(pod, "container has runAsNonRoot and image will run as root")).trouble())
                .isEqualTo("CreateContainerConfigError");
    }

    private static PodBuilder lacking(PodBuilder pod, String message) {
        return new PodBuilder(pod.build()).editStatus().editFirstContainerStatus().withNewState()
                .withNewWaiting(message, "CreateContainerConfigError").endState().endContainerStatus().endStatus();
    }

    private static PodBuilder creating() {
        return pod("Pending", "n").editStatus().addNewContainerStatus().withName("member").withNewState()
                .withNewWaiting().withReason("ContainerCreating").endWaiting().endState().endContainerStatus()
                .endStatus();
    }

    @Test
    void aConfigMapThatSomebodyAddedIsNotTheConfigurationOfTheMember() {
        var pod = pod("Running", "n").editSpec().addNewVolume().withName("mesh").withNewConfigMap().withName("ca")
                .endConfigMap().endVolume().addNewVolume().withName("config").withNewConfigMap().withName("zk-config")
                .endConfigMap().endVolume().endSpec();
        assertThat(seen(pod).config()).isEqualTo("zk-config");
    }

    @Test
    void aNodeThatWasNotedForAnotherClaimSaysNothingOfThisOne() {
        assertThat(Labels.node(claim("old"))).as("restored from a backup").isNull();
        assertThat(Labels.node(claim("own"))).isEqualTo("n");
        assertThat(Labels.node(claim(null))).as("noted by an earlier release").isEqualTo("n");
    }

    /** What an admission webhook made of it is nothing to replace a member for. */
    @Test
    void theStorageClassIsTheOneThatWasAskedFor() {
        assertThat(classSeen(null, null)).isNull();
        assertThat(classSeen("standard", null)).isEqualTo("standard");
        assertThat(classSeen("encrypted", "fast")).isEqualTo("fast");
    }

    @Test
    void whatAMemberRanWithUnderAnotherEnsembleDoesNotCount() {
        var claim = new PersistentVolumeClaimBuilder(claim(null)).editOrNewSpec().withNewResources().endResources()
                .endSpec().editMetadata().addToAnnotations(Labels.INPUTS, "{\"image\":\"i:1\"}")
                .addToAnnotations(Labels.INPUTS_OF, "cr").endMetadata().build();
        assertThat(ObservedStateMapper.claim(1, claim, new Owner("zk", "cr")).inputs()).isNotNull();
        assertThat(ObservedStateMapper.claim(1, claim, new Owner("zk", "later")).inputs()).isNull();
    }

    private static @Nullable String classSeen(@Nullable String present, @Nullable String askedFor) {
        var claim = new PersistentVolumeClaimBuilder(claim(null)).editOrNewSpec().withStorageClassName(present)
                .withNewResources().endResources().endSpec().build();
        if (askedFor != null) {
            claim.getMetadata().getAnnotations().put(Labels.STORAGE_CLASS, askedFor);
        }
        return ObservedStateMapper.claim(1, claim, new Owner("zk", "cr")).className();
    }

    @Test
    void onlyCrashesInARowAreACrashLoop() {
        assertThat(seen(crashed(2, "2020-01-01T00:01:00Z", "2020-01-01T00:00:30Z")).crashing()).isTrue();
        assertThat(seen(crashed(1, "2020-01-01T00:01:00Z", "2020-01-01T00:00:30Z")).crashing()).isFalse();
        assertThat(seen(crashed(2, "2020-03-01T00:00:00Z", "2020-03-01T00:00:00Z")).crashing())
                .as("after a long life").isFalse();
        assertThat(seen(crashed(2, "2020-01-01T00:01:00Z", "2020-03-01T00:00:00Z")).crashing())
                .as("it was Ready since").isFalse();
        var again = crashed(2, "2020-01-01T00:01:00Z", "2020-03-01T00:00:00Z").editStatus().editFirstContainerStatus()
                .withNewState().withNewTerminated().withExitCode(1).withStartedAt("2020-01-01T00:01:00Z")
                .withFinishedAt("2020-03-01T00:00:00Z").endTerminated().endState().endContainerStatus().endStatus();
        assertThat(seen(again).crashing()).as("it has just ended after a long life").isFalse();
    }

    /** Its container was started, ended, and was started again. */
    private static PodBuilder crashed(int restarts, String at, String unreadySince) {
        return pod("Running", "n").editStatus().addNewCondition().withType("Ready").withStatus("False")
                .withLastTransitionTime(unreadySince).endCondition()
                .addNewContainerStatus().withName("member").withReady(false).withRestartCount(restarts)
                .withNewState().withNewRunning().withStartedAt(at).endRunning().endState()
                .withNewLastState().withNewTerminated().withExitCode(1)
                .withStartedAt("2020-01-01T00:00:00Z").withFinishedAt(at).endTerminated().endLastState()
                .endContainerStatus().endStatus();
    }

    private static PersistentVolumeClaim claim(@Nullable String notedFor) {
        var claim = new PersistentVolumeClaimBuilder().withNewMetadata().withUid("own")
                .addToAnnotations(Labels.NODE, "n").endMetadata().build();
        if (notedFor != null) {
            claim.getMetadata().getAnnotations().put(Labels.NODE_CLAIM, notedFor);
        }
        return claim;
    }

    private static ObservedPod seen(PodBuilder pod) {
        return seen(pod, 0);
    }

    private static ObservedPod seen(PodBuilder pod, long unreadyMs) {
        return ObservedStateMapper.pod(2, pod.build(), new Owner("zk", "cr"), unreadyMs);
    }

    private static PodBuilder pod(String phase, String node) {
        return new PodBuilder().withNewMetadata().withName("zk-2").withUid("u").endMetadata().withNewSpec()
                .withNodeName(node).endSpec().withNewStatus().withPhase(phase).endStatus();
    }

    private static PodBuilder deleted(PodBuilder pod) {
        return pod.editMetadata().withDeletionTimestamp("2020-01-01T00:00:00Z").endMetadata();
    }

    private static PodBuilder running(PodBuilder pod) {
        return pod.editStatus().addNewContainerStatus().withName("member").withNewState().withNewRunning().endRunning()
                .endState().endContainerStatus().endStatus();
    }

    private static PodBuilder terminated(PodBuilder pod) {
        return pod.editStatus().addNewContainerStatus().withName("member").withNewState().withNewTerminated()
                .endTerminated().endState().endContainerStatus().endStatus();
    }
}
