package dev.quorate.e2e.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moves three real ZooKeeper servers to Quorate while clients write, watch and hold locks. The history of the clients
 * must be that of one service, and no session may expire, whatever fails at whichever step.
 */
class LiveMigrationTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final int CLIENTS = 4;
    private static final int LAST_STEP = 6;

    @TempDir
    Path folder;

    enum Fault {
        TOOL_KILLED,
        TOOL_KILLED_THEN_ABORT,
        TOOL_TERMINATED,
        ZOOKEEPER_LEADER_KILLED,
        QUORATE_LEADER_KILLED,
        OLD_SERVER_RESTARTED
    }

    /** Both systems and their clients. */
    private static final class Load implements AutoCloseable {
        final HostMigration hosts;
        final HistoryClients clients = new HistoryClients();
        final LockContenders locks;

        Load(Path folder) throws Exception {
            Files.createDirectories(folder);
            hosts = new HostMigration(folder, EnsembleProcesses.prepare(HostMigration.zooKeeperOptions(folder, 3)));
            locks = new LockContenders(hosts);
            clients.start(CLIENTS, hosts::addresses, folder.hashCode());
            awaitProgress();
        }

        void awaitProgress() {
            long sinceNs = System.nanoTime();
            long acquisitions = locks.acquisitions();
            await().atMost(HostMigration.LIMIT)
                    .until(() -> clients.wroteSince(sinceNs) && locks.acquisitions() > acquisitions + 10);
        }

        void verify() throws Exception {
            assertThat(hosts.zooKeeper.members()).noneMatch(MemberProcess::isAlive);
            awaitProgress();
            locks.finish();
            List<Op> ops = clients.finish();
            List<FiredWatch> fired = clients.fired();
            HistoryChecker.checkMigration(ops, fired, hosts.migratedZxid());
            assertThat(clients.expired()).as("expired sessions").isZero();
            System.out.printf("%d operations, longest write gap %d ms%n", ops.size(), longestWriteGapMs(ops));
        }

        @Override
        public void close() throws Exception {
            try (hosts;
                    locks) {
                clients.close();
            }
        }
    }

    private static long longestWriteGapMs(List<Op> ops) {
        long[] timesNs = ops.stream()
                .filter(op -> op.call() instanceof Call.Write && op.succeeded())
                .mapToLong(op -> Objects.requireNonNull(op.done()).completedNs())
                .sorted()
                .toArray();
        return IntStream.range(1, timesNs.length)
                        .mapToLong(i -> timesNs[i] - timesNs[i - 1])
                        .max()
                        .orElseThrow()
                / 1_000_000;
    }

    static IntStream rounds() {
        return IntStream.rangeClosed(1, FULL ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void clientsNoticeOnlyAReconnect(int round) throws Exception {
        try (var load = new Load(folder)) {
            // In every second round the administrator is slow, so the old leader has to step down by itself.
            var slowAdministrator = new AtomicBoolean(round % 2 == 0);
            load.hosts
                    .migrate((line, tool) -> {
                        if (line.startsWith("Step 5") && slowAdministrator.getAndSet(false)) {
                            await().atMost(HostMigration.LIMIT).until(load.hosts::isCommitted);
                        }
                    })
                    .assertSucceeded();
            load.verify();
        }
    }

    @Test
    @Tag("full")
    void migrationBeginsWhileAServerIsDown() throws Exception {
        try (var load = new Load(folder)) {
            load.hosts.zooKeeper.awaitLeader(HostMigration.LIMIT).kill();
            load.awaitProgress();
            load.hosts.migrate(HostMigration.Observer.NONE).assertSucceeded();
            load.verify();
        }
    }

    static Stream<Fault> faults() {
        String only = System.getProperty("quorate.test.fault");
        if (only != null) {
            return Stream.of(Fault.valueOf(only));
        }
        return FULL ? Stream.of(Fault.values()) : Stream.of(Fault.TOOL_KILLED, Fault.ZOOKEEPER_LEADER_KILLED);
    }

    /** A migration that aborts leaves both systems for the next step's fault. */
    @ParameterizedTest
    @MethodSource("faults")
    @Tag("full")
    void faultAtAnyStepEndsInACommitOrAWholeZooKeeper(Fault fault) throws Exception {
        var steps = new ArrayDeque<>(
                FULL ? IntStream.rangeClosed(1, LAST_STEP).boxed().toList() : List.of(4));
        while (!steps.isEmpty()) {
            try (var load = new Load(folder.resolve("from-step-" + steps.peek()))) {
                while (!steps.isEmpty() && !load.hosts.isCommitted()) {
                    migrateWithFault(load, fault, steps.pop());
                }
                load.hosts.migrate(HostMigration.Observer.NONE).assertSucceeded();
                load.verify();
            }
        }
    }

    private static void migrateWithFault(Load load, Fault fault, int step) throws Exception {
        System.out.println(fault + " at step " + step);
        HostMigration hosts = load.hosts;
        var injected = new AtomicBoolean();
        HostMigration.Run run = hosts.migrate((line, tool) -> {
            if (line.startsWith("Step " + step) && !injected.getAndSet(true)) {
                inject(fault, step, hosts, tool);
            }
        });
        assertThat(injected).as(run.output()).isTrue();
        hosts.quorate.awaitServing(HostMigration.LIMIT);
        if (fault == Fault.TOOL_KILLED_THEN_ABORT) {
            HostMigration.Run abort = hosts.migrate(HostMigration.Observer.NONE, "--abort");
            assertThat(abort.exitCode()).as(abort.output()).isEqualTo(hosts.isCommitted() ? 6 : 0);
        }
        if (fault == Fault.QUORATE_LEADER_KILLED) {
            run.assertSucceeded();
        } else if (fault != Fault.TOOL_KILLED && !hosts.isCommitted()) {
            hosts.zooKeeper.awaitServing(HostMigration.LIMIT);
            load.awaitProgress();
        }
    }

    private static void inject(Fault fault, int step, HostMigration hosts, Process tool) throws Exception {
        switch (fault) {
            case TOOL_KILLED, TOOL_KILLED_THEN_ABORT -> tool.toHandle().destroyForcibly();
            case TOOL_TERMINATED -> tool.toHandle().destroy();
            case ZOOKEEPER_LEADER_KILLED -> {
                // From step 5 on, the leader is the only server left, and may have stepped down.
                List<MemberProcess> victims = step < 5
                        ? List.of(hosts.zooKeeper.awaitLeader(HostMigration.LIMIT))
                        : hosts.zooKeeper.members();
                victims.forEach(MemberProcess::kill);
                if (step == 1) {
                    victims.getFirst().start();
                }
            }
            case QUORATE_LEADER_KILLED -> {
                MemberProcess leader = hosts.quorate.awaitLeader(HostMigration.LIMIT);
                leader.kill();
                leader.start();
            }
            case OLD_SERVER_RESTARTED -> restartOldServer(step, hosts);
        }
    }

    /** Before any server is stopped, a follower restarts. Later, a stopped server comes back. */
    private static void restartOldServer(int step, HostMigration hosts) throws Exception {
        MemberProcess server = hosts.zooKeeper.members().stream()
                .filter(each -> step <= 2 ? each.role().equals(Optional.of("follower")) : !each.isAlive())
                .max(Comparator.comparingInt(MemberProcess::id))
                .orElseThrow();
        // Together with the old leader it would be a quorum, which no tool can prevent.
        (step >= 5 ? hosts.zooKeeper.members() : List.of(server)).forEach(MemberProcess::kill);
        server.start();
        await().atMost(HostMigration.LIMIT)
                .ignoreExceptions()
                .until(() -> step >= 5
                        ? !server.fourLetterWord("srvr").isEmpty()
                        : server.role().isPresent());
    }
}
