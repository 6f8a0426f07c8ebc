package dev.quorate.ensemble.member.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** Tests the limit on the znodes that are buffered during a snapshot. */
class SnapshotTakerTest {
    private final List<String> storageCalls = new ArrayList<>();
    private final Replica replica = new Replica(event -> {}, FeatureLevels.SUPPORTED);
    private long seq;

    @Test
    void snapshotIsAbandonedIfOneBatchOverflowsTheBuffer() {
        var member = new ConfigMember(1, 11, true, "a:2888:3888:participant");
        apply(Caller.ENSEMBLE, new Command.Bootstrap(1, "cluster", Bytes.utf8("key"), List.of(member)));
        var session = (Outcome.SessionCreated) apply(new Caller(0, List.of()), new Command.CreateSession(10_000));
        var caller = new Caller(session.sessionId(), List.of());
        Bytes data = Bytes.utf8("x".repeat(100_000));
        for (int i = 0; i < 10; i++) {
            apply(caller, new Command.Create("/n" + i, data, Acl.OPEN, CreateMode.PERSISTENT));
        }
        var taker = new SnapshotTaker(
                stub(Storage.class, storageCalls),
                replica,
                stub(Clock.class, new ArrayList<>()),
                MemberSettings.builder(1, "a:2181", () -> SettingValues.DEFAULTS)
                        .snapshotBufferBytes(500_000)
                        .build(),
                stub(RandomSource.class, new ArrayList<>()),
                new Histogram(),
                NOPLogger.NOP_LOGGER);
        taker.request();
        taker.step(true);
        for (int i = 0; i < 10; i++) {
            apply(caller, new Command.Delete("/n" + i, -1));
        }
        taker.step(true);
        assertThat(storageCalls).containsExactly("beginSnapshot", "abandonSnapshot");

        storageCalls.clear();
        taker.request();
        taker.step(true);
        taker.step(true);
        assertThat(storageCalls).containsExactly("beginSnapshot", "writeSnapshot", "endSnapshot");
    }

    private Outcome apply(Caller caller, Command command) {
        seq++;
        return replica.tree().apply(0x100000000L + seq, seq, new Txn(new Origin(1, 77, 1), seq, caller, command));
    }

    /** Returns an implementation whose methods record their names and return 0. */
    private static <T> T stub(Class<T> type, List<String> calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            calls.add(method.getName());
            return 0L;
        }));
    }
}
