package dev.quorate.cli.backup.changes;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.backup.history.EnsembleHistory;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.ensemble.offline.OfflineTree;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An earlier tree, and how many znodes one of its subtrees lost in the minute before. The tree may then show the middle
 * of a recursive delete, whichever change it precedes.
 */
public record RecentDeletes(OfflineTree tree, long znodes) {
    /** Replays a member's log until a transaction, which {@code timeMs} follows. */
    public static RecentDeletes read(Admin admin, Feedback feedback, String top, long zxid, long timeMs) {
        long sinceMs = Math.max(0, timeMs - DeleteFolder.MAX_PAUSE_MS);
        var znodes = new AtomicLong();
        var reader = new ChangeReader(
                top,
                sinceMs,
                Set.of(Kind.DELETE, Kind.DELETE_CHILDREN),
                change -> znodes.addAndGet(change.restorable() ? change.znodes() : 0));
        OfflineTree tree = EnsembleHistory.replay(admin, new HistoryRequest(zxid, null, sinceMs), feedback, reader);
        reader.finish();
        return new RecentDeletes(tree, znodes.get());
    }
}
