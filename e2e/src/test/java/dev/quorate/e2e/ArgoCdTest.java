package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The real Argo CD manages both charts from Git. One test uses its server-side apply, and one its default. */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class ArgoCdTest {
    private static final Path OPERATOR_CHART = Path.of("../charts/quorate-operator");
    private static final Path ENSEMBLE_CHART = Path.of("../charts/quorate-ensemble");
    private static final String SPEC = "{replicas: 1}";
    private static final String CHANGED_SPEC = "{replicas: 1, resources: {limits: {memory: 700Mi}}}";

    @AutoClose
    private final OneNode node;

    ArgoCdTest(@TempDir Path folder) throws Exception {
        node = new OneNode(folder);
    }

    @Test
    void installsBothChartsAndAppliesChangedSpecs() throws Exception {
        node.loadOwnImages();
        try (var argo = new ArgoCd(node)) {
            argo.commit("quorate", OPERATOR_CHART, operatorValues(SPEC));
            argo.createApplication("quorate", true);
            argo.awaitSettled("quorate");
            installEnsembleChart(argo, true);
            changeBothSpecs(argo);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    void upgradeFromTheLastReleaseRestartsNoMember() throws Exception {
        Path release = Release.last().folder();
        node.load(release.resolve("ensemble.tar"));
        node.load(release.resolve("operator.tar"));
        node.loadOwnImages();
        try (var argo = new ArgoCd(node)) {
            argo.commit("quorate", release.resolve("quorate-operator"), operatorValues(SPEC));
            argo.createApplication("quorate", false);
            awaitReady("zk");
            installEnsembleChart(argo, false);
            String before = memberContainers();

            argo.commit("quorate", OPERATOR_CHART, operatorValues(SPEC));
            argo.awaitSettled("quorate");
            assertThat(node.run("kubectl get pods -l app.kubernetes.io/component=operator -o jsonpath={..spec..image}"))
                    .isEqualTo(System.getProperty("quorate.test.operatorImage"));
            // This field affects no member. Healthy then proves that the new operator has reconciled.
            argo.commit("app", ENSEMBLE_CHART, "spec: {replicas: 1, readyTimeoutSeconds: 301}");
            argo.awaitSettled("app");
            assertThat(memberContainers()).contains("containerd://").isEqualTo(before);

            changeBothSpecs(argo);
        }
    }

    private static String operatorValues(String spec) {
        return """
                replicaCount: 1
                networkPolicy: {enabled: true}
                metrics: {dashboard: {enabled: true}}
                ensemble: {create: true, spec: %s}
                """.formatted(spec);
    }

    private static void installEnsembleChart(ArgoCd argo, boolean serverSideApply) throws Exception {
        argo.commit("app", ENSEMBLE_CHART, "spec: " + SPEC);
        argo.createApplication("app", serverSideApply);
        argo.awaitSettled("app");
        assertThat(argo.status("app").at("/resources/0/health/status").asText())
                .as("the result of the manual's health check")
                .isEqualTo("Healthy");
    }

    private void changeBothSpecs(ArgoCd argo) throws Exception {
        argo.commit("quorate", OPERATOR_CHART, operatorValues(CHANGED_SPEC));
        argo.awaitSettled("quorate");
        awaitReady("zk");
        argo.commit("app", ENSEMBLE_CHART, "spec: " + CHANGED_SPEC);
        argo.awaitSettled("app");
        assertThat(node.run("kubectl get pods zk-1 app-1 -o jsonpath='{..spec.containers[0].resources.limits.memory}'"))
                .isEqualTo("700Mi 700Mi");
    }

    /** Argo CD does not track the Ensemble that the hook applies. */
    private void awaitReady(String ensemble) {
        await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(3))
                .ignoreException(IOException.class)
                .untilAsserted(() -> node.run("kubectl wait --for=condition=Ready ensemble/" + ensemble));
    }

    private String memberContainers() throws Exception {
        return node.run("kubectl get pods zk-1 app-1 -o jsonpath={..containerID}");
    }
}
