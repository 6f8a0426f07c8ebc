package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.Owner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that a paused, deferred or invalid spec reaches no member, whichever Pods are lost in the meantime. */
class HeldBackSpecTest {
    private static final MaintenanceSpec NIGHT = new MaintenanceSpec("UTC",
            List.of(new MaintenanceWindow(null, "02:00", 60)));

    private final World world = new World(3, new Owner("zk", "cr"));

    @Test
    void singleMemberRestartsWithPreviousSpecWhilePaused() {
        world.spec = Specs.spec(1, "i:1");
        run();
        world.spec = paused(1, World.BAD);
        run();
        losePods(1);
        assertThat(world.serving()).containsExactly(1);
        assertThat(world.images()).containsExactly("i:1");
    }

    @Test
    void allMembersRestartWithPreviousSpecWhilePaused() {
        run();
        world.spec = paused(3, World.BAD);
        run();
        losePods(1, 2, 3);
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:1");
    }

    @Test
    void onlyOneMemberTriesNewSpecAfterAllPodsAreLost() {
        run();
        world.spec = Specs.spec(3, World.BAD);
        losePods(1, 2, 3);
        assertThat(world.serving()).hasSize(2);
    }

    @Test
    void invalidSpecDoesNotPreventRestartAfterAllPodsAreLost() {
        run();
        world.spec = Specs.with(Specs.spec(3, "i:2"), Map.of("no", "setting"));
        losePods(1, 2, 3);
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:1");
    }

    @Test
    void lostMembersRestartWithPreviousSpecOutsideWindow() {
        run();
        world.spec = atNight(3, World.BAD);
        run();
        losePods(1);
        losePods(1, 2, 3);
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:1");
        world.spec = atNight(3, "i:2");
        world.nowMs = 7_200_000;
        run();
        assertThat(world.images()).containsExactly("i:2");
    }

    @Test
    void dynamicSettingsDoNotWaitForWindow() {
        run();
        world.spec = Specs.with(atNight(3, "i:2"), Map.of("maxClientCnxns", "500"));
        run();
        assertThat(world.images()).containsExactly("i:1");
        assertThat(world.pods.values()).allMatch(pod -> pod.settings.equals(Map.of("maxClientCnxns", "500")));
    }

    @Test
    void newMemberUsesSpecOfOthersOutsideWindow() {
        run();
        world.spec = atNight(5, World.BAD);
        run();
        assertThat(world.serving()).hasSize(5);
        assertThat(world.images()).containsExactly("i:1");
    }

    /** One member serves with the new spec, while new members that started with the old one never become Ready. */
    @Test
    void newMemberUsesSpecOfReadyMembers() {
        world.spec = Specs.spec(1, "i:1");
        run();
        world.spec = Specs.spec(3, World.UNREADY);
        new ModelActuator(world).round();
        new ModelActuator(world).round();
        world.spec = atNight(3, "i:1");
        run();
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:1");
    }

    /** A maintenance window never delays the recovery of a lost member. */
    @Test
    void memberThatCannotRunPreviousSpecDoesNotWaitForWindow() {
        world.spec = Specs.spec(1, "i:1");
        run();
        world.level = 2; // image i:1 does not support this feature level
        run();
        assertThat(world.serving()).isEmpty();
        world.spec = atNight(1, World.LATER);
        run();
        assertThat(world.serving()).containsExactly(1);
    }

    @Test
    void inSyncMembersThatStayUnreadyDoNotWaitForWindow() {
        world.spec = Specs.spec(3, World.UNREADY);
        run();
        world.pods.forEach((id, member) -> world.inputs.put("cr" + world.claim("data-zk-" + id).uid,
                member.pod.getMetadata().getAnnotations().get(Labels.INPUTS))); // they were Ready earlier
        world.spec = atNight(3, "i:1");
        run();
        assertThat(world.images()).as("the problem may be transient").containsExactly(World.UNREADY);
        world.nowMs += 601_000;
        run();
        assertThat(world.serving()).hasSize(3).allMatch(world::isReady);
    }

    /** A full volume may be the reason why the member is not serving. */
    @Test
    void volumeOfNonServingMemberExpandsOutsideWindow() {
        run();
        world.spec = Specs.with(atNight(3, "i:1"), StorageSpec.of("2Gi", null, ClaimPolicy.Retain));
        world.cutOff.add(1);
        run();
        assertThat(world.claims.values()).extracting(claim -> claim.size).containsExactly("2Gi", "1Gi", "1Gi");
    }

    @Test
    void failedCanaryRevertsWhenSpecIsCorrectedOutsideWindow() {
        run();
        world.spec = Specs.spec(3, World.BAD);
        run();
        world.spec = atNight(3, "i:2");
        run();
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:1");
    }

    private static EnsembleSpec paused(int replicas, String image) {
        return Specs.spec(replicas, 7, image, ClaimPolicy.Retain, true);
    }

    private static EnsembleSpec atNight(int replicas, String image) {
        return Specs.with(Specs.spec(replicas, image), 3600, HealSpec.defaults(), NIGHT);
    }

    private void losePods(int... ids) {
        for (int id : ids) {
            world.podDeleted(id);
        }
        run();
    }

    /** Reconciles until the planner is idle. */
    private void run() {
        new ModelActuator(world).rounds();
    }
}
