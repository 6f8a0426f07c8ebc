package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.zab.Entry;
import java.util.List;

/** The end of this member's log, which it does not know to be committed yet. */
public interface LogTail {
    /** See {@link dev.quorate.ensemble.zab.Peer#maybeCommittedZxid}. */
    long maybeCommittedZxid();

    /** Returns the uncommitted log entries in ({@code afterZxid}, {@code toZxid}]. */
    List<Entry> entries(long afterZxid, long toZxid);

    boolean isLeader();
}
