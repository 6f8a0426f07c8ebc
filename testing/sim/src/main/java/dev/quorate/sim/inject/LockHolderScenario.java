package dev.quorate.sim.inject;

import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.client.LockHolder;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.List;

/**
 * A member loses its peers, and then its clients one after the other. No session may expire while its client's own timer
 * says that it is connected, because a lock would then have two holders.
 */
record LockHolderScenario(SimEnsemble ensemble, int timeoutMs, SimRandom random) {
    private static final int HOLDERS = 8;
    private static final long STEP_NS = 10_000_000;

    /** What happens before the sessions' timeout has passed. */
    private enum Sequel {
        NOTHING,
        /** The member may have closed connections whose last activity no leader knows. */
        PEERS_RETURN,
        /** The member returns, and knows nothing of its former clients. */
        MEMBER_RESTARTS,
        LEADER_CHANGES
    }

    /** Does nothing unless the ensemble can do without any member. */
    void run() {
        SimContext context = ensemble.context();
        SimMember victim = random.pick(
                ensemble.members().stream().filter(SimMember::isMember).toList());
        SimProcess process = victim.process();
        if (process == null || !ensemble.canSpareAnyMember()) {
            return;
        }
        long timeoutNs = timeoutMs * 1_000_000L;
        List<LockHolder> holders = new ArrayList<>();
        for (int i = 0; i < HOLDERS; i++) {
            holders.add(new LockHolder(context, process, timeoutMs, i % 2 == 0, random.split()));
            ensemble.runFor(timeoutNs / 3 / HOLDERS);
        }
        Sequel sequel = random.pick(List.of(Sequel.values()));
        context.trace().event(ensemble.nowNs(), victim.id(), "cut off with lock holders", 0, sequel);
        context.network().separate(List.of(victim.id()));
        for (LockHolder holder : holders) {
            context.scheduler().after(random.between(0, timeoutNs * 3 / 4), holder::loseNetwork);
        }
        context.scheduler().after(random.between(timeoutNs / 3, timeoutNs), () -> play(sequel, victim));
        for (long endNs = ensemble.nowNs() + timeoutNs * 3 / 2; ensemble.nowNs() < endNs; ensemble.runFor(STEP_NS)) {
            for (LockHolder holder : holders) {
                InvariantViolation.unless(
                        !holder.believesItIsConnected() || !context.sessions().hasExpired(holder.session()),
                        () ->
                                "Two lock holders: session 0x%x (timeout %d ms) expired before its client gave up member %d, after %s"
                                        .formatted(holder.session(), timeoutMs, victim.id(), sequel));
            }
        }
        holders.forEach(LockHolder::hangUp);
        context.network().separate(List.of());
    }

    private void play(Sequel sequel, SimMember victim) {
        switch (sequel) {
            case NOTHING -> {}
            case PEERS_RETURN -> {
                ensemble.members().stream()
                        .filter(peer -> peer.id() != victim.id())
                        .forEach(peer -> ensemble.context().network().reset(victim.id(), peer.id()));
                ensemble.context().network().separate(List.of());
            }
            case MEMBER_RESTARTS -> {
                victim.crash(false);
                ensemble.context().network().separate(List.of());
                victim.start();
            }
            case LEADER_CHANGES ->
                ensemble.members().stream().filter(SimMember::isLeader).forEach(SimMember::handOver);
        }
    }
}
