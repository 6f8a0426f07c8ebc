package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.cli.connect.Login;
import dev.quorate.cli.connect.Session;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.InProcessMembers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the commands and the console say about a subtree that they may not read. */
@Tag("integration")
class ConfinementTest {
    private static final String OWNER = "/apps/kafka/brokers belongs to tenant kafka (2 znodes";

    @Test
    void denialNamesItsCauseAndTheLoginThatIsNeeded(@TempDir Path folder) throws Exception {
        Path password = Files.writeString(folder.resolve("kafka"), "the-password-of-kafka \n");
        Path superPassword = Files.writeString(folder.resolve("super"), "the-password-of-super \n");
        try (var ensemble =
                new InProcessEnsemble(folder.resolve("members"), 1, "quorate.superPasswordFile=" + superPassword)) {
            Cli admin = ensemble.cli();
            Cli anonymous = admin.env("QUORATE_TOKEN", "");
            Cli kafka = anonymous.env("QUORATE_DIGEST_USER", "kafka").env("QUORATE_PASSWORD_FILE", password.toString());
            admin.ok("tenant", "kafka", "--path=/apps/kafka", "--max-znodes=2", "--add-password-file=" + password);
            admin.ok("create", "/private", "--acl=ip:10.0.0.1:cdrwa");
            kafka.ok("create", "/apps/kafka/brokers");
            anonymous.ok("ls", "/apps/kafka", "--digest-user=super", "--password-file=" + superPassword);
            anonymous.ok("ls", "/apps/kafka", "--sasl-user=kafka", "--password-file=" + password);

            for (String command : List.of("ls", "get", "stat", "acl", "tree", "du", "create")) {
                assertThat(admin.fails(ExitCode.DENIED, command, "/apps/kafka/brokers"))
                        .as(command)
                        .contains(OWNER, "log in as kafka, or with --digest-user super")
                        .doesNotContain("ACL");
            }
            assertThat(admin.fails(
                            ExitCode.DENIED,
                            "ls",
                            "/",
                            "--server=" + ensemble.clientAddress(1) + "/apps/kafka/brokers"))
                    .contains(OWNER);
            assertThat(anonymous.fails(ExitCode.DENIED, "ls", "/apps/kafka"))
                    .contains("belongs to a tenant")
                    .doesNotContain("ACL");
            assertThat(kafka.fails(ExitCode.DENIED, "ls", "/")).contains("outside the subtree of this login's tenant");
            assertThat(admin.fails(ExitCode.DENIED, "ls", "/private"))
                    .contains("An ACL denies")
                    .doesNotContain("tenant");
            assertThat(kafka.fails(ExitCode.CONFLICT, "create", "/apps/kafka/more"))
                    .contains("a limit of its tenant");

            Cli.Run usage = admin.onTerminal("").start("du", "/", "--depth=2").exits(ExitCode.DENIED);
            assertThat(usage.out()).containsPattern("\\? +\\? +/apps/kafka\n").containsPattern(">= 2 +>= 0 B +/apps\n");
            assertThat(usage.err())
                    .contains("totals are too low", "belongs to tenant kafka", "An ACL denies this on /private");
            for (String format : List.of("--output=json", "--limit=20")) {
                assertThat(admin.start("du", "/", "--depth=2", format)
                                .exits(ExitCode.DENIED)
                                .out())
                        .as("a script gets no size of a subtree that was not read")
                        .contains("/apps")
                        .doesNotContain("/apps/kafka", "/private", ">=");
            }
            assertThat(admin.onTerminal("")
                            .start("du", "/", "--depth=2", "--limit=2")
                            .exits(ExitCode.DENIED)
                            .out())
                    .as("an unread subtree does not count as a small one")
                    .contains("/apps/kafka");

            checkTop(ensemble);
            checkConsole(ensemble, kafka);
        }
    }

    private static void checkTop(InProcessEnsemble ensemble) throws Exception {
        try (var session = Session.open(
                ensemble.clientAddress(1),
                null,
                new Login.Password("kafka", "the-password-of-kafka", false),
                InProcessMembers.LIMIT)) {
            Cli.Run top = ensemble.cli().onTerminal("").start("top", "--duration=200ms", "--watch");
            await().atMost(InProcessMembers.LIMIT).untilAsserted(() -> {
                session.zooKeeper().exists("/apps/kafka", false);
                assertThat(top.out()).containsPattern("127\\.0\\.0\\.1\\S* +kafka\n");
            });
            top.interrupt();
        }
    }

    private static void checkConsole(InProcessEnsemble ensemble, Cli kafka) throws Exception {
        kafka.ok("delete", "/apps/kafka/brokers", "--yes");
        try (var console = new RunningConsole(ensemble.cli().start("ui"))) {
            JsonNode tenant = await().atMost(InProcessMembers.LIMIT)
                    .until(() -> console.call("overview", Map.of("timeMs", 0)).at("/tenants/0"), JsonNode::isObject);
            assertThat(tenant.at("/name").asText()).isEqualTo("kafka");
            assertThat(tenant.at("/znodes").toString()).isEqualTo("{\"used\":1.0,\"limit\":2.0}");
            assertThat(tenant.at("/refused").asInt()).isEqualTo(1);

            JsonNode undo = console.previewNewest("/apps");
            assertThat(undo.at("/account/counts/UNREADABLE").asInt()).isEqualTo(1);
            assertThat(undo.get("denied"))
                    .singleElement()
                    .asString()
                    .contains("/apps/kafka/brokers belongs to tenant kafka");

            JsonNode usage = console.call("usage", Map.of("path", "/apps"));
            assertThat(usage.at("/top/partial").asBoolean()).isTrue();
            assertThat(usage.get("denied").toString()).contains("belongs to tenant kafka");
            assertThat(console.failure("znode", Map.of("path", "/apps/kafka", "knownMzxid", "")))
                    .contains("DENIED", "belongs to tenant kafka")
                    .doesNotContain("ACL");
        }
    }
}
