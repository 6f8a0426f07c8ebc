package dev.quorate.ensemble.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.member.ManualClock;
import dev.quorate.ensemble.member.membership.SeparateTreeGuard.State;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.port.TreeInquiries.Answer;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeInfo;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeUse;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when member 2 of three listed voters and an observer yields, waits and refuses clients. */
class SeparateTreeGuardTest implements SeparateTreeGuard.Local, TreeInquiries {
    private final ManualClock clock = new ManualClock();
    private final Map<Integer, Consumer<@Nullable Answer>> asked = new HashMap<>();
    private final List<String> yields = new ArrayList<>();
    private final SeparateTreeGuard guard = new SeparateTreeGuard(
            2,
            IntStream.rangeClosed(1, 4)
                    .mapToObj(id -> new ServerLine(id, "h" + id, 1, 2, id == 4, "", 0, "", 0))
                    .toList(),
            this,
            this,
            clock,
            new RecordingLogger());
    private State state = State.UNUSED_ALONE;
    private boolean hasHadZnodes;

    @ParameterizedTest
    @CsvSource({
        "UNUSED_ALONE, 1, UNUSED, true, false",
        "UNUSED_ALONE, 3, UNUSED, false, false",
        "UNUSED_ALONE, 3, USED, true, false",
        "UNUSED_ALONE, 3, USED_COPY, false, true",
        "UNUSED_ALONE, 1, NONE, false, false",
        "UNUSED_ALONE, 4, USED, false, true",
        "UNUSED_ALONE, 3, SESSIONS, true, false",
        "SESSIONS_ALONE, 1, UNUSED, false, false",
        "SESSIONS_ALONE, 1, SESSIONS, true, false",
        "SESSIONS_ALONE, 3, SESSIONS, false, false",
        "SESSIONS_ALONE, 1, USED, false, true",
        "LEARNER, 1, SESSIONS, false, false",
        "LEARNER, 3, USED, false, true",
        "SETTLED, 1, USED, false, false",
        "USED_ALONE, 1, SESSIONS, false, false",
        "USED_ALONE, 3, USED, false, true",
        "USED_ALONE, 3, USED_COPY, false, true",
        "USED_ALONE, 1, UNUSED, false, false",
        "USED_ALONE, 1, USED, false, true"
    })
    void stateAtTheTimeOfTheAnswerDecides(State then, int other, TreeUse use, boolean yielded, boolean refused) {
        start(State.UNUSED_ALONE);
        state = then;
        guard.updateState();
        hasHadZnodes = true;
        clock.nowMs += 6000;
        answer(other, use, true);
        assertThat(yields).isEqualTo(yielded ? List.of("of " + other) : List.of());
        assertThat(guard.separateTrees()).isEqualTo(refused ? List.of(other) : List.of());
        assertThat(guard.refusesClients()).isEqualTo(refused);
    }

    @Test
    void firstWriteWaitsUntilTheHigherIdHasYielded() {
        start(State.UNUSED_ALONE);
        answer(1, TreeUse.NONE, false);
        answer(4, TreeUse.NONE, false);
        answer(3, TreeUse.UNUSED, true);
        pass(1000);
        assertThat(guard.holdsProposals()).isTrue();
        answer(3, TreeUse.NONE, false);
        pass(0);
        assertThat(guard.holdsProposals()).isFalse();
    }

    @Test
    void serverThatDoesNotAnswerOnlyDelaysAndIsAskedAgain() {
        start(State.UNUSED_ALONE);
        Objects.requireNonNull(asked.remove(1)).accept(null);
        pass(4999);
        assertThat(guard.holdsProposals()).isTrue();
        pass(1);
        assertThat(guard.holdsProposals()).isFalse();
        answer(1, TreeUse.UNUSED, true);
        assertThat(yields).containsExactly("of 1");
    }

    @Test
    void usedMemberWaitsForOneAttemptAtEachServer() {
        start(State.USED_ALONE);
        answer(1, TreeUse.NONE, false);
        Objects.requireNonNull(asked.remove(3)).accept(null);
        pass(10);
        assertThat(guard.holdsProposals()).isTrue();
        assertThat(guard.holdsExpiry()).isTrue();
        Objects.requireNonNull(asked.remove(4)).accept(null);
        pass(10);
        assertThat(guard.holdsProposals()).isFalse();
        assertThat(guard.holdsExpiry()).isFalse();
    }

