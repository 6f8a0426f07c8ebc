package dev.quorate.ensemble.wire.history;

import java.io.Closeable;
import java.io.IOException;

/** Yields an exported snapshot and the log after it, one {@link HistoryPiece} at a time. Its methods may block. */
public interface HistorySource extends Closeable {
    /** Returns the next piece. Must not be called after it has returned {@link HistoryPiece.End}. */
    HistoryPiece next() throws IOException;
}
