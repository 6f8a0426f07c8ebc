package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.cli.backup.format.BackupFuzzer;
import dev.quorate.cli.migrate.ZooKeeperLogFuzzer;
import dev.quorate.cli.migrate.ZooKeeperSnapshotFuzzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replays the corpus of each of the CLI's targets of {@code bin/fuzz}. A corpus file has one input per line, in Base64.
 * The first one is valid except for its checksums, which the target must supply.
 */
class FuzzCorpusTest {
    @ParameterizedTest
    @ValueSource(classes = {BackupFuzzer.class, ZooKeeperLogFuzzer.class, ZooKeeperSnapshotFuzzer.class})
    void targetSurvivesItsCorpus(Class<?> target) throws IOException, ReflectiveOperationException {
        var accepts = target.getMethod("accepts", byte[].class);
        List<String> corpus = Files.readAllLines(Path.of("src/test/fuzz", target.getSimpleName() + ".txt"));

        assertThat(accepts.invoke(null, (Object) Base64.getDecoder().decode(corpus.getFirst())))
                .isEqualTo(true);
        for (String line : corpus) {
            Object input = Base64.getDecoder().decode(line);
            assertThatCode(() -> accepts.invoke(null, input)).as(line).doesNotThrowAnyException();
        }
    }
}
