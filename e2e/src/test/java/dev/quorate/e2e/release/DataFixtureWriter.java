package dev.quorate.e2e.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.DataFolders;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.io.IOException;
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
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/**
 * Writes a fixture for {@link ReleasedDataTest} with the server of a {@link Release}. It runs once for each
 * released feature level; an existing fixture is never written again. The stored configuration fixes the member's
 * ports, so {@code -Dquorate.test.firstPort=2000} must keep them apart from those of other tests.
 *
 * <p>The fixture is member 1's data directory after a SIGKILL. {@code /in-snapshot} is covered by a snapshot, and
 * {@code /in-log} is only in the log. A reconfig before the snapshot removes member 3, and one after it member 2.
 */
final class DataFixtureWriter {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String SUPER_USER = "super:secret";
    private static final String SNAPSHOT = "snapshot-";

    private DataFixtureWriter() {}

    /** @param args the zip file to write, and the release */
    public static void main(String[] args) throws Exception {
        Path work = Files.createTempDirectory("fixture");
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, work, 3)
                .with(Map.of(
                        "snapCount",
                        "200",
                        "reconfigEnabled",
                        "true",
                        "DigestAuthenticationProvider.superDigest",
                        DigestAuthenticationProvider.generateDigest(SUPER_USER)));
        try (var ensemble = EnsembleProcesses.start(options.runFrom(new Release(args[1]).serverClassPath()));
                var zip = FileSystems.newFileSystem(Path.of(args[0]), Map.of("create", "true"))) {
            MemberProcess member = ensemble.member(1);
            Path data = member.folder().resolve("data");
            var client = new ZooKeeperAdmin(member.clientAddress(), SampleData.SESSION_TIMEOUT_MS, event -> {});
            SampleData.authenticated(client).addAuthInfo("digest", SUPER_USER.getBytes(UTF_8));

            SampleData.write(client, "/in-snapshot");
            DataFolders.awaitPeerWatermark(data, 2, 1);
            client.reconfigure(null, "3", null, -1, null);
            long sampleZxid = awaitWrite(client, "/in-snapshot");
            while (newestSnapshotZxid(data) < sampleZxid) {
                client.setData("/in-snapshot", new byte[0], -1);
            }
            SampleData.write(client, "/in-log");
            try (ZooKeeper closed = SampleData.connect(member.clientAddress())) {
                SampleData.create(closed, "/in-log/of-a-closed-session", CreateMode.EPHEMERAL);
            }
            client.reconfigure(null, "2", null, -1, null);
            awaitWrite(client, "/in-log");

            Files.write(zip.getPath("tree.txt"), SampleData.dump(client, "/"));
            Files.write(
                    zip.getPath("session.txt"),
                    List.of(Long.toString(client.getSessionId()), HexFormat.of().formatHex(client.getSessionPasswd())));
            Files.writeString(zip.getPath("status.json"), member.status().orElseThrow());
            member.kill();
            DataFolders.copy(data, zip.getPath("data"));
        } finally {
            DataFolders.delete(work);
        }
    }

    /** Retries a write across the hand-over that a reconfig can cause, and returns its zxid. */
    private static long awaitWrite(ZooKeeper client, String path) {
        return await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(KeeperException.class)
                .until(() -> client.setData(path, new byte[0], -1).getMzxid(), zxid -> zxid > 0);
    }

    private static long newestSnapshotZxid(Path data) throws IOException {
        try (var files = Files.walk(data)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(SNAPSHOT))
                    .mapToLong(name -> Long.parseLong(name.substring(SNAPSHOT.length()), 16))
                    .max()
                    .orElse(0);
        }
    }
}
