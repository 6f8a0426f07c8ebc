package dev.quorate.e2e.release.behavior;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * One line of a script in {@link #FOLDER}: a command, and optionally {@code ~ REGEX}.
 *
 * @param name the command, with a count if the script repeats it
 * @param varying the {@code REGEX}, or empty. It finds the lines of the outcome whose numbers vary between runs
 */
record Case(String name, String command, String varying) {
    static final Path FOLDER = Path.of("src", "test", "behavior");

    static List<Case> read(String script) throws IOException {
        var cases = new ArrayList<Case>();
        var counts = new HashMap<String, Integer>();
        for (String line : Files.readAllLines(FOLDER.resolve(script + ".txt"))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] parts = line.split(" +~ ", 2);
                int count = counts.merge(parts[0], 1, Integer::sum);
                cases.add(new Case(
                        parts[0] + (count == 1 ? "" : " #" + count), parts[0], parts.length == 1 ? "" : parts[1]));
            }
        }
        return cases;
    }

    /** Returns whether the command starts with these words. */
    boolean runs(String words) {
        return (command + " ").startsWith(words + " ");
    }

    boolean requests(String route) {
        return runs("GET " + route) || runs("POST " + route);
    }
}
