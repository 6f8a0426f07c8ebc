package dev.quorate.sim.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Checks that the simulator finds each planted bug. A row of {@code bugs.csv} holds a patch, a seed that exposes it and
 * a pattern for the expected failure. The seeds run only with {@code -Pfull}; the default build checks that the patches
 * apply.
 */
@Execution(ExecutionMode.CONCURRENT)
class PlantedBugsTest {
    private static final Pattern FAILURE = Pattern.compile("seed (\\d+) failed: (.*)");
    private static final Pattern REPLAY = Pattern.compile("--seeds 1 --seconds (\\d+)(.*?)(?= --trace)");
    private static final int SECONDS = 60;
    private static final int MAX_SEARCHED_SEED = 2_000;

    @ParameterizedTest
    @CsvFileSource(resources = "/planted/bugs.csv")
    void patchApplies(String patch) throws IOException {
        assertThat(PlantedServer.apply(patch)).isNotEmpty();
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/planted/bugs.csv")
    @Tag("full")
    void knownSeedFindsTheBug(String patch, long seed, String expected, @TempDir Path folder) throws IOException {
        var server = new PlantedServer(patch, folder);
        if (firstSeedThatFails(server, seed, seed, expected).isPresent()) {
            return;
        }
        OptionalLong replacement = firstSeedThatFails(server, 1, MAX_SEARCHED_SEED, expected);
        assertThat(replacement)
                .as("No seed up to %d finds %s", MAX_SEARCHED_SEED, patch)
                .isPresent();
        fail("Seed %d no longer finds %s. Replace it with %d in bugs.csv", seed, patch, replacement.getAsLong());
    }

    /** Skips seeds that fail with a message other than the expected one. */
    private static OptionalLong firstSeedThatFails(PlantedServer server, long first, long last, String expected)
            throws IOException {
        long from = first;
        while (from <= last) {
            Matcher failure = FAILURE.matcher(server.search(from, last, SECONDS));
            if (!failure.find()) {
                break;
            }
            System.out.println(failure.group());
            long seed = Long.parseLong(failure.group(1));
            if (Pattern.compile(expected).matcher(failure.group(2)).find()) {
                return OptionalLong.of(seed);
            }
            from = seed + 1;
        }
        return OptionalLong.empty();
    }

    @Test
    void failingSeedIsShrunkToACommandThatReproducesIt(@TempDir Path folder) throws IOException {
        var server = new PlantedServer("read-before-own-write", folder);
        String printed = server.simulate("--seeds", "1", "--seconds", "60");
        assertThat(printed).contains("seed 1 before shrinking: ").contains("came before reply");
        Matcher replay = REPLAY.matcher(printed);
        assertThat(replay.find()).isTrue();
        assertThat(Integer.parseInt(replay.group(1))).isLessThan(60);
        assertThat(replay.group(2)).contains("--without");
        String again = server.simulate(replay.group().strip().split("\\s+"));
        assertThat(again).contains("came before reply");
    }
}
