package dev.quorate.e2e.release.behavior;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the differences that only show a public name that the last release lacks. */
final class Additions {
    private final List<String> lines;
    private final List<Pattern> names = new ArrayList<>();

    /** Takes the lines of {@code public-surface.txt} in the release and in this build. */
    Additions(List<String> released, List<String> current) {
        lines = new ArrayList<>(current);
        lines.removeAll(new HashSet<>(released));
        for (String line : lines) {
            List<String> words = List.of(line.split(" "));
            String kind = words.getFirst();
            String rest = line.substring(kind.length() + 1);
            if (kind.equals("admin-field")) {
                add(lastSegment(words.getLast()));
            } else if (kind.endsWith("crd-field") || kind.equals("chart-value")) {
                add(words.contains("=") ? rest : lastSegment(words.get(1)));
            } else if (kind.endsWith("-flag")) {
                add(words.getLast());
            } else {
                add(rest);
                add(rest.replaceFirst("^zk_", "")); // as in /commands/monitor
            }
        }
    }

    private static String lastSegment(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private void add(String name) {
        names.add(Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])"));
    }

    /** Returns whether the case uses a command, a flag or a route that the release lacks. */
    boolean isNew(Case candidate) {
        for (String line : lines) {
            String[] parts = line.split(" ", 2);
            boolean used = switch (parts[0]) {
                case "cli-command" -> candidate.runs(parts[1]);
                case "admin-route" -> candidate.requests(parts[1]);
                case "cli-flag" -> {
                    List<String> flags = List.of(parts[1].split(" (?=-)"));
                    yield candidate.runs(flags.getFirst())
                            && List.of(candidate.command().split("[ =]")).contains(flags.getLast());
                }
                default -> false;
            };
            if (used) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the line is a field at or below a new name, where the release has nothing. */
    boolean isNewField(String line, List<String> released) {
        if (line.startsWith(Outcome.TEXT)) {
            return false;
        }
        String key = line.substring(0, line.indexOf(Outcome.EQUALS));
        for (Pattern name : names) {
            Matcher found = name.matcher(key);
            if (found.find()) {
                var below = Pattern.compile(Pattern.quote(key.substring(0, found.end())) + "(?![\\w-])");
                if (released.stream().noneMatch(old -> below.matcher(old).lookingAt())) {
                    return true;
                }
            }
        }
        return false;
    }
}
