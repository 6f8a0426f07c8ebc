package dev.quorate.cli.command;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import picocli.CommandLine.Option;

/** The mixin for {@code --yes}, which every destructive command has. */
public final class ConfirmOption {
    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    /** Returns whether {@link #require} would have to ask. */
    public boolean isNeeded() {
        return !yes;
    }

    /** Returns only if the user agrees. Without a terminal it never reads an answer, so a script cannot hang. */
    public void require(Terminal terminal, String question) {
        if (yes) {
            return;
        }
        if (terminal.devices().in() != Terminal.Device.TERMINAL) {
            throw new CliException(ExitCode.NOT_CONFIRMED, question + " Add --yes to confirm without a terminal");
        }
        if (!terminal.ask(question)) {
            throw new CliException(ExitCode.NOT_CONFIRMED, "Not confirmed, so nothing was changed");
        }
    }
}
