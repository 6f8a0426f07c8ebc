package dev.quorate.cli.backup.inspect;

import dev.quorate.cli.backup.changes.Change;
import dev.quorate.cli.backup.changes.ChangeReader;
import dev.quorate.cli.backup.changes.ZnodeChange;
import dev.quorate.cli.backup.changes.ZnodeChange.Earlier;
import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.HistoryReplay;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the zxids that {@code inspect --deletes} offers for a backup. It folds the deletes as the console does, so a
 * zxid lies before a whole recursive delete, whichever part of it is listed.
 */
final class DeleteAdvice {
    private final ChangeReader reader;
    private @Nullable ZnodeChange first;
    private @Nullable ZnodeChange largest;

    /** The change whose earlier deletes start first. */
    private @Nullable ZnodeChange continued;

    DeleteAdvice(String path, long sinceMs) {
        reader = new ChangeReader(path, sinceMs, Set.of(Kind.DELETE, Kind.DELETE_CHILDREN), this::add);
    }

    HistoryReplay.Listener listener() {
        return reader;
    }

    private void add(ZnodeChange change) {
        if (!Change.deletes(change.operation())) {
            return; // the end of a session is not listed
        }
        if (first == null || change.undoZxid() < first.undoZxid()) {
            first = change;
        }
        if (change.znodes() > 1 && (largest == null || weight(change) > weight(largest))) {
            largest = change;
        }
        if (continued == null || startZxid(change) < startZxid(continued)) {
            continued = change;
        }
    }

    /** The delete of a queue outweighs the jobs that its session has consumed before. */
    private static long weight(ZnodeChange change) {
        Earlier earlier = change.earlier();
        return change.znodes() + (earlier != null && earlier.path().equals(change.path()) ? earlier.znodes() : 0);
    }

    private static long startZxid(ZnodeChange change) {
        return change.earlier() == null ? change.undoZxid() : change.earlier().undoZxid();
    }

    /** Returns the sentences. The last one has the zxid before all listed deletes. */
    List<String> finish(Change firstListed, String backupCommand) {
        reader.finish();
        String backup = backupCommand + " before.qbk --at ";
        String zxid = first == null ? firstListed.before() : Units.hex(first.undoZxid());
        var lines = new LinkedHashSet<String>();
        if (largest != null && !Units.hex(largest.undoZxid()).equals(zxid)) {
            lines.add("To get the tree before the largest burst, of " + extent(largest) + ": " + backup
                    + Units.hex(largest.undoZxid()));
            lines.addAll(doubts(largest, backup));
        }
        if (first != null) {
            if (first.undoZxid() < Long.decode(firstListed.before())) {
                lines.add("The listed deletes include part of a delete of " + extent(first) + ", which began at "
                        + Report.time(first.firstTimeMs()));
            }
            lines.addAll(doubts(first, backup));
            if (continued != null && startZxid(continued) < first.undoZxid()) {
                lines.addAll(doubts(continued, backup));
            }
        }
        var all = new ArrayList<>(lines);
        all.add("To get the tree before the first of these deletes: " + backup + zxid);
        return all;
    }

    private static String extent(ZnodeChange change) {
        return Units.count(change.znodes(), "znode") + " in " + change.path();
    }

    /** Says why the zxid before a change may still lie inside a recursive delete. */
    private static List<String> doubts(ZnodeChange change, String backup) {
        var lines = new ArrayList<String>();
        String subject = "the delete of " + extent(change);
        Earlier earlier = change.earlier();
        if (earlier != null) {
            lines.add("Before or during " + subject + ", session "
                    + change.author().session() + " deleted "
                    + Units.count(earlier.znodes(), "more znode") + " in " + earlier.path() + ", since "
                    + Report.time(earlier.timeMs()) + ". To include them: " + backup + Units.hex(earlier.undoZxid()));
        }
        if (earlier == null ? change.cut() : earlier.cut()) {
            lines.add("Warning: " + subject + " may have begun before the period or the retained log, so its zxid may"
                    + " give only a part of the subtree. Try a longer --since, or an earlier backup");
        }
        if (change.otherSession() != null) {
            lines.add("Warning: session " + change.otherSession() + " also deleted znodes there, just before or during "
                    + subject + ", so its zxid may give only a part of the subtree");
        }
        return lines;
    }
}
