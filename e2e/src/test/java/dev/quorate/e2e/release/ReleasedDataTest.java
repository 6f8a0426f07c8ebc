package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PeerWatermarks;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.ensemble.tree.model.FeatureLevel;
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
import java.util.function.Predicate;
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
            assertSameDigest(data, stored);
            member.start();

            await().atMost(LIMIT).untilAsserted(() -> assertSameState(member, stored));
            PeerWatermarks.awaitPeerWatermark(data, 2, 1);
            // The member listens on the client port of its stored configuration.
            String address = stored.required("clientAddress").asText();
            try (ZooKeeper resumed = resumeSession(fixture, address)) {
                assertSameTree(resumed, fixture, stored);
            }
            try (var anonymous = new ZooKeeper(address, SampleData.SESSION_TIMEOUT_MS, event -> {})) {
                assertHiddenStateSurvived(anonymous, "/in-snapshot");
                assertHiddenStateSurvived(anonymous, "/in-log");
            }
        }
    }

    /** Replays the data offline, because a running member raises a low feature level, which changes the digest. */
    static void assertSameDigest(Path data, JsonNode stored) {
        String backup = CliRun.of(Map.of(), "backup", data + ".qbk", "--data-dir", data, "-o", "json")
                .assertExit(ExitCode.OK);
        assertThat(backup)
                .containsPattern("\"digest\" ?: ?" + stored.required("digest"))
                .containsPattern("\"level\" ?: ?" + stored.required("level"));
    }

    /** Requires the stored status, apart from what the raise of a low feature level changes. */
    static void assertSameState(MemberProcess member, JsonNode stored) throws IOException {
        JsonNode status = assertSameFields(
                member,
                stored,
                "inSync",
                "clusterId",
                "incarnation",
                "highestId",
                "members",
                "znodes",
                "sessions",
                "setAside");
        assertThat(status.required("level").asInt()).isEqualTo(FeatureLevel.THREE);
        if (!isRaised(stored)) {
            assertSameFields(member, stored, "configVersion", "digest");
        }
    }

    static JsonNode assertSameFields(MemberProcess member, JsonNode stored, String... fields) throws IOException {
        JsonNode status = JSON.readTree(member.assertStatusJson());
        for (String field : fields) {
            assertThat(status.path(field)).as(field).isEqualTo(stored.required(field));
        }
        return status;
    }

    static void assertSameTree(ZooKeeper client, FileSystem fixture, JsonNode stored) throws Exception {
        Predicate<String> isKept = line -> !(isRaised(stored) && line.startsWith("/zookeeper/config "));
        assertThat(SampleData.dump(client, "/").stream().filter(isKept))
                .containsExactlyElementsOf(Files.readAllLines(fixture.getPath("tree.txt")).stream()
                        .filter(isKept)
                        .toList());
    }

    private static boolean isRaised(JsonNode stored) {
        return stored.required("level").asInt() < FeatureLevel.THREE;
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
