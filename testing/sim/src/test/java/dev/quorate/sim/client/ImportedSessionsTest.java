package dev.quorate.sim.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.SnapshotLoader;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.check.Invariants;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.disk.DiskOptions;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.kernel.Trace;
import dev.quorate.sim.member.EnsembleSettings;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import dev.quorate.sim.network.NetworkOptions;
import dev.quorate.sim.network.SimNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that sessions imported from ZooKeeper survive if their clients return, and expire otherwise. The simulated
 * ensemble goes through power losses, snapshots and resynchronizations meanwhile.
 */
class ImportedSessionsTest {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long EPOCH = 7;
    private static final long START_ZXID = Zxid.of(EPOCH, 1);
    private static final int TIMEOUT_MS = 30_000;
    private static final String CLUSTER_ID = "imported";
    private static final StorageSettings.Limits LIMITS =
            new StorageSettings.Limits(16 << 10, 1024, 512, 4 << 10, 1, 16 << 10, 128 << 10);

    /** Few transactions between snapshots and a short tail, so that a restarted member often needs a snapshot. */
    private static final EnsembleSettings ENSEMBLE = new EnsembleSettings(
            3, 0, CLUSTER_ID, 500, 20, 100_000, 12, EnsembleSettings.DEFAULT_MAX_COUNTER, 4, 0, LIMITS);

    /** Sessions of ZooKeeper's servers 1 and 200. */
    private static final List<Long> RESUMED = List.of(1L << 56 | 5, 200L << 56 | 5);

    /** Sessions whose clients never return. Their ids are the zxids that the first new sessions would get. */
    private static final List<Long> ABANDONED = LongStream.rangeClosed(1, 12)
            .mapToObj(counter -> Zxid.of(EPOCH + 1, counter))
            .toList();

    private final Scheduler scheduler = new Scheduler();
    private final List<SimMember> members = new ArrayList<>();
    private final ClientHistory history = new ClientHistory();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void importedSessionsAreResumedOrExpire(long seed) throws IOException {
        var random = new SimRandom(seed);
        var context = new SimContext(
                scheduler,
                new Trace(null),
                new SimNetwork(scheduler, random.split(), new NetworkOptions(20_000, 500_000, 20_000_000), 3),
                new Invariants(3, entry -> {}),
                new SessionCheck(),
                ENSEMBLE,
                new FaultCounts(),
                random.split());
        importDisks(context, random);
        members.forEach(SimMember::start);
        var clients = new ArrayList<SimClient>();
        for (int number = 0; number <= RESUMED.size(); number++) {
            var options = new ClientOptions(3, 100_000_000, 1, TIMEOUT_MS, 3, 0.3, 0, 0, 0);
            var client = new SimClient(context, members, random.split(), options, number + 1, history);
            if (number < RESUMED.size()) {
                client.adoptSession(
                        RESUMED.get(number), password(RESUMED.get(number)).toArray(), 0);
            }
            clients.add(client);
            client.start();
        }
        await(() -> clients.stream().allMatch(client -> client.session() != 0));
        assertThat(clients.getLast().session()).isNotIn(ABANDONED);

        for (int round = 0; round < 5; round++) {
            SimMember victim = random.pick(members);
            SimProcess process = Objects.requireNonNull(victim.process());
            clients.forEach(client -> client.onProcessExit(process));
            victim.crash(true);
            scheduler.runUntil(scheduler.nowNs() + random.between(SECOND_NS, 3 * SECOND_NS));
            victim.start();
            await(() -> members.stream().allMatch(SimMember::isInSync));
        }

        clients.forEach(client -> client.paused(true));
        await(() -> members.stream().allMatch(member -> tree(member).sessions() == clients.size()));
        clients.forEach(client -> client.ask(List.of(new Call.Sync("/"))));
        await(() -> clients.stream().allMatch(SimClient::isIdle));
        assertThat(clients.subList(0, RESUMED.size()))
                .extracting(SimClient::session)
                .isEqualTo(RESUMED);
        await(() ->
                members.stream().map(member -> tree(member).digest()).distinct().count() == 1);
        assertThat(history.size()).isGreaterThan(50);
        history.check(context.invariants().committed());
    }

    private void importDisks(SimContext context, SimRandom random) throws IOException {
        List<ConfigMember> voters = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new ConfigMember(id, id, true, "m%d:2888:3888:participant;m%d:2181".formatted(id, id)))
                .toList();
        var bootstrap = new Txn(
                new Origin(0, 0, 0),
                1,
                Caller.ENSEMBLE,
                new Command.Bootstrap(FeatureLevel.TWO, CLUSTER_ID, Bytes.utf8("key"), voters));
        context.invariants().setInitialHistory(List.of(new Entry(START_ZXID, 0, TxnCodec.encode(bootstrap))));
        byte[] snapshot = snapshot(bootstrap);
        List<InitialMember> initial = voters.stream()
                .map(voter -> new InitialMember(voter.id(), voter.incarnation()))
                .toList();
        for (ConfigMember voter : voters) {
            var disk = new DiskOptions(1_000_000, 1_000, 0, true, false, true);
            var member = new SimMember(context, voter.id(), random.split(), disk);
            var settings =
                    new StorageSettings("data", "log", voter.id(), CLUSTER_ID, "", false, LIMITS, random::nextLong);
            try (var directory = DataDirImport.begin(member.disk(), settings)) {
                directory.complete(START_ZXID, 0, voter.incarnation(), initial, sink -> sink.write(snapshot));
            }
            member.disk().takeBusyNs();
            context.invariants().ledger(voter.id()).saveEpochs(EPOCH, EPOCH);
            members.add(member);
        }
    }

    private static byte[] snapshot(Txn bootstrap) {
        var empty = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
        empty.apply(START_ZXID, 0, bootstrap);
        var loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        empty.startSnapshot(record -> {
            if (!(record instanceof SnapshotRecord.End)) {
                loader.load(record);
            }
        });
        empty.continueSnapshot(Integer.MAX_VALUE);
        Stream.concat(RESUMED.stream(), ABANDONED.stream())
                .forEach(
                        id -> loader.load(new SnapshotRecord.SessionRow(new Session(id, TIMEOUT_MS, 0, password(id)))));
        loader.load(new SnapshotRecord.End(empty.znodeCount(), RESUMED.size() + ABANDONED.size()));
        DataTree imported = loader.finishWithoutDigest();
        var writer = new SnapshotCodec.Writer();
        imported.startSnapshot(writer);
        imported.continueSnapshot(Integer.MAX_VALUE);
        return writer.take();
    }

    private static Bytes password(long sessionId) {
        return Bytes.utf8("%016x".formatted(sessionId));
    }

    private static Status.Tree tree(SimMember member) {
        return Objects.requireNonNull(member.process()).status().tree();
    }

    private void await(BooleanSupplier condition) {
        long untilNs = scheduler.nowNs() + 60 * SECOND_NS;
        while (!condition.getAsBoolean()) {
            assertThat(scheduler.nowNs()).isLessThan(untilNs);
            scheduler.runUntil(scheduler.nowNs() + 20_000_000);
        }
    }
}
