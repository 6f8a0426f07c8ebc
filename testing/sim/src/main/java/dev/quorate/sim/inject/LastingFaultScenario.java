package dev.quorate.sim.inject;

import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Gives a healthy ensemble one fault that does not heal. While it lasts, a majority that can exchange messages must
 * commit writes and expire a dead session, and a member behind an unsteady link must catch up. Times are in peer timeouts.
 */
public final class LastingFaultScenario {
    private static final int WRITES = 3;
    private static final int PROGRESS_LIMIT = 30;
    private static final double HICCUP = 1.5;

    private enum Kind {
        /** The delay of the leader's packets creeps or jumps beyond the peer timeout. */
        SLOW_LEADER,
        /** Every round trip exceeds the peer timeout, and there may be an election too. */
        SLOW_NETWORK,
        /** The leader only sends, or only receives. */
        ONE_WAY,
        /** The leader's links carry elections and heartbeats, but no transactions. */
        LARGE_PACKETS_DROPPED,
        /** Outside one majority, each direction may be blocked or slow. */
        PARTIAL,
        /** Again and again, the leader pauses or the whole network stops. */
        HICCUPS,
        /** A distant member lags, and its links stop more often than it needs to catch up. */
        UNSTEADY_CATCH_UP
    }

    private final SimEnsemble ensemble;
    private final SimNetwork network;
    private final SimRandom random;
    private final int sessionTimeoutMs;
    private final Kind kind;
    private boolean lasts;

    public LastingFaultScenario(SimEnsemble ensemble, int sessionTimeoutMs, SimRandom random) {
        this.ensemble = ensemble;
        this.network = ensemble.context().network();
        this.random = random;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.kind = random.pick(List.of(Kind.values()));
    }

    /** Does nothing unless the ensemble can do without any member. */
    void run() {
        SimMember leader = ensemble.leader();
        if (leader == null || !ensemble.canSpareAnyMember()) {
            return;
        }
        ensemble.context().faultCounts().count(Fault.LASTING);
        ensemble.context().trace().event(ensemble.nowNs(), 0, "lasting fault", 0, kind);
        ensemble.pauseClients(false);
        lasts = true;
        List<SimMember> majority = inject(leader);
        // Longer than the time between two hiccups.
        int deadTimeoutMs = (int) (ns(12) / 1_000_000);
        Outcome created = write(majority, deadTimeoutMs);
        for (int i = 0; i < WRITES; i++) {
            ensemble.runFor(ns(1));
            write(majority, deadTimeoutMs);
        }
        if (created instanceof Outcome.SessionCreated dead) {
            demand(
                    "a dead session to expire",
                    2 * PROGRESS_LIMIT,
                    () -> ensemble.context().sessions().hasExpired(dead.sessionId()));
        }
        if (kind == Kind.SLOW_LEADER && ns(1) >= SimEnsemble.SECOND_NS / 2) {
            demand("another leader", PROGRESS_LIMIT, () -> !leader.isLeader());
        }
        lasts = false;
        forEachDirection((from, to) -> network.slowDown(from, to, 0));
        network.heal();
        ensemble.runFor(ns(3));
        ensemble.pauseClients(true);
    }

    /** Returns voters of which at least one must make progress. */
    private List<SimMember> inject(SimMember leader) {
        List<SimMember> voters = new ArrayList<>(ensemble.members().stream()
                .filter(each -> each.isMember() && each.isActiveVoter())
                .toList());
        switch (kind) {
            case SLOW_LEADER -> slowDown(List.of(leader), 1.2);
            case SLOW_NETWORK -> {
                slowDown(ensemble.members(), random.pick(List.of(0.6, 1.2)));
                if (random.chance(0.5)) {
                    forEachPeer(leader, network::reset);
                }
            }
            case ONE_WAY -> {
                forEachPeer(leader, random.chance(0.5) ? network::block : (self, peer) -> network.block(peer, self));
                voters.remove(leader);
            }
            case LARGE_PACKETS_DROPPED -> {
                network.dropLargePackets(leader.id());
                voters.remove(leader);
                if (random.chance(0.5)) {
                    // The leader then enters an election with the newest history.
                    leader.submit(new Command.CreateSession(sessionTimeoutMs), (_, _) -> {});
                    ensemble.runFor(ns(0.1));
                    forEachDirection(network::reset);
                    forEachDirection(network::block);
                    ensemble.runFor(ns(3));
                    network.heal();
                    network.dropLargePackets(leader.id());
                }
            }
            case PARTIAL -> {
                return cutAroundAMajority(leader, voters);
            }
            case HICCUPS -> beginHiccups();
            case UNSTEADY_CATCH_UP -> {
                voters.remove(leader);
                catchUp(voters.remove(random.below(voters.size())));
            }
        }
        return voters;
    }

    private void slowDown(List<SimMember> senders, double delay) {
        int steps = random.chance(0.25) ? 1 : 6;
        for (int step = 1; step <= steps; step++) {
            long delayNs = ns(delay) * step / steps;
            senders.forEach(sender -> forEachPeer(sender, (from, to) -> network.slowDown(from, to, delayNs)));
            ensemble.runFor(ns(0.5));
        }
    }

