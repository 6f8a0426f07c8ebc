package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.files;
import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code quorate inspect}, backups from damaged or partial files, and the retention of backups. */
@Tag("integration")
class InspectTest {
    private final Cli cli = new Cli();

    @TempDir
    Path folder;

    private Path data;
    private String digest;

    @BeforeEach
    void writeData() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1, "snapCount=10")) {
            data = ensemble.dataDir(1);
            try (var client = Clients.connect(ensemble.clientAddress(1))) {
                Clients.createZnode(client, "/app", "hidden value");
                // The listing fails if the member renames a file meanwhile.
                await().atMost(Clients.LIMIT)
                        .pollInterval(Duration.ofMillis(1))
                        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                        .until(() -> {
                            client.setData("/app", Clients.bytes("hidden value"), -1);
                            return files(data).stream().anyMatch(name -> name.contains("snapshot-"));
                        });
                assertThatThrownBy(() -> client.delete("/app/\u202emissing", -1))
                        .isInstanceOf(KeeperException.class);
                client.delete("/app", -1);
            }
            digest = ensemble.status(1).digest();
        }
    }

    private List<Path> find(String prefix) throws IOException {
        return files(data).stream()
                .filter(name -> name.contains("/" + prefix))
                .map(data::resolve)
                .toList();
    }

    private Map<String, String> contents() throws IOException {
        var contents = new TreeMap<String, String>();
        for (String name : files(data)) {
            Path file = data.resolve(name);
            contents.put(name, Files.isDirectory(file) ? "" : Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return contents;
    }

    @Test
    void describesTheFilesAndTransactionsWithoutChangingThem() throws IOException {
        var before = contents();

        JsonNode report = cli.ok(line("inspect", data, "-o", "json")).json();
        assertThat(report.get("digest").asText()).isEqualTo(digest);
        assertThat(report.get("snapshots").findValuesAsText("intact")).containsOnly("true");
        assertThat(cli.ok(line("inspect", find("snapshot-").getFirst())).out()).containsPattern("kind: +snapshot");
        assertThat(cli.ok(line("inspect", data, "--path", "/app")).out())
                .containsPattern("127.0.0.1 +create +OK +/app\n")
                .contains("NO_NODE")
                .doesNotContain("hidden value", "\u202e", "createSession");
        assertThat(cli.ok(line("inspect", data, "--deletes", "-o", "json"))
                        .out()
                        .lines())
                .singleElement()
                .asString()
                .contains("\"path\":\"/app\"");
        assertThat(cli.ok(line("inspect", find("log-").getLast(), "--log")).out())
                .containsPattern("delete +- +/app");
        assertThat(contents().equals(before)).as("the files are unchanged").isTrue();
    }

    @Test
    void listsTheZnodesOfABackupByPath() throws Exception {
        Path backup = folder.resolve("listed.qbk");
        try (var ensemble = new InProcessEnsemble(folder.resolve("listed"), 1);
                var client = Clients.connect(ensemble.clientAddress(1))) {
            for (String path : List.of("/app", "/app/b", "/app/a", "/app/a/x")) {
                Clients.createZnode(client, path, "hidden value");
            }
            client.setData("/app/b", new byte[] {-1}, -1);
            cli.ok(line("backup", backup, "--data-dir", ensemble.dataDir(1)));
        }

        String text = cli.ok(line("inspect", backup, "--znodes")).out();
        assertThat(text.lines().map(line -> line.split(" ")[0]))
                .startsWith("/", "/app", "/app/a", "/app/a/x", "/app/b", "/zookeeper");
        assertThat(text)
                .containsPattern("/app/b dataHash=a8100ae6aa1940d0 version=1 .* acl=\\[world:anyone:cdrwa]\n")
                .doesNotContain("hidden value");
        JsonNode leaf = cli.ok(line("inspect", backup, "--znodes", "--path", "/app/a/x/", "-o", "json"))
                .json();
        assertThat(leaf.get("data").asText()).isEqualTo("hidden value");
        JsonNode binary = cli.ok(line("inspect", backup, "--znodes", "--path", "/app/b", "-o", "json"))
                .json();
        assertThat(binary.get("dataBase64").asText()).isEqualTo("/w==");
        for (String absent : List.of("/absent", "/app//a")) {
            cli.fails(ExitCode.NOT_FOUND, line("inspect", backup, "--znodes", "--path", absent));
        }
        cli.fails(ExitCode.USAGE, line("inspect", backup, "--znodes", "--log"));
        cli.fails(ExitCode.USAGE, "inspect", "--znodes");
    }

    @Test
    void burstOfDeletesIsOneLineExceptInJson() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("burst"), 1);
                var client = Clients.connect(ensemble.clientAddress(1))) {
            Clients.createZnode(client, "/routine", "");
            client.delete("/routine", -1);
            Clients.createZnode(client, "/app", "");
            for (int i = 0; i < 30; i++) {
                Clients.createZnode(client, "/app/" + i, "");
            }
            ZKUtil.deleteRecursive(client, "/app", 1000);

            Cli.Run text = ensemble.cli().ok("inspect", "--deletes");

            assertThat(text.out()).hasLineCount(3).contains("/routine", "/app (31 deletes in this subtree");
            assertThat(text.err()).contains("before the largest burst", "before the first of these deletes");
            assertThat(ensemble.cli().ok("inspect", "--deletes", "-o", "json").out())
                    .hasLineCount(32);
        }
    }

    @Test
    void offeredZxidsLieBeforeWholeDeletes() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("whole"), 1);
                var client = Clients.connect(ensemble.clientAddress(1))) {
            for (String path : List.of("/q", "/q/done", "/q/a", "/q/b")) {
                Clients.createZnode(client, path, "");
            }
            long beforeDone = client.exists("/q/b", false).getCzxid();
            client.delete("/q/done", -1);
            Clients.createZnode(client, "/q/c", "");
            long beforeDelete = client.exists("/q/c", false).getCzxid();
            for (String path : List.of("/q/a", "/q/b", "/q/c", "/q")) {
                client.delete(path, -1);
            }

            assertThat(ensemble.cli()
                            .ok("inspect", "--deletes", "--path", "/q/c")
                            .err())
                    .contains("part of a delete of 4 znodes in /q", "deleted 1 more znode in /q")
                    .contains("To include them: quorate backup before.qbk --at 0x%x".formatted(beforeDone))
                    .endsWith("the first of these deletes: quorate backup before.qbk --at 0x%x\n"
                            .formatted(beforeDelete));
            assertThat(ensemble.cli().ok("inspect", "--deletes").err())
                    .contains("burst, of 4 znodes in /q: quorate backup before.qbk --at 0x%x".formatted(beforeDelete))
                    .endsWith("--at 0x%x\n".formatted(beforeDone));
        }
    }

    @Test
    void damageIsReportedAndNeverBackedUpSilently() throws IOException {
        for (Path snapshot : find("snapshot-")) {
            Clients.flipBit(snapshot, 40);
        }
        Path segment = find("log-").getLast();
        Clients.flipBit(
                segment, Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("hidden value"));
        Path backup = folder.resolve("backup");

        assertThat(cli.fails(ExitCode.DAMAGED, line("inspect", data)))
                .contains("The snapshot at zxid", "The log lacks the transactions after zxid");
        assertThat(cli.fails(ExitCode.DAMAGED, line("inspect", segment))).contains("is invalid from byte");
        assertThat(cli.fails(ExitCode.DAMAGED, line("inspect", find("snapshot-").getFirst())))
                .contains("is damaged");
        assertThat(cli.fails(ExitCode.DAMAGED, line("backup", backup, "--data-dir", data)))
                .contains("accept that state with --at");
        assertThat(backup).doesNotExist();
        assertThat(cli.fails(ExitCode.DAMAGED, line("inspect", folder))).contains("not a member's data directory");
    }

    @Test
    void retentionKeepsTheNewestBackupsOfEachCluster() throws IOException {
        Path place = folder.resolve("backups");
        cli.ok(line("backup", place.resolve("old-1.qbk"), "--data-dir", data, "--at", "0x100000003"));
        cli.ok(line("backup", place.resolve("old-2.qbk"), "--data-dir", data));
        Path restored = folder.resolve("restored");
        cli.ok(line("restore", place.resolve("old-2.qbk"), "--data-dir", restored));
        cli.ok(line("backup", place.resolve("new.qbk"), "--data-dir", restored));
        Path notes = Files.writeString(place.resolve("notes.qbk"), "notes");
        Files.setLastModifiedTime(Files.createFile(place.resolve(".quorate-1.partial")), FileTime.fromMillis(0));

        cli.fails(ExitCode.NOT_CONFIRMED, line("prune", place, "--keep=1"));
        cli.fails(ExitCode.DAMAGED, line("prune", notes, "--yes"));
        assertThat(cli.ok(line("prune", place, "--keep=1", "--dry-run")).out()).contains("Would delete 1 backup");
        assertThat(cli.ok(line("prune", place, "--older-than=1h", "--yes")).out())
                .contains("Deleted 0 backups");
        cli.ok(line("prune", place, "--keep=1", "--yes"));

        assertThat(files(place)).containsExactly("new.qbk", "notes.qbk", "old-2.qbk");
    }

    @Test
    void halfCopiedBackupDoesNotDisplaceTheLastGoodOne() throws IOException {
        Path place = folder.resolve("backups");
        cli.ok(line("backup", place.resolve("1.qbk"), "--data-dir", data, "--at", "0x100000003"));
        cli.ok(line("backup", place.resolve("2.qbk"), "--data-dir", data, "--at", "0x100000004"));
        Path newest = place.resolve("3.qbk");
        cli.ok(line("backup", newest, "--data-dir", data));
        byte[] whole = Files.readAllBytes(newest);
        Files.write(newest, Arrays.copyOf(whole, whole.length - 20));

        assertThat(cli.ok(line("prune", place, "--keep=1", "--yes")).err()).contains("3.qbk is truncated");

        assertThat(files(place)).containsExactly("2.qbk", "3.qbk");
    }

    @Test
    void limitsOfOneMembersLogAreNamed() {
        Path backup = folder.resolve("backup.qbk");
        Path restored = folder.resolve("restored");
        assertThat(cli.ok(line("backup", backup, "--data-dir", data)).err()).doesNotContain("Warning");
        cli.ok(line("restore", backup, "--data-dir", restored));

        assertThat(cli.ok(line("inspect", restored, "--deletes")).err()).contains("earlier deletes are not listed");
        assertThat(cli.ok(line("inspect", data, "--deletes")).err()).doesNotContain("Warning");
    }

    @Test
    void backupOfOneOfSeveralVotersWarnsOfItsEnd() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("three"), 3)) {
            ensemble.cli().env("QUORATE_SERVER", ensemble.clientAddress(1)).ok("create", "/a");
            assertThat(cli.ok(line("backup", folder.resolve("1.qbk"), "--data-dir", ensemble.dataDir(1)))
                            .err())
                    .contains("never committed");
        }
    }
}
