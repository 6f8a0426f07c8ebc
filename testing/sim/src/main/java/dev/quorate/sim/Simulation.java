package dev.quorate.sim;

import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.check.Invariants;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.client.ClientHistory;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.client.TenantAdmin;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.fault.Profile.Option;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.inject.ClientFaults;
import dev.quorate.sim.inject.CutOffScenario;
import dev.quorate.sim.inject.DivergenceScenario;
import dev.quorate.sim.inject.FaultInjector;
import dev.quorate.sim.inject.HandOverScenario;
import dev.quorate.sim.inject.LastWriteScenario;
import dev.quorate.sim.inject.LastingFaultScenario;
import dev.quorate.sim.inject.MigrationDriver;
import dev.quorate.sim.inject.QuietPhase;
import dev.quorate.sim.inject.RecoveryScenario;
import dev.quorate.sim.inject.RuinScenario;
import dev.quorate.sim.inject.SimEnsemble;
import dev.quorate.sim.inject.TwinScenario;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.kernel.Trace;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one schedule. Fault phases alternate with quiet phases in which the ensemble must converge, and the client
 * history is checked at the end.
 */
public final class Simulation {
    private static final long SECOND_NS = 1_000_000_000L;
    /** The number of members that can join during a run. */
    private static final int RESERVE = 6;
    /** The share of runs in which some members set {@code skipACL}. */
    private static final double SKIP_ACL_SHARE = 0.15;
    /** The share of runs in which the clients use TTL znodes and quotas. */
    private static final int TTL_QUOTA_PERCENT = 30;
    /** The share of runs whose clients use ClickHouse Keeper's extensions. */
    private static final double KEEPER_SHARE = 0.3;
    /** The share of the runs without TTL znodes in which the members have small heaps of different sizes. */
    private static final double SIZE_LIMIT_SHARE = 0.3;

    private static final double ZEROS_SHARE = 0.3;

    private final Schedule schedule;
    private final long durationNs;
    private final SimulationOptions options;
    private final Scheduler scheduler = new Scheduler();
    private final Trace trace;
    private final FaultCounts faultCounts = new FaultCounts();
    private final Invariants invariants;
    private final SessionCheck sessions = new SessionCheck();
    private final ClientHistory history = new ClientHistory();

    /** Current, removed and joining members. */
    private final List<SimMember> members = new ArrayList<>();

    private final List<SimClient> clients = new ArrayList<>();
    private final SimEnsemble ensemble;
    private final FaultInjector faults;
    private final SimRandom phases;
    private final QuietPhase quietPhase;
    private final DivergenceScenario divergence;
    private final RecoveryScenario recovery;

    /** Null if the run has no migration. */
    private final @Nullable MigrationDriver migration;

    /**
     * The outcome of a run.
     *
     * @param virtualNs duration in virtual time
     * @param followerCommits the commits that a follower made before its leader
     * @param readsBehindFollower the checked reads on a leader that arrived while a follower was ahead of it
     * @param traceHash equal for identical runs
     * @param faults the injected faults
     * @param voters the voter counts of all committed configurations
     * @param failure null if the run passed
     */
    public record Result(
            Schedule schedule,
            SimulationOptions options,
            long virtualNs,
            long events,
            int operations,
            int commits,
            int followerCommits,
            int readsBehindFollower,
            long traceHash,
            FaultCounts faults,
            Set<Integer> voters,
            @Nullable Failure failure) {}

    /** Decodes a log entry lazily for the trace. */
    private record Committed(Entry entry) {
        @Override
        public String toString() {
            try {
                return Zxid.text(entry.zxid()) + " " + TxnCodec.decode(entry.payload());
            } catch (MalformedPacketException malformed) {
                return Zxid.text(entry.zxid()) + " malformed: " + malformed.getMessage();
            }
        }
    }

