package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that a paused, deferred or invalid spec reaches no member, whichever Pods are lost in the meantime. */
class HeldBackSpecTest {
    private static final MaintenanceSpec NIGHT =
            new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "02:00", 60)));

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @Test
    void singleMemberRestartsWithPreviousSpecWhilePaused() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.spec = paused(1, ClusterModel.BAD);
        cluster.reconcile();
        losePods(1);
        assertThat(cluster.serving()).containsExactly(1);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    @Test
    void allMembersRestartWithPreviousSpecWhilePaused() {
        cluster.reconcile();
        cluster.spec = paused(3, ClusterModel.BAD);
        cluster.reconcile();
        losePods(1, 2, 3);
        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    @Test
    void onlyOneMemberTriesNewSpecAfterAllPodsAreLost() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.BAD);
        losePods(1, 2, 3);
        assertThat(cluster.serving()).hasSize(2);
    }

    @Test
    void invalidSpecDoesNotPreventRestartAfterAllPodsAreLost() {
        cluster.reconcile();
        cluster.spec = Specs.with(Specs.spec(3, "i:2"), Map.of("no", "setting"));
        losePods(1, 2, 3);
        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    @Test
    void lostMembersRestartWithPreviousSpecOutsideWindow() {
        cluster.reconcile();
        cluster.spec = atNight(3, ClusterModel.BAD);
        cluster.reconcile();
        losePods(1);
        losePods(1, 2, 3);
        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.images()).containsExactly("i:1");
        cluster.spec = atNight(3, "i:2");
        cluster.nowMs = 7_200_000;
        cluster.reconcile();
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    void dynamicSettingsDoNotWaitForWindow() {
        cluster.reconcile();
        cluster.spec = Specs.with(atNight(3, "i:2"), Map.of("maxClientCnxns", "500"));
        cluster.reconcile();
        assertThat(cluster.images()).containsExactly("i:1");
        assertThat(cluster.pods.values()).allMatch(pod -> pod.settings.equals(Map.of("maxClientCnxns", "500")));
    }

    @Test
    void newMemberUsesSpecOfOthersOutsideWindow() {
        cluster.reconcile();
        cluster.spec = atNight(5, ClusterModel.BAD);
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(5);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    /** One member serves with the new spec, while new members that started with the old one never become Ready. */
    @Test
    void newMemberUsesSpecOfReadyMembers() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.UNREADY);
        new ModelActuator(cluster).round();
        new ModelActuator(cluster).round();
        cluster.spec = atNight(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    /** A maintenance window never delays the recovery of a lost member. */
    @Test
    void memberThatCannotRunPreviousSpecDoesNotWaitForWindow() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.level = 2; // image i:1 does not support this feature level
        cluster.reconcile();
        assertThat(cluster.serving()).isEmpty();
        cluster.spec = atNight(1, ClusterModel.LATER);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1);
    }

    @Test
    void inSyncMembersThatStayUnreadyDoNotWaitForWindow() {
        cluster.spec = Specs.spec(3, ClusterModel.UNREADY);
        cluster.reconcile();
        cluster.pods.forEach((id, member) -> { // they were Ready earlier
            ModelPvc pvc = cluster.pvc("data-zk-" + id);
            pvc.annotate(
                    Labels.INPUTS, member.pod.getMetadata().getAnnotations().get(Labels.INPUTS));
            pvc.annotate(Labels.INPUTS_OF, "cr");
        });
        cluster.spec = atNight(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.images()).as("the problem may be transient").containsExactly(ClusterModel.UNREADY);
        cluster.nowMs += 601_000;
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3).allMatch(cluster::isReady);
    }

    /** A full volume may be the reason why the member is not serving. */
    @Test
    void volumeOfNonServingMemberExpandsOutsideWindow() {
        cluster.reconcile();
        cluster.spec = Specs.with(atNight(3, "i:1"), StorageSpec.of("2Gi", null, ClaimPolicy.Retain));
        cluster.cutOff.add(1);
        cluster.reconcile();
        assertThat(cluster.pvcs.values()).extracting(pvc -> pvc.size()).containsExactly("2Gi", "1Gi", "1Gi");
    }

    @Test
    void failedCanaryRevertsWhenSpecIsCorrectedOutsideWindow() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.BAD);
        cluster.reconcile();
        cluster.spec = atNight(3, "i:2");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    private static EnsembleSpec paused(int replicas, String image) {
        return Specs.spec(replicas, 7, image, ClaimPolicy.Retain, true);
    }

    private static EnsembleSpec atNight(int replicas, String image) {
        return Specs.with(Specs.spec(replicas, image), 3600, HealSpec.defaults(), NIGHT);
    }

    private void losePods(int... ids) {
        for (int id : ids) {
            cluster.podDeleted(id);
        }
        cluster.reconcile();
    }
}
