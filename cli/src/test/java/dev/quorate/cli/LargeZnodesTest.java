package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tool on znodes above the 2 MB that ZooKeeper's library accepts by default, and on long child lists. */
@Tag("integration")
class LargeZnodesTest {
    @Test
    void childListAboveTheLimitIsExplained(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1, "quorate.replyBytesLimit=65536")) {
            Cli cli = ensemble.cli();
            cli.ok("create", "/leak");
            cli.ok("create", "/leak/" + "a".repeat(32_768 - 4));
            cli.ok("create", "/leak/" + "b".repeat(32_768 - 4));
            assertThat(cli.ok("ls", "/leak").out()).hasLineCount(2);
            cli.ok("create", "/leak/c");

            for (String line : List.of(
                    "ls /leak",
                    "ls -l /leak",
                    "tree /",
                    "du /",
                    "delete /leak --recursive --yes",
                    "acl /leak --recursive --yes --set world:anyone:r")) {
                assertThat(cli.fails(ExitCode.FAILED, line.split(" ")))
                        .as(line)
                        .contains("names below /leak exceed", "quorate.replyBytesLimit", "zoo.cfg", "spec.config");
            }
            assertThat(cli.ok("stat", "/leak").out()).containsPattern("(?i)children\\W+3");
        }
    }

    @Test
    void getPrintsALargeZnode(@TempDir Path folder) throws Exception {
        String data = "x".repeat(3_000_000);
        try (var ensemble = new InProcessEnsemble(folder, 1, "jute.maxbuffer=4000000")) {
            String server = "--server=" + ensemble.clientAddress(1);
            new Cli().input(data.getBytes(StandardCharsets.UTF_8)).ok("create", "/large", "-f", "-", server);

            assertThat(CliProcess.run(ExitCode.OK, List.of(), "get", "/large", server, "--timeout=60s")
                            .strip())
                    .hasSameSizeAs(data);
        }
    }

    @Test
    void longNamesAreNotMultipliedByTheNumberOfZnodes(@TempDir Path folder) throws Exception {
        String parent = "/app/" + "p".repeat(60_000);
        try (var ensemble = new InProcessEnsemble(folder, 1);
                var client = new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {})) {
            Cli cli = ensemble.cli();
            cli.ok("create", "--parents", parent);
            for (int i = 0; i < 1500; i++) {
                client.create(parent + "/" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                client.create("/app/" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            assertThat(cli.ok("ls", "-l", "/app").out().length()).isLessThan(300_000);

            // The paths alone have 90 MB.
            for (String line : List.of("tree /app", "du /app --depth 2", "delete /app --recursive --yes")) {
                String[] words = (line + " --timeout=60s --server=" + ensemble.clientAddress(1)).split(" ", 0);
                CliProcess.run(ExitCode.OK, List.of("-Xmx80m"), words);
            }
        }
    }

    @Test
    void fullHeapIsExplainedWithoutAStackTrace(@TempDir Path folder) throws Exception {
        Path data = Files.write(folder.resolve("data"), new byte[40 << 20]);
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            String server = "--server=" + ensemble.clientAddress(1);
            assertThat(CliProcess.run(
                            ExitCode.FAILED, List.of("-Xmx32m"), "create", "/a", "-f", data.toString(), server))
                    .contains("needs more than its heap", "QUORATE_CLI_JVM_FLAGS")
                    .hasLineCount(1);
        }
    }
}
