package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kubectl quorate ui} against a stand-in API server, for an Ensemble none of whose Pods runs. */
@Tag("integration")
class PluginConsoleTest {
    private static final String ROLLOUTS = "/apis/quorate.dev/v1alpha1/ensemblerollouts";

    /** The API server's responses by path, as YAML. It forbids all other paths. */
    private final Map<String, String> responses = new HashMap<>(
            Map.of(
                    "/apis/quorate.dev/v1alpha1/namespaces/shop/ensembles/zk",
                    """
            apiVersion: quorate.dev/v1alpha1
            kind: Ensemble
            metadata: {name: zk, namespace: shop, uid: own}
            spec: {rolloutName: main}
            """,
                    "/api/v1/namespaces/shop/pods",
                    "items: [{apiVersion: v1, kind: Pod, metadata: {name: zk-1}, spec: {containers: []}, status: {phase: Pending}}]"));

    @Test
    void overviewShowsTheRolloutThatListsTheEnsemble(@TempDir Path folder) throws Exception {
        responses.put(ROLLOUTS, """
                items:
                - apiVersion: quorate.dev/v1alpha1
                  kind: EnsembleRollout
                  metadata: {name: main, namespace: other}
                  spec: {image: "zk:9"}
                - apiVersion: quorate.dev/v1alpha1
                  kind: EnsembleRollout
                  metadata: {name: main, namespace: operator}
                  spec: {image: "zk:2", waves: [{name: canary}, {name: prod, requireApproval: true}]}
                  status:
                    conditions: [{type: Ready, status: "False", reason: Soaking, message: M, lastTransitionTime: T}]
                    ensembles:
                    - {name: test/a, uid: a, wave: canary, phase: Updated, image: "zk:2"}
                    - {name: test/b, uid: b, wave: canary, phase: Soaking, image: "zk:2"}
                    - {name: shop/zk, uid: own, wave: prod, phase: Pending, image: "zk:1"}
                """);
        JsonNode status = overview(folder).at("/kubernetes/rollout/status");

        assertThat(status.at("/namespace").asText()).isEqualTo("operator");
        assertThat(status.at("/ready/reason").asText()).isEqualTo("Soaking");
        assertThat(status.at("/own/name").asText()).isEqualTo("shop/zk");
        assertThat(status.get("waves")).isEqualTo(Job.JSON.readTree("""
                [{"name": "canary", "phases": {"Soaking": 1, "Updated": 1}, "approval": null},
                 {"name": "prod", "phases": {"Pending": 1}, "approval": "needed"}]"""));
    }

    @Test
    void userWhoMayNotListRolloutsStillSeesThePods(@TempDir Path folder) throws Exception {
        JsonNode overview = overview(folder);

        assertThat(overview.at("/kubernetes/rollout/remark").asText()).contains("list on ensemblerollouts");
        assertThat(overview.at("/kubernetes/pods/0/state").asText()).isEqualTo("Pending");
        assertThat(overview.at("/failure/message").asText()).isEqualTo("No Pod of zk is running");
    }

    private JsonNode overview(Path folder) throws IOException, InterruptedException {
        var api = new StubHttpServer();
        api.on("/", exchange -> {
            try (exchange) {
                String yaml = responses.get(exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(yaml == null ? 403 : 200, 0);
                if (yaml != null) {
                    Job.JSON.writeValue(
                            exchange.getResponseBody(), new KubernetesSerialization().unmarshal(yaml, Map.class));
                }
            }
        });
        Path kubeconfig = Files.writeString(folder.resolve("kubeconfig"), """
                current-context: test
                clusters: [{name: test, cluster: {server: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: shop}}]
                users: [{name: test, user: {}}]
                """.formatted(api.url()));
        try (api;
                var console =
                        new RunningConsole(new Cli().asPlugin().start("ui", "zk", "--kubeconfig=" + kubeconfig))) {
            return console.call("overview", Map.of("timeMs", 0));
        }
    }
}
