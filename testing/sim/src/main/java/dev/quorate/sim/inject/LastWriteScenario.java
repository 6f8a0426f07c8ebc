package dev.quorate.sim.inject;

import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.disk.FileCorruption;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.List;

/**
 * Commits a write of zeros on a minimal quorum, crashes all members before they mark it, and flips a bit of it on all disks but
 * one. Then either the intact disk returns last, and the others must not serve without the write. Or the voters that
 * missed the write return last, and the quorum must serve without them.
 */
public record LastWriteScenario(SimEnsemble ensemble, FaultInjector faults, SimRandom random) {
    private static final long STEP_NS = 100_000;

    /** Does nothing unless the ensemble can spare any member. */
    public void run() {
        SimMember leader = ensemble.leader();
        if (leader == null
                || !ensemble.canSpareAnyMember()
                || faults.reconfigs().mayBeInProgress()) {
            return;
        }
        List<SimMember> quorum = new ArrayList<>(
                ensemble.members().stream().filter(SimMember::isActiveVoter).toList());
        List<SimMember> lagging = new ArrayList<>();
        for (int spare = (quorum.size() - 1) / 2; spare > 0; spare--) {
            SimMember member =
                    random.pick(quorum.stream().filter(each -> each != leader).toList());
            quorum.remove(member);
            lagging.add(member);
            keepDown(member);
        }
        // The first write after a pause is marked at once.
        boolean isWritten = write(leader, 0) && write(leader, zeroCount());
        ensemble.members().forEach(this::keepDown);
        SimMember intact = random.pick(quorum);
        if (isWritten) {
            Entry last = ensemble.context().invariants().committed().getLast();
            quorum.stream().filter(member -> member != intact).forEach(member -> damage(member, last));
            restartWithout(random.chance(0.5) ? List.of(intact) : lagging, intact);
        }
        faults.restartAll();
        ensemble.await(
                "all members to have the damaged last write",
                () -> ensemble.members().stream().allMatch(member -> !member.isMember() || member.isInSync()));
        ensemble.awaitIdleAndConverged();
    }

    private void keepDown(SimMember member) {
        member.keepDown(true);
        faults.crash(member, false, random);
    }

    /** Draws a length that ends the batch around a sector's end, or anywhere. The last write must have had no data. */
    private int zeroCount() {
        Entry empty = ensemble.context().invariants().committed().getLast();
        int otherBytes = LogFormat.BATCH_HEADER_BYTES
                + LogFormat.RECORD_HEADER_BYTES
                + empty.payload().size();
        int sectorBytes = random.pick(List.of(512, 4096));
        return random.chance(0.5)
                ? (int) (sectorBytes * random.between(1, 3) + random.between(-12, 12)) - otherBytes
                : (int) random.logUniform(1, 10_000);
    }

    /** Returns as soon as the write is answered, or false if it is not, or if another write has followed it. */
    private boolean write(SimMember leader, int zeros) {
        List<Long> answers = new ArrayList<>();
        var command = new Command.SetData("/absent", Bytes.utf8("\0".repeat(zeros)), Command.ANY_VERSION);
        leader.submit(command, (zxid, outcome) -> answers.add(zxid));
        long untilNs = ensemble.nowNs() + SimEnsemble.SECOND_NS;
        while (answers.isEmpty() && ensemble.nowNs() < untilNs) {
            ensemble.runFor(STEP_NS);
        }
        SimProcess process = leader.process();
        return process != null && answers.contains(process.status().peer().lastLoggedZxid());
    }

    private void damage(SimMember member, Entry entry) {
        for (var place : FileCorruption.locate(member.disk(), List.of(entry)).getOrDefault(entry.zxid(), List.of())) {
            String what = FileCorruption.flipInBatch(member.disk(), place, random);
            ensemble.context().trace().event(ensemble.nowNs(), member.id(), "damage", entry.zxid(), what);
        }
    }

    private void restartWithout(List<SimMember> absent, SimMember intact) {
        for (SimMember member : ensemble.members()) {
            member.keepDown(absent.contains(member));
            member.start();
        }
        if (absent.contains(intact)) {
            ensemble.runFor(random.between(1, 10) * SimEnsemble.SECOND_NS);
            ensemble.context().faultCounts().count(Fault.DAMAGED_LAST_WRITE, "while the intact disk is absent");
        } else {
            ensemble.await("a leader of the quorum with a damaged last write", ensemble::hasLeader);
            ensemble.context().faultCounts().count(Fault.DAMAGED_LAST_WRITE, "on a minimal quorum");
        }
    }
}
