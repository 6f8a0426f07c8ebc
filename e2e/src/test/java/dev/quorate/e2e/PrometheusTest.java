package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The real Prometheus scrapes a life cycle every 60 s, with the chart's PodMonitors, alerts and dashboard. */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class PrometheusTest {
    /** The operator has another namespace than the Ensemble, which its metrics must not get as their label. */
    private static final String HELM_ARGUMENTS =
            " quorate '%s' -n operator --set 'replicaCount=1,watch.namespaces={default}'"
                    .formatted(Path.of("../charts/quorate-operator").toAbsolutePath());

    private static final Path DASHBOARD = Path.of("../charts/quorate-operator/files/dashboard.json");
    private static final String AWAIT_READY = "kubectl wait --for=condition=Ready ensemble/zk --timeout=5m";

    @AutoClose
    private final OneNode node;

    PrometheusTest(@TempDir Path folder) throws Exception {
        node = new OneNode(folder);
    }

    @Test
    void panelsHaveDataAndOnlyALostQuorumFiresAlerts() throws Exception {
        node.loadOwnImages();
        String monitoring = node.run("helm template" + HELM_ARGUMENTS + " --show-only templates/monitoring.yaml"
                + " --set=metrics.{podMonitor,memberPodMonitor}.{enabled=true,interval=60s}"
                + " --set=metrics.prometheusRule.enabled=true 2>helm.log");
        try (var prometheus = new PrometheusServer(node, monitoring)) {
            install();
            eventually(() -> assertThat(prometheus.query("up == 1")).hasSize(2));
            change("{replicas: 3}");
            change("{config: {autopurge.snapRetainCount: \"4\"}}");
            try (var client = connect()) {
                eventually(() -> {
                    client.setData().forPath("/");
                    assertThat(prometheus.query("in_sync == 1")).hasSize(3);
                    assertDashboardHasData(prometheus);
                    assertThat(alerts(prometheus, "ALERTS"))
                            .as("pending or firing")
                            .isEmpty();
                });
            }
            assertThat(alerts(prometheus, "max_over_time(ALERTS{alertstate='firing'}[1d])"))
                    .isEmpty();

            node.run("kubectl cordon $(kubectl get nodes -o name) && kubectl delete pods zk-2 zk-3");
            eventually(() -> assertThat(alerts(prometheus, "ALERTS{alertstate='firing', namespace='default'}"))
                    .contains("QuorateUnavailable", "QuorateNoQuorum"));
            assertThat(prometheus.ruleHealth()).containsOnly("ok");

            node.run("kubectl uncordon $(kubectl get nodes -o name)");
            eventually(() -> assertThat(alerts(prometheus, "ALERTS{severity='critical'}"))
                    .isEmpty());
        }
    }

    private void install() throws Exception {
        node.run("helm install" + HELM_ARGUMENTS + " --create-namespace --wait");
        node.apply("", """
                apiVersion: quorate.dev/v1alpha1
                kind: EnsembleRollout
                metadata: {name: main, namespace: operator}
                spec: {image: "%s", waves: [{name: all}]}
                ---
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: zk}
                spec: {replicas: 1, rolloutName: main}
                """.formatted(System.getProperty("quorate.test.image")));
        node.run(AWAIT_READY);
    }

    private void change(String spec) throws Exception {
        node.run("kubectl patch ensemble zk --type=merge -p 'spec: " + spec + "'");
        node.run(AWAIT_READY);
    }

    private CuratorFramework connect() throws Exception {
        String port =
                node.run("kubectl expose service zk-client --name=test --labels=app=test --type=NodePort --port=2181"
                        + " -o jsonpath={..nodePort}");
        return CuratorClients.startPinned(node.address() + ":" + port);
    }

    private static void assertDashboardHasData(PrometheusServer prometheus) throws Exception {
        JsonNode dashboard = new ObjectMapper().readTree(DASHBOARD.toFile());
        assertThat(dashboard.findValuesAsText("expr"))
                // This series exists only after the API server has rejected a step. Its panel has a second query.
                .filteredOn(query -> !query.contains("quorate_operator_step_failures_total"))
                .map(query -> query.replace("$namespace", "default").replace("$ensemble", "zk"))
                .isNotEmpty()
                .allSatisfy(query -> assertThat(prometheus.query(query))
                        .anyMatch(series -> !series.at("/value/1").asText().equals("NaN")));
    }

    /** Leaves out the alerts about placement, which are true on one node. */
    private static List<String> alerts(PrometheusServer prometheus, String query) throws Exception {
        return prometheus.query(query).findValuesAsText("alertname").stream()
                .filter(name -> !name.startsWith("QuorateMajority"))
                .toList();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(6))
                .pollInterval(Duration.ofSeconds(5))
                .untilAsserted(assertion);
    }
}
