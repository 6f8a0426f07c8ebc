package dev.quorate.sim;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.check.Invariants;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.client.ClientHistory;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.client.TenantAdmin;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.inject.ClientFaults;
import dev.quorate.sim.inject.CutOffScenario;
import dev.quorate.sim.inject.DiskFaults;
import dev.quorate.sim.inject.DivergenceScenario;
import dev.quorate.sim.inject.FaultInjector;
import dev.quorate.sim.inject.MigrationDriver;
import dev.quorate.sim.inject.RecoveryScenario;
import dev.quorate.sim.inject.RollbackFaults;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.kernel.Trace;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import dev.quorate.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one schedule. Fault phases alternate with quiet phases in which the ensemble must converge, and the client
 * history is checked at the end.
 */
public final class Simulation {
    private static final long SECOND_NS = 1_000_000_000L;
    /** In a quiet phase, a leader must be established within this time. */
    private static final long LEADER_LIMIT_NS = 20 * SECOND_NS;
    /** In a quiet phase, all clients must be answered and all members must converge within this time. */
    private static final long QUIET_LIMIT_NS = 60 * SECOND_NS;
    /** A requested reconfiguration starts or is abandoned within this time. */
    private static final long CHANGE_LIMIT_NS = 5 * SECOND_NS;
    /** Limit on the elections of one member once a leader exists and faults have stopped. */
    private static final int MAX_ELECTIONS = 6;
    /** Time for a watermark to be announced, delivered and persisted. */
    private static final long WATERMARK_NS = 3 * DiskRollbackDetector.INTERVAL_MS * 1_000_000L;
    /** How long the invariants are checked after {@link Fault#RUIN}. */
    private static final long RUINED_NS = 20 * SECOND_NS;
    /** The share of runs in which some members set {@code skipACL}. */
    private static final double SKIP_ACL_SHARE = 0.15;
    /** The share of runs in which the clients use TTL znodes and quotas. */
    private static final double TTL_QUOTA_SHARE = 0.3;
    /** The share of runs whose clients use ClickHouse Keeper's extensions. */
    private static final double KEEPER_SHARE = 0.3;
    /** The share of the runs without TTL znodes in which the members have small heaps of different sizes. */
    private static final double SIZE_LIMIT_SHARE = 0.3;

    /** Only seeds that are multiples of this migrate, so that the other runs keep all their time for clients. */
    private static final int MIGRATION_SEED_STEP = 7;

    /** The seeds that are multiples of this have tenants, unless they migrate. */
    private static final int TENANTS_SEED_STEP = 3;

    private final Schedule schedule;
    private final long durationNs;
    private final SimulationOptions options;
    private final Scheduler scheduler = new Scheduler();
    private final Trace trace;
    private final FaultCounts faultCounts = new FaultCounts();
    private final Invariants invariants;
    private final SessionCheck sessions = new SessionCheck();
    private final ClientHistory history = new ClientHistory();
    private static final int RESERVE = 6;

    /** Current, removed and joining members. */
    private final List<SimMember> members = new ArrayList<>();

