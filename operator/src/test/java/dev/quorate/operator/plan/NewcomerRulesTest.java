package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests members that join during a spec change. */
class NewcomerRulesTest {
    private final World world = new World(3, new Owner("zk", "cr"));

    @Test
    void replacementDuringHaltedUpdateUsesPreviousSpec() {
        world.spec = Specs.spec(5, "i:1");
        run();
        world.spec = Specs.spec(5, World.BAD);
        run();
        assertThat(world.serving()).as("halted").hasSize(4).contains(2);
        world.replace.add(2);
        world.podDeleted(2);
        world.claims.remove(2);
        run();
        assertThat(world.serving()).hasSize(4).contains(6);
        world.spec = Specs.spec(5, "i:2");
        run();
        assertThat(world.serving()).hasSize(5);
        assertThat(world.images()).containsExactly("i:2");
    }

    @Test
    void unschedulableNewMembersDoNotBlockRollingUpdate() {
        run();
        world.spec = Specs.spec(5, "i:1");
        world.unschedulable.addAll(List.of(4, 5));
        run();
        world.spec = Specs.spec(5, "i:2");
        run();
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:2");
        assertThat(problems()).contains(Reason.Scaling, Reason.PodTrouble).doesNotContain(Reason.RollHalted);
        world.unschedulable.remove(4);
        world.spec = Specs.spec(5, "i:3");
        run();
        assertThat(world.images()).as("one of them is ready and waits for the other").containsExactly("i:3");
        world.unschedulable.clear();
        run();
        assertThat(world.serving()).hasSize(5);
        assertThat(world.images()).containsExactly("i:3");
    }

    /** No member reports the configuration while the only voter restarts. */
    @Test
    void onlyVoterIsUpdatedWhileNewMemberIsUnschedulable() {
        world.spec = Specs.spec(1, "i:1");
        run();
        world.spec = Specs.spec(3, "i:2");
        world.unschedulable.add(3);
        run();
        assertThat(world.serving()).containsExactly(1);
        assertThat(world.images()).containsExactly("i:2");
    }

    /** The API server may reject their PVCs or Pods because of a quota. */
    @Test
    void rejectedNewMembersDoNotBlockRollingUpdate() {
        run();
        world.spec = Specs.spec(5, "i:2");
        assertThat(Planner.plan(world.look(), Set.of("add-learners")).rule()).isEqualTo("restart-next");
        while (!Planner.plan(world.look()).rule().equals("start-members")) {
            new ModelActuator(world).round();
        }
        assertThat(Planner.plan(world.look(), Set.of("start-members")).rule()).isEqualTo("restart-next");
    }

    @Test
    void newMemberThatFailsWithNewSpecHaltsRollingUpdate() {
        run();
        world.spec = Specs.spec(5, World.BAD);
        run();
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:1");
        assertThat(problems()).contains(Reason.RollHalted);
    }

    private List<Reason> problems() {
        return Diagnosis.of(world.look()).stream().map(Problem::reason).distinct().toList();
    }

    /** Reconciles until the planner is idle. */
    private void run() {
        new ModelActuator(world).rounds();
    }
}
