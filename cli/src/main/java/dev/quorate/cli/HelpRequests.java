package dev.quorate.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Keeps data that starts with a dash from passing for a request for help, which does nothing and exits with 0. */
final class HelpRequests {
    static final String DATA_ADVICE = "If it is the data, put -- before it, and the options before that.";

    private static final List<String> WORDS = List.of("-h", "--help");
    private static final String DATA = "DATA";

    private HelpRequests() {}

    /** picocli also finds {@code -h} in a word such as {@code -hello}, and then reports no mistake. */
    static void check(ParseResult root) {
        for (ParseResult parsed = root; parsed != null; parsed = parsed.subcommand()) {
            if (parsed.isUsageHelpRequested()) {
                check(
                        parsed,
                        root.originalArgs().stream()
                                .takeWhile(word -> !word.equals("--"))
                                .toList());
            }
        }
    }

    private static void check(ParseResult parsed, List<String> words) {
        CommandLine command = parsed.commandSpec().commandLine();
        if (words.stream().noneMatch(WORDS::contains)) {
            throw new UnmatchedArgumentException(
                    command,
                    words.stream()
                            .filter(word -> word.matches("(?s)-\\w*h.*|--help=.*"))
                            .toList());
        }
        if (takesData(parsed.commandSpec()) && isInPlaceOfData(parsed, words)) {
            throw new ParameterException(
                    command,
                    "A request for help must not stand in the place of DATA. If it is the data, put -- before it");
        }
    }

    static boolean takesData(CommandSpec command) {
        return command.positionalParameters().stream()
                .anyMatch(parameter -> parameter.paramLabel().equals(DATA));
    }

    /** DATA is the last parameter, and follows the path. */
    private static boolean isInPlaceOfData(ParseResult parsed, List<String> words) {
        var given = parsed.matchedPositionals();
        if (given.size() != parsed.commandSpec().positionalParameters().size() - 1
                || parsed.hasMatchedOption("--file")) {
            return false;
        }
        String path = given.getLast().originalStringValues().getLast();
        return words.stream().dropWhile(word -> !word.equals(path)).anyMatch(WORDS::contains);
    }
}
