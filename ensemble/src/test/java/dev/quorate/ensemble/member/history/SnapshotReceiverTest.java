package dev.quorate.ensemble.member.history;

import static org.assertj.core.api.Assertions.assertThat;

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
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Payload;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a learner builds the tree from a received snapshot. */
class SnapshotReceiverTest {
    private static final int GENERATION = 7;

    private final List<String> calls = new ArrayList<>();
    private final Storage storage = (Storage) Proxy.newProxyInstance(
            Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                calls.add(method.getName());
                return null;
            });
    private final Replica replica = new Replica(event -> {}, FeatureLevels.SUPPORTED);
    private final SnapshotReceiver receiver = new SnapshotReceiver(storage, replica);

    /** Building millions of znodes at once would exceed the peer timeout. */
    @Test
    void largeTreeIsBuiltInSlices() {
        int slices = 3;
        receiver.begin(GENERATION);
        receiver.onChunk(snapshot(slices * Replica.ZNODES_PER_SLICE));
        for (int slice = 1; slice < slices; slice++) {
            receiver.tick();
            assertThat(calls).doesNotContain("endStaging");
        }
        receiver.tick();
        assertThat(calls).contains("endStaging");
        receiver.tick();
        assertThat(calls).containsOnlyOnce("endStaging");
        replica.install();
        assertThat(replica.tree().znodeCount()).isGreaterThan(slices * Replica.ZNODES_PER_SLICE);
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
