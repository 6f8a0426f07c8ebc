package dev.quorate.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.Simulate;
import dev.quorate.sim.fault.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the simulator finds each planted bug. A row of {@code bugs.csv} holds a patch, a profile, a budget of
 * seeds and a pattern for the expected failure. The seeds run only with {@code -Pfull}.
 */
@Execution(ExecutionMode.CONCURRENT)
class PlantedBugsTest {
    private static final Pattern REPLAY = Pattern.compile("--seeds \\d+ --seconds (\\d+)(.*?)(?= --trace)");
    /** More than one, so that a rate that has decayed is noticed. */
    private static final int MIN_DETECTIONS = 3;
    /** A search stops after this many detections. More of them measure the rate better. */
    private static final int DETECTIONS = Integer.getInteger("quorate.test.detections", 5);

    @ParameterizedTest
    @CsvFileSource(resources = "/planted/bugs.csv")
    void patchAppliesAndProfileExists(String patch, String profile) throws IOException {
        assertThat(Profile.named(profile).faults().meanMs()).isNotEmpty();
        assertThat(PlantedServer.apply(patch)).isNotEmpty();
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/planted/bugs.csv")
    @Tag("full")
    void profileFindsTheBug(String patch, String profile, int budget, String expected, @TempDir Path folder)
            throws IOException {
        var server = new PlantedServer(patch, folder);
        Pattern detection = Pattern.compile("^seed (\\d+) failed: .*(?:" + expected + ")");
        List<Integer> seeds = new ArrayList<>();
        List<String> otherFailures = new ArrayList<>();
        try (Stream<String> output =
                server.startSimulator("--profile", profile, "--seeds", "1.." + budget, "--keep-going", "--no-shrink")) {
            for (var lines = output.iterator(); seeds.size() < DETECTIONS && lines.hasNext(); ) {
                String line = lines.next();
                Matcher found = detection.matcher(line);
                if (found.find()) {
                    seeds.add(Integer.valueOf(found.group(1)));
                } else if (line.matches("(seed \\d+ (failed|stopped)|Exception|Error).*")) {
                    otherFailures.add(line);
                }
            }
        }
        int tried = seeds.size() == DETECTIONS ? seeds.getLast() : budget;
        System.out.printf(
                "%s: found by %d of %d seeds (%d%%) of profile %s%n",
                patch, seeds.size(), tried, 100 * seeds.size() / tried, profile);
        assertThat(seeds)
                .as("seeds of profile %s that find %s; other failures: %s", profile, patch, otherFailures)
                .hasSizeGreaterThanOrEqualTo(MIN_DETECTIONS);
    }

    /** A failure shows a planted bug only if the same run passes without it. */
    @ParameterizedTest
    @MethodSource("largestBudgets")
    @Tag("full")
    void unpatchedServerPasses(Map.Entry<String, Integer> budget) {
        assertThat(Simulate.run(System.out, "--profile", budget.getKey(), "--seeds", "1.." + budget.getValue()))
                .as("exit code of profile %s", budget.getKey())
                .isZero();
    }

    static Set<Map.Entry<String, Integer>> largestBudgets() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/planted/bugs.csv")).stream()
                .map(row -> row.split(","))
                .collect(Collectors.toMap(row -> row[1], row -> Integer.valueOf(row[2]), Math::max))
                .entrySet();
    }

    @Test
    @Tag("integration")
    void failingSeedIsShrunkToACommandThatReproducesIt(@TempDir Path folder) throws IOException {
        var server = new PlantedServer("read-before-own-write", folder);
        String printed = server.simulate("--profile", "crashes", "--seeds", "1..50", "--seconds", "60");
        assertThat(printed).contains(" before shrinking: ").contains("came before reply");
        assertThat(printed.lines().toList().getLast()).matches("failed seeds: \\d+");
        Matcher replay = REPLAY.matcher(printed);
        assertThat(replay.find()).isTrue();
        assertThat(Integer.parseInt(replay.group(1))).isLessThan(60);
        assertThat(replay.group(2)).contains("--profile crashes --without");
        String again = server.simulate(replay.group().strip().split("\\s+"));
        assertThat(again).contains("came before reply");
    }
}
