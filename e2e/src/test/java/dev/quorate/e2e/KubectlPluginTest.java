package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.Main;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** {@code kubectl quorate} works by an Ensemble's name alone. Only real Kubernetes has its port-forwards. */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class KubectlPluginTest {
    private static final Duration LIMIT = Duration.ofMinutes(4);

    private final Cluster cluster;

    private record Result(int exitCode, byte[] bytes, String err) {
        String out() {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    KubectlPluginTest(@TempDir Path folder) {
        cluster = Clusters.open(folder);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void operatesAnEnsembleByItsName(@TempDir Path folder) {
        cluster.startOperator();
        assertThat(run(new byte[0], "status", "zk").exitCode()).isEqualTo(ExitCode.NOT_FOUND.code());
        cluster.client().resource(Clusters.ensemble(cluster, "zk", 3)).create();
        assertThat(awaitHealthy()).contains("3 of 3 ready", "zk-1", "leader", "match", "Next step: None.");

        byte[] data = new byte[500_000];
        new Random(1).nextBytes(data);
        Result created = run(data, "create", "zk", "/app/blob", "-p", "-f", "-");
        assertThat(created.exitCode()).as(created.err()).isZero();
        ok("create", "zk", "/app/mode", "active");
        assertThat(ok("get", "zk", "/app/blob", "--raw").bytes()).isEqualTo(data);
        assertThat(ok("ls", "zk").out()).isEqualTo("app\nzookeeper\n");
        undoDelete(folder.resolve("before.qbk").toString());
        assertThat(ok("get", "zk", "/app/blob", "--raw").bytes()).isEqualTo(data);
        assertThat(ok("handover", "zk").out()).contains("took over");
        assertThat(run(new byte[0], "recover", "zk", "--lost", "9").exitCode()).isNotZero();

        ok("replace", "zk", "zk-2", "--yes");
        await().atMost(LIMIT).until(() -> podUids().keySet().equals(Set.of("zk-1", "zk-3", "zk-4")));
        awaitHealthy();

        Map<String, String> before = podUids();
        ok("restart", "zk", "--yes");
        awaitHealthy();
        assertThat(podUids().values()).hasSize(3).doesNotContainAnyElementsOf(before.values());
        assertThat(ok("get", "zk", "/app/mode").out()).isEqualTo("active");
    }

    private void undoDelete(String backup) {
        ok("delete", "zk", "/app", "-r", "--yes");
        String advice = ok("inspect", "zk", "--deletes", "--path", "/app").err().strip();
        assertThat(advice).contains("kubectl quorate backup -n " + cluster.namespace() + " zk before.qbk --at 0x");
        ok("backup", "zk", backup, "--at", advice.substring(advice.lastIndexOf("0x")));
        ok("restore", "zk", backup, "--path", "/app");
    }

    private Map<String, String> podUids() {
        return cluster
                .client()
                .pods()
                .inNamespace(cluster.namespace())
                .withLabel("quorate.dev/ensemble", "zk")
                .list()
                .getItems()
                .stream()
                .map(Pod::getMetadata)
                .collect(Collectors.toMap(pod -> pod.getName(), pod -> pod.getUid()));
    }

    private String awaitHealthy() {
        var screen = new AtomicReference<>("");
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> screen.set(ok("status", "zk").out()));
        return Objects.requireNonNull(screen.get());
    }

    private Result ok(String... args) {
        Result result = run(new byte[0], args);
        assertThat(result.exitCode())
                .as("%s%n%s%s", List.of(args), result.out(), result.err())
                .isZero();
        return result;
    }

    private Result run(byte[] input, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var pipes = new Terminal.Devices(Terminal.Device.PIPE, Terminal.Device.PIPE, Terminal.Device.PIPE);
        var terminal = new Terminal(new ByteArrayInputStream(input), out, err, pipes, Map.of("QUORATE_TIMEOUT", "30s"));
        String kubeconfig = "--kubeconfig=" + KubernetesNodes.running().kubeconfig();
        String[] all = Stream.concat(Stream.of(args), Stream.of(kubeconfig, "-n", cluster.namespace()))
                .toArray(String[]::new);
        int exitCode = Main.run(terminal, true, all);
        return new Result(exitCode, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }
}
