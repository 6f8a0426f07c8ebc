package dev.quorate.e2e.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.migrate.HostMigration.Observer;
import dev.quorate.e2e.migrate.HostMigration.Run;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code quorate migrate} with members on ZooKeeper's hosts, where the tool itself moves the client ports. A
 * failed command, a crash and the final move share one pair of ensembles.
 */
@Tag("full")
class SameHostsMigrationTest {
    private static final int SESSION_TIMEOUT_MS = 40_000;
    private static final String STOP = "--stop-command=echo \"ACTION: stop ZooKeeper server $ZK_ID\"";
    private static final String START = "--start-command=echo \"ACTION: start ZooKeeper server $ZK_ID\"";

    @TempDir
    Path folder;

    @Test
    void portsFollowTheServersThroughAbortsAndTheCommit() throws Exception {
        var servers = EnsembleProcesses.prepare(HostMigration.zooKeeperOptions(folder, 3));
        try (var hosts = new HostMigration(folder, servers)) {
            hosts.onTheSameHosts();
            assertThat(hosts.migrate(Observer.NONE, "--dry-run").output())
                    .contains("The tool moves " + servers.member(1).clientAddress(), "myid to myid.retired");
            failAfterTheServerHasStopped(hosts);
            crashAndAbort(hosts);
            move(hosts);
        }
    }

    private static void failAfterTheServerHasStopped(HostMigration hosts) throws Exception {
        Path stopped = hosts.zooKeeper.member(1).folder().resolve("stopped");

        Run run = hosts.migrate(
                (line, tool) -> {
                    if (line.startsWith("Stopped:")) {
                        Files.createFile(stopped);
                    }
                },
                STOP + "; until test -e '" + stopped + "'; do sleep 0.1; done; exit 7",
                START);

        assertThat(run.output())
                .contains("Aborting: --stop-command exited with code 7")
                .doesNotContain("Step 3", "DNS caches", "Still down");
        assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED.code());
        hosts.zooKeeper.awaitServing(HostMigration.LIMIT);
    }

    private static void crashAndAbort(HostMigration hosts) throws Exception {
        hosts.migrate((line, tool) -> {
            if (line.startsWith("Step 4")) {
                tool.toHandle().destroyForcibly();
            }
        });

        Run abort = hosts.migrate(Observer.NONE, "--abort");

        assertThat(abort.exitCode()).as(abort.output()).isZero();
        assertThat(abort.output()).containsSubsequence("Moved member", "ACTION: start", "export --reopen");
        hosts.zooKeeper.awaitServing(HostMigration.LIMIT);
        for (MemberProcess server : hosts.zooKeeper.members()) {
            assertThat(server.fourLetterWord("srvr")).doesNotContain("quorate");
        }
    }

    private static void move(HostMigration hosts) throws Exception {
        try (ZooKeeper client = hosts.newClient(SESSION_TIMEOUT_MS, event -> {})) {
            await().atMost(HostMigration.LIMIT).until(() -> client.getState().isConnected());
            client.create("/own", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            long ttlMs = Duration.ofDays(1).toMillis();
            client.create("/ttl", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, ttlMs);

            Run run = hosts.migrate(Observer.NONE, STOP, START, "--retire-command=test $ZK_ID != 2");

            assertThat(run.output())
                    .containsSubsequence("Moved member", "leads to Quorate", "Step 4", "Migrated", "after a pause of")
                    .contains("--retire-command exited with code 1 for server 2")
                    .doesNotContain("DNS caches", "setting:", "To do: point", "The migration is complete");
            assertThat(run.exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
            for (MemberProcess server : hosts.zooKeeper.members()) {
                await().atMost(HostMigration.LIMIT)
                        .until(() -> server.fourLetterWord("srvr").contains("quorate"));
            }
            await().atMost(HostMigration.LIMIT)
                    .ignoreExceptions()
                    .until(() -> client.exists("/own", false).getEphemeralOwner() == client.getSessionId());
        }

        Run again = hosts.migrate(Observer.NONE);

        again.assertSucceeded();
        assertThat(again.output()).doesNotContain("To do");
    }
}
