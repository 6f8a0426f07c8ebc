package dev.quorate.sim.check;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the log matching property over all proposals, committed or not: two logs that share a zxid are identical up to
 * it.
 */
final class LogMatchingCheck {
    private final Map<Long, Entry> entries = new HashMap<>();
    /** The zxid that precedes the first transaction of each epoch. Within an epoch, zxids have no gaps. */
    private final Map<Long, Long> beforeEpochs = new HashMap<>();

    /** Whether no member has had this entry yet. */
    boolean isNew(Entry entry) {
        return !entries.containsKey(entry.zxid());
    }

    /** Whether a history that ends at {@code endZxid} has this zxid, as far as the appends have shown. */
    boolean contains(long endZxid, long zxid) {
        long end = endZxid;
        while (Zxid.epoch(end) > Zxid.epoch(zxid)) {
            Long before = beforeEpochs.get(Zxid.epoch(end));
            if (before == null) {
                return true; // that epoch was only ever appended directly after a snapshot
            }
            end = before;
        }
        return end >= zxid;
    }

    /** Checks entries that a member appends to its log. */
    void appended(int member, List<Entry> before, List<Entry> appended) {
        Entry last = before.isEmpty() ? null : before.getLast();
        for (Entry entry : appended) {
            Entry known = entries.putIfAbsent(entry.zxid(), entry);
            InvariantViolation.unless(
                    known == null || known.equals(entry),
                    () -> "Member %d has a different log entry at %s: %s instead of %s"
                            .formatted(member, Zxid.text(entry.zxid()), entry, known));
            if (last != null && Zxid.epoch(last.zxid()) != Zxid.epoch(entry.zxid())) {
                beginsAfter(member, entry.zxid(), last.zxid());
            }
            last = entry;
        }
    }

    private void beginsAfter(int member, long zxid, long beforeZxid) {
        Long known = beforeEpochs.putIfAbsent(Zxid.epoch(zxid), beforeZxid);
        InvariantViolation.unless(
                known == null || known == beforeZxid,
                () -> "Member %d has %s before %s, others have %s"
                        .formatted(member, Zxid.text(beforeZxid), Zxid.text(zxid), Zxid.text(known)));
    }
}
