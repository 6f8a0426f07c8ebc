package dev.quorate.ensemble.wire.history;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.util.List;
import java.util.OptionalLong;

/**
 * One piece of the stream in which a member's snapshot and log are exported. The pieces of the snapshot come first, if
 * there is one, then the log, then the end.
 */
public sealed interface HistoryPiece {
    /** A part of a snapshot's content, in the format of {@code SnapshotCodec}. */
    record Snapshot(Payload bytes) implements HistoryPiece {}

    record Log(List<Entry> entries) implements HistoryPiece {}

    /**
     * @param zxid the zxid that the pieces lead to
     * @param digest the digest that the member's own tree had at that zxid, if it is known
     */
    record End(long zxid, OptionalLong digest) implements HistoryPiece {}
}
