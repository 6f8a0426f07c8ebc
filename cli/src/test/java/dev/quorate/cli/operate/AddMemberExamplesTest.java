package dev.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.command.Examples;
import dev.quorate.ensemble.tree.model.ServerLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that the members of the guide for plain hosts accept the lines that the help and the manual add. */
class AddMemberExamplesTest {
    private static final Path DOCS = Path.of("../docs");
    private static final Pattern ADDED = Pattern.compile("(?:--add '|\"add\": \\[\")(server\\.[^'\"]+)");

    @Test
    void addedLinesAreAccepted() throws Exception {
        List<String> guide = Files.readAllLines(DOCS.resolve("handbook/hosts/install.md")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("server."))
                .toList();
        var members = ServerLines.parseAll(String.join(",", guide));
        for (String text : List.of(
                String.join(
                        "\n",
                        ChangeMembersCommand.class.getAnnotation(Examples.class).value()),
                Files.readString(DOCS.resolve("operate/runbooks.md")),
                Files.readString(DOCS.resolve("reference/admin-api.md")))) {
            List<String> lines =
                    ADDED.matcher(text).results().map(match -> match.group(1)).toList();
            assertThat(lines).isNotEmpty();
            for (String line : lines) {
                assertThat(ServerLines.applyChanges(members, line, null)).hasSize(4);
            }
        }
    }
}