    private final List<SimClient> clients = new ArrayList<>();
    private final SimNetwork network;
    private final FaultInjector faults;
    private final SimRandom phases;
    private final CutOffScenario cutOff;
    private final DivergenceScenario divergence;
    private final ClientFaults clientFaults;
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
        options = SimulationOptions.draw(root.split(), restriction(schedule));
        SimRandom networkRandom = root.split();
        SimRandom memberRandom = root.split();
        SimRandom clientRandom = root.split();
        SimRandom faultRandom = root.split();
        phases = root.split();
        int size = options.ensemble().members();
        int maxMembers = options.faults().changesMembers() ? size + RESERVE : size;
        invariants = new Invariants(maxMembers, this::committed);
        network = new SimNetwork(scheduler, networkRandom, options.network(), maxMembers);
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
        faults = new FaultInjector(context, members, reserve, clients, options.faults(), faultRandom, buildRandom);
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
        cutOff = new CutOffScenario(context, members, clients, options.clients().timeoutMs(), root.split());
        divergence = new DivergenceScenario(context, members, clients, root.split());
        clientFaults = new ClientFaults(context, members, clients, root.split());
        clientFaults.start(options.faults(), faults::isFaultPhase);
        recovery = new RecoveryScenario(context, members, clients, faults, this::checkHistory, root.split());
    }

    /** A migration needs feature level 2 from the start and an empty tree, so it replaces the upgrade and tenants. */
    private static Restriction restriction(Schedule schedule) {
        boolean migrates = schedule.seed() % MIGRATION_SEED_STEP == 0;
        Restriction restriction = schedule.restriction().without(migrates ? Fault.UPGRADE : Fault.MIGRATION);
        return migrates || schedule.seed() % TENANTS_SEED_STEP != 0 ? restriction.without(Fault.TENANTS) : restriction;
    }

    /** Gives the members different values of the settings that affect a write's outcome. */
    private void varySettings(SimRandom random, List<SimMember> allMembers) {
        if (random.chance(SKIP_ACL_SHARE) && !options.faults().has(Fault.TENANTS)) {
            allMembers.forEach(member -> member.setSkipsAcl(random.chance(0.5)));
            // The model needs a session's permissions to be the same on every member.
            clients.forEach(SimClient::actAsSuperuser);
        }
        allMembers.forEach(member -> member.setEnforcesQuota(random.chance(0.5)));
        boolean usesTtls = random.chance(TTL_QUOTA_SHARE);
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
                    simulation.describeMembers(),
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
        for (Throwable cause = thrown.getCause(); cause != null; cause = cause.getCause()) {
            text.append("\n  caused by ").append(describe(cause));
            break;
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
            scheduler.runUntil(scheduler.nowNs() + phases.between(SECOND_NS, 40 * SECOND_NS));
            faults.endFaultPhase();
            runQuietPhase();
        }
        if (options.faults().has(Fault.RUIN)) {
            faults.disks().damageMajority();
            scheduler.runUntil(scheduler.nowNs() + RUINED_NS);
        }
        if (!options.faults().has(Fault.RUIN) || forceRecovery()) {
            verify();
            if (recoversDuringFaults()) {
                recoverDuringFaults();
                return;
            }
            if (options.faults().has(Fault.DIVERGENCE)) {
                awaitCalm();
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

    /** Runs a quiet phase: a leader must emerge, all requests must be answered and all members must converge. */
    private void runQuietPhase() {
        trace.event(scheduler.nowNs(), 0, "quiet phase", 0, null);
        if (faults.isMinimalQuorum()) {
            serveWithMinimalQuorum();
        }
        long fromNs = scheduler.nowNs() + repairNs();
        await("an established leader", fromNs + LEADER_LIMIT_NS, this::hasLeader);
        if (migration != null) {
            await("the migration to open the ensemble", fromNs + QUIET_LIMIT_NS, migration::isAtRest);
        }
        Map<SimProcess, Long> elections = elections();
        clients.forEach(client -> client.paused(true));
        await(
                "an answer to every client",
                fromNs + QUIET_LIMIT_NS,
                () -> clients.stream().allMatch(SimClient::isIdle));
        boolean changes = options.faults().changesMembers() || options.faults().has(Fault.UPGRADE);
        do {
            if (changes) {
                scheduler.runUntil(scheduler.nowNs() + CHANGE_LIMIT_NS);
            }
            await("members to converge", fromNs + QUIET_LIMIT_NS, this::hasConverged);
        } while (changes && scheduler.nowNs() < faults.reconfigs().lastRequestNs() + CHANGE_LIMIT_NS);
        elections()
                .forEach((process, now) -> InvariantViolation.unless(
                        now - elections.getOrDefault(process, 0L) <= MAX_ELECTIONS,
                        () -> "Member %d went through %d elections without a fault".formatted(process.id(), now)));
        faults.onConverged();
        if (faults.upgrades().isRaising()) {
            checkFeatureLevelRaise();
        }
        if (options.faults().has(Fault.HAND_OVER)) {
            checkHandOver();
        }
        if (options.faults().has(Fault.DISK_ROLLBACK)) {
            checkDiskRollback();
        }
        if (options.faults().has(Fault.FLOOD)) {
            awaitCalm();
            clientFaults.flood();
            awaitIdleAndConverged();
        }
        if (options.faults().has(Fault.CUT_OFF) && scheduler.nowNs() >= durationNs) {
            checkCutOff(false);
            checkCutOff(true);
        }
        if (faults.disks().damagesWhenQuiet() || options.faults().has(Fault.RUIN)) {
            settle();
            if (faults.disks().scatter()) {
                do {
                    await(
                            "members to repair each other's logs",
                            scheduler.nowNs() + QUIET_LIMIT_NS + repairNs(),
                            () -> hasConverged()
                                    && members.stream().noneMatch(each -> each.isMember() && each.isExcluded()));
                } while (faults.disks().restartUnaware());
                settle();
            }
            faults.disks().damageAtRest();
        }
        clients.forEach(client -> client.paused(false));
    }

    private void awaitCalm() {
        await(
                "pauses, stalls and network delays to end",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> members.stream().noneMatch(each -> each.isPaused() || each.isLogStalled())
                        && !network.isClogged());
        awaitASecondInSync();
    }

    private void checkCutOff(boolean ofLeader) {
        awaitCalm();
        cutOff.run(ofLeader);
        awaitIdleAndConverged();
    }

    private void awaitIdleAndConverged() {
        await(
                "members to converge",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> hasConverged() && clients.stream().allMatch(SimClient::isIdle));
    }

    /** Reverts a disk to the backup of an earlier quiet phase, if there is one, and takes the next backup. */
    private void checkDiskRollback() {
        await("network delays to end", scheduler.nowNs() + QUIET_LIMIT_NS, () -> !network.isClogged());
        settle();
        RollbackFaults.Rollback rollback = faults.rollbacks().plan();
        if (rollback != null) {
            clients.forEach(client -> client.paused(false));
            scheduler.runUntil(scheduler.nowNs() + WATERMARK_NS);
            rollback.stopLaggards();
            scheduler.runUntil(scheduler.nowNs() + 2 * SECOND_NS);
            rollback.inject();
            await("a rolled-back disk to be quarantined", scheduler.nowNs() + LEADER_LIMIT_NS, rollback::isQuarantined);
            rollback.restartAll();
            long untilNs = scheduler.nowNs() + QUIET_LIMIT_NS;
            await("a rolled-back member to be readmitted", untilNs, rollback::isReadmitted);
            clients.forEach(client -> client.paused(true));
            await("an answer to every client", untilNs, () -> clients.stream().allMatch(SimClient::isIdle));
            await("members to converge", untilNs, this::hasConverged);
            rollback.finish();
        }
        faults.rollbacks().backUp();
    }

    /** After this much idle time, every acknowledged transaction is marked in both copies on disk. */
    private long settleNs() {
        return DiskFaults.SETTLE_NS + 10 * options.disk().forceMeanNs();
    }

    /** Extra time that members need to repair scattered damage record by record. */
    private long repairNs() {
        return options.faults().has(Fault.SCATTERED_DAMAGE)
                ? 2 * DiskFaults.MAX_SCATTERED * options.disk().forceMeanNs()
                : 0;
    }

    /** Waits until every commit is marked on every disk. Reconnecting clients may still cause commits. */
    private void settle() {
        int committed;
        await(
                "paused members to resume",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> members.stream().noneMatch(member -> member.isPaused() || member.isLogStalled()));
        do {
            committed = invariants.committed().size();
            scheduler.runUntil(scheduler.nowNs() + settleNs());
        } while (invariants.committed().size() > committed);
    }

    /** Checks that a minimal quorum serves all clients while the other members stay down. */
    private void serveWithMinimalQuorum() {
        await("an established leader of a minimal quorum", scheduler.nowNs() + LEADER_LIMIT_NS, this::hasLeader);
        if (migration != null && migration.needsAllMembers()) {
            faults.restartAll();
            return;
        }
        clients.forEach(client -> client.paused(true));
        clients.forEach(client -> client.ask(List.of(new Call.Sync("/"))));
        await(
                "an answer to every client of a minimal quorum",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> clients.stream().allMatch(SimClient::isIdle));
        clients.forEach(client -> client.paused(false));
        faults.restartAll();
    }

    /** Returns the number of elections of each running process. */
    private Map<SimProcess, Long> elections() {
        Map<SimProcess, Long> elections = new LinkedHashMap<>();
        for (SimMember member : members) {
            SimProcess process = member.process();
            if (process != null && process.isLoaded()) {
                elections.put(process, process.status().peer().elections());
            }
        }
        return elections;
    }

    /** Requests the next feature level, which must succeed if and only if all members support it. */
    private void checkFeatureLevelRaise() {
        SimMember leader = leader();
        Configuration before = invariants.configuration();
        if (leader == null || before == null || members.stream().anyMatch(SimMember::isExcluded)) {
            return;
        }
        List<Outcome> answers = new ArrayList<>();
        int level = faults.upgrades().nextLevel();
        leader.raiseLevel(level, answers::add);
        await("the answer to a feature level request", scheduler.nowNs() + QUIET_LIMIT_NS, () -> !answers.isEmpty());
        faults.upgrades().checkAnswer(before, level, answers.getFirst());
        await("members to converge", scheduler.nowNs() + QUIET_LIMIT_NS, this::hasConverged);
    }

    /** Hands leadership over under load. A new epoch must begin soon, and no client may lose its connection. */
    private void checkHandOver() {
        // Let earlier faults play out first, so that their disconnects are not blamed on the hand-over: pauses end,
        // delayed messages arrive, a leader with a slow disk may hand over by itself, and members report their
        // sessions.
        await(
                "pauses and network delays to end",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> members.stream().noneMatch(SimMember::isPaused) && !network.isClogged());
        awaitASecondInSync();
        SimMember leader = leader();
        if (leader == null || !hasSuccessor(leader)) {
            return;
        }
        clients.forEach(client -> client.paused(false));
        long fromNs = scheduler.nowNs();
        int dropped = clients.stream().mapToInt(SimClient::dropped).sum();
        long epoch = epoch(leader);
        leader.handOver();
        // With very slow disks no successor may catch up in time, and an election follows instead.
        await("a new epoch after a hand-over", fromNs + LEADER_LIMIT_NS, () -> {
            SimMember now = leader();
            return now != null && epoch(now) > epoch;
        });
        faultCounts.count(Fault.HAND_OVER);
        // A slow hand-over may outlast the members' session leases, so disconnects are allowed then.
        boolean soon = scheduler.nowNs() - fromNs < options.clients().timeoutMs() * 1_000_000L / 3;
        int droppedSince = clients.stream().mapToInt(SimClient::dropped).sum() - dropped;
        if (soon && droppedSince > 0) {
            throw new InvariantViolation("A hand-over without faults disconnected %d clients".formatted(droppedSince));
        }
        clients.forEach(client -> client.paused(true));
        await(
                "an answer to every client",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> clients.stream().allMatch(SimClient::isIdle));
        await("members to converge", scheduler.nowNs() + QUIET_LIMIT_NS, this::hasConverged);
    }

    /** Waits until all members have been in sync with one leader for a second, so they have reported their sessions. */
    private void awaitASecondInSync() {
        long untilNs = scheduler.nowNs() + QUIET_LIMIT_NS;
        SimMember before;
        long epoch;
        do {
            await("members in sync", untilNs, this::hasConverged);
            before = leader();
            epoch = before == null ? 0 : epoch(before);
            scheduler.runUntil(scheduler.nowNs() + SECOND_NS);
        } while (!hasConverged() || !Objects.equals(before, leader()) || (before != null && epoch(before) != epoch));
    }

    /**
     * Requests forced recovery from all remaining members. One that has all committed transactions must proceed, and
     * the others with intact data are promoted to voters again. Returns false if there is no such member or a quorum
     * still exists.
     */
    private boolean forceRecovery() {
        if (!faults.disks().hasSurvivor() || hasLeader()) {
            return false;
        }
        List<SimMember> lost = members.stream()
                .filter(member -> member.isMember() && !member.disk().isIntact())
                .toList();
        lost.forEach(faults::retire);
        scheduler.runUntil(scheduler.nowNs() + 5 * SECOND_NS);
        List<ForcedRecoveryResult> answers = new ArrayList<>();
        List<SimMember> asked = members.stream()
                .filter(member -> member.isMember() && !lost.contains(member))
                .toList();
        asked.forEach(member -> member.recover(lost.stream().map(SimMember::id).toList(), answers::add));
        await(
                "the answer to a forced recovery",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> answers.stream().anyMatch(Simulation::isDecided));
        if (answers.stream().noneMatch(ForcedRecoveryResult.Done.class::isInstance)) {
            // Some damaged members were repaired earlier, so a quorum exists and only needs to elect a leader.
            await("a leader of the remaining quorum", scheduler.nowNs() + LEADER_LIMIT_NS, this::hasLeader);
            return false;
        }
        await("observers in sync", scheduler.nowNs() + QUIET_LIMIT_NS, this::hasConverged);
        SimMember leader = leader();
        SimProcess alone = leader == null ? null : leader.process();
        if (alone != null && faults.reconfigs().promoteObservers(alone)) {
            await("observers to be promoted", scheduler.nowNs() + QUIET_LIMIT_NS, () -> {
                Configuration current = invariants.configuration();
                return current != null && current.observers().isEmpty() && hasConverged();
            });
        }
        return true;
    }

    private static boolean isDecided(ForcedRecoveryResult answer) {
        return answer instanceof ForcedRecoveryResult.Done
                || (answer instanceof ForcedRecoveryResult.Refused refused
                        && refused.reason() == ForcedRecoveryResult.Reason.QUORUM_LEFT);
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
        clients.forEach(client -> client.paused(true));
        clients.forEach(client -> client.ask(reads));
        await(
                "the answers to the final reads",
                scheduler.nowNs() + 2 * QUIET_LIMIT_NS,
                () -> clients.stream().allMatch(SimClient::isIdle));
        await(
                "abandoned sessions to expire",
                scheduler.nowNs() + QUIET_LIMIT_NS,
                () -> clients.stream().map(SimClient::session).toList().containsAll(sessions.open()));
    }

    private void await(String what, long untilNs, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (scheduler.nowNs() >= untilNs) {
                throw new InvariantViolation(
                        "Timed out without faults while waiting for " + what + "; " + describeMembers());
            }
            scheduler.runUntil(scheduler.nowNs() + 100_000_000);
        }
    }

    private boolean hasLeader() {
        return leader() != null;
    }

    /** Returns the established leader, or null if there is none. */
    private @Nullable SimMember leader() {
        for (SimMember member : members) {
            SimProcess process = member.process();
            if (process != null
                    && process.isLoaded()
                    && process.status().peer().inSync()
                    && process.status().peer().role() == PeerView.RoleName.LEADING) {
                return member;
            }
        }
        return null;
    }

    private static long epoch(SimMember member) {
        SimProcess process = member.process();
        return process == null ? 0 : process.status().peer().epoch();
    }

    private static boolean hasSuccessor(SimMember leader) {
        SimProcess process = leader.process();
        return process != null
                && process.status().peer().learners().stream().anyMatch(learner -> learner.voter() && learner.inSync());
    }

    private boolean hasConverged() {
        Status.Tree first = null;
        for (SimMember member : members) {
            if (member.isExcluded() || !member.isMember()) {
                continue;
            }
            SimProcess process = member.process();
            if (process == null
                    || !process.isLoaded()
                    || !process.status().peer().inSync()
                    || process.status().peer().configuration().isJoint()
                    || process.status().membership().wanted() != null) {
                return false;
            }
            Status.Tree tree = process.status().tree();
            if (first != null && (tree.appliedZxid() != first.appliedZxid() || tree.digest() != first.digest())) {
                return false;
            }
            first = tree;
        }
        return true;
    }

    private String describeMembers() {
        StringBuilder text = new StringBuilder();
        for (SimMember member : members) {
            SimProcess process = member.process();
            text.append("\n    member ").append(member.id()).append(": ");
            if (process == null || !process.isLoaded()) {
                text.append(process == null ? "down" : "starting");
            } else {
                Status status = process.status();
                text.append(status.peer())
                        .append(" applied ")
                        .append(Zxid.text(status.tree().appliedZxid()))
                        .append(" connections ")
                        .append(process.status().tree().sessions());
            }
        }
        return text.toString();
    }
}
