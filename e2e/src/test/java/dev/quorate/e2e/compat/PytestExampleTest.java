package dev.quorate.e2e.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.ChildProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the pytest example of docs/examples, and with it {@code bin/quorate-server --throwaway}. */
class PytestExampleTest {
    @Test
    void examplePassesAndLeavesNoFile(@TempDir Path folder) throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        var command = new ProcessBuilder(
                Kazoo.python().toString(), "-B", "-m", "pytest", "-p", "no:cacheprovider", "../docs/examples/pytest");
        command.environment()
                .put("PATH", Path.of("../bin").toAbsolutePath() + File.pathSeparator + System.getenv("PATH"));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("TMPDIR", temporary.toString());
        try (var pytest = new ChildProcess(command, folder.resolve("pytest.log"))) {
            pytest.awaitExit(Duration.ofMinutes(3));
            assertThat(pytest.logTail()).contains(" 3 passed");
            assertThat(pytest.exitCode()).isZero();
        }
        assertThat(temporary).isEmptyDirectory();
    }
}
