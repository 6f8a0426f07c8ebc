package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.testkit.Durations;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests an operator with the default times of its Lease and its calls on an API server that is slow. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class SlowApiServerTest {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Settings WITH_LEASE = new Settings(
            ModelCluster.SETTINGS.namespaces(),
            Optional.of(new Settings.Lease("default", "operator", "only")),
            Optional.empty(),
            ModelCluster.SETTINGS.busyPoll(),
            ModelCluster.SETTINGS.settledPoll());

    /** Three minutes of calls for the Lease, which cover every check of the caches. */
    private static final int LEASE_CALLS = 90;

    /** More than the operator reconciles at once. */
    private static final int HELD_ENSEMBLES = 20;

    private final CompletableFuture<Throwable> restart = new CompletableFuture<>();

    private static KubernetesClient connect(FaultInjectingProxy proxy) {
        return ModelCluster.connect(proxy.url(), Duration.ofSeconds(10));
    }

    private static boolean createsPod(HttpExchange call) {
        return call.getRequestMethod().equals("POST")
                && call.getRequestURI().getPath().endsWith("/pods");
    }

    @Test
    void operatorKeepsItsLeaseAndItsCachesWhenEachCallTakesASecond(@TempDir Path folder) throws IOException {
        try (var cluster = ModelCluster.start(folder, "127.69.1");
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
                var connection = connect(proxy);
                var operator = Operator.start(connection, WITH_LEASE, restart::complete)) {
            await().atMost(LIMIT).until(cluster::isSettled);
            List<String> calls = new CopyOnWriteArrayList<>();
            proxy.delayCalls(call -> {
                calls.add(call.getRequestURI().toString());
                return Duration.ofSeconds(1);
            });

            cluster.change(ensemble ->
                    ensemble.setSpec(ModelCluster.ensemble(3, "model:1").getSpec()));

            await().atMost(LIMIT)
                    .failFast(restart::isDone)
                    .until(() -> cluster.isSettled()
                            && calls.stream()
                                            .filter(call -> call.contains("/leases"))
                                            .count()
                                    >= LEASE_CALLS);
            assertThat(calls).as("lists of a whole cache").noneMatch(call -> call.contains("limit=200"));
            assertThat(cluster.members().quorumLosses()).isEmpty();
        }
    }

    /** The API server admits each Pod after the timeout of a webhook whose failure policy is Ignore. */
    @Test
    void podsAreRecreatedAndRestartedWhileAWebhookHangs(@TempDir Path folder) throws IOException {
        try (var cluster = ModelCluster.start(folder, "127.69.2");
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
                var connection = connect(proxy);
                var operator = Operator.start(connection, WITH_LEASE, restart::complete)) {
            await().atMost(LIMIT).until(cluster::isSettled);
            proxy.delayCalls(call -> createsPod(call) ? Duration.ofSeconds(12) : Duration.ZERO);

            cluster.change(ensemble ->
                    ensemble.setSpec(ModelCluster.ensemble(3, "model:1").getSpec()));

            await().atMost(LIMIT).failFast(restart::isDone).until(() -> {
                var status = cluster.client()
                        .resources(Ensemble.class)
                        .withName("zk")
                        .require()
                        .getStatus();
                assertThat(status.conditions())
                        .noneMatch(condition -> condition.reason().equals("StepFailed"));
                return cluster.isSettled();
            });
        }
    }

    @Test
    void hangingWebhookHoldsUpNoOtherEnsemble(@TempDir Path folder) throws IOException {
        try (var cluster = ModelCluster.start(folder, "127.69.3");
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
                var connection = connect(proxy);
                var operator = Operator.start(connection, WITH_LEASE, restart::complete)) {
            await().atMost(LIMIT).until(cluster::isSettled);
            var hanging = new CopyOnWriteArrayList<Long>();
            proxy.delayCalls(call -> createsPod(call) && hanging.add(System.nanoTime()) ? LIMIT : Duration.ZERO);

            for (int i = 0; i < HELD_ENSEMBLES; i++) {
                var spec = EnsembleSpec.of(3, "model:0", StorageSpec.defaults());
                cluster.client()
                        .resource(Clusters.ensemble("default", "held" + i, spec))
                        .create();
            }

            await("more hanging creations at once than there are threads")
                    .atMost(LIMIT)
                    .failFast(restart::isDone)
                    .until(() -> hanging.stream()
                                    .filter(sentNs -> System.nanoTime() - sentNs
                                            < Duration.ofSeconds(30).toNanos())
                                    .count()
                            >= HELD_ENSEMBLES);
            var service = cluster.client().services().withName("zk-client");
            service.delete();
            Duration took = Durations.time(() -> await().atMost(LIMIT).until(() -> service.get() != null));
            Durations.compare(
                    "repair beside hanging creations",
                    List.of(took),
                    new Durations.Limit(Duration.ofSeconds(5), 0, Duration.ZERO));
        }
    }
}
