package dev.quorate.images;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs where the images were built just before: {@code mvn -Pimages verify}. */
@Tag("images")
class ImagesTest {
    private static final Path BUILT = Path.of("target");

    /** On a base of 23 MB, which is Debian's C library without a shell, the image of the server has 110 MB at most. */
    @Test
    void theImageOfTheServerIsSmall() throws IOException {
        try (var files = Files.walk(BUILT.resolve("ensemble").resolve("root"))) {
            long bytes = files.map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
            assertThat(bytes).isBetween(20_000_000L, 87_000_000L);
        }
    }

    @Test
    void theServerInItsImageCompilesAsInTheBenchmark() throws IOException {
        assertThat(compilerFlags()).isNotEmpty().isEqualTo(compilerFlags("@../ensemble/src/main/compiler.options"));
    }

    /** The values that the runtime of the image goes by, when it is given these arguments. */
    private static List<String> compilerFlags(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(arguments));
        command.addFirst(BUILT.resolve("ensemble/root/opt/java/bin/java").toString());
        command.addAll(List.of("-XX:+PrintFlagsFinal", "-version"));
        try (var flags = new ProcessBuilder(command).start().inputReader(StandardCharsets.UTF_8)) {
            return flags.lines().filter(line -> line.contains("Inline") || line.contains("Tier4"))
                    .map(line -> line.substring(0, line.indexOf('{'))).toList();
        }
    }

    @Test
    void theSameSourcesGiveTheSameImages(@TempDir Path elsewhere) throws Exception {
        Main.main(new String[]{"--root=..", "--output=" + elsewhere, "--base=" + System.getProperty("quorate.base"),
                "--version=" + System.getProperty("quorate.version"),
                "--timestamp=" + System.getProperty("quorate.timestamp")});
        for (var product : Product.ALL) {
            assertThat(elsewhere.resolve(product.id() + ".digest")).hasSameTextualContentAs(
                    BUILT.resolve(product.id() + ".digest"));
            assertThat(Files.mismatch(elsewhere.resolve(product.id() + ".tar"), BUILT.resolve(product.id() + ".tar")))
                    .as("first byte that differs").isEqualTo(-1);
        }
    }
}