    private Simulation(Schedule schedule, @Nullable Consumer<String> listener) {
        this.schedule = schedule;
        this.durationNs = schedule.seconds() * SECOND_NS;
        this.trace = new Trace(listener);
        SimRandom root = new SimRandom(schedule.seed());
        options = SimulationOptions.draw(root.split(), schedule);
        SimRandom networkRandom = root.split();
        SimRandom memberRandom = root.split();
        SimRandom clientRandom = root.split();
        SimRandom faultRandom = root.split();
        phases = root.split();
        int size = options.ensemble().members();
        int maxMembers = options.faults().changesMembers() ? size + RESERVE : size;
        invariants = new Invariants(maxMembers, this::committed);
        var network = new SimNetwork(scheduler, networkRandom, options.network(), maxMembers);
        SimContext context = new SimContext(
                scheduler, trace, network, invariants, sessions, options.ensemble(), faultCounts, root.split());
        for (int id = 1; id <= size; id++) {
            members.add(new SimMember(context, id, memberRandom.split(), options.disk()));
        }
        List<SimMember> reserve = new ArrayList<>();
        for (int id = size + 1; id <= maxMembers; id++) {
            reserve.add(new SimMember(context, id, memberRandom.split(), options.disk()));
        }
        for (int number = 1; number <= options.clients().clients(); number++) {
            clients.add(new SimClient(context, members, clientRandom.split(), options.clients(), number, history));
        }
        SimRandom settingsRandom = root.split();
        SimRandom migrationRandom = root.split();
        SimRandom buildRandom = root.split();
        faults = new FaultInjector(
                context, members, reserve, clients, options.faults(), schedule.profile(), faultRandom, buildRandom);
        varySettings(
                settingsRandom,
                Stream.concat(members.stream(), reserve.stream()).toList());
        migration = options.faults().has(Fault.MIGRATION)
                ? new MigrationDriver(
                        context, members, clients, options.clients().timeoutMs(), faults::isFaultPhase, migrationRandom)
                : null;
        if (options.faults().has(Fault.TENANTS)) {
            SimRandom tenantRandom = root.split();
            clients.forEach(client -> client.useTenants(tenantRandom.split()));
            new TenantAdmin(context, members, clients.size(), faults::isFaultPhase, tenantRandom).start();
        }
        SimRandom readBackRandom = root.split();
        clients.forEach(client -> client.readBackThrough(clients, readBackRandom));
        var cutOff =
                new CutOffScenario(context, members, clients, options.clients().timeoutMs(), root.split());
        divergence = new DivergenceScenario(context, members, clients, root.split());
        var clientFaults = new ClientFaults(context, members, clients, root.split());
        clientFaults.start(options.faults(), faults::isFaultPhase);
        recovery = new RecoveryScenario(context, members, clients, faults, this::checkHistory, root.split());
        ensemble = new SimEnsemble(context, members, clients);
        var handOver = new HandOverScenario(ensemble, options.clients().timeoutMs());
        quietPhase = new QuietPhase(
                ensemble,
                options.faults(),
                options.disk().forceMeanNs(),
                faults,
                clientFaults,
                handOver,
                cutOff,
                new LastingFaultScenario(ensemble, options.clients().timeoutMs(), root.split()),
                new TwinScenario(ensemble, faults, root.split()),
                new LastWriteScenario(ensemble, faults, root.split()),
                migration);
        SimRandom zerosRandom = root.split();
        // Tiny limits refuse a request with a sector of data.
        if (zerosRandom.chance(ZEROS_SHARE) && !options.faults().has(Fault.TINY_LIMITS)) {
            clients.forEach(client -> client.useZeros(zerosRandom.split()));
        }
    }

    /** Gives the members different values of the settings that affect a write's outcome. */
    private void varySettings(SimRandom random, List<SimMember> allMembers) {
        if (random.chance(SKIP_ACL_SHARE) && !options.faults().has(Fault.TENANTS)) {
            allMembers.forEach(member -> member.setSkipsAcl(random.chance(0.5)));
            // The model needs a session's permissions to be the same on every member.
            clients.forEach(SimClient::actAsSuperuser);
        }
        allMembers.forEach(member -> member.setEnforcesQuota(random.chance(0.5)));
        boolean usesTtls = random.chance(schedule.profile().get(Option.TTL_QUOTA_PERCENT, TTL_QUOTA_PERCENT) / 100.0);
        if (usesTtls) {
            allMembers.forEach(member -> member.setAllowsTtl(random.chance(0.8)));
            clients.forEach(client -> client.useTtlsAndQuotas(random.split()));
        }
        if (random.chance(KEEPER_SHARE)) {
            clients.forEach(client -> client.useKeeperExtensions(random.split()));
        }
        // The model of the size does not know imported znodes.
        if (!usesTtls && !options.faults().has(Fault.MIGRATION) && random.chance(SIZE_LIMIT_SHARE)) {
            for (SimMember member : allMembers) {
                SimRandom heaps = random.split();
                member.setTreeCapacity(() -> heaps.chance(0.1) ? 0 : heaps.logUniform(3_000, 30_000));
            }
        }
    }