    @Test
    void refusalEndsWithTheOtherTreeOrItsSilence() {
        start(State.USED_ALONE);
        answer(1, TreeUse.USED, true);
        answer(3, TreeUse.USED, true);
        pass(1000);
        assertThat(guard.holdsProposals()).as("a backup needs a commit").isFalse();
        answer(1, TreeUse.USED, false);
        Objects.requireNonNull(asked.remove(3)).accept(null);
        pass(2990);
        assertThat(guard.separateTrees()).containsExactly(3);
        pass(10);
        assertThat(guard.refusesClients()).isFalse();
    }

    @Test
    void refusalOutlastsAnEmptyMomentOfTheOtherTree() {
        start(State.SESSIONS_ALONE);
        answer(3, TreeUse.USED, true);
        pass(1000);
        answer(3, TreeUse.SESSIONS, true);
        assertThat(guard.refusesClients()).isTrue();
    }

    @Test
    void ownPauseDoesNotEndTheRefusal() {
        start(State.USED_ALONE);
        answer(1, TreeUse.USED, true);
        clock.nowMs += 60_000;
        pass(0);
        assertThat(guard.refusesClients()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"USED_ALONE, true", "SESSIONS_ALONE, false"})
    void sessionsOutlastTheRefusalOnlyBesideZnodes(State own, boolean held) {
        start(own);
        answer(1, TreeUse.USED, true);
        pass(10);
        assertThat(guard.holdsExpiry()).isEqualTo(held);
    }

    /** The other server may be about to yield to the tree that this one has just had. */
    @Test
    void treeThatWasJustEmptiedRefusesClientsBeforeItYields() {
        hasHadZnodes = true;
        start(State.USED_ALONE);
        state = State.UNUSED_ALONE;
        answer(1, TreeUse.UNUSED, true);
        assertThat(yields).isEmpty();
        assertThat(guard.refusesClients()).isTrue();
        pass(6000);
        answer(1, TreeUse.UNUSED, true, 1);
        assertThat(yields)
                .as("2 s for each of three servers, before the answer")
                .isEmpty();
        pass(1000);
        answer(1, TreeUse.UNUSED, true, 1000);
        assertThat(yields).containsExactly("of 1");
    }

    @Test
    void treeThatNeverHadAZnodeYieldsToTheFirstRecentAnswer() {
        start(State.UNUSED_ALONE);
        answer(3, TreeUse.USED, true, 2000);
        assertThat(yields).isEmpty();
        assertThat(guard.refusesClients()).isTrue();
        answer(1, TreeUse.USED, true, 1999);
        assertThat(yields).containsExactly("of 1");
    }

    @Test
    void learnerYieldsOnlyOnceItsEnsembleIsGone() {
        start(State.STRANDED);
        pass(4000);
        answer(1, TreeUse.UNUSED, false);
        pass(4000);
        answer(3, TreeUse.USED, true);
        assertThat(yields).isEmpty();
        pass(1000);
        answer(3, TreeUse.USED, true);
        assertThat(yields).containsExactly("of 3");
    }

    @Test
    void memberOfAnEnsembleAsksNothing() {
        start(State.SETTLED);
        assertThat(guard.holdsProposals()).isFalse();
        assertThat(asked).isEmpty();
    }

    private void start(State initial) {
        state = initial;
        guard.start();
        pass(0);
    }

    private void pass(long ms) {
        long endMs = clock.nowMs + ms;
        do {
            clock.nowMs = Math.min(endMs, clock.nowMs + 10);
            guard.tick(clock.nowMs);
        } while (clock.nowMs < endMs);
    }

    private void answer(int id, TreeUse use, boolean separate) {
        answer(id, use, separate, 0);
    }

    private void answer(int id, TreeUse use, boolean separate, long ageMs) {
        Objects.requireNonNull(asked.remove(id)).accept(new Answer("of " + id, use, separate, ageMs));
    }

    @Override
    public boolean hasHadZnodes() {
        return hasHadZnodes;
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public boolean replicatesWith(int id) {
        return false;
    }

    @Override
    public void yieldTo(String clusterId) {
        yields.add(clusterId);
        state = State.SETTLED;
    }

    @Override
    public void answerWith(Supplier<TreeInfo> own) {}

    @Override
    public void ask(PeerAddress server, Consumer<@Nullable Answer> onDone) {
        assertThat(asked.put(server.id(), onDone)).isNull();
    }
}
