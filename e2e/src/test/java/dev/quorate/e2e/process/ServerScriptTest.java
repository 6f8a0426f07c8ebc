package dev.quorate.e2e.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.admin.BuildInfo;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/quorate-server} runs a member in the foreground until it gets SIGTERM. */
@Tag("timed")
class ServerScriptTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path BUILD = ROOT.resolve("ensemble/target");

    private static final int ROUNDS = Boolean.getBoolean("quorate.full") ? 5 : 1;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final List<Duration> starts = new ArrayList<>();
    private final List<Duration> exits = new ArrayList<>();

    @TempDir
    Path folder;

    @Test
    void memberServesAndExitsCleanly() throws Exception {
        assumeTrue(Files.isDirectory(BUILD.resolve("lib")), "skipped: the server is not packaged");
        Path build = copyBuild();
        for (int round = 0; round < ROUNDS; round++) {
            startAndStop(build);
        }
        Durations.compare("from SIGTERM to exit", exits, Limit.of(Duration.ofSeconds(1), 1, starts));
    }

    /** Copies the scripts and the jars, because the server's own tests may write to its build folder meanwhile. */
    private Path copyBuild() throws IOException {
        Folders.copy(ROOT.resolve("bin"), folder.resolve("bin"));
        Path build = Files.createDirectories(folder.resolve(ROOT.relativize(BUILD)));
        Folders.copy(BUILD.resolve("lib"), build.resolve("lib"));
        String jar = "ensemble-" + BuildInfo.load().version() + ".jar";
        Files.copy(BUILD.resolve(jar), build.resolve(jar));
        return build;
    }

    private void startAndStop(Path build) throws Exception {
        var builtAt = Files.getLastModifiedTime(build);
        var address = FreePorts.nextAddress();
        Path file =
                Files.writeString(folder.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=%d
                clientPortAddress=127.0.0.1
                admin.enableServer=false
                """.formatted(folder.resolve("data"), address.getPort()));
        var command = new ProcessBuilder(folder.resolve("bin/quorate-server").toString(), file.toString());
        try (var server = new ChildProcess(command, folder.resolve("log"))) {
            starts.add(Durations.time(() -> await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> RawClient.ask(address, "srvr").contains("Mode: standalone"))));
            server.terminate();
            exits.add(Durations.time(
                    () -> assertThat(server.awaitExit(LIMIT)).as("exited").isTrue()));
            assertThat(server.exitCode()).isZero();
            assertThat(Files.getLastModifiedTime(build))
                    .as("wrote no file beside the jar, such as a class archive, which delays the exit")
                    .isEqualTo(builtAt);
        }
    }
}
