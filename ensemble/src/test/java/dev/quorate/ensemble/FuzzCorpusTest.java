package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.ensemble.config.ConfigFuzzer;
import dev.quorate.ensemble.net.client.ClientFramesFuzzer;
import dev.quorate.ensemble.net.peer.PeerFramesFuzzer;
import dev.quorate.ensemble.storage.LogFuzzer;
import dev.quorate.ensemble.wire.SnapshotFuzzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays the corpus of each target of {@code bin/fuzz}. A corpus file has one input per line, in Base64. */
class FuzzCorpusTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                ClientFramesFuzzer.class,
                PeerFramesFuzzer.class,
                LogFuzzer.class,
                SnapshotFuzzer.class,
                ConfigFuzzer.class
            })
    void targetSurvivesItsCorpus(Class<?> target) throws IOException, NoSuchMethodException {
        var method = target.getMethod("fuzzerTestOneInput", byte[].class);
        List<String> corpus = Files.readAllLines(Path.of("src/test/fuzz", target.getSimpleName() + ".txt"));

        assertThat(corpus).isNotEmpty();
        for (String line : corpus) {
            Object input = Base64.getDecoder().decode(line);
            assertThatCode(() -> method.invoke(null, input)).as(line).doesNotThrowAnyException();
        }
    }
}
