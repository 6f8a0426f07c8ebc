package dev.quorate.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.znode.Subtrees;
import dev.quorate.ensemble.InProcessEnsemble;
import java.nio.file.Path;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's calls that walk a subtree. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class SubtreeCallsTest {
    private InProcessEnsemble ensemble;
    private ZooKeeper client;
    private RunningConsole console;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        ensemble = new InProcessEnsemble(folder, 1, "quorate.replyBytesLimit=2000000");
        client = new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {});
        console = new RunningConsole(ensemble.cli().start("ui", "--allow-writes"));
    }

    @AfterAll
    void stop() throws Exception {
        console.close();
        client.close();
        ensemble.close();
    }

    @Test
    void searchReadsSmallAndLargeValues() throws Exception {
        Subtrees.create(client, Subtrees.flat("/hay", 1500), "straw".getBytes(UTF_8));
        Subtrees.create(client, Subtrees.flat("/hay/large", 4), new byte[1_000_000]);
        client.setData("/hay/700", "a Needle".getBytes(UTF_8), -1);
        client.setData("/hay/large/2", ("x".repeat(999_990) + "needle").getBytes(UTF_8), -1);
        ensemble.cli().ok("create", "/hay/needles");
        ensemble.cli().ok("create", "/hay/private", "needle", "--acl=ip:10.0.0.1:cdrwa");

        JsonNode found = console.call("search", Map.of("path", "/hay", "text", "needle", "inData", true));

        assertThat(found.get("matches"))
                .extracting(match -> match.get("path").asText())
                .containsExactly("/hay/700", "/hay/large/2", "/hay/needles");
        assertThat(found.get("searched").asInt()).isEqualTo(1508);
        assertThat(found.get("denied").toString()).contains("/hay/private");

        JsonNode many = console.call("search", Map.of("path", "/hay", "text", "straw", "inData", true));
        assertThat(many.get("matches")).hasSize(SubtreeScans.MAX_MATCHES);
        assertThat(many.get("matches").get(0).get("path").asText()).isEqualTo("/hay");
        assertThat(many.get("matches"))
                .as("the oldest children")
                .anyMatch(match -> match.get("path").asText().equals("/hay/1"));
        assertThat(many.get("complete").asBoolean()).isFalse();
    }

    @Test
    void stopThatOvertakesItsDeleteIsHonored() throws Exception {
        Subtrees.create(client, Subtrees.flat("/kept", 3), new byte[0]);
        Map<String, String> delete = Map.of("path", "/kept", "newestCzxid", "0xfffffffff", "job", "early");

        console.call("stop", Map.of("job", "early"));

        assertThat(console.failure("delete", delete)).contains("Stopped after deleting 0 of 4 znodes");
        assertThat(console.call("delete", delete).get("znodes").asInt()).isEqualTo(4);
    }
}
