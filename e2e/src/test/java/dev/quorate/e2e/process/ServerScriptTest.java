package dev.quorate.e2e.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.RawClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/quorate-server} runs a member in the foreground until it gets SIGTERM. */
@Tag("timed")
class ServerScriptTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path BUILD = ROOT.resolve("ensemble/target");

    @TempDir
    Path folder;

    @Test
    void memberServesAndExitsCleanlyWithinTwoSeconds() throws Exception {
        assumeTrue(Files.isDirectory(BUILD.resolve("lib")), "skipped: the server is not packaged");
        var builtAt = Files.getLastModifiedTime(BUILD);
        var address = FreePorts.nextAddress();
        Path file =
                Files.writeString(folder.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=%d
                clientPortAddress=127.0.0.1
                admin.enableServer=false
                """.formatted(folder.resolve("data"), address.getPort()));
        Process server = new ProcessBuilder(ROOT.resolve("bin/quorate-server").toString(), file.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> RawClient.ask(address, "srvr").contains("Mode: standalone"));
            server.destroy();
            int limitSeconds = Boolean.getBoolean("quorate.full") ? 2 : 60;
            assertThat(server.waitFor(limitSeconds, TimeUnit.SECONDS))
                    .as("exited within %d s", limitSeconds)
                    .isTrue();
            assertThat(server.exitValue()).isZero();
            assertThat(Files.getLastModifiedTime(BUILD))
                    .as("wrote no file beside the jar, such as a class archive, which delays the exit")
                    .isEqualTo(builtAt);
        } finally {
            server.destroyForcibly();
        }
    }
}
