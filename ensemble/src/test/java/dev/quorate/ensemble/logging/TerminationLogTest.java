package dev.quorate.ensemble.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the file from which Kubernetes takes the reason for an exit. */
class TerminationLogTest {
    @Test
    void reasonIsOneLineAndCreatesNoFile(@TempDir Path folder) throws IOException {
        Path file = Files.createFile(folder.resolve("kubelet"));
        TerminationLog.write(folder.resolve("plain-host"), "a");
        TerminationLog.write(file, "zoo.cfg is invalid:\nline 3");

        await().untilAsserted(() -> assertThat(file).hasContent("zoo.cfg is invalid: line 3"));
        assertThat(folder.resolve("plain-host")).doesNotExist();
    }
}
