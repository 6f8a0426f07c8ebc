package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ConfigurationAt;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;

/**
 * What is durable on one member.
 *
 * @param log the whole history; the log entries up to {@code snapshotZxid} stand for the snapshot
 */
record Disk(
        long incarnation,
        List<InitialMember> initialMembers,
        long acceptedEpoch,
        long currentEpoch,
        List<Entry> log,
        long snapshotZxid) {
    static final long FIRST_INCARNATION = 1;

    static Disk empty(long incarnation) {
        return new Disk(incarnation, List.of(), 0, 0, List.of(), Zxid.NONE);
    }

    Disk withInitialMembers(List<InitialMember> members) {
        return new Disk(incarnation, members, acceptedEpoch, currentEpoch, log, snapshotZxid);
    }

    Disk withEpochs(long accepted, long current) {
        return new Disk(incarnation, initialMembers, accepted, current, log, snapshotZxid);
    }

    Disk withLog(List<Entry> entries) {
        return new Disk(incarnation, initialMembers, acceptedEpoch, currentEpoch, entries, snapshotZxid);
    }

    Disk withSnapshotAt(long zxid) {
        return new Disk(incarnation, initialMembers, acceptedEpoch, currentEpoch, log, zxid);
    }

    long lastZxid() {
        return Logs.lastZxid(log);
    }

    RecoveredState recovered() {
        List<Long> epochEnds = new ArrayList<>();
        for (int i = 0; i < log.size(); i++) {
            long zxid = log.get(i).zxid();
            boolean endsEpoch = i + 1 == log.size() || Zxid.epoch(log.get(i + 1).zxid()) != Zxid.epoch(zxid);
            if (zxid == snapshotZxid || (zxid > snapshotZxid && endsEpoch)) {
                epochEnds.add(zxid);
            }
        }
        String dataLoss = incarnation == FIRST_INCARNATION ? null : "the disk was emptied";
        return new RecoveredState(
                acceptedEpoch,
                currentEpoch,
                lastZxid(),
                snapshotZxid,
                epochEnds,
                0,
                initialMembers,
                List.of(),
                dataLoss);
    }

    /** Returns the configuration of the snapshot, and those of the log after it. */
    List<ConfigurationAt> configurations() {
        List<ConfigurationAt> found = new ArrayList<>();
        for (Entry entry : log) {
            Configuration configuration = Transactions.configuration(entry);
            if (configuration != null) {
                if (entry.zxid() <= snapshotZxid) {
                    found.clear();
                }
                found.add(new ConfigurationAt(Math.max(entry.zxid(), snapshotZxid), configuration));
            }
        }
        return found;
    }
}
