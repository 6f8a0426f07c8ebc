package dev.quorate.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** A Markdown file whose text between two markers is replaced with the results. The chart and details go beside it. */
record ResultsPage(Path file) {
    static final String BEGIN = "<!-- results -->";
    static final String END = "<!-- end of results -->";

    /** The rows that users decide by. The page also shows every loss, and the data file has all rows. */
    static final Set<String> MAIN_ROWS = Set.of(
            "rate-100",
            "one-write",
            "connections",
            "watchers",
            "lock",
            "zones-follower-write",
            "stale-reads",
            "writes",
            "reads",
            "mixed",
            "flood-writes",
            "java-mixed",
            "leader-kill",
            "tarball-start",
            "restart-all",
            "runtime-first",
            "runtime-restart-all",
            "start",
            "idle-cpu",
            "quiet-cpu",
            "idle-memory",
            "quiet-memory",
            "capacity",
            "restart",
            "catch-up");

    boolean hasMarkers() throws IOException {
        String text = Files.isRegularFile(file) ? Files.readString(file) : "";
        return text.contains(BEGIN) && text.indexOf(END) > text.indexOf(BEGIN);
    }

    /** @param conditions describes the machine and the parameters of the run */
    void write(Results results, String conditions) throws IOException {
        if (!hasMarkers()) {
            throw new IOException(file + " has lost its markers during the run.");
        }
        Results shown = results.only(row -> MAIN_ROWS.contains(row.name()) || results.isLoss(row));
        String details = writeSibling(".csv", new Tables(results).csv());
        String block = """

                %s%s
                %s[%s](%4$s) has all rows, with their spread, latencies and CPU time.
                """.formatted(writeChart(shown), new Tables(shown).summary(), conditions, details);
        String text = Files.readString(file);
        Files.writeString(
                file,
                text.substring(0, text.indexOf(BEGIN) + BEGIN.length()) + block + text.substring(text.indexOf(END)));
    }

    /** Draws the comparison with the second side, if there is one, and returns the Markdown that shows it. */
    private String writeChart(Results results) throws IOException {
        if (results.sides().size() < 2) {
            return "";
        }
        var chart = new Chart(results, results.sides().get(1));
        return "![" + chart.title() + "](" + writeSibling(".svg", chart.svg()) + ")\n\n";
    }

    /** Writes the file that has the page's name with another extension, and returns its name. */
    private String writeSibling(String extension, String content) throws IOException {
        String name = file.getFileName().toString().replaceFirst("\\.md$", "") + extension;
        Files.writeString(file.resolveSibling(name), content);
        return name;
    }
}
