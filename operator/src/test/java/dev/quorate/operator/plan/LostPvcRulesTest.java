package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Kubernetes deletes a claim at once while the Pod that names it has no node. Who starts on another claim of that name,
 * and takes it for the old one, votes with whatever is on it: the {@link World} does not let that happen.
 */
class LostPvcRulesTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final World world = new World(3, new Owner("zk", "cr"));

    @Test
    void aVolumeThatIsPutBackUnderAWaitingPodIsNotTakenForTheOldOne() {
        run();
        loseAndRestore(List.of(2));
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** It does not start before an operator has admitted it. */
    @Test
    void norIsItWhereNoOperatorRan() {
        run();
        ModelPvc lost = lose(2);
        world.claimDeleted(2);
        world.settle();
        restore(2, lost);
        world.unschedulable.clear();
        world.settle();
        assertThat(world.serving()).containsExactly(1, 3);
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** All else waits then, for a human. */
    @Test
    void norAreThoseThatArePutBackAfterAllWereLost() {
        run();
        loseAndRestore(ALL);
        assertThat(world.pods).hasSize(3);
    }

    @Test
    void foundersStartOnTheClaimsThatAreMadeForTheWrongOnes() {
        world.unschedulable.addAll(ALL);
        run();
        ALL.forEach(world::claimDeleted);
        run();
        world.unschedulable.clear();
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** As where somebody deletes it by hand, and nodes start the containers of Pods anew. */
    @Test
    void whatLetsAPodStartComesBackAndGoesWithThePod() {
        run();
        Set<String> before = admissions();
        assertThat(before).hasSize(3);
        world.objects.keySet().removeAll(before);
        run();
        assertThat(admissions()).isEqualTo(before);
        world.spec = Specs.with(world.spec, Map.of("tickTime", "4000"));
        run();
        assertThat(admissions()).hasSize(3).doesNotContainAnyElementsOf(before);
    }

    @Test
    void whomAQuotaKeepsFromStartingHoldsNobodyUp() {
        run();
        var operator = new ModelActuator(world);
        world.podDeleted(2);
        operator.roundsWithout(MemberRules.ADMIT_PODS);
        assertThat(world.serving()).containsExactly(1, 3);
        world.podDeleted(3);
        assertThat(operator.roundsWithout(MemberRules.ADMIT_PODS)).anyMatch(Step.StartMembers.class::isInstance);
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** As where somebody takes the finalizers off claims that are in use, and deletes all ConfigMaps. */
    @Test
    void whoHasBegunIsNotTakenForOneThatWaits() {
        run();
        world.objects.keySet().removeAll(admissions());
        restore(2, Objects.requireNonNull(world.claims.get(2)));
        assertThat(Planner.plan(world.look()).step()).isNotInstanceOf(Step.DeleteObject.class);
    }

    private Set<String> admissions() {
        return world.pods.values().stream().map(member -> "ConfigMap/" + Desired.admission(member.pod))
                .filter(world.objects::containsKey).collect(Collectors.toSet());
    }

    /** Where all were lost, and somebody consents to begin anew, nobody starts as he was made for the old one. */
    @Test
    void whoWaitsWhileAllIsLostDoesNotStayForWhatIsFoundedAnew() {
        run();
        loseAll();
        assertThat(world.pods).isEmpty();
    }

    private void loseAll() {
        ALL.forEach(this::lose);
        ALL.forEach(world::claimDeleted);
        run();
    }

    private void loseAndRestore(List<Integer> ids) {
        var lost = new TreeMap<Integer, ModelPvc>();
        ids.forEach(id -> lost.put(id, lose(id)));
        ids.forEach(world::claimDeleted);
        run();
        assertThat(world.claims).doesNotContainKeys(ids.toArray(Integer[]::new));
        lost.forEach(this::restore);
        world.unschedulable.clear();
        run();
    }

    /** Its Pod is made anew, and waits for room. */
    private ModelPvc lose(int id) {
        world.unschedulable.add(id);
        world.podDeleted(id);
        run();
        return Objects.requireNonNull(world.claims.get(id));
    }

    private void restore(int id, ModelPvc lost) {
        var restored = new ModelPvc(world.uid(), lost.identity, false);
        restored.foundedMark = lost.foundedMark;
        restored.diskOf = lost.diskOf;
        world.claims.put(id, restored);
    }

    private void run() {
        new ModelActuator(world).rounds();
    }
}
