package dev.quorate.sim.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.sim.search.StateSpace.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The search is complete only if the states that it takes for equal behave equally. */
class StateIdentityTest {
    private static final Bounds EVERYTHING = Bounds.of("writes=3 syncs=2 reconfigs=1 hand-overs=2 snapshots=1 ticks=3"
            + " timeouts=2 pauses=1 resets=3 crashes=2 emptied-disks=1");

    private static final class Node {
        @SuppressWarnings("unused") // read by reflection
        private final long value;

        Node(long value) {
            this.value = value;
        }
    }

    /** The reused transitions may stem from another trace to an equal fingerprint. The live members reuse nothing. */
    @Test
    @Tag("integration")
    void reusedTransitionsMatchMembersThatRunEveryStep() {
        Setup setup = Setup.THREE_VOTERS.withBallots();
        StateSpace space = new StateSpace(setup);
        Random random = new Random(1);
        for (int walk = 0; walk < 20; walk++) {
            List<MemberModel> live =
                    List.of(new MemberModel(setup, 1), new MemberModel(setup, 2), new MemberModel(setup, 3));
            State state = space.initial();
            for (int steps = 0; steps < 300; steps++) {
                List<Step> choices = Choices.in(state, EVERYTHING);
                List<Step> progress =
                        choices.stream().filter(step -> step.budget() == null).toList();
                List<Step> from = progress.isEmpty() || random.nextInt(40) == 0 ? choices : progress;
                if (from.isEmpty()) {
                    break;
                }
                Step step = from.get(random.nextInt(from.size()));
                if (step instanceof Step.Deliver deliver) {
                    live.get(deliver.to() - 1).handle(state.nextInput(deliver.from(), deliver.to()));
                } else if (step instanceof Step.Act act) {
                    live.get(act.member() - 1).handle(act.input());
                }
                state = state.after(step);
                for (int id = 1; id <= 3; id++) {
                    assertThat(behavior(state.member(id)))
                            .isEqualTo(behavior(live.get(id - 1).observe()));
                }
            }
        }
    }

    private static List<Object> behavior(Observation member) {
        PeerView view = member.view();
        return List.of(
                view.role(),
                view.leader(),
                view.inSync(),
                view.committedZxid(),
                view.learners(),
                member.disk(),
                member.history());
    }

    @Test
    void fingerprintTellsSharedObjectsFromEqualOnes() {
        Node node = new Node(1);
        assertThat(Fingerprint.of(List.of(node, node))).isNotEqualTo(Fingerprint.of(List.of(node, new Node(1))));
        assertThat(Fingerprint.of(node))
                .isEqualTo(Fingerprint.of(new Node(1)))
                .isNotEqualTo(Fingerprint.of(new Node(2)));
    }

    @Test
    void fingerprintKeepsTheBoundariesOfLists() {
        assertThat(Fingerprint.of(List.of(List.of(1, 2), List.of())))
                .isNotEqualTo(Fingerprint.of(List.of(List.of(1), List.of(2))));
    }

    @Test
    void fingerprintOfAHashSetDoesNotDependOnAddresses() {
        Set<Fingerprint> fingerprints = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            fingerprints.add(Fingerprint.of(new HashSet<>(List.of(new Node(1), new Node(2), new Node(3)))));
        }
        assertThat(fingerprints).hasSize(1);
    }

    /** Among this many states, some have the same 32-bit hash. */
    @Test
    void tableKeepsEachDistinctStateOnce() {
        StateTable table = new StateTable(2);
        Random random = new Random(1);
        List<int[]> states = new ArrayList<>();
        for (int i = 0; i < 400_000; i++) {
            states.add(new int[] {i, random.nextInt()});
        }
        states.forEach(state -> table.add(state, state[0] - 1));
        states.forEach(state -> table.add(state.clone(), 0));
        assertThat(table.size()).isEqualTo(states.size());
        assertThat(table.get(399_999)).isEqualTo(states.getLast());
        assertThat(table.parent(399_999)).isEqualTo(399_998);
    }
}
