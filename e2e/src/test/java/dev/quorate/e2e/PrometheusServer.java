package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.quorate.testkit.HttpEndpoint;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real Prometheus. It takes the Prometheus Operator's place in turning PodMonitors and a PrometheusRule into files. */
final class PrometheusServer implements AutoCloseable {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final ObjectMapper JSON = new ObjectMapper();

    private final NodeCompanion process;
    private final HttpEndpoint api;

    PrometheusServer(OneNode node, String manifests) throws Exception {
        writeConfiguration(
                node.folder(), manifests, Map.of("role", "pod", "kubeconfig_file", NodeCompanion.KUBECONFIG));
        process = new NodeCompanion(node, "prometheus", "exec prometheus");
        api = new HttpEndpoint("http://" + node.address() + ":9090", Duration.ofMinutes(1));
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> api.send("GET", "/-/ready", "").statusCode() == 200);
    }

    /** Writes {@code prometheus.yml} and {@code rules.yml}. {@code discovery} is an entry of kubernetes_sd_configs. */
    static void writeConfiguration(Path folder, String manifests, Map<String, String> discovery) throws IOException {
        var jobs = new ArrayList<Map<String, ?>>();
        for (JsonNode object :
                YAML.readerFor(JsonNode.class).<JsonNode>readValues(manifests).readAll()) {
            switch (object.path("kind").asText()) {
                case "PodMonitor" -> jobs.add(job(object, discovery));
                case "PrometheusRule" ->
                    YAML.writeValue(folder.resolve("rules.yml").toFile(), object.path("spec"));
                default -> throw new IllegalArgumentException("Not for Prometheus: " + object);
            }
        }
        YAML.writeValue(
                folder.resolve("prometheus.yml").toFile(),
                Map.of(
                        "global",
                        Map.of("evaluation_interval", "10s"),
                        "rule_files",
                        List.of("rules.yml"),
                        "scrape_configs",
                        jobs));
    }

    private static Map<String, ?> job(JsonNode monitor, Map<String, String> discovery) {
        JsonNode endpoint = monitor.at("/spec/podMetricsEndpoints/0");
        var relabelings = new ArrayList<>(List.of(
                keep("pod_container_port_name", endpoint.path("port")),
                copy("namespace", "namespace"),
                copy("pod_name", "pod")));
        for (var label : monitor.at("/spec/selector/matchLabels").properties()) {
            relabelings.add(keep("pod_label_" + label.getKey(), label.getValue()));
        }
        for (JsonNode label : monitor.at("/spec/podTargetLabels")) {
            relabelings.add(copy("pod_label_" + label.asText(), label.asText()));
        }
        return Map.of(
                "job_name", monitor.at("/metadata/name"),
                "scrape_interval", endpoint.path("interval"),
                "metrics_path", endpoint.path("path"),
                "honor_labels", endpoint.path("honorLabels").asBoolean(),
                "kubernetes_sd_configs", List.of(discovery),
                "relabel_configs", relabelings);
    }

    private static Map<String, Object> keep(String source, JsonNode value) {
        return Map.of("action", "keep", "source_labels", discovered(source), "regex", value);
    }

    private static Map<String, Object> copy(String source, String target) {
        return Map.of("source_labels", discovered(source), "target_label", labelName(target));
    }

    private static List<String> discovered(String label) {
        return List.of("__meta_kubernetes_" + labelName(label));
    }

    private static String labelName(String text) {
        return text.replaceAll("\\W", "_");
    }

    /** Returns the series of an instant query. */
    JsonNode query(String expression) throws IOException, InterruptedException {
        return get("query?query=" + URLEncoder.encode(expression, UTF_8)).path("result");
    }

    /** Returns the outcome of each rule's last evaluation. */
    List<String> ruleHealth() throws IOException, InterruptedException {
        return get("rules").findValuesAsText("health");
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        var response = api.send("GET", "/api/v1/" + path, "");
        assertThat(response.statusCode()).as("%s", response.body()).isEqualTo(200);
        return JSON.readTree(response.body()).path("data");
    }

    @Override
    public void close() {
        process.close();
    }
}
