package dev.quorate.cli.backup.inspect;

import dev.quorate.cli.backup.changes.Change;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Txn;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Prints the transactions that match a filter, as they are replayed. Each operation is a line, except in bursts of deletes. */
public final class LogPrinter implements HistoryReplay.Listener {
    /** Of all columns but the last. */
    private static final int[] WIDTHS = {18, 24, 18, 15, 16, 11};

    private final Terminal terminal;
    private final boolean json;
    private final Filter filter;
    private final DeleteBursts bursts = new DeleteBursts(this::print);
    private final DeleteAdvice advice;
    private final HistoryReplay.Listener folding;
    private long lastZxid;
    private @Nullable Change first;

    /** Set if the log does not cover the filter's whole period. */
    private @Nullable String logStart;

    /**
     * @param path keeps the operations that touch this subtree; null for all
     * @param deletesOnly keeps the deletes that succeeded
     */
    public record Filter(@Nullable String path, boolean deletesOnly, long sinceMs) {
        boolean matches(Change change) {
            boolean succeeded = change.result() == null || change.result().equals(Change.OK);
            if (deletesOnly && !(succeeded && Change.deletes(change.operation()))) {
                return false;
            }
            return path == null
                    || contains(path, change.path())
                    || (change.operation().equals("removeRecursive") && contains(change.path(), path));
        }

        private static boolean contains(String top, String path) {
            return path.equals(top) || path.startsWith(top.endsWith("/") ? top : top + "/");
        }
    }

    public LogPrinter(Terminal terminal, boolean json, Filter filter) {
        this.terminal = terminal;
        this.json = json;
        this.filter = filter;
        this.advice = new DeleteAdvice(Objects.requireNonNullElse(filter.path(), "/"), filter.sinceMs());
        this.folding = filter.deletesOnly() ? advice.listener() : HistoryReplay.Listener.NONE;
    }

    @Override
    public void onStart(long zxid, long timeMs) {
        folding.onStart(zxid, timeMs);
        if (zxid > lastZxid && timeMs > filter.sinceMs()) {
            logStart = "zxid " + Units.hex(zxid) + " of " + Report.time(timeMs);
        }
    }

    @Override
    public void beforeTxn(long timeMs, Txn txn, OfflineTree tree) {
        folding.beforeTxn(timeMs, txn, tree);
    }

    @Override
    public void onTxn(LoggedTxn logged) {
        folding.onTxn(logged);
        // Another member repeats transactions if the first one fails half way.
        if (logged.zxid() <= lastZxid || logged.timeMs() < filter.sinceMs()) {
            return;
        }
        lastZxid = logged.zxid();
        if (logged.txn().command() instanceof Command.Check check
                && check.path().isEmpty()) {
            return; // a member's own no-op, such as the one for this request
        }
        if (filter.deletesOnly() && Change.advancesCounters(logged.txn())) {
            return;
        }
        for (Change change : Change.of(logged)) {
            if (!filter.matches(change)) {
                continue;
            }
            if (filter.deletesOnly() && !json) {
                bursts.add(change, logged.timeMs());
            } else {
                print(change);
            }
        }
    }

    private void print(Change change) {
        if (first == null) {
            first = change;
            if (!json) {
                terminal.println(row("ZXID", "TIME", "SESSION", "CLIENT", "OPERATION", "RESULT", "PATH"));
            }
        }
        if (json) {
            terminal.printJson(change);
        } else {
            terminal.println(row(
                    change.zxid(),
                    change.time(),
                    change.session(),
                    change.client().isEmpty() ? "-" : change.client(),
                    change.operation(),
                    Objects.requireNonNullElse(change.result(), "-"),
                    change.path()));
        }
    }

    /** A format string would be parsed again for each of a log's many lines. */
    private static String row(String... cells) {
        var row = new StringBuilder(160);
        for (int i = 0; i < WIDTHS.length; i++) {
            row.append(cells[i]).repeat(' ', Math.max(0, WIDTHS[i] - cells[i].length()) + 2);
        }
        return row.append(cells[WIDTHS.length]).toString().stripTrailing();
    }

    /**
     * Says what to do with the result.
     *
     * @param backupCommand the start of the command line that takes a backup
     */
    public void finish(String backupCommand) {
        bursts.finish();
        terminal.flush();
        if (logStart != null) {
            terminal.note("Warning: the retained log starts after " + logStart + ", so earlier "
                    + (filter.deletesOnly() ? "deletes" : "transactions") + " are not listed");
        }
        if (first == null) {
            terminal.note("No transaction in the retained log matches");
        } else if (filter.deletesOnly()) {
            advice.finish(first, backupCommand).forEach(terminal::note);
        }
    }
}
