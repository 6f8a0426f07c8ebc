package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Cli;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kubectl quorate ui} against a stand-in API server, for an Ensemble none of whose Pods runs. */
@Tag("integration")
class PluginConsoleTest {
    @AutoClose
    private final StubKubernetes kubernetes;

    PluginConsoleTest(@TempDir Path folder) throws IOException {
        kubernetes = new StubKubernetes(folder);
    }

    @Test
    void overviewShowsTheRolloutThatListsTheEnsemble() throws Exception {
        JsonNode status = overview().at("/kubernetes/rollout/status");

        assertThat(status.at("/namespace").asText()).isEqualTo("operator");
        assertThat(status.at("/ready/reason").asText()).isEqualTo("Soaking");
        assertThat(status.at("/own/name").asText()).isEqualTo("shop/zk");
        assertThat(status.get("waves")).isEqualTo(Job.JSON.readTree("""
                [{"name": "canary", "phases": {"Soaking": 1, "Updated": 1}, "approval": null},
                 {"name": "prod", "phases": {"Pending": 1}, "approval": "needed"}]"""));
    }

    @Test
    void userWhoMayNotListRolloutsStillSeesThePods() throws Exception {
        kubernetes.forbidRollouts();
        JsonNode overview = overview();

        assertThat(overview.at("/kubernetes/rollout/remark").asText()).contains("list on ensemblerollouts");
        assertThat(overview.at("/kubernetes/pods/0/state").asText()).isEqualTo("Pending");
        assertThat(overview.at("/failure/message").asText()).isEqualTo("No Pod of zk is running");
    }

    private JsonNode overview() throws IOException, InterruptedException {
        try (var console =
                new RunningConsole(new Cli().asPlugin().start("ui", "zk", "--kubeconfig=" + kubernetes.kubeconfig))) {
            return console.call("overview", Map.of("timeMs", 0));
        }
    }
}
