package dev.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.InProcessMembers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs {@code quorate tenant} against real members, and checks what other commands do with tenants. */
@Tag("full")
class TenantCommandTest {
    @Test
    void statusWarnsOfATenantAtItsLimitAndChangesNothingThatScriptsRead(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();
            cli.ok("tenant", "solr", "--path", "/solr", "--max-znodes", "1");

            var status = cli.ok("status");
            assertThat(status.out().lines()).hasSize(2);
            assertThat(status.err())
                    .contains(
                            "Warning: Tenant solr is at its limit of 1 znode,",
                            "'quorate tenant solr --max-znodes N'",
                            "still survives: 0 members");
            JsonNode json = cli.ok("status", "-o", "json").json();
            assertThat(json.get("healthy").asBoolean()).isTrue();
            assertThat(json.get("problems")).isEmpty();
            assertThat(json.at("/findings/0/code").asText()).isEqualTo("TenantAtLimit");
            assertThat(json.at("/findings/0/severity").asText()).isEqualTo("warning");
        }
    }

    @Test
    void membersWhoseConnectionsAreNotCountedAreNamed(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3)) {
            Cli cli = ensemble.cli();
            cli.ok("tenant", "solr", "--path", "/solr");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(cli.ok("tenant").err()).isEmpty());

            Cli one = cli.env("QUORATE_ENDPOINTS", ensemble.adminAddress(2));
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(one.ok("tenant", "solr").err())
                            .contains("the connections and watches of members 1, 3 are not counted"));
            assertThat(one.ok("tenant").err()).contains("members 1, 3");
        }
    }

    @Test
    void tenantIsAdoptedRotatedLockedAndDeleted(@TempDir Path folder) throws Exception {
        String old =
                Files.writeString(folder.resolve("old"), "the-old-password-1\n").toString();
        String next =
                Files.writeString(folder.resolve("new"), "the-new-password-2\n").toString();
        String weak = Files.writeString(folder.resolve("weak"), "short").toString();
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();
            cli.ok("create", "/app");
            cli.ok("create", "/app/x");

            assertThat(cli.fails(ExitCode.NOT_FOUND, "tenant", "app", "--lock")).contains("Add --path");
            assertThat(cli.fails(ExitCode.CONFLICT, "tenant", "app", "--path", "/app"))
                    .contains("PathExists");
            assertThat(cli.fails(ExitCode.USAGE, "tenant", "app", "--path", "/app", "--add-password-file", weak))
                    .contains("at least 16");
            cli.fails(ExitCode.NOT_CONFIRMED, "tenant", "app", "--path", "/app", "--adopt");
            cli.ok(
                    "tenant",
                    "app",
                    "--path",
                    "/app",
                    "--adopt",
                    "-y",
                    "--add-password-file",
                    old,
                    "--max-znodes",
                    "5",
                    "--add-identity",
                    "digest:u:HASHlBhFg5kXlhEJPlZ2vUd0Yzo=");
            cli.fails(ExitCode.DENIED, "get", "/app/x");

            assertThat(cli.ok("tenant", "app", "--add-password-file", next).out())
                    .containsPattern("Old password +0 connections\nPassword +0 connections\nZnodes +2 of 5")
                    .doesNotContain("HASH");
            cli.fails(ExitCode.NOT_FOUND, "tenant", "app", "--remove-identity", "digest:misspelled");
            cli.fails(ExitCode.NOT_CONFIRMED, "tenant", "app", "--revoke-old-passwords");
            JsonNode rotated = cli.ok(
                            "tenant",
                            "app",
                            "--revoke-old-passwords",
                            "--remove-identity",
                            "digest:u",
                            "-y",
                            "-o",
                            "json")
                    .json();
            assertThat(rotated.get("passwordConnections")).hasSize(1);
            assertThat(rotated.get("identities")).isEmpty();
            try (var client = new ZooKeeper(ensemble.clientAddress(1) + "/app", 60_000, event -> {})) {
                client.addAuthInfo("digest", "app:the-new-password-2".getBytes(StandardCharsets.UTF_8));
                Cli.Run top = cli.start("top", "--duration", "1s", "-o", "json");
                await().atMost(InProcessMembers.LIMIT)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() ->
                                client.exists("/x", false) != null && top.out().endsWith("\n"));
                assertThat(top.json().at("/tenants/0/requests").asLong()).isPositive();
            }
            assertThat(cli.ok("top", "--duration", "10ms").out()).containsPattern("TENANT\n.* app\n");

            assertThat(cli.ok("tenant", "app", "--max-bytes", "64Mi").out()).contains("of 64");
            assertThat(cli.fails(ExitCode.USAGE, "tenant", "app", "--max-bytes", "64MB"))
                    .contains("such as");
            assertThat(cli.fails(ExitCode.USAGE, "tenant", "app", "--lock", "--delete"))
                    .doesNotContain("--delete-data");

            cli.ok("tenant", "app", "--lock", "-y");
            assertThat(cli.ok("tenant").out()).containsPattern("app +/app +locked +2 of 5");
            cli.ok("tenant", "app", "--delete", "--delete-data", "-y");
            cli.fails(ExitCode.NOT_FOUND, "tenant", "app");
            cli.fails(ExitCode.NOT_FOUND, "get", "/app");
        }
    }

    @Test
    void lockKeepsTheOwnerWhichIsNoCredential() {
        TenantSpec owned = new TenantSpec("a.b", "/a", List.of("sasl:u"), List.of("hash"), TenantSpec.Limits.NONE)
                .withOwner("uid");

        TenantSpec locked =
                CommandLine.populateCommand(new TenantOptions(), "--lock").applyTo("a.b", owned);

        assertThat(locked.owner()).contains("uid");
        var listed = new TenantsResponse(1, List.of(new TenantsResponse.Tenant(locked, 1, 0, 0, 0, List.of())));
        assertThat(TenantReport.of(List.of(listed)).getFirst().identities()).isEmpty();
    }

    @Test
    void restoreKeepsTenants(@TempDir Path folder) throws Exception {
        String backup = folder.resolve("zk.qbk").toString();
        try (var ensemble = new InProcessEnsemble(folder.resolve("source"), 1)) {
            Cli cli = ensemble.cli();
            cli.ok("tenant", "app", "--path", "/apps/app", "--add-identity", "sasl:app");
            cli.ok("backup", backup);
        }

        try (var restored = new InProcessEnsemble(folder.resolve("restored"), 0)) {
            restored.configure(restored.serverLine(1));
            new Cli()
                    .ok(
                            "restore",
                            backup,
                            "--data-dir=" + restored.dataDir(1),
                            "--member=" + restored.serverLine(1),
                            "--cluster-id=new",
                            "--tenant-credentials=keep");
            restored.start(1);
            restored.awaitServing();
            assertThat(restored.cli().ok("tenant", "app").out()).contains("sasl:app");
            restored.cli().fails(ExitCode.DENIED, "get", "/apps/app");
        }
    }
}
