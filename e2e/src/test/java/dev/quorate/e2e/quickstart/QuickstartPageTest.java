package dev.quorate.e2e.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.e2e.ManualPage;
import dev.quorate.e2e.RunningConsole;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the quickstart's page in order, in a folder that stands for the checkout. */
@Tag("full")
class QuickstartPageTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String EXAMPLE = "docs/examples/ensemble.yaml";

    @TempDir
    Path folder;

    private final List<ChildProcess> terminals = new ArrayList<>();

    @AfterEach
    void pressCtrlC() {
        for (ChildProcess terminal : terminals.reversed()) {
            List<ProcessHandle> children = terminal.handle().descendants().toList();
            terminal.terminate();
            terminal.awaitExit(LIMIT);
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void statusAndConsoleAreHealthyAfterEveryStep() throws Exception {
        Files.createSymbolicLink(folder.resolve("bin"), Path.of("../bin").toAbsolutePath());
        Path example = folder.resolve(EXAMPLE);
        Files.createDirectories(example.getParent());
        Files.copy(Path.of("..", EXAMPLE), example);

        String setUp = "";
        RunningConsole console = null;
        var printed = new ArrayList<String>();
        for (String command : ManualPage.commands("handbook/quickstart.md", "Quickstart")) {
            if (command.equals("bin/quickstart")) {
                // The script would also build, and so replace the jars of other tests.
                terminals.add(QuickstartTest.start(example, folder.resolve("my data"), folder.resolve("quickstart")));
                awaitReady(3);
            } else if (command.startsWith(". ")) {
                setUp = awaitLine("quickstart", "Shell: .*").replaceFirst("Shell: +", "") + " && ";
            } else if (command.startsWith("bin/quorate ui")) {
                terminals.add(new ChildProcess(
                        shell(setUp + "exec " + command.replaceFirst(" &$", "")), folder.resolve("console")));
                console = signIn(awaitLine("console", "http://.*"));
                assertHealthy(console, 3);
            } else {
                printed.add(Programs.succeed(shell(setUp + command)));
                if (command.contains(EXAMPLE)) {
                    awaitReady(5);
                }
            }
        }

        assertThat(printed).contains("world").noneMatch(output -> output.matches("(?s).*(Warning|unreachable).*"));
        assertThat(printed.getLast().lines().filter(line -> line.matches("\\d .* (leader|follower) .*")))
                .hasSize(5);
        assertThat(printed.getLast()).endsWith("still survives: 2 members");
        assertHealthy(Objects.requireNonNull(console), 5);
    }

    private ProcessBuilder shell(String command) {
        return new ProcessBuilder("sh", "-c", command).directory(folder.toFile());
    }

    private void awaitReady(int members) {
        awaitLine("quickstart", "zkCli: +zkCli.sh -server [^,]+(,[^,]+){" + (members - 1) + "}");
    }

    private String awaitLine(String terminal, String pattern) {
        return await(pattern)
                .atMost(LIMIT)
                .until(
                        () -> Files.readAllLines(folder.resolve(terminal)).stream()
                                .filter(line -> line.matches(pattern))
                                .toList(),
                        lines -> !lines.isEmpty())
                .getFirst();
    }

    private static RunningConsole signIn(String address) throws IOException, InterruptedException {
        return new RunningConsole(out -> {
            try {
                out.write((address + "\n").getBytes(UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The console shows the result of its last poll. */
    private static void assertHealthy(RunningConsole console, int members) {
        await().atMost(LIMIT).untilAsserted(() -> {
            JsonNode overview = console.overview();
            assertThat(overview.required("findings")).isEmpty();
            assertThat(overview.required("level").asText()).isEqualTo("healthy");
            assertThat(overview.required("members"))
                    .hasSize(members)
                    .allMatch(member -> member.at("/row/status/inSync").asBoolean());
        });
    }
}
