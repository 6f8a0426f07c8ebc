package dev.quorate.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that come before a command. */
@Command(
        description = "Reads and writes znodes, and operates Quorate ensembles.",
        synopsisSubcommandLabel = "COMMAND",
        footer = "%nRun '${COMMAND-NAME} COMMAND --help' for the options and examples of a command.")
final class RootCommand {
    static final String VERBOSE = "--verbose";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    boolean version;

    @Option(names = VERBOSE, scope = ScopeType.INHERIT, description = "Print the libraries' logs and stack traces.")
    boolean verbose;
}
