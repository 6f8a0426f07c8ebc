package dev.quorate.sim.inject;

import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;

/** Hands leadership over under load. A new epoch must begin soon, and no client may lose its connection. */
public record HandOverScenario(SimEnsemble ensemble, int sessionTimeoutMs) {
    void run() {
        // Let earlier faults play out first, so that their disconnects are not blamed on the hand-over: pauses end,
        // delayed messages arrive, a leader with a slow disk may hand over by itself, and members report their
        // sessions.
        ensemble.await(
                "pauses and network delays to end",
                () -> ensemble.members().stream().noneMatch(SimMember::isPaused)
                        && !ensemble.context().network().isClogged());
        ensemble.awaitASecondInSync();
        SimMember leader = ensemble.leader();
        if (leader == null || !hasSuccessor(leader)) {
            return;
        }
        ensemble.pauseClients(false);
        long fromNs = ensemble.nowNs();
        int dropped = ensemble.clients().stream().mapToInt(SimClient::dropped).sum();
        long epoch = SimEnsemble.epoch(leader);
        leader.handOver();
        // With very slow disks no successor may catch up in time, and an election follows instead.
        ensemble.await("a new epoch after a hand-over", fromNs + SimEnsemble.LEADER_LIMIT_NS, () -> {
            SimMember now = ensemble.leader();
            return now != null && SimEnsemble.epoch(now) > epoch;
        });
        ensemble.context().faultCounts().count(Fault.HAND_OVER);
        // A slow hand-over may outlast the members' session leases, so disconnects are allowed then.
        boolean soon = ensemble.nowNs() - fromNs < sessionTimeoutMs * 1_000_000L / 3;
        int droppedSince =
                ensemble.clients().stream().mapToInt(SimClient::dropped).sum() - dropped;
        if (soon && droppedSince > 0) {
            throw new InvariantViolation("A hand-over without faults disconnected %d clients".formatted(droppedSince));
        }
        ensemble.pauseClients(true);
        ensemble.await("an answer to every client", ensemble::areClientsIdle);
        ensemble.await("members to converge", ensemble::hasConverged);
    }

    private static boolean hasSuccessor(SimMember leader) {
        SimProcess process = leader.process();
        return process != null
                && process.status().peer().learners().stream().anyMatch(learner -> learner.voter() && learner.inSync());
    }
}
