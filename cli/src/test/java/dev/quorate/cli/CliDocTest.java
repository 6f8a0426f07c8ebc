package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Checks that docs/reference/cli.md matches the picocli commands, and that every
 * example in the help and the docs parses. {@code bin/regenerate} updates the page.
 */
class CliDocTest {
    private static final Path DOCS = Path.of("..", "docs");
    private static final Path PAGE = DOCS.resolve("reference/cli.md");
    private static final String MARKER = "<!-- CliDocTest generates the rest of this page. -->\n\n";
    private static final boolean UPDATE = Boolean.getBoolean("quorate.update");

    /** A command line of the tool, up to a comment, a pipe or a redirection. */
    private static final Pattern COMMAND_LINE = Pattern.compile(
            "(?m)^ *(?:\\$ |sudo (?:-u \\w+ )?)?(?:bin/)?(kubectl )?quorate ([a-z](?:'[^'\n]*'|[^\n#|<>&;'])*)");

    @Test
    void referencePageIsCurrent() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(MARKER)) + MARKER + new CliReference().markdown();
        if (UPDATE) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE)).as("Run bin/regenerate").isEqualTo(expected);
    }

    @Test
    void listOfCommandsIsTheSameWithoutTheirOptions() {
        for (boolean plugin : List.of(false, true)) {
            CommandLine partial = CommandTree.forArguments(Terminal.system(), plugin, List.of("--help"));
            assertThat(partial.getUsageMessage())
                    .isEqualTo(CommandTree.build(Terminal.system(), plugin).getUsageMessage());
        }
    }

    @Test
    void everyCommandHasHelpWithExamples() {
        for (boolean plugin : List.of(false, true)) {
            Cli cli = plugin ? new Cli().asPlugin() : new Cli();
            CommandTree.build(Terminal.system(), plugin).getSubcommands().forEach((name, command) -> {
                if (command.getCommand() instanceof CliCommand) {
                    assertThat(cli.ok(name, "--help").out())
                            .contains(
                                    "Examples:\n",
                                    "  " + command.getCommandSpec().qualifiedName());
                    parseCommandLines(
                            String.join(
                                    "\n",
                                    command.getCommandSpec().usageMessage().footer()),
                            name);
                }
            });
        }
    }

    @Test
    void everyCommandLineInTheDocsParses() throws IOException {
        int parsed = 0;
        try (var files = Files.walk(DOCS)) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md") && !file.equals(PAGE))
                    .toList()) {
                String[] parts = Files.readString(page).split("```", -1);
                for (int code = 1; code < parts.length; code += 2) {
                    parsed += parseCommandLines(parts[code], page.toString());
                }
            }
        }
        assertThat(parsed).isPositive();
    }

    private static int parseCommandLines(String text, String source) {
        var lines = COMMAND_LINE.matcher(text.replace("\\\n", " ")).results().toList();
        for (var line : lines) {
            String[] words = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+")
                    .matcher(line.group(2))
                    .results()
                    .map(word -> word.group().replaceAll("['\"]", "").replace("$zxid", "0x1"))
                    .toArray(String[]::new);
            CommandLine parser = CommandTree.forArguments(Terminal.system(), line.group(1) != null, List.of(words));
            assertThatCode(() -> parser.parseArgs(words))
                    .as("%s: %s", source, line.group())
                    .doesNotThrowAnyException();
        }
        return lines.size();
    }
}
