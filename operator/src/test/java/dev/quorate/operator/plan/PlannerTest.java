package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.ClaimOwner;
import dev.quorate.operator.plan.state.ObservedPvc.NodeSeen;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the blockers and the rules that protect data. */
class PlannerTest {
    private static final Owner OWNER = new Owner("zk", "cr");
    private static final EnsembleSpec SPEC = Specs.spec(3, "i:1");

    @Test
    void newEnsembleBootstrapsWithItsUidAsClusterId() {
        Step step = Planner.plan(seen(null, null, Map.of())).step();
        assertThat(step).isInstanceOfSatisfying(Step.Bootstrap.class, bootstrap -> {
            assertThat(bootstrap.identity()).isEqualTo(new Identity("cr", List.of(1, 2, 3)));
            assertThat(bootstrap.missing()).hasSize(3);
        });
    }

    /** The field may be left in a manifest that is applied to a new namespace. */
    @Test
    void initialMembersSkipIdsListedInLostMembers() {
        var spec = Specs.giveUp(SPEC, List.of(1, 3));
        assertThat(Identities.of(spec, OWNER, null, List.of()).orElseThrow().founders()).containsExactly(2, 4, 5);
    }

    @Test
    void existingPvcsAreAdoptedWithTheirIdentity() {
        Step step = Planner.plan(seen(null, null, Map.of(1, claim(1, "old", null, null, NodeSeen.READY)))).step();
        assertThat(step).isInstanceOfSatisfying(Step.Bootstrap.class,
                bootstrap -> assertThat(bootstrap.identity().clusterId()).isEqualTo("old"));
    }

    @Test
    void bootstrappedEnsembleWithoutPvcsReportsDataLost() {
        assertThat(reason(seen("cr", null, Map.of()))).isEqualTo(Reason.DataLost);
    }

    @Test
    void authorizedRebootstrapUsesNewClusterId() {
        assertThat(Planner.plan(seen("cr", "sorry", Map.of())).step()).isInstanceOfSatisfying(Step.Bootstrap.class,
                bootstrap -> assertThat(bootstrap.identity().clusterId()).isEqualTo("cr.sorry"));
    }

    @Test
    void rebootstrapTokenWorksOnlyOnce() {
        assertThat(reason(seen("cr.sorry", "sorry", Map.of()))).isEqualTo(Reason.DataLost);
    }

    @Test
    void malformedRebootstrapTokenIsIgnored() {
        assertThat(reason(seen("cr", "So Sorry!", Map.of()))).isEqualTo(Reason.DataLost);
    }

    @Test
    void pvcsOfTwoClustersBlockPlanning() {
        assertThat(reason(seen(null, null, Map.of(1, claim(1, "a", null, null, NodeSeen.READY), 2,
                claim(2, "b", null, null, NodeSeen.READY))))).isEqualTo(Reason.ClaimsDisagree);
    }

    @Test
    void pvcsThatContradictTheBootstrapMarkBlockPlanning() {
        assertThat(reason(seen("cr", null, Map.of(1, claim(1, "b", "b", null, NodeSeen.READY)))))
                .isEqualTo(Reason.ClaimsDisagree);
    }

    @Test
    void lostPvcIsNotRecreatedAfterBootstrap() {
        var claims = Map.of(1, claim(1, "cr", "cr", null, NodeSeen.READY), 2,
                claim(2, "cr", "cr", null, NodeSeen.READY));
        assertThat(Planner.plan(seen("cr", null, claims)).step()).isNotInstanceOf(Step.Bootstrap.class);
        assertThat(Diagnosis.of(seen("cr", null, claims))).as("no member has reported the configuration yet")
                .extracting(Problem::reason).contains(Reason.MemberNotReady).doesNotContain(Reason.ClaimLost);
    }

    @Test
    void memberIsNotStartedWhileItsOldProcessMayRun() {
        for (NodeSeen node : List.of(NodeSeen.NOT_READY, NodeSeen.GONE, NodeSeen.UNREADABLE)) {
            Observed seen = complete(founded(node));
            assertThat(Planner.plan(seen).step()).isNotInstanceOf(Step.StartMembers.class);
            assertThat(Diagnosis.of(seen)).extracting(Problem::reason).contains(Reason.OldProcessMayRun);
        }
    }

    @Test
    void nodeAnnotationStaysUntilPodHasStopped() {
        Observed seen = complete(founded(NodeSeen.GONE));
        assertThat(Planner.plan(withPod(seen, pod(2, "n", false))).step()).isInstanceOf(Step.DeleteObject.class);
        assertThat(Planner.plan(withPod(seen, pod(2, null, true))).step()).isInstanceOf(Step.DeleteObject.class);
        assertThat(Planner.plan(withPod(seen, pod(2, "n", true))).step()).isInstanceOf(Step.NoteNodes.class);
    }

