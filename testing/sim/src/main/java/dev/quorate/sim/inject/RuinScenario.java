package dev.quorate.sim.inject;

import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.List;

/** Damages a majority of the disks. The ensemble may stop, but must serve no wrong data. */
public record RuinScenario(SimEnsemble ensemble, FaultInjector faults) {
    /** How long the invariants are checked after the damage. */
    private static final long RUINED_NS = 20 * SimEnsemble.SECOND_NS;

    /** Returns whether a forced recovery has made the ensemble serve again. */
    public boolean run() {
        faults.disks().damageMajority();
        ensemble.runFor(RUINED_NS);
        return forceRecovery();
    }

    /**
     * Requests forced recovery from all remaining members. One that has all committed transactions must proceed, and
     * the others with intact data are promoted to voters again. Returns false if there is no such member or a quorum
     * still exists.
     */
    private boolean forceRecovery() {
        if (!faults.disks().hasSurvivor() || ensemble.hasLeader()) {
            return false;
        }
        List<SimMember> lost = ensemble.members().stream()
                .filter(member -> member.isMember() && !member.disk().isIntact())
                .toList();
        lost.forEach(faults::retire);
        ensemble.runFor(5 * SimEnsemble.SECOND_NS);
        List<ForcedRecoveryResult> answers = new ArrayList<>();
        List<SimMember> asked = ensemble.members().stream()
                .filter(member -> member.isMember() && !lost.contains(member))
                .toList();
        asked.forEach(member -> member.recover(lost.stream().map(SimMember::id).toList(), answers::add));
        ensemble.await("the answer to a forced recovery", () -> answers.stream().anyMatch(RuinScenario::isDecided));
        if (answers.stream().noneMatch(ForcedRecoveryResult.Done.class::isInstance)) {
            // Some damaged members were repaired earlier, so a quorum exists and only needs to elect a leader.
            ensemble.await(
                    "a leader of the remaining quorum",
                    ensemble.nowNs() + SimEnsemble.LEADER_LIMIT_NS,
                    ensemble::hasLeader);
            return false;
        }
        ensemble.await("observers in sync", ensemble::hasConverged);
        SimMember leader = ensemble.leader();
        SimProcess alone = leader == null ? null : leader.process();
        if (alone != null && faults.reconfigs().promoteObservers(alone)) {
            ensemble.await("observers to be promoted", () -> {
                Configuration current = ensemble.context().invariants().configuration();
                return current != null && current.observers().isEmpty() && ensemble.hasConverged();
            });
        }
        return true;
    }

    private static boolean isDecided(ForcedRecoveryResult answer) {
        return answer instanceof ForcedRecoveryResult.Done
                || (answer instanceof ForcedRecoveryResult.Refused refused
                        && refused.reason() == ForcedRecoveryResult.Reason.QUORUM_LEFT);
    }
}
