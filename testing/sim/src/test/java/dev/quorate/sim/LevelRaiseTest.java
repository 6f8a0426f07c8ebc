package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.member.SimBuilds;
import dev.quorate.sim.member.SimMember;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Three voters and an observer start at a low feature level, and are upgraded. No administrator requests a level. */
class LevelRaiseTest extends TestEnsemble {
    private static final int QUIET_MS = 10_000;

    LevelRaiseTest() {
        super(1, 3, 1, 1_000, 50_000);
    }

    @Test
    void leaderRequestsEachLevelOnce() {
        startAll(FeatureLevel.ONE);
        upgrade(members);

        assertThat(level()).isEqualTo(3);
        assertThat(context.invariants().committed().stream()
                        .map(entry -> SessionCheck.decode(entry).command())
                        .filter(Command.RaiseLevel.class::isInstance))
                .containsExactly(new Command.RaiseLevel(2), new Command.RaiseLevel(3));
    }

    @Test
    void levelWaitsForEveryMember() {
        startAll(FeatureLevel.ONE);
        SimMember observer = member(RoleName.OBSERVING);
        observer.crash(false);
        upgrade(members.subList(0, 3));
        assertThat(level()).isEqualTo(1);
        assertThat(context.invariants().committed()).as("no request").hasSize(1);

        upgrade(List.of(observer));
        assertThat(level()).isEqualTo(3);
    }

    @Test
    void levelOneStaysWhileTheTreeFillsNinetyPercentOfOneVotersLimit() {
        startAll(FeatureLevel.ONE);
        long treeBytes = status(members.getFirst()).tree().size().bytes();
        long fullBytes = treeBytes * 100 / 90;
        members.get(1).setTreeCapacity(() -> fullBytes);
        upgrade(members);
        assertThat(level()).isEqualTo(1);

        members.get(1).setTreeCapacity(() -> fullBytes + 1);
        upgrade(List.of(members.get(1)));
        assertThat(level()).isEqualTo(3);
    }

    @Test
    void fullTreeDoesNotHoldBackTheLargerLimitOfLevelThree() {
        startAll(FeatureLevel.TWO);
        members.forEach(member -> member.setTreeCapacity(() -> 1));
        upgrade(members);
        assertThat(level()).isEqualTo(3);
    }

    @Test
    void levelWaitsForTheEndOfAnExport() {
        startAll(FeatureLevel.TWO);
        member(RoleName.LEADING).submit(new Command.PrepareExport(), (_, _) -> {});
        pass(QUIET_MS);
        upgrade(members);
        assertThat(level()).isEqualTo(2);

        member(RoleName.LEADING).submit(new Command.Fence(), (_, _) -> {});
        pass(QUIET_MS);
        assertThat(level()).isEqualTo(2);

        member(RoleName.LEADING).submit(new Command.Reopen(), (_, _) -> {});
        pass(QUIET_MS);
        assertThat(level()).isEqualTo(3);
    }

    private void upgrade(List<SimMember> which) {
        for (SimMember member : which) {
            member.install(SimBuilds.NEWEST);
            member.crash(false);
            member.start();
            pass(QUIET_MS);
        }
    }

    private int level() {
        return status(member(RoleName.LEADING)).membership().level();
    }
}
