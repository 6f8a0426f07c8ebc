package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.e2e.Conditions;
import dev.quorate.operator.Operator;
import dev.quorate.operator.client.PingingHttpClientFactory;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Relay;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a Pod is recreated although the connection of the Pod watch has died silently. That is a WebSocket with
 * Kubernetes' API server, and an HTTP stream with the imitation.
 */
@Tag("cluster")
@Tag("full")
class SilentWatchTest {
    /** Shorter than the five minutes after which the library reopens a watch by itself. */
    private static final Duration LIMIT = Duration.ofMinutes(4);

    /** An event of this size passes the relay in at least four chunks. */
    private static final int MARKER_BYTES = 200 << 10;

    /** Together they are far more chunks than an idle operator exchanges on any other connection. */
    private static final int MARKERS = 20;

    @Test
    void lostPodIsRecreated(@TempDir Path folder) throws Exception {
        var chunksByPort = new ConcurrentHashMap<Integer, Integer>();
        var silentPort = new AtomicInteger();
        IntPredicate blocked = port -> {
            chunksByPort.merge(port, 1, Integer::sum);
            return port == silentPort.get();
        };
        var restart = new CompletableFuture<Throwable>();
        try (var api = BareApiServer.start(folder, List.of(Ensemble.definitionYaml()));
                var kubelet = new ModelKubelet(api.client(), "127.69.0");
                var relay = Relay.delaying(api.client().getMasterUrl().getPort(), Duration.ZERO, blocked);
                var connection = new KubernetesClientBuilder()
                        .withConfig(throughRelay(api.kubeconfig()))
                        .withHttpClientFactory(new PingingHttpClientFactory())
                        .build();
                var operator = Operator.start(connection, ModelCluster.SETTINGS, restart::complete)) {
            var ensemble = api.client().resource(ModelCluster.ensemble(3, "model:0"));
            ensemble.create();
            await().atMost(LIMIT)
                    .until(() -> Conditions.isReady(ensemble.require().getStatus()));
            var pod = api.client().pods().withName("zk-3");
            await("an idle operator")
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(4))
                    .until(() -> {
                        boolean idle = chunksByPort.values().stream().allMatch(chunks -> chunks <= 2);
                        chunksByPort.clear();
                        return idle && ModelCluster.isSettled(ensemble.require().getStatus());
                    });
            for (int i = 0; i < MARKERS; i++) {
                pod.patch(PatchContext.of(PatchType.JSON_MERGE), """
                        {"metadata": {"annotations": {"example.com/marker": "%s"}}}""".formatted(
                                Integer.toString(i % 2).repeat(MARKER_BYTES)));
            }
            await().atMost(LIMIT).until(() -> chunksByPort.values().stream().anyMatch(chunks -> chunks >= 3 * MARKERS));
            silentPort.set(Collections.max(chunksByPort.entrySet(), Map.Entry.comparingByValue())
                    .getKey());

            String lost = pod.require().getMetadata().getUid();
            pod.withGracePeriod(0).delete();
            Duration took = Durations.time(() -> await().atMost(LIMIT).until(() -> {
                Pod current = pod.get();
                return current != null && !current.getMetadata().getUid().equals(lost);
            }));

            Durations.compare(
                    "repair behind a silent watch",
                    List.of(took),
                    new Durations.Limit(Duration.ofSeconds(45), 0, Duration.ZERO));
            await().atMost(LIMIT)
                    .until(() -> Conditions.isReady(ensemble.require().getStatus()));
            // A read can contradict the cache before the silence is noticed. The repair must not need that restart.
            assertThat(Optional.ofNullable(restart.getNow(null)).stream())
                    .allSatisfy(cause -> assertThat(cause).hasMessageContaining("The cache of Pods"));
        }
    }

    /** The API server's certificate does not name the relay's address. */
    private static Config throughRelay(Path kubeconfig) throws IOException {
        Config config = Config.fromKubeconfig(Files.readString(kubeconfig));
        URI direct = URI.create(config.getMasterUrl());
        config.setMasterUrl(direct.getScheme() + "://" + Relay.HOST + ":" + direct.getPort() + "/");
        config.setTrustCerts(true);
        config.setNamespace("default");
        return config;
    }
}
