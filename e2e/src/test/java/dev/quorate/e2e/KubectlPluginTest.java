package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the commands of {@code kubectl quorate} against an Ensemble that is given only by its name. It needs real
 * Kubernetes, because the plugin uses port-forwards.
 */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class KubectlPluginTest {
    private static final Duration LIMIT = Duration.ofMinutes(4);

    @AutoClose
    private final Cluster cluster;

    private final KubectlQuorate plugin;

    KubectlPluginTest(@TempDir Path folder) {
        cluster = Clusters.open(folder);
        plugin = new KubectlQuorate(cluster);
    }

    @Test
    void operatesAnEnsembleByItsName(@TempDir Path folder) throws IOException {
        cluster.startOperator();
        assertThat(plugin.run("status", "zk").exitCode()).isEqualTo(ExitCode.NOT_FOUND.code());
        cluster.client().resource(Clusters.ensemble(cluster, "zk", 3)).create();
        assertThat(awaitSettled()).contains("3 of 3 ready", "zk-1", "leader", "match");

        byte[] data = new byte[500_000];
        new Random(1).nextBytes(data);
        KubectlQuorate.Result created = plugin.run(data, "create", "zk", "/app/blob", "-p", "-f", "-");
        assertThat(created.exitCode()).as(created.err()).isZero();
        plugin.ok("create", "zk", "/app/mode", "active");
        assertThat(plugin.ok("get", "zk", "/app/blob", "--raw").bytes()).isEqualTo(data);
        assertThat(plugin.ok("ls", "zk").out()).isEqualTo("app\nzookeeper\n");
        undoDelete(folder.resolve("before.qbk").toString());
        assertThat(plugin.ok("get", "zk", "/app/blob", "--raw").bytes()).isEqualTo(data);
        plugin.ok("report", "zk", folder.resolve("report.zip").toString());
        assertThat(PluginReportTest.read(folder.resolve("report.zip")))
                .containsKeys("status.txt", "members/1/threads.txt", "kubernetes/logs/zk-1.log");
        assertThat(plugin.ok("handover", "zk").out()).contains("took over");
        assertThat(plugin.run("recover", "zk", "--lost", "9").exitCode()).isNotZero();

        plugin.ok("replace", "zk", "zk-2", "--yes");
        await().atMost(LIMIT).until(() -> podUids().keySet().equals(Set.of("zk-1", "zk-3", "zk-4")));
        awaitSettled();

        Map<String, String> before = podUids();
        plugin.ok("restart", "zk", "--yes");
        awaitSettled();
        assertThat(podUids().values()).hasSize(3).doesNotContainAnyElementsOf(before.values());
        assertThat(plugin.ok("get", "zk", "/app/mode").out()).isEqualTo("active");
    }

    private void undoDelete(String backup) {
        plugin.ok("delete", "zk", "/app", "-r", "--yes");
        String advice =
                plugin.ok("inspect", "zk", "--deletes", "--path", "/app").err().strip();
        assertThat(advice).contains("kubectl quorate backup -n " + cluster.namespace() + " zk before.qbk --at 0x");
        plugin.ok("backup", "zk", backup, "--at", advice.substring(advice.lastIndexOf("0x")));
        plugin.ok("restore", "zk", backup, "--path", "/app");
    }

    private Map<String, String> podUids() {
        return cluster.pods("zk").stream()
                .map(Pod::getMetadata)
                .collect(Collectors.toMap(pod -> pod.getName(), pod -> pod.getUid()));
    }

    /** An ensemble is healthy before the operator has taken its last step. */
    private String awaitSettled() {
        var screen = new AtomicReference<>("");
        await().atMost(LIMIT).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
            screen.set(plugin.ok("status", "zk").out());
            assertThat(screen.get()).contains("Next step: None.");
        });
        return Objects.requireNonNull(screen.get());
    }
}
