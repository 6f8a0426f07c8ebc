package dev.quorate.e2e.release.behavior;

import com.github.difflib.DiffUtils;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the outcomes of one script, and holds the differences against the list of those that have a reason. */
final class Comparison {
    static final String LIST = "differences.txt";

    private static final Pattern REASON = Pattern.compile("(addition|correction|break): \\S.{9,}");

    private final String script;
    private final Additions additions;
    private final List<String> entries = new ArrayList<>();

    /** @param list the lines of {@value #LIST} */
    Comparison(String script, List<String> list, Additions additions) {
        this.script = script;
        this.additions = additions;
        boolean hasReason = false;
        for (String line : list) {
            if (line.isBlank() || line.startsWith("#")) {
                hasReason = false;
            } else if (REASON.matcher(line).matches()) {
                hasReason = true;
            } else if (!hasReason
                    || BehaviorTest.SCRIPTS.stream().noneMatch(name -> line.startsWith("  " + name + ": "))) {
                throw new IllegalArgumentException(
                        LIST + ": expected a reason, or an indented difference below one: " + line);
            } else if (line.startsWith("  " + script + ": ")) {
                entries.add(line.strip());
            }
        }
    }

    /** Returns what to do about the differences without a reason and about the stale entries, or an empty string. */
    String problems(Map<Case, List<String>> release, Map<Case, List<String>> current) {
        List<String> differences = new ArrayList<>();
        current.forEach((each, lines) -> {
            if (!additions.isNew(each)) {
                addDifferences(each, release.getOrDefault(each, List.of()), lines, differences);
            }
        });
        List<String> stale = new ArrayList<>();
        List<String> unlisted = new ArrayList<>(differences);
        for (String entry : entries) {
            var matches = Pattern.compile(Arrays.stream(entry.split("\\*", -1))
                            .map(Pattern::quote)
                            .collect(Collectors.joining(".*")))
                    .asMatchPredicate();
            unlisted.removeIf(matches);
            if (differences.stream().noneMatch(matches)) {
                stale.add(entry);
            }
        }
        String file = "e2e/" + Case.FOLDER.resolve(LIST);
        return section(
                        "The last release (-) and this build (+) differ. Restore the behavior, or add these lines to "
                                + file + ":\naddition|correction|break: WHY",
                        unlisted)
                + section("These entries match no difference. Remove them from " + file + ":", stale);
    }

    private void addDifferences(Case each, List<String> before, List<String> after, List<String> differences) {
        String prefix = script + ": " + each.name() + " => ";
        List<String> known = after.stream()
                .filter(line -> !additions.isNewField(line, before))
                .toList();
        for (var delta : DiffUtils.diff(before, known).getDeltas()) {
            delta.getSource().getLines().forEach(line -> differences.add((prefix + "- " + line).strip()));
            delta.getTarget().getLines().forEach(line -> differences.add((prefix + "+ " + line).strip()));
        }
    }

    private static String section(String heading, List<String> lines) {
        return lines.isEmpty() ? "" : lines.stream().collect(Collectors.joining("\n  ", heading + "\n  ", "\n"));
    }
}
