package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.container.MissingFileGuard;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the health command and the guard against a missing configuration file with real members. */
@Tag("integration")
class ContainerStartTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void healthFollowsTheQuorum(boolean adminPort) throws Exception {
        try (var servers = new TestEnsemble(folder, 2, "admin.enableServer=" + adminPort)) {
            Config config = servers.member(1).config();
            assertThat(config.ports().admin() != null).isEqualTo(adminPort);
            await().atMost(LIMIT).until(() -> HealthCheck.ask(config).equals(new HealthCheck.Result(true, "ok")));
            servers.stop(2);
            await().atMost(LIMIT).until(() -> !HealthCheck.ask(config).serving());
            servers.stop(1);
            assertThat(HealthCheck.ask(config).text()).contains("does not answer");
        }
    }

    @Test
    void dataOfAnEnsembleDoesNotStartAlone() throws Exception {
        Path data;
        try (var servers = new TestEnsemble(folder, 2)) {
            data = servers.member(1).awaitServing().config().get(Settings.DATA_DIR);
        }
        Files.createFile(data.resolve("configured-by-variables"));
        MissingFileGuard.startWithoutFile(data, 2);
        assertThatThrownBy(() -> MissingFileGuard.startWithoutFile(data, 0))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("[1, 2], and cannot run alone");
    }

    @Test
    void dataThatWasLastUsedWithAFileNeedsTheFile() throws Exception {
        Path data = folder.resolve("data");
        MissingFileGuard.startWithoutFile(data, 0);
        try (var servers = new TestEnsemble(folder)) {
            servers.start("data", "clientPort=" + FreePorts.next()).awaitServing();
        }
        MissingFileGuard.startWithoutFile(data, 0);

        MissingFileGuard.startWithFile(data);
        assertThatThrownBy(() -> MissingFileGuard.startWithoutFile(data, 0))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("was last used with a configuration file")
                .hasMessageEndingWith("busybox touch " + data.resolve("configured-by-variables"));
    }
}
