package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.connect;
import static dev.quorate.cli.backup.Clients.createZnode;
import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.ZooKeeperClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests backups of the tree as it was at an earlier time or zxid, taken through the admin API or from a data directory.
 * Also tests restoring a subtree from a backup into a running ensemble.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class PointInTimeTest {
    private static final Path GUIDE = Path.of("../docs/handbook/undo-a-delete.md");

    private InProcessEnsemble ensemble;
    private ZooKeeper client;
    private Cli cli;

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        ensemble = new InProcessEnsemble(shared, 3, "snapCount=20", "quorate.logRetentionMinutes=60");
        client = connect(ensemble.clientAddress(1));
        cli = ensemble.cli();
    }

    @AfterAll
    void stop() throws InterruptedException {
        client.close();
        ensemble.close();
    }

    private Map<String, String> content(String path) throws Exception {
        client.sync(path);
        var content = new TreeMap<String, String>();
        ZooKeeperClients.read(client, path)
                .forEach((each, seen) -> content.put(each.substring(path.length()), seen.data() + seen.acl()));
        return content;
    }

    @Test
    void guideUndoesAnAccidentalDelete(@TempDir Path folder) throws Exception {
        createZnode(client, "/app", "top");
        client.create("/app/readable", null, ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
        createZnode(client, "/elsewhere", "");
        client.delete("/elsewhere", -1);
        createZnode(client, "/app/queue", "");
        for (int i = 0; i < 30; i++) {
            createZnode(client, "/app/queue/item-", "item " + i, CreateMode.PERSISTENT_SEQUENTIAL);
        }
        var before = content("/app");
        createZnode(client, "/app/owner", "", CreateMode.EPHEMERAL);
        ZKUtil.deleteRecursive(client, "/app");
        createZnode(client, "/written-afterward", "");

        var commands = Files.readAllLines(GUIDE).stream()
                .map(String::strip)
                .filter(each -> each.startsWith("quorate "))
                .toList();
        assertThat(commands).hasSize(3);
        String zxid = "";
        for (String command : commands) {
            String[] words = command.substring("quorate ".length()).split(" ", -1);
            for (int i = 0; i < words.length; i++) {
                words[i] = words[i].endsWith(".qbk") ? folder.resolve(words[i]).toString() : words[i];
                words[i] = words[i].startsWith("0x") ? zxid : words[i];
            }
            Matcher advice =
                    Pattern.compile("--at (0x\\w+)").matcher(cli.ok(words).err());
            zxid = advice.find() ? advice.group(1) : zxid;
        }

        assertThat(content("/app")).isEqualTo(before);
        assertThat(client.exists("/written-afterward", false)).isNotNull();
        assertThat(createZnode(client, "/app/queue/item-", "", CreateMode.PERSISTENT_SEQUENTIAL))
                .isEqualTo("/app/queue/item-0000000030");
    }

    @Test
    void timeAndZxidSelectTheSameTreeOnlineAndOffline(@TempDir Path folder) throws Exception {
        createZnode(client, "/clock", "then");
        var then = client.exists("/clock", false);
        await().until(() -> System.currentTimeMillis() > then.getCtime());
        for (int i = 0; i < 100; i++) {
            client.setData("/clock", Clients.bytes("later"), -1);
        }
        String zxid = Units.hex(then.getCzxid());
        var time = Instant.ofEpochMilli(then.getCtime()).atOffset(ZoneOffset.ofHours(2));
        Path dataDir = ensemble.dataDir(1);

        var results = new ArrayList<JsonNode>();
        for (Object at : List.of(zxid, time)) {
            results.add(cli.ok(line("backup", folder.resolve("" + results.size()), "--at", at, "-o", "json"))
                    .json());
            results.add(new Cli()
                    .ok(line(
                            "backup",
                            folder.resolve("" + results.size()),
                            "--at",
                            at,
                            "--data-dir",
                            dataDir,
                            "-o",
                            "json"))
                    .json());
        }

        assertThat(results).extracting(result -> result.get("zxid").asText()).containsOnly(zxid);
        assertThat(results.stream().map(result -> result.get("digest")).distinct())
                .hasSize(1);
        cli.ok(line("restore", folder.resolve("3"), "--path", "/clock", "--to", "/clock-then"));
        assertThat(content("/clock-then").get("")).startsWith("then");
    }

    @Test
    void existingZnodesChangeOnlyOnConfirmedRequest(@TempDir Path folder) throws Exception {
        createZnode(client, "/a", "ancestor");
        createZnode(client, "/a/b", "old");
        createZnode(client, "/a/b/c", "leaf");
        Path backup = folder.resolve("backup");
        cli.ok(line("backup", backup));
        var before = content("/a");
        ZKUtil.deleteRecursive(client, "/a");

        cli.ok(line("restore", backup, "--path", "/a/b/c"));
        assertThat(content("/a")).isEqualTo(before);
        client.setData("/a/b", Clients.bytes("new"), -1);
        assertThat(cli.ok(line("restore", backup, "--path", "/a/")).out()).contains("0 znodes created", "3 kept");
        cli.fails(ExitCode.NOT_CONFIRMED, line("restore", backup, "--path", "/a", "--overwrite"));
        assertThat(content("/a").get("/b")).startsWith("new");
        assertThat(cli.ok(line("restore", backup, "--path", "/a", "--overwrite", "--yes"))
                        .out())
                .contains("1 overwritten");
        assertThat(content("/a")).isEqualTo(before);
        assertThat(cli.fails(ExitCode.NOT_FOUND, line("restore", backup, "--path", "/missing")))
                .contains("has no znode /missing");
    }

    @Test
    void restoredQueueContinuesItsNumbering(@TempDir Path folder) throws Exception {
        createZnode(client, "/queue", "");
        for (int i = 0; i < 3; i++) {
            client.delete(createZnode(client, "/queue/item-", "", CreateMode.PERSISTENT_SEQUENTIAL), -1);
        }
        createZnode(client, "/queue/item-", "", CreateMode.PERSISTENT_SEQUENTIAL);
        cli.ok(line("backup", folder.resolve("backup")));
        ZKUtil.deleteRecursive(client, "/queue");

        assertThat(cli.ok(line("restore", folder.resolve("backup"), "--path", "/queue"))
                        .err())
                .contains("3 times below /queue")
                .doesNotContain("Warning");

        createZnode(client, "/queue/item-", "", CreateMode.PERSISTENT_SEQUENTIAL);
        assertThat(client.getChildren("/queue", false)).containsExactlyInAnyOrder("item-0000000003", "item-0000000004");
    }

    @Test
    void costOfALargeCounterIsAnnouncedBeforeTheFirstWrite(@TempDir Path folder) throws Exception {
        createZnode(client, "/busy", "");
        var steps = new ArrayList<Op>();
        for (int i = 0; i < 1000; i++) {
            steps.add(Op.create("/busy/x", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            steps.add(Op.delete("/busy/x", -1));
        }
        for (int i = 0; i < 10; i++) {
            client.multi(steps);
        }
        createZnode(client, "/busy/item-", "", CreateMode.PERSISTENT_SEQUENTIAL);
        Path backup = folder.resolve("backup");
        cli.ok(line("backup", backup));

        assertThat(cli.ok(line("restore", backup, "--path", "/busy")).err())
                .as("the counter is intact")
                .isEmpty();
        assertThat(cli.ok(line("restore", backup, "--path", "/busy", "--to", "/busy-copy"))
                        .err())
                .containsPattern("Warning: .* 10,000 times below /busy-copy.* 20,?000 events");
    }

    @Test
    void pointsOutsideTheHistoryAreRefused(@TempDir Path folder) throws IOException {
        assertThat(cli.fails(ExitCode.CONFLICT, line("backup", folder, "--at", "0x7000000000000000")))
                .contains("The last committed zxid is");
        assertThat(cli.fails(ExitCode.CONFLICT, line("backup", folder, "--at", "1999-01-01T00:00:00Z")))
                .contains("not bootstrapped yet");
        assertThat(cli.fails(ExitCode.USAGE, line("backup", folder, "--at", "2020-01-01 12:00")))
                .contains("with its zone");
        assertThat(cli.fails(ExitCode.USAGE, line("backup", folder, "--at", "2999-01-01T00:00:00Z")))
                .contains("not between 1970 and now");
        assertThat(Clients.files(folder)).isEmpty();
    }
}
