package dev.quorate.e2e.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.membership.Hosts;
import dev.quorate.testkit.NeedsLinux;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stages the problems of plain hosts, and finds them in firing alerts. It needs promtool. */
@NeedsLinux
@Tag("full")
class HostProblemsTest {
    @Test
    void alertsFireUntilTheNextStepIsDone(@TempDir Path folder) throws Exception {
        try (var hosts = new Hosts(folder)) {
            hosts.start(1, 2);
            hosts.create(1, "/lock");
            hosts.create(2, "/lock");
            hosts.list(1, 2);
            hosts.start(1, 2);
            var during = new Prometheus.Scrape();
            during.add(
                    await().atMost(StagedEnsemble.LIMIT)
                            .until(() -> hosts.get(1, "/metrics"), page -> page.contains("SeparateTrees")),
                    "");

            hosts.wipe(2);
            hosts.start(2);
            hosts.apply(1).assertExit(ExitCode.OK);
            var after = new Prometheus.Scrape();
            after.add(hosts.get(1, "/metrics"), "");
            Prometheus.assertFireAndEnd(
                    List.of("QuorateSeparateTrees", "QuorateServerLinesNotApplied"), during, after, folder);
        }
    }

    @Test
    void unlistedServerIsReportedUntilItsFileIsApplied(@TempDir Path folder) throws Exception {
        try (var hosts = new Hosts(folder)) {
            hosts.dropPeerKey();
            hosts.list(1, 2);
            hosts.start(1, 2);
            try (var client = hosts.connect(1)) {
                client.create("/closed", null, ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            hosts.list(1, 2, 3);
            hosts.launch(3);
            var during = new Prometheus.Scrape();
            during.add(
                    await().atMost(StagedEnsemble.LIMIT)
                            .ignoreExceptions()
                            .until(() -> hosts.get(3, "/metrics"), page -> page.contains("UnlistedServer")),
                    "");

            hosts.apply(1).assertExit(ExitCode.OK);
            var after = new Prometheus.Scrape();
            after.add(hosts.get(3, "/metrics"), "");
            Prometheus.assertFireAndEnd(List.of("QuorateUnlistedServer"), during, after, folder);
        }
    }

    @Test
    void unusableFileIsReportedUntilItIsCorrected(@TempDir Path folder) throws Exception {
        try (var hosts = new Hosts(folder)) {
            hosts.start(1);
            Path alternate = Files.createFile(folder.resolve("secret.alt"));
            var during = new Prometheus.Scrape();
            during.add(
                    await().atMost(StagedEnsemble.LIMIT)
                            .until(() -> hosts.get(1, "/metrics"), page -> page.contains("UnusableFile")),
                    "");
            assertThat(hosts.quorate(1, "status").output()).contains(alternate.toString(), "next start would fail");

            Files.delete(alternate);
            var after = new Prometheus.Scrape();
            after.add(
                    await().atMost(StagedEnsemble.LIMIT)
                            .until(() -> hosts.get(1, "/metrics"), page -> !page.contains("UnusableFile")),
                    "");
            Prometheus.assertFireAndEnd(List.of("QuorateUnusableFile"), during, after, folder);
        }
    }
}
