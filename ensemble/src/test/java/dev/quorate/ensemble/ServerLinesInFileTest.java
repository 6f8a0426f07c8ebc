package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.container.MissingLinesGuard;
import dev.quorate.testkit.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests startup, the published configuration and reconfig for members whose zoo.cfg has a single server line, or a line
 * for {@code server.0}.
 */
@Tag("integration")
class ServerLinesInFileTest {
    @AutoClose
    private TestEnsemble servers;

    @BeforeEach
    void create(@TempDir Path folder) {
        servers = new TestEnsemble(folder);
    }

    @Test
    void singleLinePublishesNoAddressThatWouldRedirectClients() throws Exception {
        var member = servers.start("one", "server.1=localhost:2888:3888;" + FreePorts.next())
                .awaitServing();
        assertThat(member.publishedConfig()).doesNotContain("server.");
    }

    @Test
    void ensembleOfOneKeepsItsConfigurationAndGrows() throws Exception {
        var first = servers.serverLine(1);
        var second = servers.serverLine(2);
        servers.writeMyId("one", 1);
        servers.writeMyId("two", 2);
        servers.stop(servers.start("one", first, "standaloneEnabled=false").awaitServing());

        var member = servers.start("one", first).awaitServing();
        assertThat(member.publishedConfig()).contains(first);
        var joiner = servers.start("two", first, second.replace("participant", "observer"));
        member.reconfig("{\"add\": [\"" + second + "\"]}");
        assertThat(joiner.awaitServing().publishedConfig()).contains(first, second);
    }

    @Test
    void memberThatMustNotBeStandaloneNeedsALineOrData() throws Exception {
        servers.writeMyId("one", 1);
        MissingLinesGuard.check(withoutStandalone("server.1=0.0.0.0:2888:3888"));
        servers.stop(servers.start("one", servers.serverLine(1), servers.serverLine(2)));
        assertThatThrownBy(() -> MissingLinesGuard.check(withoutStandalone("")))
                .as("a start without a quorum leaves no data")
                .hasMessageContaining("no server.N line");

        var alone = servers.start("one", "clientPort=0");
        await().atMost(TestEnsemble.LIMIT)
                .until(() -> alone.observe().status().tree().appliedZxid() != 0);
        servers.stop(alone);
        MissingLinesGuard.check(withoutStandalone(""));
    }

    private Config withoutStandalone(String line) throws Exception {
        return Config.load(
                servers.writeConfig("one", "clientPort=0", "standaloneEnabled=false", line), Map.of(), "127.0.0.1");
    }

    @Test
    void standaloneServerWarnsThatFurtherLinesAddNoMembers() throws Exception {
        servers.writeMyId("one", 1);
        servers.stop(servers.start("one", servers.serverLine(1)).awaitServing());
        try (var log = new CapturedLog("dev.quorate", Level.TRACE)) {
            servers.start("one", servers.serverLine(1), servers.serverLine(2), servers.serverLine(3))
                    .awaitServing();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> log.contains("The ensemble's members are one standalone server"));
        }
    }

    @Test
    void serverZeroLeadsRestartsAndIsRemovedUnderItsOwnNumber() throws Exception {
        String[] lines = {servers.serverLine(0), servers.serverLine(1)};
        servers.writeMyId("zero", 0);
        servers.writeMyId("one", 1);
        var zero = servers.start("zero", lines);
        assertThat(zero.get("/v1/status")).contains("\"id\":0,", "\"leader\":-1,");
        assertThat(zero.get("/readyz")).contains("voters [0, 1]");
        var one = servers.start("one", lines).awaitServing();
        assertThat(zero.awaitServing().publishedConfig()).startsWith(lines[0] + "\n" + lines[1] + "\n");

        servers.stop(zero);
        var restarted = servers.start("zero", lines);
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            one.post("/v1/handover", "");
            return restarted.get("/v1/status").contains("\"role\":\"leader\"")
                    && one.observe().isServing();
        });
        assertThat(one.get("/v1/status"))
                .contains("\"leader\":0,", "\"voters\":[0,1]", "\"highestId\":1,")
                .doesNotContain("2147483648");
        assertThat(one.get("/metrics")).containsPattern("leader_id 0");

        one.reconfig("{\"remove\": [0]}");
        assertThat(one.awaitServing().publishedConfig()).startsWith(lines[1] + "\n");
        assertThat(one.post("/v1/reconfig", "{\"remove\": [0]}").body()).contains("server.0 is not a member");
    }

    @Test
    void dataOfServerZeroIsRefusedForAnotherMember() throws Exception {
        servers.stop(servers.start("data", servers.serverLine(0)).awaitServing());
        assertThatThrownBy(() -> servers.start("data", servers.serverLine(1)))
                .hasMessageContainingAll("belongs to member 0, but this is member 1", "ZOO_MY_ID");
    }
}