    /**
     * Runs a schedule.
     *
     * @param listener receives every trace event as it happens; may be null
     */
    public static Result run(Schedule schedule, @Nullable Consumer<String> listener) {
        Simulation simulation = new Simulation(schedule, listener);
        Failure failure = null;
        try {
            simulation.run();
        } catch (RuntimeException | Error thrown) {
            failure = new Failure(
                    describe(thrown),
                    simulation.scheduler.nowNs(),
                    simulation.ensemble.describeMembers(),
                    simulation.trace.last());
        }
        return simulation.result(failure);
    }

    private Result result(@Nullable Failure failure) {
        return new Result(
                schedule,
                options,
                scheduler.nowNs(),
                trace.count(),
                history.size(),
                invariants.committed().size(),
                invariants.followerCommits(),
                invariants.leaderReads().checked(),
                trace.hash(),
                faultCounts,
                invariants.voterCounts(),
                failure);
    }

    private static String describe(Throwable thrown) {
        StringBuilder text = new StringBuilder(thrown.toString());
        int frames = thrown instanceof InvariantViolation ? 0 : 12;
        for (StackTraceElement frame : thrown.getStackTrace()) {
            if (frames-- > 0) {
                text.append("\n    at ").append(frame);
            }
        }
        if (thrown.getCause() != null) {
            text.append("\n  caused by ").append(describe(thrown.getCause()));
        }
        return text.toString();
    }

    private void run() {
        for (SimMember member : members) {
            scheduler.after(phases.between(0, SECOND_NS), member::start);
        }
        if (migration == null) {
            clients.forEach(SimClient::start);
        } else {
            migration.start();
        }
        while (scheduler.nowNs() < durationNs) {
            faults.beginFaultPhase();
            ensemble.runFor(schedule.profile().getNs(Option.FAULT_PHASE_MS, phases.between(SECOND_NS, 40 * SECOND_NS)));
            faults.endFaultPhase();
            quietPhase.run(durationNs);
        }
        if (!options.faults().has(Fault.RUIN) || new RuinScenario(ensemble, faults).run()) {
            verify();
            if (recoversDuringFaults()) {
                recoverDuringFaults();
                return;
            }
            if (options.faults().has(Fault.DIVERGENCE)) {
                ensemble.awaitCalm();
                divergence.run();
            }
        } else {
            clients.forEach(SimClient::stop);
        }
        checkHistory();
    }

    private void checkHistory() {
        history.check(invariants.migration().effective(invariants.committed()));
    }

    /** A ruin has a recovery of its own, and the check of a migration cannot go back in the history. */
    private boolean recoversDuringFaults() {
        return options.faults().has(Fault.FORCED_RECOVERY)
                && !options.faults().has(Fault.RUIN)
                && migration == null
                && recovery.isPossible();
    }

    /** Checks the history first too, so that an earlier fault is not blamed on the recovery. */
    private void recoverDuringFaults() {
        checkHistory();
        if (recovery.run()) {
            verify();
            checkHistory();
        }
    }

    private void committed(Entry entry) {
        trace.event(scheduler.nowNs(), 0, "committed", entry.zxid(), new Committed(entry));
        invariants.migration().onCommit(entry, sessions, scheduler.nowNs());
        faults.upgrades().onCommit(entry);
    }

    /**
     * Makes every client read all keys. Then checks that every session without a client expires, since its ephemeral
     * znodes would otherwise remain forever.
     */
    private void verify() {
        List<Call> reads = new ArrayList<>();
        reads.add(new Call.Sync("/"));
        for (String root : List.of("/r", "/q", "/e")) {
            reads.add(new Call.GetChildren(root, false));
        }
        for (int key = 0; key < options.clients().keys(); key++) {
            reads.add(new Call.GetData("/r/" + key, false));
            reads.add(new Call.GetData("/e/" + key, false));
        }
        ensemble.pauseClients(true);
        clients.forEach(client -> client.ask(reads));
        ensemble.await(
                "the answers to the final reads",
                scheduler.nowNs() + 2 * SimEnsemble.QUIET_LIMIT_NS,
                ensemble::areClientsIdle);
        ensemble.await(
                "abandoned sessions to expire",
                () -> clients.stream().map(SimClient::session).toList().containsAll(sessions.open()));
    }
}
