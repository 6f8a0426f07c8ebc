package dev.quorate.ensemble.member.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** Tests the start of a snapshot, and the limit on the znodes that are buffered during it. */
class SnapshotTakerTest {
    private final List<String> storageCalls = new ArrayList<>();
    private final Replica replica = new Replica(event -> {}, FeatureLevels.SUPPORTED);
    private SettingValues values = SettingValues.DEFAULTS;
    private long seq;

    @Test
    void snapshotIsAbandonedIfOneBatchOverflowsTheBuffer() {
        var caller = fill(10, 100_000);
        var taker = taker(stub(Storage.class, storageCalls), 500_000);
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

    @Test
    void stalledDiskHoldsNoMoreThanTheBufferAcrossSnapshots() {
        int znodeBytes = 600_000;
        long bufferBytes = 4 << 20;
        var caller = fill(40, znodeBytes);
        List<Integer> unwritten = new ArrayList<>();
        var stalled = (Storage) Proxy.newProxyInstance(
                Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, args) -> {
                    if (method.getName().equals("writeSnapshot")) {
                        unwritten.add(((Payload) args[0]).size());
                    }
                    return null;
                });
        var taker = taker(stalled, bufferBytes);
        Bytes data = Bytes.utf8("y".repeat(znodeBytes));
        for (int i = 0; i < 200; i++) {
            taker.request();
            taker.step(true);
            apply(caller, new Command.SetData("/n" + i % 40, data, -1));
        }
        assertThat(unwritten).allMatch(size -> size < 512 << 10);
        assertThat(unwritten.stream().mapToLong(size -> size).sum())
                .isBetween(bufferBytes / 2, bufferBytes + 2L * znodeBytes);
    }

    @Test
    void snapshotDoesNotKeepTheCopyThatAnImportDiscards() {
        bootstrap(FeatureLevel.TWO);
        apply(Caller.ENSEMBLE, new Command.BeginImport(1));
        apply(Caller.ENSEMBLE, new Command.ApplyImport(1, 1, 0, List.of(new ImportChange.PutSession(7, 10_000))));
        var taker = taker(stub(Storage.class, storageCalls), 500_000);
        taker.request();
        taker.step(true);
        apply(Caller.ENSEMBLE, new Command.BeginImport(2));
        for (int batch = 0; batch < 3; batch++) {
            taker.step(true);
        }
        assertThat(storageCalls)
                .containsExactly("beginSnapshot", "abandonSnapshot", "beginSnapshot", "writeSnapshot", "endSnapshot");
    }

    @Test
    void sizeLimitStartsASnapshotOnceTheLogIsAsLargeAsTheTree() {
        values = values.with(Settings.SNAP_SIZE_LIMIT_KB, 1L);
        fill(100, 100_000);
        var taker = taker(stub(Storage.class, storageCalls), 500_000);
        var mostOfTheTree = List.of(new Entry(1, 1, new Payload(new byte[6 << 20])));

        taker.onApplied(mostOfTheTree);
        taker.step(true);
        assertThat(storageCalls).isEmpty();

        taker.onApplied(mostOfTheTree);
        taker.step(true);
        assertThat(storageCalls).containsExactly("beginSnapshot");
    }

    private void bootstrap(int level) {
        var member = new ConfigMember(1, 11, true, "a:2888:3888:participant");
        apply(Caller.ENSEMBLE, new Command.Bootstrap(level, "cluster", Bytes.utf8("key"), List.of(member)));
    }

    /** Creates the znodes, and returns the caller that did so. */
    private Caller fill(int znodes, int znodeBytes) {
        bootstrap(FeatureLevel.ONE);
        var session = (Outcome.SessionCreated) apply(new Caller(0, List.of()), new Command.CreateSession(10_000));
        var caller = new Caller(session.sessionId(), List.of());
        Bytes data = Bytes.utf8("x".repeat(znodeBytes));
        for (int i = 0; i < znodes; i++) {
            apply(caller, new Command.Create("/n" + i, data, Acl.OPEN, CreateMode.PERSISTENT));
        }
        return caller;
    }

    private SnapshotTaker taker(Storage storage, long bufferBytes) {
        return new SnapshotTaker(
                storage,
                replica,
                stub(Clock.class, new ArrayList<>()),
                MemberSettings.builder(1, "a:2181", () -> values)
                        .snapshotBufferBytes(bufferBytes)
                        .build(),
                stub(RandomSource.class, new ArrayList<>()),
                new Histogram(),
                NOPLogger.NOP_LOGGER);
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
