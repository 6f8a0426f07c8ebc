package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.BadServer;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a command which cannot reach the ensemble names the cause and the next step. */
@Tag("integration")
class NextStepTest {
    @TempDir
    Path folder;

    @Test
    void wrongPortAndWrongTokenAreNamed() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();

            assertThat(cli.fails(ExitCode.UNREACHABLE, "ls", "/", "-s", ensemble.adminAddress(1)))
                    .contains("use the client port");
            assertThat(cli.fails(ExitCode.UNREACHABLE, "status", "-e", ensemble.clientAddress(1)))
                    .contains("this is a client port");
            assertThat(cli.env("QUORATE_TOKEN", "wrong").fails(ExitCode.DENIED, "top"))
                    .contains("--token-file", "quorate.adminTokenFile")
                    .doesNotContain("Bearer");
            assertThat(cli.env("QUORATE_TOKEN", "").fails(ExitCode.USAGE, "top"))
                    .contains("quorate.adminTokenFile");
        }
    }

    @Test
    void ensembleThatIsClosedForAMigrationSaysSo() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1);
                var admin = new AdminClient(Duration.ofMinutes(1), Duration.ofMinutes(1))) {
            admin.migrate(
                            URI.create("http://" + ensemble.adminAddress(1)),
                            InProcessEnsemble.TOKEN,
                            MigrationRequest.begin(1))
                    .join();

            assertThat(ensemble.cli().fails(ExitCode.UNREACHABLE, "ls", "/", "--timeout=1s"))
                    .contains("closed to clients for a migration");
        }
    }

    @Test
    void everyCommandGivesTheNextStepWithoutAQuorum() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3)) {
            ensemble.stop(2);
            ensemble.stop(3);
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> !ensemble.status(1).isServing());
            Cli cli = ensemble.cli();

            assertThat(cli.fails(ExitCode.UNREACHABLE, "ls", "/", "--timeout=1s"))
                    .contains("is not part of a quorum");
            assertThat(cli.fails(
                            ExitCode.UNREACHABLE,
                            "backup",
                            folder.resolve("b.qbk").toString()))
                    .contains("--data-dir", "quorate recover");
            assertThat(cli.fails(ExitCode.UNREACHABLE, "inspect", "--deletes")).contains("quorate inspect DIR");
            assertThat(cli.start("status").exits(ExitCode.UNHEALTHY).out()).contains("quorate recover");
            assertThat(cli.fails(ExitCode.UNREACHABLE, "top", "--duration=100ms"))
                    .contains("quorate recover");
            assertThat(cli.fails(ExitCode.UNREACHABLE, "handover")).contains("quorate recover");
        }
    }

    @Test
    void otherProgramOrClosedPortIsNamed() throws IOException {
        try (var other = BadServer.trickling("SSH-2.0\r\n")) {
            String servers = other.address() + ",127.0.0.1:" + FreePorts.next();

            assertThat(new Cli().fails(ExitCode.UNREACHABLE, "ls", "/", "--timeout=1s", "-s", servers))
                    .contains(other.address() + " does not respond as a client port", "Connection refused");
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void handshakeThatNeverEndsIsGivenUp() throws Exception {
        String ca = "--cacert=" + Files.writeString(folder.resolve("ca.crt"), new TestCa("other").pem());
        String startOfALongRecord = "\026\003\003\077\000";
        try (var other = BadServer.trickling(startOfALongRecord)) {
            assertThat(new Cli().fails(ExitCode.UNREACHABLE, "ls", "/", "--timeout=1s", "-s", other.address(), ca))
                    .contains("TLS connection");
        }
    }
}
