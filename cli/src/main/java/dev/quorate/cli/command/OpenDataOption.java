package dev.quorate.cli.command;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import picocli.CommandLine.Option;

/** The mixin for {@code --allow-open-data}, without which no command opens data to clients that are refused now. */
public final class OpenDataOption {
    public static final String NAME = "--allow-open-data";

    @Option(names = NAME, description = "Continue although clients that are refused now could then use the data.")
    private boolean allowed;

    public boolean isGiven() {
        return allowed;
    }

    /**
     * Returns only if the option is given.
     *
     * @param exposure sentences that say what would be opened, and how to keep it closed
     */
    public void require(String exposure) {
        if (!allowed) {
            throw new CliException(ExitCode.CONFLICT, refusal(exposure));
        }
    }

    /** Returns the message of {@link #require}, for a command that reports several refusals at once. */
    public static String refusal(String exposure) {
        return exposure + ". To open the data, add " + NAME;
    }
}
