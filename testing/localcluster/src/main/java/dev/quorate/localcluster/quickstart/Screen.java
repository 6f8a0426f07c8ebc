package dev.quorate.localcluster.quickstart;

import java.io.PrintStream;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Prints the table and messages. On a terminal it redraws the table in place; elsewhere it prints a line for each
 * change.
 */
final class Screen {
    private final PrintStream out;
    private final boolean live;
    private List<Row> shown = List.of();
    private int drawnLines;
    private boolean closed;

    Screen(PrintStream out, boolean live) {
        this.out = out;
        this.live = live;
    }

    /** Prints a line that stays, above the table. */
    synchronized void print(String line) {
        if (closed) {
            return;
        }
        erase();
        out.println(line);
        draw();
    }

    /** Shows the members as they are now. */
    synchronized void show(List<Row> rows) {
        if (closed || rows.equals(shown)) {
            return;
        }
        if (!live) {
            rows.stream()
                    .filter(row -> shown.stream().noneMatch(old -> !row.differs(old)))
                    .forEach(row -> out.println(now() + "  " + row.line().stripTrailing()));
            shown.stream()
                    .filter(old -> rows.stream().noneMatch(row -> row.pod().equals(old.pod())))
                    .forEach(gone -> out.println(now() + "  " + gone.pod() + " gone"));
        }
        erase();
        shown = rows;
        draw();
    }

    /** Removes the table, and ignores what follows: members that stop would look like members that start. */
    synchronized void close() {
        closed = true;
        erase();
        out.flush();
    }

    private static LocalTime now() {
        return LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS);
    }

    private void erase() {
        if (drawnLines > 0) {
            // The terminal's echo, such as ^C, has moved the cursor out of the first column.
            out.print("\r\u001b[" + drawnLines + "A\u001b[J");
            drawnLines = 0;
        }
    }

    private void draw() {
        if (live && !shown.isEmpty()) {
            out.println(Row.HEAD);
            shown.forEach(row -> out.println(row.line()));
            drawnLines = shown.size() + 1;
        }
        out.flush();
    }
}
