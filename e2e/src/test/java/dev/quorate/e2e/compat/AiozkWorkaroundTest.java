package dev.quorate.e2e.compat;

import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.ManualPage;
import dev.quorate.e2e.PythonEnvironment;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's code that makes aiozk notice a closed connection. */
@Tag("full")
class AiozkWorkaroundTest {
    private static final Path PROGRAM = Path.of("src/test/resources/dev/quorate/e2e/compat/aiozk_restart_check.py");
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Without that code, aiozk reconnects only after this time. */
    private static final Duration SESSION_TIMEOUT = LIMIT.multipliedBy(5);

    @Test
    void clientResumesItsSessionAfterARestart(@TempDir Path folder) throws Exception {
        Path python = PythonEnvironment.install("aiozk", "aiozk==0.32.0");
        String workaround =
                ManualPage.blocks("get-started/clients.md", "aiozk", "python").getFirst();
        Path program = Files.writeString(folder.resolve("check.py"), workaround + Files.readString(PROGRAM));
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder.resolve("ensemble"), 1)
                .with(Map.of("maxSessionTimeout", String.valueOf(SESSION_TIMEOUT.toMillis())));
        try (var ensemble = EnsembleProcesses.start(options)) {
            var command = new ProcessBuilder(
                    python.toString(),
                    program.toString(),
                    ensemble.connectString(),
                    String.valueOf(SESSION_TIMEOUT.toSeconds()));
            try (var client = new ChildProcess(command, folder.resolve("aiozk.log"))) {
                await().atMost(LIMIT).until(() -> {
                    client.checkAlive("aiozk");
                    return client.logTail().contains("aiozk: connected");
                });

                ensemble.member(1).stop(LIMIT);
                ensemble.member(1).start();

                client.awaitSuccess("aiozk", LIMIT);
            }
        }
    }
}
