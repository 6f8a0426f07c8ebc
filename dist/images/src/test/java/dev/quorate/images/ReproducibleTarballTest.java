package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds a runtime to a tarball that has no program, which a reproducible build does not run. */
@NeedsLinux
@Tag("full")
class ReproducibleTarballTest {
    @TempDir
    Path folder;

    @Test
    void twoBuildsHaveTheSameBytesAndNoCache() throws Exception {
        Files.createDirectories(folder.resolve("quorate-1.0/licenses"));
        Programs.succeed(
                new ProcessBuilder("tar", "-czf", "quorate-1.0.tar.gz", "quorate-1.0").directory(folder.toFile()));

        Path first = build("first");

        assertThat(first)
                .hasFileName("quorate-1.0-linux-" + Architecture.ofThisMachine().ociName() + ".tar.gz");
        assertThat(Files.mismatch(first, build("second")))
                .as("first byte that differs")
                .isEqualTo(-1);
        assertThat(Programs.succeed(new ProcessBuilder("tar", "-tf", first.toString())))
                .contains("quorate-1.0/runtime/bin/java", "quorate-1.0/licenses/java.txt")
                .doesNotContain(".aot");
    }

    private Path build(String output) throws Exception {
        return new RuntimeTarball(folder.resolve("quorate-1.0.tar.gz"), folder.resolve(output), Instant.EPOCH, true)
                .build(Architecture.ofThisMachine(), null);
    }
}
