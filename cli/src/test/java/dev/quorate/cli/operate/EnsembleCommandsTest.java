package dev.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.Cli;
import dev.quorate.cli.connect.Login;
import dev.quorate.cli.connect.Session;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.BackgroundLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that use the admin API, such as status, members and recover, against real members. */
@Tag("integration")
class EnsembleCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void statusTopAndHandOverUnderLoad(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3);
                var session = Session.open(ensemble.clientAddress(2), null, new Login.Anonymous(), LIMIT)) {
            Cli cli = ensemble.cli();
            cli.ok("create", "/hot");
            var load = new BackgroundLoad("hot znode").repeat(() -> {
                session.zooKeeper().setData("/hot", new byte[1], -1);
                session.zooKeeper().exists("/hot", false);
                session.zooKeeper().exists("/warm", false);
            });
            try (load) {
                checkStatus(ensemble);
                checkStatusWithOneEndpoint(ensemble);
                checkTop(cli, session.zooKeeper().getSessionId());
                JsonNode handOver = cli.ok("handover", "-o", "json").json();
                assertThat(handOver.get("leader")).isNotEqualTo(handOver.get("previousLeader"));
                assertThat(ensemble.status(handOver.get("leader").asInt()).role())
                        .isEqualTo(MemberStatus.Role.LEADER);
            }
        }
    }

    @Test
    void statusCountsNoMemberThatIsShuttingDown(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3, "quorate.drainMs=600000")) {
            Cli cli = ensemble.cli();
            int id = ensemble.follower(0);
            CompletableFuture<Void> draining;
            try (var lastClient = Session.open(ensemble.clientAddress(id), null, new Login.Anonymous(), LIMIT)) {
                draining = CompletableFuture.runAsync(() -> ensemble.stop(id));
                await().atMost(LIMIT).untilAsserted(() -> {
                    Cli.Run status = cli.start("status").exits(ExitCode.UNHEALTHY);
                    assertThat(status.out()).contains("Member " + id + " is shutting down");
                    assertThat(status.err()).contains("still survives: 0 members");
                });
                assertThat(lastClient.zooKeeper().exists("/", false)).isNotNull();
            }
            assertThat(draining).succeedsWithin(LIMIT);
        }
    }

    private static void checkStatusWithOneEndpoint(InProcessEnsemble ensemble) {
        int follower = ensemble.follower(0);
        int leader = ensemble.status(follower).leader();
        for (int id : List.of(leader, follower)) {
            Cli.Run status = ensemble.cli()
                    .start("status", "--endpoints", ensemble.adminAddress(id))
                    .exits(ExitCode.UNHEALTHY);
            assertThat(status.out())
                    .contains("Member " + (id == leader ? follower : leader) + " serves, but its admin port is unknown")
                    .doesNotContain("does not respond");
            assertThat(status.err()).contains("--endpoints").doesNotContain("systemctl", "NoSpareVoter");
        }
    }

    private static void checkStatus(InProcessEnsemble ensemble) {
        Cli cli = ensemble.cli();
        await().atMost(LIMIT).until(() -> (int) ensemble.status(2).appliedZxid() > 256);
        assertThat(cli.ok("status").out())
                .containsPattern("ID +ENDPOINT +ROLE +ZXID +LAG +DIGEST +CLIENTS +ZNODES +TREE +HEAP +DISK FREE")
                .containsPattern("leader +0x\\w+ +0 +match .* \\d+% of ");
        assertThat(cli.ok("status", "-o", "json").json().get("members"))
                .extracting(member -> member.get("digest").asText())
                .containsExactly("match", "match", "match");
    }

    private static void checkTop(Cli cli, long sessionId) {
        await().atMost(LIMIT).untilAsserted(() -> {
            JsonNode top = cli.ok("top", "--duration", "300ms", "-o", "json").json();
            assertThat(top.findValuesAsText("path")).containsExactly("/hot", "/warm");
            assertThat(top.at("/paths/0/writes").asLong()).isPositive();
            assertThat(top.at("/paths/1/writes").asLong()).isZero();
            assertThat(top.at("/clients/0/sessionId").asText()).isEqualTo(Units.hex(sessionId));
            assertThat(top.at("/clients/0/member").asInt()).isEqualTo(2);
        });
        // More frames than a member runs samples at once: each sample must have been stopped.
        assertThat(cli.ok("top", "--duration", "1ms", "--count", "5").out().split("reads/s", -1))
                .hasSize(6);
        cli.env("QUORATE_TOKEN", "wrong").fails(ExitCode.DENIED, "top");
    }

    @Test
    void memberIsReplacedAndALostMajorityIsRecovered(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3)) {
            ensemble.cli().ok("create", "/kept", "data");
            ensemble.start(4);
            Cli cli = ensemble.cli();
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(cli.ok("members").out()).containsPattern("4 +learner +true"));

            cli.fails(ExitCode.NOT_FOUND, "members", "--remove", "9", "-y");
            cli.fails(ExitCode.NOT_CONFIRMED, "members", "--remove", "2");
            cli.ok("members", "--add", ensemble.serverLine(4), "--remove", "2", "-y");
            ensemble.stop(2);
            ensemble.awaitServing();
            assertThat(ensemble.status(4).voters()).containsExactly(1, 3, 4);

            assertThat(cli.fails(ExitCode.CONFLICT, "recover", "--lost", "1,3", "-y"))
                    .contains("Member 1 responds");
            ensemble.stop(1);
            assertThat(ensemble.cli().start("status").exits(ExitCode.UNHEALTHY).out())
                    .contains("Member 1 does not respond");
            ensemble.stop(3);
            await().atMost(LIMIT).until(() -> !ensemble.status(4).inSync());
            cli.fails(ExitCode.UNREACHABLE, "handover");
            assertThat(cli.fails(ExitCode.NOT_CONFIRMED, "recover", "--lost", "1,3"))
                    .contains("Make member 4");

            cli.ok("recover", "--lost", "1,3", "-y");
            ensemble.awaitServing();
            assertThat(ensemble.cli().ok("get", "/kept").out()).isEqualTo("data");
        }
    }

    @Test
    void onlyASupportedFeatureLevelIsRaised(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();
            int level = ensemble.status(1).level();
            String next = Integer.toString(level + 1);

            assertThat(cli.ok("level").out()).containsPattern("\n1 +\\S+ +" + level + " +" + level + "\n");
            assertThat(cli.ok("level", "--raise", Integer.toString(level)).out())
                    .contains("already");
            cli.fails(ExitCode.NOT_CONFIRMED, "level", "--raise", next);
            assertThat(cli.fails(ExitCode.CONFLICT, "level", "--raise", next, "-y"))
                    .contains("responded");
        }
    }

    @Test
    void restoredMemberRaisesItsFeatureLevelOnceTheTreeFitsAndStillGrows(@TempDir Path folder) throws Exception {
        Path backup = folder.resolve("level-1.qbk");
        try (var in = Cli.class.getResourceAsStream("backup/format/format-1.qbk")) {
            Files.copy(Objects.requireNonNull(in), backup);
        }
        try (var ensemble = new InProcessEnsemble(folder, 3)) {
            for (int id = 1; id <= 3; id++) {
                ensemble.stop(id);
                Files.move(ensemble.dataDir(id), folder.resolve("replaced-" + id));
            }
            new Cli()
                    .ok(
                            "restore",
                            backup.toString(),
                            "--data-dir=" + ensemble.dataDir(1),
                            "--member=" + ensemble.serverLine(1),
                            "--id=1",
                            "--cluster-id=restored");
            ensemble.configure("quorate.treeBytesLimit=1");
            ensemble.start(1);
            ensemble.awaitServing();

            assertThat(ensemble.cli().fails(ExitCode.UNHEALTHY, "status"))
                    .contains("The feature level is 1", "90% or more of the 1 that level 2 allows");
            assertExplainsOtherCauses(AdminJson.write(ensemble.status(1)).replace("\"full\":true", "\"full\":false"));
            assertThat(ensemble.cli().fails(ExitCode.USAGE, "level", "--raise", "3"))
                    .contains("first run quorate level --raise 2");

            ensemble.stop(1);
            ensemble.configure("quorate.treeBytesLimit=10000000");
            ensemble.start(1);
            await().until(() -> ensemble.status(1).level() == 3);
            assertThat(ensemble.cli().ok("status").err()).doesNotContain("feature level");

            assertThat(ensemble.status(1).members().getFirst().address()).isNotEmpty();
            ensemble.start(2);
            ensemble.start(3);
            await().until(() -> ensemble.status(1).voters().equals(List.of(1, 2, 3)));
        }
    }

    /** Edits the status of a single leader at level 1 that nothing holds back. */
    private static void assertExplainsOtherCauses(String status) {
        assertThat(levelNote(status)).contains("raises it as soon as no reconfig");
        assertThat(levelNote(status.replace("\"phase\":\"none\"", "\"phase\":\"fenced\"")))
                .contains("when the migration has ended");
        assertThat(levelNote(status.replace("\"members\":[{\"id\":1", "\"members\":[{\"id\":2")))
                .contains("waits for [2]");
        assertThat(levelNote(status.replaceAll("(\"configVersion\":\")\\w+", "$10x100000001")))
                .contains("no server with an id below 1", "quorate level --raise 2");
    }

    private static String levelNote(String status) {
        return LevelNote.of(AdminJson.readResponse(status, MemberStatus.class)).orElseThrow();
    }

    @Test
    void watchedStatusRedrawsTheScreen(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            String out = ensemble.cli()
                    .onTerminal("")
                    .ok("status", "--watch", "--count", "2")
                    .out();

            assertThat(out.split("\033\\[2J", -1))
                    .hasSize(3)
                    .filteredOn(frame -> frame.contains("leader"))
                    .hasSize(2);
        }
    }

    @Test
    void copiedVolumeIsRecoveredFromItsQuarantinedData(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();
            cli.ok("create", "/kept", "data");
            ensemble.stop(1);
            ensemble.start(1, "another-volume");
            assertThat(cli.start("status").exits(ExitCode.UNHEALTHY).out()).contains("excluded from the quorum");

            assertThat(cli.onTerminal("y\n").ok("recover").err()).contains("its quarantined data up to zxid 0x1");

            assertThat(cli.ok("get", "/kept").out()).isEqualTo("data");
        }
    }

    @Test
    void endpointsOfTwoEnsemblesAreRefused(@TempDir Path folder) throws Exception {
        try (var first = new InProcessEnsemble(folder.resolve("a"), 1);
                var second = new InProcessEnsemble(folder.resolve("b"), 1)) {
            assertThat(first.cli()
                            .fails(
                                    ExitCode.USAGE,
                                    "handover",
                                    "-e",
                                    first.adminAddress(1),
                                    "-e",
                                    second.adminAddress(1)))
                    .contains("different ensembles");
        }
    }
}
