package dev.quorate.sim.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the searches, which must be complete and reach their milestones, and tests the command line. */
class ExploreTest {
    private static final List<String> SMALL =
            List.of("broadcast", "rejoin", "later-promise", "lost-leader", "hand-over", "snapshot");

    private record Run(int exitCode, String printed) {}

    static Stream<String> large() {
        return Scenarios.ALL.stream().map(Scenario::name).filter(name -> !SMALL.contains(name));
    }

    @ParameterizedTest
    @FieldSource("SMALL")
    @Tag("integration")
    void smallSearchFindsNoViolation(String scenario) {
        assertComplete(scenario);
    }

    @ParameterizedTest
    @MethodSource("large")
    @Tag("full")
    void largeSearchFindsNoViolation(String scenario) {
        assertComplete(scenario);
    }

    private static void assertComplete(String scenario) {
        Run run = explore(scenario);
        System.out.print(run.printed());
        assertThat(run.printed()).contains("complete, no violation");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void searchThatStopsEarlyIsNoSuccess() {
        Run run = explore("broadcast", "--max-states", "100");
        assertThat(run.printed()).contains("INCOMPLETE");
        assertThat(run.exitCode()).isEqualTo(3);
    }

    @Test
    @Tag("integration")
    void searchThatFillsTheHeapIsNoViolation() throws Exception {
        Process search = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx16m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Explore.class.getName(),
                        "failover")
                .redirectErrorStream(true)
                .start();
        try (var printed = search.getInputStream()) {
            assertThat(printed).asString(StandardCharsets.UTF_8).contains("INCOMPLETE", "the heap is full");
            assertThat(search.waitFor()).isEqualTo(3);
        } finally {
            search.destroyForcibly();
        }
    }

    @Test
    void searchThatMissesItsFeatureIsNoSuccess() {
        Run run = explore("broadcast", "--bound", "writes=1,syncs=0");
        assertThat(run.printed()).contains("follower commits first 5").endsWith("NOT REACHED: sync answered\n");
        assertThat(run.exitCode()).isEqualTo(3);
    }

    @Test
    void wrongArgumentsAreRefusedBeforeAnySearch() {
        assertThat(explore("broadcast", "elections")).isEqualTo(new Run(2, ""));
        assertThat(explore("--bound", "write=1")).isEqualTo(new Run(2, ""));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Bounds.of("write=1"))
                .withMessageContaining("Valid names: writes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Bounds.of("writes=4"))
                .withMessageContaining("exceeds 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Bounds.of("writes=-1"))
                .withMessageContaining("NAME=NUMBER");
    }

    @Test
    void everyMilestoneIsRequiredByAScenario() {
        assertThat(Scenarios.ALL.stream().flatMap(scenario -> scenario.milestones().stream()))
                .contains(Milestone.values());
    }

    @Test
    void manualStatesTheBoundsOfEveryScenario() throws IOException {
        List<String> manual = Files.readAllLines(Path.of("../..", "docs", "internals", "testing.md"));
        for (Scenario scenario : Scenarios.ALL) {
            assertThat(manual)
                    .as(scenario.name())
                    .anyMatch(line -> line.startsWith("| `" + scenario.name() + "` |")
                            && line.contains("| " + scenario.bounds() + " |"));
        }
    }

    private static Run explore(String... arguments) {
        var bytes = new ByteArrayOutputStream();
        int exitCode = Explore.run(new PrintStream(bytes, true, StandardCharsets.UTF_8), arguments);
        return new Run(exitCode, bytes.toString(StandardCharsets.UTF_8));
    }
}
