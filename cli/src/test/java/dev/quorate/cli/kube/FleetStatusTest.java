package dev.quorate.cli.kube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kubectl quorate status} without a name, against a stub API server. */
class FleetStatusTest {
    private static final String READY = "conditions: [" + condition("Ready", "True", "AllMembersServe") + "]";
    private static final String HIBERNATED =
            ensemble("asleep", "conditions: [" + condition("Ready", "False", "Hibernated") + "]");
    private static final String WARNED = ensemble("one-zone", READY + ", " + problem("MajorityInOneZone", "warning"));

    private final List<String> requests = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void worstEnsemblesComeFirst() throws IOException {
        String details =
                ", version: 0.9.0, tolerance: {members: 1}, backup: {lastSuccessTime: '%s'}, tls: {notAfter: '%s'}"
                        .formatted(
                                Instant.now().minus(Duration.ofHours(5)),
                                Instant.now().plus(Duration.ofHours(30 * 24 + 1)));
        Cli.Run run = status(
                        List.of(
                                ensemble("good", READY + details),
                                HIBERNATED,
                                WARNED,
                                ensemble("unreadable", "conditions: 7"),
                                ensemble("rolling", "conditions: [" + condition("Ready", "False", "Rolling") + "]"),
                                ensemble(
                                        "failed",
                                        "conditions: [" + condition("Degraded", "True", "BackupFailed") + "]"),
                                ensemble("orphan-1", READY + ", operatorLease: ops/gone"),
                                ensemble("orphan-2", READY + ", operatorLease: ops/gone"),
                                ensemble("down", problem("NoQuorum", "critical"))),
                        "-A")
                .exits(ExitCode.UNHEALTHY);

        assertThat(run.out().replaceAll(" +", " ")).isEqualTo("""
                NAMESPACE NAME HEALTH VERSION TOLERATES BACKUP CERTIFICATE PROBLEM
                shop down Critical - - - - NoQuorum
                shop orphan-1 Unknown - - - - NoOperator
                shop orphan-2 Unknown - - - - NoOperator
                shop failed Degraded - - - - BackupFailed
                shop rolling NotReady - - - - Rolling
                shop unreadable NotReady - - - - -
                shop one-zone Warning - - - - MajorityInOneZone
                shop asleep Hibernated - - - - Hibernated
                shop good Healthy 0.9.0 1 5h ago in 30d -
                """);
        assertThat(run.err()).contains("6 of 9 Ensembles");
        assertThat(requests)
                .containsExactly(
                        "/apis/quorate.dev/v1alpha1/ensembles",
                        "/apis/coordination.k8s.io/v1/namespaces/ops/leases/gone");
    }

    @Test
    void warningsAndHibernationDoNotFailANamespace() throws IOException {
        var json = status(List.of(HIBERNATED, WARNED), "-n", "shop", "-o", "json")
                .exits(ExitCode.OK)
                .json();

        assertThat(json.findValuesAsText("health")).containsExactly("Warning", "Hibernated");
        assertThat(json.at("/ensembles/0/problems/0/nextStep").asText()).isEqualTo("Act.");
        assertThat(requests).containsExactly("/apis/quorate.dev/v1alpha1/namespaces/shop/ensembles");
    }

    @Test
    void certificateThatNoPortUsesIsLeftOut() throws IOException {
        String tls = READY + ", tls: {notAfter: '2099-01-01T00:00:00Z', peers: Disabled, admin: Disabled, clients: %s}";
        var json = status(
                        List.of(ensemble("a", tls.formatted("Disabled")), ensemble("b", tls.formatted("Optional"))),
                        "-o",
                        "json")
                .exits(ExitCode.OK)
                .json();

        assertThat(json.at("/ensembles/0/certificateNotAfter").isTextual()).isFalse();
        assertThat(json.at("/ensembles/1/certificateNotAfter").asText()).startsWith("2099");
    }

    @Test
    void wrongNamespaceOrEmptyNameIsNoSuccess() throws IOException {
        assertThat(status(List.of(), "-n", "typo").exits(ExitCode.NOT_FOUND).err())
                .contains("typo has no Ensemble");
        status(List.of(WARNED), "").exits(ExitCode.USAGE);
        status(List.of(WARNED), "zk", "-A").exits(ExitCode.USAGE);
    }

    private Cli.Run status(List<String> ensembles, String... arguments) throws IOException {
        var yaml = new KubernetesSerialization();
        byte[] list = yaml.asJson(yaml.unmarshal("kind: EnsembleList\nitems: " + ensembles, Map.class))
                .getBytes(UTF_8);
        try (var server = new StubHttpServer()) {
            server.on("/", exchange -> {
                String path = exchange.getRequestURI().getPath();
                requests.add(path);
                StubHttpServer.respond(exchange, path.endsWith("/ensembles") ? 200 : 404, list);
            });
            Path kubeconfig = Files.writeString(folder.resolve("config"), """
                    current-context: test
                    contexts: [{name: test, context: {cluster: test}}]
                    clusters: [{name: test, cluster: {server: '%s'}}]
                    """.formatted(server.url()));
            Cli.Run run = new Cli()
                    .asPlugin()
                    .start(Stream.concat(Stream.of("status", "--kubeconfig=" + kubeconfig), Stream.of(arguments))
                            .toArray(String[]::new));
            run.exitCode();
            return run;
        }
    }

    private static String ensemble(String name, String status) {
        return "{metadata: {namespace: shop, name: %s, generation: 1}, status: {observedGeneration: 1, %s}}"
                .formatted(name, status);
    }

    private static String condition(String type, String status, String reason) {
        return "{type: %s, status: '%s', reason: %s, message: M, lastTransitionTime: T}"
                .formatted(type, status, reason);
    }

    private static String problem(String code, String severity) {
        return "problems: [{code: %s, severity: %s, message: M, nextStep: Act.}]".formatted(code, severity);
    }
}
