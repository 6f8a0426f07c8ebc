package dev.quorate.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kubectl quorate report} against a stand-in API server, whose objects and logs hold planted secrets. */
@Tag("integration")
class PluginReportTest {
    private static final String SHOP = "/api/v1/namespaces/shop/";

    /** The responses by path. The server forbids all other paths. */
    private static final Map<String, String> OBJECTS = Map.of(
            "/apis/quorate.dev/v1alpha1/namespaces/shop/ensembles/zk",
            """
            metadata:
              name: zk
              annotations: {kubectl.kubernetes.io/last-applied-configuration: PLANTED, name: PLANTED}
            spec:
              replicas: 3
              image: zk:1
              commonAnnotations: {image: PLANTED}
              config: {snapCount: "5000", ssl.keyStore.password: PLANTED-in-config, ssl.trustStore.password: "907856"}
              jvm: {options: [-Xmx1g, -Dvault.role=PLANTED, "-javaagent:a.jar=PLANTED", PLANTED-no-option]}
              backup: {destination: {s3: {endpoint: "https://user:PLANTED@s3.example"}}}
              laterField: PLANTED
              podTemplate:
                env: [{name: VAULT, value: PLANTED-variable}]
                sidecars: [{name: agent, args: [PLANTED], command: [PLANTED]}]
            status:
              operatorLease: ops/quorate
              conditions: [{reason: InvalidSpec, message: "'PLANTED-no-option' is not a JVM option; PLANTED-in-config"}]
            """,
            SHOP + "pods",
            """
            items:
            - metadata: {name: zk-1, namespace: shop}
              spec: {containers: [{name: member, env: [{name: JAVA_TOOL_OPTIONS, value: PLANTED}]}]}
              status:
                phase: Pending
                containerStatuses:
                - name: member
                  restartCount: 2
                  lastState: {terminated: {message: "Picked up JAVA_TOOL_OPTIONS: -Xx PLANTED\\nout of memory"}}
                  state: {terminated: {message: "PLANTED%s\\nafter a cut line"}}
            """.formatted("x".repeat(2048)),
            SHOP + "events",
            """
            items:
            - {involvedObject: {kind: Pod, name: zk-7}, reason: Evicted, message: "see https://a:PLANTED@host/x"}
            - {involvedObject: {kind: Pod, name: other-zk-1}, reason: Foreign}
            """,
            "/api/v1/namespaces/ops/pods",
            "items: [{metadata: {name: op, namespace: ops}}]");

    private static final String LOG = """
            2026-01-01T12:00:00.000Z INFO  StepRunner - bank/zk: Restarting zk-1
            2026-01-01T12:00:01.000Z WARN  StepRunner - shop/zk: A step has failed
            Picked up JAVA_TOOL_OPTIONS: -Xmx1g '-Dx=two PLANTED'
            Cannot resolve PLANTED-variable
            Another Ensemble has -Dkey=PLANTED and digest:user:PLANTED=
            Login username="kafka" password="PLANTED too";
            -----BEGIN PRIVATE KEY-----
            PLANTED
            -----END PRIVATE KEY-----
            The last line
            """;

    @Test
    void reportHasTheObjectsEventsAndLogsWithoutTheirSecrets(@TempDir Path folder) throws IOException {
        var api = new StubHttpServer();
        api.on("/", PluginReportTest::respond);
        String kubeconfig = "--kubeconfig=" + Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                clusters: [{name: test, cluster: {server: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: shop}}]
                users: [{name: test, user: {token: PLANTED}}]
                """.formatted(api.url()));
        Path archive = folder.resolve("report.zip");
        try (api) {
            Cli plugin = new Cli().asPlugin().env("QUORATE_TIMEOUT", "60s");
            plugin.fails(ExitCode.DENIED, "report", "forbidden", archive.toString(), kubeconfig);
            assertThat(archive).doesNotExist();
            assertThat(plugin.ok("report", "zk", archive.toString(), kubeconfig).err())
                    .doesNotContain(Reports.PLANTED);
        }

        Map<String, String> files = Reports.read(archive);
        assertThat(files.get("kubernetes/ensemble.json"))
                .contains("zk:1", "\"5000\"", "-Xmx1g", "-Dvault.role=(omitted)", "VAULT", "is not a JVM option")
                .doesNotContain("907856");
        assertThat(files.get("kubernetes/pods.json")).contains("out of memory", "after a cut line");
        assertThat(files.get("kubernetes/events.txt"))
                .contains("Pod/zk-7 Evicted")
                .doesNotContain("Foreign");
        assertThat(List.of("logs/zk-1.log", "logs/zk-1.previous.log", "operator-logs/ops_op.log"))
                .allSatisfy(name -> assertThat(files.get("kubernetes/" + name)).contains("The last line"));
        assertThat(files.get("kubernetes/operator-logs/ops_op.log")).doesNotContain("bank");
        assertThat(files.get("README.txt")).contains("the PVCs: Kubernetes responded", "the members' statuses");
    }

    private static void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String yaml = OBJECTS.get(path);
            exchange.sendResponseHeaders(yaml != null || path.endsWith("/log") ? 200 : 403, 0);
            if (yaml != null) {
                Redactor.JSON.writeValue(
                        exchange.getResponseBody(), new KubernetesSerialization().unmarshal(yaml, Map.class));
            } else if (path.endsWith("/log")) {
                exchange.getResponseBody().write(LOG.getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
