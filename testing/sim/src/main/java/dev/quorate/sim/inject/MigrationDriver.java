package dev.quorate.sim.inject;

import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.check.MigrationCheck;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives a live migration in a simulation run. It imports an {@link ImportSource} with the clients' sessions, then
 * repeatedly fences the ensemble for an export and reopens it. It sends each step to a random member and ignores the
 * answer, so steps are lost, repeated and reordered.
 */
public final class MigrationDriver {
    private static final long STEP_MEAN_NS = 150_000_000;

    // The chances of a step during a fault phase. Otherwise the driver hurries to an open ensemble.
    private static final double NEW_ATTEMPT_CHANCE = 0.02;
    private static final double EXPORT_CHANCE = 0.02;
    private static final double FENCE_CHANCE = 0.2;

    private final SimContext context;
    private final List<SimMember> members;
    private final List<SimClient> clients;
    private final SimRandom random;
    private final BooleanSupplier isFaultPhase;
    private final MigrationCheck check;
    private final Map<Long, Integer> clientSessions = new TreeMap<>();

    /** The source of each attempt. The first attempt is 1. */
    private final List<ImportSource> sources = new ArrayList<>();

    private final long lastSourceZxid;

    /** A low chance lets a fence outlast the sessions' timeout. */
    private final double reopenChance;

    private boolean clientsStarted;

    /** @param clients not started; they start once the ensemble is closed to them */
    public MigrationDriver(
            SimContext context,
            List<SimMember> members,
            List<SimClient> clients,
            int sessionTimeoutMs,
            BooleanSupplier isFaultPhase,
            SimRandom random) {
        this.context = context;
        this.members = members;
        this.clients = clients;
        this.random = random;
        this.isFaultPhase = isFaultPhase;
        this.check = context.invariants().migration();
        this.lastSourceZxid = Zxid.of(random.logUniform(1, 1_000), random.between(0, 1_000_000));
        this.reopenChance = random.logUniform(10, 500) / 1000.0;
        for (SimClient client : clients) {
            // The ids of ZooKeeper's servers from 128 on are negative.
            long id = (random.chance(0.5) ? 1L : 200L) << 56 | clientSessions.size();
            clientSessions.put(id, sessionTimeoutMs);
            client.adoptSession(id, ZooKeeperPassword.of(id).toArray(), lastSourceZxid);
        }
    }

    public void start() {
        context.scheduler().after(random.exponential(STEP_MEAN_NS), () -> {
            if (check.hasBegun() && !clientsStarted) {
                clientsStarted = true;
                context.faultCounts().count(Fault.MIGRATION);
                clients.forEach(SimClient::start);
            }
            Command step = next(check.state(), isFaultPhase.getAsBoolean());
            if (step != null) {
                random.pick(members).submit(step, (zxid, outcome) -> {});
            }
            start();
        });
    }

    /** Whether the feature level has yet to rise, which needs every member. No client has started until then. */
    public boolean needsAllMembers() {
        Configuration configuration = context.invariants().configuration();
        return configuration == null || configuration.level() < FeatureLevel.TWO;
    }

    /** Whether the import is adopted and no export is in progress. */
    public boolean isAtRest() {
        return check.state().phase() == Migration.Phase.IMPORTED;
    }

    private @Nullable Command next(Migration state, boolean faults) {
        return switch (state.phase()) {
            case NONE -> firstStep();
            case IMPORTING -> faults && random.chance(NEW_ATTEMPT_CHANCE) ? newAttempt() : continueImport(state);
            case IMPORTED -> faults && random.chance(EXPORT_CHANCE) ? new Command.PrepareExport() : null;
            case EXPORTING ->
                faults && random.chance(FENCE_CHANCE) ? new Command.Fence() : reopenIf(!faults || random.chance(0.02));
            case FENCED -> reopenIf(!faults || random.chance(reopenChance));
        };
    }

    private static @Nullable Command reopenIf(boolean due) {
        return due ? new Command.Reopen() : null;
    }

    private @Nullable Command firstStep() {
        Configuration configuration = context.invariants().configuration();
        if (configuration == null) {
            return null;
        }
        if (configuration.level() < FeatureLevel.TWO) {
            return new Command.RaiseLevel(FeatureLevel.TWO);
        }
        return sources.isEmpty() ? newAttempt() : new Command.BeginImport(sources.size());
    }

    private Command newAttempt() {
        var source = new ImportSource(random.split(), clientSessions);
        sources.add(source);
        check.expect(sources.size(), source.copies());
        return new Command.BeginImport(sources.size());
    }

    /** ZooKeeper has an election during the copy, so the leader must move to a new epoch twice. */
    private Command continueImport(Migration state) {
        var batches = sources.get((int) state.attempt() - 1).batches();
        int applied = (int) state.batches();
        if (applied == batches.size()) {
            return new Command.AdoptImport(state.attempt(), applied, lastSourceZxid);
        }
        long sourceZxid =
                applied + 1 == batches.size() ? lastSourceZxid : Zxid.of(Zxid.epoch(lastSourceZxid) / 2, applied);
        return new Command.ApplyImport(state.attempt(), applied + 1, sourceZxid, batches.get(applied));
    }
}