    /** The leader may stay outside of that majority, so only one of its members need reach the leader. */
    private List<SimMember> cutAroundAMajority(SimMember leader, List<SimMember> voters) {
        List<Integer> spared =
                new ArrayList<>(voters.stream().map(SimMember::id).toList());
        while (spared.size() > voters.size() / 2 + 1) {
            spared.remove(/* index */ random.below(spared.size()));
        }
        forEachDirection((from, to) -> {
            if (!spared.contains(from) || !spared.contains(to)) {
                if (random.chance(0.4)) {
                    network.block(from, to);
                } else if (random.chance(0.3)) {
                    network.slowDown(from, to, random.between(0, ns(1)));
                }
            }
        });
        if (hearsOnlyADeafQuorum(leader, voters)) {
            ensemble.runFor(SettingValues.DEFAULTS.linkTimeoutMs() * 1_000_000L);
        }
        return voters.stream().filter(voter -> spared.contains(voter.id())).toList();
    }

    /**
     * Whether the leader hears a quorum that does not hear it, and is heard by another. No voter can tell that from a
     * slow link, so the leader stays until the link timeout.
     */
    private boolean hearsOnlyADeafQuorum(SimMember leader, List<SimMember> voters) {
        Predicate<SimMember> isHeard = voter -> !network.isBlocked(voter.id(), leader.id());
        Predicate<SimMember> hears = voter -> !network.isBlocked(leader.id(), voter.id());
        Predicate<Predicate<SimMember>> isQuorum =
                those -> voters.stream().filter(those).count() > voters.size() / 2;
        return isQuorum.test(isHeard) && isQuorum.test(hears) && !isQuorum.test(isHeard.and(hears));
    }

    private void beginHiccups() {
        boolean pauses = random.chance(0.5);
        repeat(8, () -> {
            SimMember leader = ensemble.leader();
            long untilNs = ensemble.nowNs() + ns(HICCUP);
            if (!pauses) {
                forEachDirection((from, to) -> network.clog(from, to, untilNs));
            } else if (leader != null) {
                leader.pause(untilNs);
            }
        });
        List<Long> live = ensemble.clients().stream().map(SimClient::session).toList();
        ensemble.runFor(ns(20));
        InvariantViolation.unless(
                sessionTimeoutMs * 1_000_000L < ns(6)
                        || live.stream().noneMatch(ensemble.context().sessions()::hasExpired),
                () -> "Hiccups cost a live client its session (timeout %d ms)".formatted(sessionTimeoutMs));
    }

    private void catchUp(SimMember lagging) {
        network.separate(List.of(lagging.id()));
        forEachPeer(lagging, (self, peer) -> {
            network.reset(self, peer);
            network.slowDown(self, peer, ns(0.45));
            network.slowDown(peer, self, ns(0.45));
        });
        ensemble.runFor(ns(5));
        network.separate(List.of());
        repeat(
                3,
                () -> forEachPeer(lagging, (self, peer) -> {
                    network.clog(self, peer, ensemble.nowNs() + ns(HICCUP));
                    network.clog(peer, self, ensemble.nowNs() + ns(HICCUP));
                }));
        demand("a member to catch up", 2 * PROGRESS_LIMIT, lagging::isInSync);
    }

    /** Opens a session that has no client through each of these members, and returns the first outcome. */
    private Outcome write(List<SimMember> majority, int timeoutMs) {
        List<Outcome> outcomes = new ArrayList<>();
        majority.forEach(member ->
                member.submit(new Command.CreateSession(timeoutMs), (zxid, outcome) -> outcomes.add(outcome)));
        demand("a write", PROGRESS_LIMIT, () -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }

    private void demand(String what, int limit, BooleanSupplier condition) {
        long untilNs = ensemble.nowNs() + ns(limit);
        while (!condition.getAsBoolean()) {
            InvariantViolation.unless(
                    ensemble.nowNs() < untilNs,
                    () -> "Timed out under %s while waiting for %s; %s"
                            .formatted(kind, what, ensemble.describeMembers()));
            ensemble.runFor(ns(0.1));
        }
    }

    private void repeat(double interval, Runnable fault) {
        if (lasts) {
            fault.run();
            ensemble.context().scheduler().after(ns(interval), () -> repeat(interval, fault));
        }
    }

    private void forEachDirection(BiConsumer<Integer, Integer> action) {
        ensemble.members().forEach(member -> forEachPeer(member, action));
    }

    private void forEachPeer(SimMember member, BiConsumer<Integer, Integer> action) {
        for (SimMember peer : ensemble.members()) {
            if (peer.id() != member.id()) {
                action.accept(member.id(), peer.id());
            }
        }
    }

    private long ns(double peerTimeouts) {
        return (long) (peerTimeouts * ensemble.context().settings().peerTimeoutMs() * 1_000_000);
    }
}
