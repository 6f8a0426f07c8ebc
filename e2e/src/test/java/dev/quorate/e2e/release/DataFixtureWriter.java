package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.RuntimeSettings;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;

/**
 * Writes a fixture for {@link DataAndBackupsTest} with the server and the tool of a {@link Release}.
 *
 * <p>What has {@code in-snapshot} in its name is covered by the snapshot, and what has {@code in-log} is only in the log.
 */
final class DataFixtureWriter {
    private static final String SNAPSHOT = "snapshot-";

    private DataFixtureWriter() {}

    static void write(Release release, Path work, FileSystem zip) throws Exception {
        var options = DataAndBackupsTest.options(work, "members").runFrom(release.serverClassPath());
        try (var ensemble = EnsembleProcesses.start(options)) {
            MemberProcess member = ensemble.member(1);
            Path data = member.folder().resolve("data");
            ZooKeeper client = SampleData.connect(member.clientAddress());

            SampleData.write(client, "/in-snapshot");
            SampleTenants.write(member, "tenant-in-snapshot");
            long sampleZxid = member.assertStatus().appliedZxid();
            setSettings(member, Map.of("snapCount", "100"));
            while (newestSnapshotZxid(data) < sampleZxid) {
                client.setData("/in-snapshot", new byte[0], -1);
            }
            setSettings(member, Map.of());
            long lastZxidBeforeLog = member.assertStatus().appliedZxid();
            SampleData.write(client, "/in-log");
            SampleTenants.write(member, "tenant-in-log");

            Files.write(zip.getPath("tree.txt"), SampleData.dump(SampleData.asSuperuser(client), "/"));
            Files.write(zip.getPath("tenants.txt"), SampleTenants.dump(member));
            Files.write(
                    zip.getPath("session.txt"),
                    List.of(Long.toString(client.getSessionId()), HexFormat.of().formatHex(client.getSessionPasswd())));
            backUp(release, member, work, zip.getPath("/"));
            Files.writeString(zip.getPath("status.json"), member.assertStatusJson());
            member.kill();
            assertThat(newestSnapshotZxid(data)).isLessThanOrEqualTo(lastZxidBeforeLog);
            Folders.copy(data, zip.getPath("data"));
        }
    }

    private static void setSettings(MemberProcess member, Map<String, String> settings) {
        try (var admin = new AdminClient()) {
            admin.setSettings(member.adminAddress(), SampleTenants.TOKEN, new RuntimeSettings(settings))
                    .join();
        }
    }

    private static void backUp(Release release, MemberProcess member, Path work, Path fixture) throws Exception {
        Path key = Files.writeString(work.resolve("backup.key"), "key-of-the-backup-of-the-fixture");
        Path plain = work.resolve("plain.qbk");
        Path encrypted = work.resolve("encrypted.qbk");
        String endpoint = "--endpoints=" + member.adminAddress().getAuthority();
        String token = "--token-file=" + work.resolve("token");
        DataAndBackupsTest.runOf(release, "backup", plain, endpoint, token);
        DataAndBackupsTest.runOf(release, "backup", encrypted, endpoint, token, "--key-file", key);
        for (Path file : List.of(key, plain, encrypted)) {
            Files.copy(file, fixture.resolve(file.getFileName().toString()));
        }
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
