package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the JUnit example of docs/examples with its own pom, as its page describes. */
@Tag("images")
class JUnitExampleTest {
    private static final Path EXAMPLE = Path.of("../../docs/examples/junit");

    @Test
    void examplePasses(@TempDir Path copy) throws Exception {
        Containers.loadImage();
        for (var file : List.of("pom.xml", "src/test/java/QuorateTest.java")) {
            Files.createDirectories(copy.resolve(file).getParent());
            Files.copy(EXAMPLE.resolve(file), copy.resolve(file));
        }
        var command = new ProcessBuilder("mvn", "-B", "-ntp", "test").directory(copy.toFile());
        command.environment().put("QUORATE_IMAGE", Containers.DROP_IN);
        try (var maven = new ChildProcess(command, copy.resolve("maven.log"))) {
            maven.awaitExit(Duration.ofMinutes(10));
            assertThat(copy.resolve("maven.log"))
                    .content()
                    .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
            assertThat(maven.exitCode()).isZero();
        }
    }
}
