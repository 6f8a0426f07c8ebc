package dev.quorate.cli.backup.history;

import dev.quorate.cli.backup.format.TreeContent;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.wire.history.HistoryPiece;
import dev.quorate.ensemble.wire.history.HistorySource;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.List;

/** Builds a tree from a snapshot and the log entries after it, with the same code as a member that starts. */
public final class Replay {
    /** Observes each transaction after it is applied. */
    public interface Listener {
        Listener NONE = (previousZxid, entry, txn, outcome) -> {};

        void onApplied(long previousZxid, Entry entry, Txn txn, Outcome outcome);

        /** Receives the state from which the log is replayed. Earlier transactions are not observed. */
        default void onStart(long zxid, long timeMs) {}
    }

    private Replay() {}

    /**
     * @param name the member or directory, for messages
     * @param progress receives the bytes that are read
     */
    public static DataTree run(HistorySource source, String name, Progress progress, Listener listener)
            throws IOException {
        try {
            HistoryPiece piece = source.next();
            DataTree tree;
            if (piece instanceof HistoryPiece.Snapshot) {
                SnapshotCodec.Reader reader = TreeContent.reader();
                for (; piece instanceof HistoryPiece.Snapshot part; piece = source.next()) {
                    reader.accept(part.bytes().bytes());
                    progress.advance(part.bytes().size());
                }
                tree = reader.finish();
            } else {
                tree = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
            }
            listener.onStart(tree.lastZxid(), tree.lastTimeMs());
            for (; piece instanceof HistoryPiece.Log log; piece = source.next()) {
                progress.advance(apply(log.entries(), tree, listener));
            }
            check(tree, piece);
            return tree;
        } catch (UnknownFeatureLevelException e) {
            throw TreeContent.tooNew(name, e);
        } catch (MalformedPacketException e) {
            throw new IOException("Cannot decode the history: " + e.getMessage(), e);
        }
    }

    /** Returns the size of the entries. */
    private static long apply(List<Entry> entries, DataTree tree, Listener listener)
            throws IOException, MalformedPacketException {
        long bytes = 0;
        for (Entry entry : entries) {
            long previousZxid = tree.lastZxid();
            if (!Zxid.follows(previousZxid, entry.zxid())) {
                throw new IOException("The history has a gap after zxid " + Zxid.text(previousZxid));
            }
            Txn txn = TxnCodec.decode(entry.payload());
            listener.onApplied(previousZxid, entry, txn, tree.apply(entry.zxid(), entry.timeMs(), txn));
            bytes += entry.payload().size();
        }
        return bytes;
    }

    private static void check(DataTree tree, HistoryPiece last) throws IOException {
        if (!(last instanceof HistoryPiece.End end) || end.zxid() != tree.lastZxid()) {
            throw new IOException("The history is incomplete after zxid " + Zxid.text(tree.lastZxid()));
        }
        if (end.digest().isPresent() && end.digest().getAsLong() != tree.digest()) {
            throw new IOException("The member's files and its tree in memory have different digests at zxid "
                    + Zxid.text(end.zxid()));
        }
    }
}
