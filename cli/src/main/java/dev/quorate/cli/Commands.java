package dev.quorate.cli;

import dev.quorate.cli.command.CliCommand;
import java.util.ArrayList;
import java.util.List;

/** The commands of {@code quorate} and of {@code kubectl quorate}, in the order of the help. */
final class Commands {
    private Commands() {}

    /** Returns the commands of {@code quorate}. */
    static List<CliCommand> standalone() {
        var commands = new ArrayList<CliCommand>();
        return commands;
    }

    /** Returns the commands of {@code kubectl quorate}. */
    static List<CliCommand> plugin() {
        var commands = new ArrayList<CliCommand>();
        return commands;
    }
}
