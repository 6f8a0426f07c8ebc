package dev.quorate.sim;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The reason why a run failed.
 *
 * @param what a one-line summary, followed by details
 * @param atNs the virtual time of the failure
 * @param members the state of each member
 * @param lastEvents the events before the failure, oldest first
 */
public record Failure(String what, long atNs, String members, List<String> lastEvents) {
    private static final Pattern VARIABLE_PARTS = Pattern.compile("0x[0-9a-f]+|[0-9][0-9a-f.:-]*|\\[[^]]*]");
    private static final int WORDS = 8;

    /** Classifies the failure by the first words of its summary, without numbers. */
    String kind() {
        String first =
                VARIABLE_PARTS.matcher(what.lines().findFirst().orElse("")).replaceAll("#");
        String[] words = first.split("\\s+", WORDS + 1);
        return String.join(" ", List.of(words).subList(0, Math.min(WORDS, words.length)));
    }

    /** Formats the failure with its events, options and replay command. */
    String text(Schedule schedule, SimulationOptions options) {
        return "last events:\n" + String.join("\n", lastEvents) + "\n\nmembers:" + members + "\n\noptions:\n"
                + options
                + "\n\nseed %d failed: %s\n  after %.3f virtual seconds\nreplay: %s --trace"
                        .formatted(schedule.seed(), what, atNs / 1e9, schedule.commandLine());
    }
}
