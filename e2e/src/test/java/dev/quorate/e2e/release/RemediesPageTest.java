package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that docs/operate/runbooks.md has exactly one entry for each alert, problem, reason and exclusion code. An
 * entry is a section with a line of names, or a row of a table whose first column is headed by a kind of name.
 */
@Tag("smoke")
class RemediesPageTest {
    private static final Path PAGE = Path.of("../docs/operate/runbooks.md");
    private static final String NAMES = "Names: ";
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

    /** What the page calls the kinds of {@link DeclaredSurface}. */
    private static final Map<String, String> KINDS = Map.of(
            "alert", "alert",
            "problem", "problem-code",
            "reason", "condition-reason",
            "exclusion code", "admin-stay-out-code",
            "tenant's reason", "tenant-condition-reason",
            "rollout's reason", "rollout-condition-reason",
            "reason in a rollout", "rollout-ensemble-reason");

    @Test
    void everyNameHasExactlyOneEntry() throws Exception {
        var declared = DeclaredSurface.collect().stream()
                .filter(line -> KINDS.containsValue(line.split(" ", -1)[0]))
                .toList();
        var entries = new ArrayList<String>();
        for (String paragraph : Files.readString(PAGE).split("\n\n", -1)) {
            if (paragraph.startsWith(NAMES)) {
                entries.addAll(namesOfSection(paragraph));
            } else if (paragraph.startsWith("| ")) {
                entries.addAll(namesOfTable(paragraph));
            }
        }
        assertThat(entries).isNotEmpty().containsExactlyInAnyOrderElementsOf(declared);
    }

    @Test
    void alertsLeadToAnEntryThatNamesThemAndHasACommand() throws Exception {
        var entries = Pattern.compile("(?ms)((?:^### Quorate\\w+\n\n)+)(.*?)(?=^##)")
                .matcher(Files.readString(PAGE))
                .results();
        assertThat(entries).isNotEmpty().allSatisfy(entry -> {
            var named = namesOfSection(entry.group(2).lines().findFirst().orElseThrow());
            assertThat(named)
                    .containsAll(List.of(entry.group(1).replace("###", "alert").split("\n\n")));
            assertThat(entry.group(2)).containsPattern("```sh\n|`kubectl ");
        });
    }

    /** Reads a line such as {@code Names: warning alert `QuorateA`; reasons `B`, `C`.} */
    private static List<String> namesOfSection(String line) {
        var names = new ArrayList<String>();
        for (String group : line.substring(NAMES.length()).split("; ", -1)) {
            String label = group.substring(0, group.indexOf(" `"))
                    .replaceFirst("^(critical|warning|info|advisory) ", "")
                    .replaceFirst("(problem|reason)s", "$1");
            if (!label.startsWith("log line")) {
                assertThat(KINDS).containsKey(label);
                names.addAll(names(label, group));
            }
        }
        return names;
    }

    private static List<String> namesOfTable(String table) {
        var rows = table.lines().map(row -> List.of(row.split(" \\| "))).toList();
        String label = rows.getFirst().getFirst().substring(2).toLowerCase(Locale.ROOT);
        if (!KINDS.containsKey(label)) {
            return List.of();
        }
        var names = new ArrayList<String>();
        for (var cells : rows.subList(2, rows.size())) {
            assertThat(cells).hasSameSizeAs(rows.getFirst()).noneMatch(String::isBlank);
            names.addAll(names(label, cells.getFirst()));
        }
        return names;
    }

    private static List<String> names(String label, String text) {
        return QUOTED.matcher(text)
                .results()
                .map(name -> KINDS.get(label) + " " + name.group(1))
                .toList();
    }
}
