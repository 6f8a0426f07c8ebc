package dev.quorate.ensemble.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how a member announces the largest tree that it can hold, and derives the size limit from the voters'
 * capacities. Member 1 can hold 5000 bytes, member 2 is a voter, and member 3 is an observer.
 */
class TreeCapacityTest {
    private final Replica replica = new Replica(event -> {}, FeatureLevels.SUPPORTED);
    private final Forwarder forwarder = new Forwarder(new Origin(1, 1, 1));
    private final List<Integer> informedPeers = new ArrayList<>();
    private final TreeCapacity capacity = new TreeCapacity(
            MemberSettings.builder(1, "a:1", () -> SettingValues.DEFAULTS.with(Settings.TREE_BYTES, 5000L))
                    .build(),
            replica,
            forwarder,
            (peer, link, message) -> informedPeers.add(peer));

    @Test
    void levelOneAnnouncesNothingButKnowsTheLimitOfLevelTwo() {
        bootstrap(FeatureLevel.ONE);
        capacity.announceIfChanged(0);
        assertThat(forwarder.size()).isZero();
        capacity.onPeerCapacity(3, 1000);
        assertThat(capacity.limitBytes()).isEqualTo(5000);
        capacity.onPeerCapacity(2, 4000);
        assertThat(capacity.limitBytes()).isEqualTo(4000);
    }

    @Test
    void peerLearnsTheCapacityWhenItsLinkComesUp() {
        capacity.onLinkUp(3, 2);
        assertThat(informedPeers).containsExactly(3);
    }

    @Test
    void capacityIsAnnouncedUntilTheTreeHasIt() {
        bootstrap(FeatureLevel.TWO);
        capacity.announceIfChanged(0);
        capacity.announceIfChanged(1);
        assertThat(forwarder.size()).isOne();
        capacity.announceIfChanged(60_000);
        assertThat(forwarder.size()).isEqualTo(2);
        forwarder.takeUnsent((firstSeq, payloads) ->
                replica.apply(List.of(new Entry(2, 0, payloads.getFirst())), (entry, txn, outcome) -> {}));
        assertThat(capacity.limitBytes()).isEqualTo(5000);
        capacity.announceIfChanged(120_000);
        assertThat(forwarder.size()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"2, 5000", "3, 9000"})
    void largerCapacityIsAnnouncedOnlyFromLevelThree(int level, long expectedBytes) {
        var settings = MemberSettings.builder(1, "a:1", () -> SettingValues.DEFAULTS)
                .treeBytes(at -> at < FeatureLevel.THREE ? 5000 : 9000)
                .build();
        var byLevel = new TreeCapacity(settings, replica, forwarder, (peer, link, message) -> {});
        bootstrap(level);
        byLevel.announceIfChanged(0);
        forwarder.takeUnsent((firstSeq, payloads) ->
                replica.apply(List.of(new Entry(2, 0, payloads.getFirst())), (entry, txn, outcome) -> {}));
        assertThat(byLevel.limitBytes()).isEqualTo(expectedBytes);
    }

    @Test
    void largerCapacityIsAnnouncedAtOnceAfterARaise() {
        var settings = MemberSettings.builder(1, "a:1", () -> SettingValues.DEFAULTS)
                .treeBytes(at -> at < FeatureLevel.THREE ? 5000 : 9000)
                .build();
        var byLevel = new TreeCapacity(settings, replica, forwarder, (peer, link, message) -> {});
        bootstrap(FeatureLevel.TWO);
        byLevel.announceIfChanged(0);
        var members = Objects.requireNonNull(replica.tree().configuration()).members();
        var raise = new Command.Final(0, FeatureLevel.THREE, 3, members);
        replica.tree().apply(2, 0, new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, raise));
        byLevel.announceIfChanged(1);
        assertThat(forwarder.size()).isEqualTo(2);
    }

    private void bootstrap(int level) {
        var members = List.of(
                new ConfigMember(1, 1, true, "a:2:3"),
                new ConfigMember(2, 1, true, "b:2:3"),
                new ConfigMember(3, 1, false, "c:2:3:observer"));
        replica.tree()
                .apply(
                        1,
                        0,
                        new Txn(
                                new Origin(0, 0, 0),
                                0,
                                Caller.ENSEMBLE,
                                new Command.Bootstrap(level, "cluster", new Bytes(new byte[32]), members)));
    }
}
