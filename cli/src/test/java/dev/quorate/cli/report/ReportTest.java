package dev.quorate.cli.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.TenantSpec;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.InProcessMembers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests {@code quorate report} on members that hold planted secrets, and on members that fail. */
@Tag("integration")
class ReportTest {
    @Test
    void reportHoldsNoSecretAndNoZnodeData(@TempDir Path folder) throws Exception {
        String tenantPassword = "PLANTED-tenant-password";
        String superDigest = "c3VwZXJkaWdlc3RzdXBlcmRpZ2U=";
        String tenantDigest = "dGVuYW50ZGlnZXN0dGVuYW50ZGk=";
        String peerKey = "PLANTED-peer-key-" + "k".repeat(32);
        String token = "PLANTED-admin-token";
        Path password = Files.writeString(folder.resolve("tenant"), tenantPassword);
        Path archive = folder.resolve("report.zip");
        try (var ensemble = new InProcessEnsemble(
                folder.resolve("members"),
                1,
                "quorate.adminTokenFile=" + Files.writeString(folder.resolve("admin"), token),
                "quorate.peerKeyFile=" + Files.writeString(folder.resolve("peer"), peerKey),
                "quorate.superPasswordFile=" + Files.writeString(folder.resolve("super"), "PLANTED-super-password"),
                "DigestAuthenticationProvider.superDigest=root:" + superDigest,
                "SASLAuthenticationProvider.superPassword=PLANTED-sasl-password",
                "letAnySaslUserDoX=PLANTED-free-text",
                "ssl.keyStore.password=PLANTED-store-password",
                "misspelled.password=PLANTED-unknown-key",
                "quorate.zone=eu-west-1a")) {
            Cli cli = ensemble.cli().env("QUORATE_TOKEN", token);
            cli.ok(
                    "tenant",
                    "app",
                    "--path=/app",
                    "--max-znodes=2",
                    "--add-password-file=" + password,
                    "--add-identity=digest:old:" + tenantDigest);
            Cli tenant = cli.env("QUORATE_DIGEST_USER", "app").env("QUORATE_PASSWORD", tenantPassword);
            tenant.ok("create", "/app/a", "PLANTED-znode-data");
            tenant.fails(ExitCode.CONFLICT, "create", "/app/b", "PLANTED-refused-data");
            tenant.env("QUORATE_PASSWORD", "PLANTED-wrong-password")
                    .start("get", "/app/a")
                    .exitCode();
            LoggerFactory.getLogger(ReportTest.class).error("A line for the report");

            Cli.Run run = cli.ok("report", archive.toString());

            assertThat(run.out()).isEqualTo(archive + "\n");
            assertThat(run.err()).contains("may hold znode paths").doesNotContain("Not collected");
            assertThat(Files.getPosixFilePermissions(archive)).hasSize(2);
            Map<String, String> files = Reports.read(archive);
            assertThat(String.join("", files.values()))
                    .doesNotContain(superDigest, tenantDigest, TenantSpec.passwordHash("app", tenantPassword))
                    .doesNotContain(Objects.requireNonNull(ensemble.status(1).peerKeyIds()));
            assertThat(files.get("README.txt")).contains("may hold znode paths", "Not collected:\n  nothing");
            assertThat(files.get("status.txt")).contains("leader");
            assertThat(files.get("tenants.json")).contains("digest:old");
            assertThat(files.get("members/1/settings.json"))
                    .contains("\"quorate.zone\" : \"eu-west-1a\"", "superDigest\" : \"(omitted)\"");
            assertThat(files.get("members/1/metrics.txt")).contains("tenant_znodes");
            assertThat(files.get("members/1/recent.log")).contains("A line for the report");
            assertThat(files.get("members/1/threads.txt")).contains("\"loop-", "\tat ");

            assertThat(cli.fails(ExitCode.CONFLICT, "report", archive.toString()))
                    .contains("already exists");
            assertThat(Reports.read(archive)).isEqualTo(files);
            for (String wrong : List.of("", "wrong")) {
                Path partial = folder.resolve("partial" + wrong);
                assertThat(cli.env("QUORATE_TOKEN", wrong)
                                .ok("report", partial.toString())
                                .err())
                        .containsPattern("Not collected: .*thread dump.*admin token");
                assertThat(Reports.read(partial))
                        .containsKey("members/1/metrics.txt")
                        .doesNotContainKey("members/1/threads.txt");
            }
        }
    }

    @Test
    void reportWithoutAQuorumNamesTheMembersThatAreMissing(@TempDir Path folder) throws Exception {
        Path archive = folder.resolve("report.zip");
        try (var ensemble = new InProcessEnsemble(folder.resolve("members"), 3)) {
            Cli cli = ensemble.cli();
            ensemble.stop(2);
            ensemble.stop(3);
            await().atMost(InProcessMembers.LIMIT).until(() -> !ensemble.isInSync(1));

            cli.ok("report", archive.toString());
        }
        Map<String, String> files = Reports.read(archive);
        assertThat(files).containsKeys("members/1/threads.txt", "members/1/metrics.txt", "members/1/settings.json");
        assertThat(files.get("status.txt")).contains("quorum");
        assertThat(files.get("README.txt"))
                .contains("status and metrics of member 2", "status and metrics of member 3");
    }

    @Test
    void pausedMemberDoesNotHoldUpTheReport(@TempDir Path folder) throws IOException {
        Path archive = folder.resolve("report.zip");
        try (var paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            new Cli()
                    .env("QUORATE_TOKEN", "token")
                    .ok(
                            "report",
                            archive.toString(),
                            "--timeout=300ms",
                            "--endpoints=127.0.0.1:" + paused.getLocalPort());
        }
        assertThat(Reports.read(archive).get("README.txt")).containsPattern("timed out|no result after");
    }

    @Test
    void lateAndOversizedPartsAreLeftOutAndListed() throws InterruptedException {
        try (var parts = new Parts(Duration.ofMillis(1))) {
            parts.put("small", "x");
            parts.put("large", "x".repeat(Parts.MAX_FILE_CHARS + 1));
            parts.start("late", () -> new Semaphore(0).acquireUninterruptibly());

            Parts.Collected collected = parts.await();

            assertThat(collected.files()).containsOnlyKeys("small");
            assertThat(collected.missing())
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith("large: its 8.0 MiB exceed"),
                            line -> assertThat(line).startsWith("late: no result"));
        }
    }
}
