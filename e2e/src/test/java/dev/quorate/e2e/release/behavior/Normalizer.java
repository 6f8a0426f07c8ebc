package dev.quorate.e2e.release.behavior;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Replaces what differs between two runs of one build, and the build's own version, by placeholders. */
final class Normalizer {
    private static final Rule NUMBER =
            new Rule("(?<![A-Za-z])-?\\d+([.,]\\d+)*(E-?\\d+)?( ([KMGT]i)?B\\b)?|\"?NaN\"?", "N");

    private final List<Rule> rules;

    private record Rule(Pattern pattern, String placeholder) {
        Rule(String regex, String placeholder) {
            this(Pattern.compile(regex), placeholder);
        }

        String apply(String line) {
            return pattern.matcher(line).replaceAll(placeholder);
        }
    }

    Normalizer(Build build, Path folder) {
        rules = List.of(
                new Rule(Pattern.quote(folder.toString()), "FOLDER"),
                // A release is built without Git, so it has no commit.
                new Rule(Pattern.quote(build.version()) + "(-[0-9a-f]{7,}(-dirty)?| \\(commit [^)]*\\))?", "VERSION"),
                new Rule("(?<=built on )[\\d/]+ [\\d:]+ UTC", "TIME"),
                new Rule("(?<=^java\\.class\\.path= = ).*", "JARS"),
                new Rule("(\\.commit = ).*", "$1COMMIT"),
                new Rule("\\d{4}-?\\d\\d-?\\d\\d[T ]\\d\\d:?\\d\\d(:?\\d\\d)?(\\.\\d+)?(Z| UTC)?", "TIME"),
                new Rule("(?<=127\\.0\\.0\\.1|localhost)(:\\d+)+", ":PORT"),
                // Zxids and session ids depend on elections and on the members' own transactions.
                new Rule("\\b0x[0-9a-f]+\\b", "0xHEX"),
                new Rule("\\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\\b", "UUID"),
                new Rule("(?<=version=|version= = |snapshot\\.)[0-9a-f]{9,}\\b", "HEX"),
                new Rule("(?<![\\w.])([0-9a-f]{16}|[0-9a-f]{32})\\b", "ID"),
                // This hash covers the uid of a PVC. The ConfigMap's content is compared.
                new Rule("(?<=-config-)[0-9a-f]{10}\\b", "HASH"),
                new Rule("(?i)((incarnation|digest)\\W+)[0-9a-f]{12,15}\\b", "$1ID"),
                // The width of a column follows its values.
                new Rule("(?<=[^\\s|│]) {2,}", "  "));
    }

    String apply(Case source, String line) {
        String result = line;
        for (Rule rule : rules) {
            result = rule.apply(result);
        }
        if (source.varying().isEmpty()
                || result.matches("(exit|status) = .*")
                || !Pattern.compile(source.varying()).matcher(result).find()) {
            return result;
        }
        int value = result.startsWith(Outcome.TEXT) ? 0 : result.indexOf(Outcome.EQUALS);
        return result.substring(0, value) + NUMBER.apply(result.substring(value).replace("0xHEX", "HEX"));
    }
}
