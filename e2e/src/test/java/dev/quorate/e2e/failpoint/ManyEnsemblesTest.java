package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.localcluster.apiserver.ApiServer;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.testkit.HttpEndpoint;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API calls that one Ensemble costs do not depend on the number of Ensembles. */
@Tag("full")
@Tag("timed")
class ManyEnsemblesTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration QUIET = Duration.ofMillis(1500);
    private static final int FEW = 20;
    private static final int MANY = Integer.getInteger("quorate.test.fleetSize", 200);

    /** Allows for lists and watches, which can restart at any time. */
    private static final int WATCHES = 20;

    /** No watch reports an Ensemble's four Secrets, so they and its policy are read again after this time. */
    private static final Duration KEPT = Duration.ofMinutes(5);

    private static final int KEPT_OBJECTS = 5;

    /** Far shorter than {@link #KEPT}. */
    private static final Duration POLICY_RETURNS = Duration.ofMinutes(2);

    /** Allows for the extra calls that a lagging cache causes. */
    private static final double TOLERANCE = 2;

    @Test
    void apiCallsPerEnsembleStayConstant(@TempDir Path folder) throws Exception {
        try (var api = ApiServer.start(folder.resolve("objects.json"));
                var client = ModelCluster.connect(api.url());
                var proxy = FaultInjectingProxy.open(api.url(), FaultInjectingProxy.Rules.counting());
                var connection = ModelCluster.connect(proxy.url());
                var kubelet = new ModelKubelet(client, "127.75.0", 1)) {
            client.resource(Serialization.unmarshal(Ensemble.definitionYaml(), CustomResourceDefinition.class))
                    .create();
            var settings = new Settings(
                    Set.of("default"),
                    Optional.empty(),
                    Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                    Duration.ofMillis(200),
                    Duration.ofSeconds(5));
            try (var operator = Operator.start(connection, settings, lost -> {})) {
                int idle = quietCalls(proxy);
                create(client, 0, FEW);
                int few = quietCalls(proxy);
                create(client, FEW, MANY);
                int many = quietCalls(proxy);
                double costOfFew = (few - idle) / (double) FEW;
                double costOfMore = (many - few) / (double) (MANY - FEW);
                System.out.printf(
                        "calls of an ensemble: %.1f among %d, %.1f among %d%n", costOfFew, FEW, costOfMore, MANY);
                assertThat(costOfMore).isLessThan(costOfFew * TOLERANCE);

                double roundsBefore = metric(operator, "quorate_operator_reconcile_seconds_count");
                touch(client);
                await().atMost(LIMIT)
                        .until(() ->
                                metric(operator, "quorate_operator_reconcile_seconds_count") - roundsBefore >= MANY);
                assertThat(quietCalls(proxy) - many)
                        .as("calls of %d reconciles that have nothing to do", MANY)
                        .isLessThan(WATCHES + KEPT_OBJECTS * olderThan(client, KEPT));

                var policy = client.resources(NetworkPolicy.class).withName("e" + (MANY - 1) + "-default-ingress");
                assertThat(policy.delete()).hasSize(1);
                await("the deleted default policy").atMost(POLICY_RETURNS).until(() -> policy.get() != null);
            }
        }
    }

    private static void create(KubernetesClient client, int from, int to) {
        for (int i = from; i < to; i++) {
            var ensemble = Clusters.ensemble("default", "e" + i, EnsembleSpec.of(1, "model", StorageSpec.defaults()));
            client.resource(ensemble).create();
        }
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> client.resources(Ensemble.class).inNamespace("default").list().getItems().stream()
                                .filter(ManyEnsemblesTest::isSettled)
                                .count()
                        == to);
    }

    /** Is zero unless the machine is busy. */
    private static int olderThan(KubernetesClient client, Duration age) {
        Instant limit = Instant.now().minus(age);
        return (int) client.resources(Ensemble.class).list().getItems().stream()
                .filter(ensemble -> Instant.parse(ensemble.getMetadata().getCreationTimestamp())
                        .isBefore(limit))
                .count();
    }

    private static boolean isSettled(Ensemble ensemble) {
        return ensemble.getStatus() != null && ModelCluster.isSettled(ensemble.getStatus());
    }

    /** Triggers a reconcile of every Ensemble. */
    private static void touch(KubernetesClient client) {
        client.resources(Ensemble.class)
                .inNamespace("default")
                .list()
                .getItems()
                .forEach(ensemble -> Clusters.edit(client.resource(ensemble), live -> {
                    live.getMetadata().getAnnotations().put("touched", "yes");
                    return live;
                }));
    }

    /** Waits until the calls stop, and returns their number. */
    private static int quietCalls(FaultInjectingProxy proxy) {
        var last = new int[] {-1};
        await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(QUIET).until(() -> {
            int now = proxy.counted();
            boolean quiet = now == last[0];
            last[0] = now;
            return quiet;
        });
        return last[0];
    }

    private double metric(Operator operator, String name) throws IOException, InterruptedException {
        return HttpEndpoint.onLoopback(operator.httpPort().orElseThrow(), LIMIT).metric(name);
    }
}
