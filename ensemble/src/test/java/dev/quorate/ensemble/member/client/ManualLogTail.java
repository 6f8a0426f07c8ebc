package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.replica.LogTail;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;

/** Log entries that a test declares to be committed on another member. */
final class ManualLogTail implements LogTail {
    final List<Entry> entries = new ArrayList<>();
    boolean leader = true;

    @Override
    public long maybeCommittedZxid() {
        return entries.isEmpty() ? Zxid.NONE : entries.getLast().zxid();
    }

    @Override
    public List<Entry> entries(long afterZxid, long toZxid) {
        return entries.stream()
                .filter(entry -> entry.zxid() > afterZxid && entry.zxid() <= toZxid)
                .toList();
    }

    @Override
    public boolean isLeader() {
        return leader;
    }
}
