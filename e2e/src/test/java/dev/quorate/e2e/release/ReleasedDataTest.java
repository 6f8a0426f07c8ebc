package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PeerWatermarks;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * This build opens a data directory that release 0.1.0 wrote, and loses nothing. The fixture is member 1's directory
 * after a SIGKILL. A reconfig before its snapshot removes member 3, and one after it member 2.
 */
@Tag("smoke")
class ReleasedDataTest {
    static final Path FIXTURES = Path.of("src", "test", "fixtures");
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    @ParameterizedTest
    @ValueSource(strings = "feature-level-1.zip")
    void opensWithAllItsData(String name, @TempDir Path folder) throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 1)
                .with(Map.of("quorate.containerCheckMs", "100"));
        try (var fixture = FileSystems.newFileSystem(FIXTURES.resolve(name));
                var ensemble = EnsembleProcesses.prepare(options)) {
            MemberProcess member = ensemble.member(1);
            Path data = member.folder().resolve("data");
            Folders.copy(fixture.getPath("data"), data);
            JsonNode stored = JSON.readTree(Files.readString(fixture.getPath("status.json")));
            member.start();

            await().atMost(LIMIT).untilAsserted(() -> assertSameState(member, stored));
            PeerWatermarks.awaitPeerWatermark(data, 2, 1);
            // The member listens on the client port of its stored configuration.
            String address = stored.required("clientAddress").asText();
            try (ZooKeeper resumed = resumeSession(fixture, address)) {
                assertThat(SampleData.dump(resumed, "/")).isEqualTo(Files.readAllLines(fixture.getPath("tree.txt")));
            }
            try (var anonymous = new ZooKeeper(address, SampleData.SESSION_TIMEOUT_MS, event -> {})) {
                assertHiddenStateSurvived(anonymous, "/in-snapshot");
                assertHiddenStateSurvived(anonymous, "/in-log");
            }
        }
    }

    static void assertSameState(MemberProcess member, JsonNode stored) throws IOException {
        JsonNode status = JSON.readTree(member.assertStatusJson());
        for (String field : List.of(
                "inSync",
                "clusterId",
                "incarnation",
                "level",
                "configVersion",
                "highestId",
                "members",
                "znodes",
                "sessions",
                "digest",
                "setAside")) {
            assertThat(status.path(field)).as(field).isEqualTo(stored.required(field));
        }
    }

    static ZooKeeper resumeSession(FileSystem fixture, String address) throws IOException {
        List<String> session = Files.readAllLines(fixture.getPath("session.txt"));
        return SampleData.authenticated(new ZooKeeper(
                address,
                SampleData.SESSION_TIMEOUT_MS,
                event -> {},
                Long.parseLong(session.get(0)),
                HexFormat.of().parseHex(session.get(1))));
    }

    /** Checks what no stat shows: ephemeral ownership, sequence counters, container flags and ACL enforcement. */
    static void assertHiddenStateSurvived(ZooKeeper client, String root) throws Exception {
        assertThat(client.exists(root + "/ephemeral", false))
                .as("the closed session's ephemeral")
                .isNull();
        assertThat(SampleData.create(client, root + "/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL))
                .endsWith("item-0000000002");
        assertThatThrownBy(() -> client.getData(root + "/private", false, null))
                .isInstanceOf(KeeperException.NoAuthException.class);
        client.delete(root + "/container/child", -1);
        await("the empty container is deleted")
                .atMost(LIMIT)
                .until(() -> client.exists(root + "/container", false) == null);
    }
}
