package dev.quorate.sim.inject;

import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultOptions;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows each fault phase. A leader must emerge, all requests must be answered and all members must converge. Then the
 * scenarios run that need a healthy ensemble.
 *
 * @param forceMeanNs the mean duration of an fsync
 */
public record QuietPhase(
        SimEnsemble ensemble,
        FaultOptions options,
        long forceMeanNs,
        FaultInjector faults,
        ClientFaults clientFaults,
        HandOverScenario handOver,
        CutOffScenario cutOff,
        LastingFaultScenario lasting,
        TwinScenario twin,
        LastWriteScenario lastWrite,
        @Nullable MigrationDriver migration) {
    /** A requested reconfiguration starts or is abandoned within this time. */
    private static final long CHANGE_LIMIT_NS = 5 * SimEnsemble.SECOND_NS;
    /** Limit on the elections of one member once a leader exists and faults have stopped. */
    private static final int MAX_ELECTIONS = 6;

    /** With slower disks, an election can last from one hiccup to the next. */
    private static final long FAST_FORCE_NS = 20_000_000;

    /** @param endNs the phase that reaches this time is the last one */
    public void run(long endNs) {
        ensemble.context().trace().event(ensemble.nowNs(), 0, "quiet phase", 0, null);
        if (faults.isMinimalQuorum()) {
            serveWithMinimalQuorum();
        }
        converge();
        faults.upgrades().checkRaise(ensemble);
        if (options.has(Fault.HAND_OVER)) {
            handOver.run();
        }
        if (options.has(Fault.DISK_ROLLBACK)) {
            ensemble.await(
                    "network delays to end", () -> !ensemble.context().network().isClogged());
            settle();
            faults.rollbacks().run(ensemble);
        }
        if (options.has(Fault.FLOOD)) {
            ensemble.awaitCalm();
            clientFaults.flood();
            ensemble.awaitIdleAndConverged();
        }
        if (options.has(Fault.CUT_OFF) && ensemble.nowNs() >= endNs) {
            for (boolean cutsLeader : List.of(false, true)) {
                ensemble.awaitCalm();
                cutOff.run(cutsLeader);
                ensemble.awaitIdleAndConverged();
            }
            ensemble.awaitCalm();
            cutOff.runWithLockHolders();
            ensemble.awaitCalm();
            ensemble.awaitIdleAndConverged();
        }
        if (options.has(Fault.LASTING) && ensemble.nowNs() >= endNs && forceMeanNs <= FAST_FORCE_NS) {
            ensemble.awaitCalm();
            lasting.run();
            ensemble.awaitCalm();
            ensemble.awaitIdleAndConverged();
        }
        if (options.has(Fault.TWIN) && ensemble.nowNs() >= endNs) {
            ensemble.awaitCalm();
            twin.run();
            ensemble.awaitCalm();
            ensemble.awaitIdleAndConverged();
        }
        if (options.has(Fault.DAMAGED_LAST_WRITE)) {
            ensemble.awaitCalm();
            settle();
            lastWrite.run();
        }
        if (faults.disks().damagesWhenQuiet() || options.has(Fault.RUIN)) {
            damageDisks();
        }
        ensemble.pauseClients(false);
    }

    /** Checks that a minimal quorum serves all clients while the other members stay down. */
    private void serveWithMinimalQuorum() {
        long leaderNs = ensemble.nowNs() + SimEnsemble.LEADER_LIMIT_NS;
        ensemble.await(
                "an established leader of a minimal quorum",
                leaderNs,
                () -> ensemble.hasLeader()
                        || (ensemble.nowNs() >= leaderNs
                                && ensemble.members().stream().anyMatch(SimMember::awaitsVoterAfterGarbage)));
        if (!ensemble.hasLeader()) {
            ensemble.context().faultCounts().count(Fault.BARE_QUORUM, "that waits after garbage");
            faults.restartAll();
            return;
        }
        if (migration != null && migration.needsAllMembers()) {
            ensemble.context().faultCounts().count(Fault.BARE_QUORUM, "before a migration");
            faults.restartAll();
            return;
        }
        ensemble.pauseClients(true);
        ensemble.clients().forEach(client -> client.ask(List.of(new Call.Sync("/"))));
        long untilNs = ensemble.nowNs() + SimEnsemble.QUIET_LIMIT_NS;
        ensemble.await(
                "an answer to every client of a minimal quorum",
                untilNs + ensemble.drainBacklog(),
                ensemble::areClientsIdle);
        ensemble.pauseClients(false);
        ensemble.context().faultCounts().count(Fault.BARE_QUORUM);
        faults.restartAll();
    }

    private void converge() {
        long fromNs = ensemble.nowNs() + repairNs();
        ensemble.await("an established leader", fromNs + SimEnsemble.LEADER_LIMIT_NS, ensemble::hasLeader);
        if (migration != null) {
            ensemble.await(
                    "the migration to open the ensemble", fromNs + SimEnsemble.QUIET_LIMIT_NS, migration::isAtRest);
        }
        Map<SimProcess, Long> elections = elections();
        ensemble.pauseClients(true);
        fromNs += ensemble.drainBacklog();
        ensemble.await("an answer to every client", fromNs + SimEnsemble.QUIET_LIMIT_NS, ensemble::areClientsIdle);
        boolean changes = options.changesMembers() || options.has(Fault.UPGRADE);
        do {
            if (changes) {
                ensemble.runFor(CHANGE_LIMIT_NS);
            }
            ensemble.await("members to converge", fromNs + SimEnsemble.QUIET_LIMIT_NS, ensemble::hasConverged);
        } while (changes && ensemble.nowNs() < faults.reconfigs().lastRequestNs() + CHANGE_LIMIT_NS);
        elections()
                .forEach((process, now) -> InvariantViolation.unless(
                        now - elections.getOrDefault(process, 0L) <= MAX_ELECTIONS,
                        () -> "Member %d went through %d elections without a fault".formatted(process.id(), now)));
        faults.onConverged();
    }

    private void damageDisks() {
        settle();
        if (faults.disks().scatter()) {
            do {
                ensemble.await(
                        "members to repair each other's logs",
                        ensemble.nowNs() + SimEnsemble.QUIET_LIMIT_NS + repairNs(),
                        () -> ensemble.hasConverged()
                                && ensemble.members().stream().noneMatch(each -> each.isMember() && each.isExcluded()));
            } while (faults.disks().restartUnaware());
            settle();
        }
        faults.disks().damageAtRest();
    }

    /** Extra time that members need to repair scattered damage record by record. */
    private long repairNs() {
        return options.has(Fault.SCATTERED_DAMAGE) ? 2 * DiskFaults.MAX_SCATTERED * forceMeanNs : 0;
    }

    /** Waits until every write is marked on every disk. Reconnecting clients and expiries may still cause writes. */
    private void settle() {
        ensemble.await(
                "paused members to resume",
                () -> ensemble.members().stream().noneMatch(member -> member.isPaused() || member.isLogStalled()));
        ensemble.runUntilNoWriteFor(DiskFaults.SETTLE_NS + 10 * forceMeanNs);
    }

    /** Returns the number of elections of each running process. */
    private Map<SimProcess, Long> elections() {
        Map<SimProcess, Long> elections = new LinkedHashMap<>();
        for (SimMember member : ensemble.members()) {
            SimProcess process = member.process();
            if (process != null && process.isLoaded()) {
                elections.put(process, process.status().peer().elections());
            }
        }
        return elections;
    }
}
