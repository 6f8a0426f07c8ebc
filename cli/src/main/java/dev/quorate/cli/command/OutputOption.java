package dev.quorate.cli.command;

import dev.quorate.cli.terminal.Terminal;
import java.util.Locale;
import picocli.CommandLine.Option;

/** The mixin for {@code -o}, which selects a table or JSON as the output format. */
public final class OutputOption {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "The output format: table or json. Default: table.")
    private Format format = Format.TABLE;

    enum Format {
        TABLE,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean isJson() {
        return format == Format.JSON;
    }

    /** Prints the result of a command that changed something: a record for scripts, or a sentence for people. */
    public void print(Terminal terminal, Object result, String sentence) {
        if (isJson()) {
            terminal.printJson(result);
        } else {
            terminal.println(sentence);
        }
    }
}
