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

    /** The largest delete of a subtree in which its session has deleted before, such as that of a queue. */
    private @Nullable ZnodeChange resumed;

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
        if (change.znodes() > 1 && (largest == null || change.znodes() > largest.znodes())) {
            largest = change;
        }
        if (change.kind() == Kind.DELETE
                && change.earlier() != null
                && change.earlier().path().equals(change.path())
                && (resumed == null || change.znodes() > resumed.znodes())) {
            resumed = change;
        }
        if (continued == null || startZxid(change) < startZxid(continued)) {
            continued = change;
        }
    }

    private static long startZxid(ZnodeChange change) {
        return change.earlier() == null ? change.undoZxid() : change.earlier().undoZxid();
    }

    /** Returns the sentences. The last one has the zxid before all listed deletes. */
    List<String> finish(Change firstListed, String backupCommand) {
        reader.finish();
        String backup = backupCommand + " before.qbk --at ";
        long zxid = first == null ? Long.decode(firstListed.before()) : first.undoZxid();
        // The earlier deletes may be the start of the same one. But their zxid lacks what was created since.
        if (continued != null && startZxid(continued) >= reader.lastCreateZxid()) {
            zxid = Math.min(zxid, startZxid(continued));
        }
        var lines = new LinkedHashSet<String>();
        if (largest != null && precedesAListedDelete(largest)) {
            if (largest.undoZxid() != zxid) {
                lines.add("To get the tree before the largest burst, of " + extent(largest) + ": " + backup
                        + Units.hex(largest.undoZxid()));
            }
            lines.addAll(doubts(largest, backup));
        }
        if (resumed != null && precedesAListedDelete(resumed)) {
            lines.addAll(doubts(resumed, backup));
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
        all.add("To get the tree before the first of these deletes: " + backup + Units.hex(zxid));
        return all;
    }

    /** A change may touch the listed subtree only through its earlier deletes. Its own zxid then lacks that subtree. */
    private boolean precedesAListedDelete(ZnodeChange change) {
        return change.undoZxid() < reader.lastDeleteZxid();
    }

    private static String extent(ZnodeChange change) {
        return Units.count(change.znodes(), "znode") + " in " + change.path();
    }

    /** Says why the zxid before a change may still lie inside a recursive delete, or before routine deletes. */
    private List<String> doubts(ZnodeChange change, String backup) {
        var lines = new ArrayList<String>();
        String subject = "the delete of " + extent(change);
        Earlier earlier = change.earlier();
        if (earlier != null) {
            lines.add("Before or during " + subject + ", session "
                    + change.author().session() + " deleted "
                    + Units.count(earlier.znodes(), "more znode") + " in " + earlier.path() + ", since "
                    + Report.time(earlier.timeMs()) + ". To include them: " + backup + Units.hex(earlier.undoZxid()));
            if (earlier.undoZxid() < change.undoZxid() && precedesAListedDelete(change)) {
                lines.add("If the deletes before " + subject
                        + " were routine, such as those of finished jobs, leave them out: " + backup
                        + Units.hex(change.undoZxid()));
            }
        }
        if (change.isSlow()) {
            lines.add("Warning: " + subject + " took " + (change.timeMs() - change.firstTimeMs())
                    + " ms, so it may include routine deletes, such as those of finished jobs. To leave them out, find"
                    + " the last of them with -o json, and use its zxid");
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