    @Test
    void memberStartsOnReadyNodeWithBootstrapMark() {
        assertThat(Planner.plan(complete(founded(NodeSeen.READY))).step()).isInstanceOfSatisfying(
                Step.StartMembers.class, start -> {
                    assertThat(start.starts()).hasSize(3);
                    assertThat(start.starts().getFirst().pod().getMetadata().getAnnotations())
                            .containsEntry(Labels.FOUNDED, "true");
                });
    }

    @Test
    void invalidSpecBlocksPlanning() {
        var spec = new EnsembleSpec(3, 7, "i", StorageSpec.defaults(), null, Map.of("dataDir", "/x"), null,
                false, 600, 0, HealSpec.defaults(), null, null);
        var seen = new Observed(0, World.NAMES, OWNER, spec, null, null, new TreeMap<>(), new TreeMap<>(),
                new TreeMap<>(), List.of());
        assertThat(reason(seen)).isEqualTo(Reason.InvalidSpec);
    }

    @Test
    void objectWithAnotherOwnerIsNotModified() {
        Service foreign = new ServiceBuilder().withNewMetadata().withName("zk-client").endMetadata().build();
        var seen = new Observed(0, World.NAMES, OWNER, SPEC, null, null, new TreeMap<>(), new TreeMap<>(),
                new TreeMap<>(), List.of(foreign));
        assertThat(reason(seen)).isEqualTo(Reason.ForeignObject);
    }

    @Test
    void changedSelectorIsDriftButAddedLabelIsNot() {
        Service desired = (Service) new Desired(World.NAMES, OWNER, SPEC, new Identity("cr", List.of(1)), List.of(1))
                .surroundings(1).getFirst();
        Service labelled = new ServiceBuilder(desired).editMetadata().addToLabels("a", "b").endMetadata().build();
        Service selecting = new ServiceBuilder(desired).editSpec().addToSelector("a", "b").endSpec().build();
        Service without = new ServiceBuilder(desired).editSpec().withPorts().endSpec().build();
        assertThat(Drift.between(desired, desired)).isFalse();
        assertThat(Drift.between(desired, labelled)).isFalse();
        assertThat(Drift.between(desired, selecting)).isTrue();
        assertThat(Drift.between(desired, without)).isTrue();
    }

    /** No data exists yet that could be lost. */
    @Test
    void failingInitialMemberIsRestartedDespiteTerminatingPvc() {
        var world = new World(3, OWNER);
        world.spec = Specs.spec(3, World.BAD);
        new ModelActuator(world).rounds();
        world.claimDeleted(2);
        world.spec = SPEC;
        new ModelActuator(world).rounds();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    private static Observed withPod(Observed seen, ObservedPod pod) {
        return new Observed(0, World.NAMES, OWNER, SPEC, "cr", null, seen.claims(),
                new TreeMap<>(Map.of(pod.id(), pod)), seen.answers(), seen.objects());
    }

    /** Returns a Pod in a terminal phase. */
    private static ObservedPod pod(int id, @Nullable String node, boolean stopped) {
        return new ObservedPod(id, World.NAMES.pod(id), "p" + id, null, node, true, true, stopped, false, false, null,
                null,
                "true", null, 0, false, null, null, null);
    }

    private static Map<Integer, ObservedPvc> founded(NodeSeen node) {
        return Map.of(1, claim(1, "cr", "cr", "n", node), 2, claim(2, "cr", "cr", "n", node), 3,
                claim(3, "cr", "cr", "n", node));
    }

    /** Returns a state in which all objects except Pods exist. */
    private static Observed complete(Map<Integer, ObservedPvc> claims) {
        var world = new World(3, OWNER);
        Observed bare = seen("cr", null, claims);
        Step step = Planner.plan(bare).step();
        while (step instanceof Step.ApplyObjects || step instanceof Step.MakeCredentials) {
            new ModelActuator(world).perform(step);
            bare = new Observed(0, World.NAMES, OWNER, SPEC, "cr", null, bare.claims(), bare.pods(), bare.answers(),
                    world.look().objects());
            step = Planner.plan(bare).step();
        }
        return bare;
    }

    private static Reason reason(Observed seen) {
        Step step = Planner.plan(seen).step();
        assertThat(step).isInstanceOf(Step.Wait.class);
        return ((Step.Wait) step).until().reason();
    }

    private static Observed seen(@Nullable String founded, @Nullable String foundAgain,
            Map<Integer, ObservedPvc> claims) {
        SortedMap<Integer, ObservedPvc> sorted = new TreeMap<>(claims);
        return new Observed(0, World.NAMES, OWNER, SPEC, founded, foundAgain, sorted, new TreeMap<>(),
                new TreeMap<>(), List.of());
    }

    private static ObservedPvc claim(int id, String clusterId, @Nullable String mark, @Nullable String node,
            NodeSeen nodeSeen) {
        return new ObservedPvc(id, World.NAMES.claim(id), "u" + id, "1", new Identity(clusterId, List.of(1, 2, 3)),
                mark,
                false, false, false, ClaimOwner.NOBODY, node, nodeSeen, "1Gi", "1Gi", null);
    }
}
