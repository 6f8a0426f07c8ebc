package dev.quorate.ensemble.member.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Payload;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a learner stages a received snapshot, and builds the tree from it later. */
class SnapshotReceiverTest {
    private static final int GENERATION = 7;

    private final List<String> calls = new ArrayList<>();
    private final Storage storage = (Storage) Proxy.newProxyInstance(
            Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                calls.add(method.getName());
                return null;
            });
    private final Replica replica = new Replica(event -> {}, FeatureLevels.SUPPORTED);
    private final SnapshotReceiver receiver = new SnapshotReceiver(storage, FeatureLevels.SUPPORTED);

    /** Building millions of znodes at once would exceed the peer timeout. */
    @Test
    void largeTreeIsBuiltInSlices() {
        int slices = 3;
        int znodes = slices * Replica.ZNODES_PER_SLICE;
        replica.beginLoading();
        replica.loadSnapshot(snapshot(znodes).bytes());
        for (int slice = 0; slice < slices; slice++) {
            assertThat(replica.linkSnapshot()).isFalse();
        }
        assertThat(replica.linkSnapshot()).isTrue();
        assertThat(replica.tree().lastZxid()).as("the visible tree").isZero();
        replica.endLoading(znodes + 1);
        assertThat(replica.tree().znodeCount()).isGreaterThan(znodes);
    }

    @Test
    void stagedSnapshotReportsTheConfigurationOfItsHeader() {
        receiver.begin(GENERATION);
        receiver.onChunk(2, snapshot(3));
        assertThat(calls).containsExactly("beginStaging", "writeStaged", "endStaging");
        assertThat(receiver.stagedEvent(GENERATION)).isInstanceOfSatisfying(Event.SnapshotStaged.class, staged -> {
            assertThat(staged.zxid()).isEqualTo(4);
            assertThat(staged.configuration()).extracting("level").isEqualTo(1);
        });
    }

    @Test
    void incompleteSnapshotIsNeverStaged() {
        byte[] whole = snapshot(3).bytes().bytes();
        for (int length = 0; length < whole.length; length++) {
            var chunk = new MemberMessage.SnapshotChunk(4, 0, new Payload(Arrays.copyOf(whole, length)), true);
            receiver.begin(GENERATION);
            assertThatThrownBy(() -> receiver.onChunk(2, chunk)).hasMessageContaining("keeps its own history");
        }
        assertThat(calls).doesNotContain("endStaging");
    }

    private static MemberMessage.SnapshotChunk snapshot(int znodes) {
        var tree = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
        var origin = new Origin(1, 77, 1);
        var members = List.of(new ConfigMember(1, 11, true, "a:2888:3888:participant;0.0.0.0:2181"));
        tree.apply(
                1, 0, new Txn(origin, 1, Caller.ENSEMBLE, new Command.Bootstrap(1, "c", Bytes.utf8("key"), members)));
        for (int i = 2; i <= znodes + 1; i++) {
            tree.apply(
                    i,
                    0,
                    new Txn(
                            origin,
                            i,
                            Caller.ENSEMBLE,
                            new Command.Create("/n" + i, null, Acl.OPEN, CreateMode.PERSISTENT)));
        }
        var writer = new SnapshotCodec.Writer();
        tree.startSnapshot(writer);
        tree.continueSnapshot(Integer.MAX_VALUE);
        return new MemberMessage.SnapshotChunk(znodes + 1, 0, new Payload(writer.take()), true);
    }
}
