package dev.quorate.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Checks that the exhaustive search finds the planted bugs of {@code zab}. A row of {@code search.csv} holds a patch, a
 * scenario that exposes it, and the start of the expected violation.
 */
@Execution(ExecutionMode.CONCURRENT)
class PlantedSearchTest {
    private static final Path PLANTED = Path.of("src", "test", "resources", "planted");
    private static final Path MANUAL = Path.of("../..", "docs", "internals", "testing.md");

    @ParameterizedTest
    @CsvFileSource(resources = "/planted/search.csv")
    @Tag("full")
    void scenarioFindsTheBug(String patch, String scenario, String expected, @TempDir Path folder) throws IOException {
        String printed = new PlantedServer(patch, folder).explore(scenario);
        System.out.println(patch + " in " + printed);
        assertThat(printed).contains("VIOLATION of " + expected).contains("Shortest trace");
    }

    @Test
    @Tag("integration")
    void traceHasOnlyTheStepsThatTheBugNeeds(@TempDir Path folder) throws IOException {
        assertThat(new PlantedServer("follower-commits-before-fsync", folder).explore("broadcast"))
                .endsWith("""
                          VIOLATION of invariant 3: member 1 committed 0x100000002, but it is not durable on a quorum
                          Shortest trace:
                            1. member 3 proposes "write by 3"
                            2. member 1 receives Propose[0x100000002] from 3
                            3. member 3 has stored [0x100000002]
                            4. member 1 receives LeaderAck[epoch=1, zxid=0x100000002] from 3; commits 0x100000002
                        """);
    }

    @Test
    void everyBugOfTheProtocolIsSearchedForOrListedAsOutOfBounds() throws IOException {
        List<String> notSearched = new ArrayList<>();
        for (String patch : patchesIn("bugs.csv")) {
            if (PlantedServer.apply(patch).keySet().stream().anyMatch(file -> file.contains("/zab/"))) {
                notSearched.add(patch);
            }
        }
        notSearched.removeAll(patchesIn("search.csv"));
        String manual = Files.readString(MANUAL);
        assertThat(notSearched).allSatisfy(patch -> assertThat(manual).contains("| `" + patch + "` |"));
    }

    private static List<String> patchesIn(String table) throws IOException {
        return Files.readAllLines(PLANTED.resolve(table)).stream()
                .map(row -> row.substring(0, row.indexOf(',')))
                .toList();
    }
}
