package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleRolloutSpec;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.e2e.Conditions;
import dev.quorate.e2e.Rollout;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures one operator with 300 Ensembles of three simulated members in one rollout. On the imitation of Kubernetes it has
 * 50, and {@code -Dquorate.test.fleetSize=N} sets another number.
 */
@Tag("cluster")
@Tag("timed")
@Tag("full")
class LargeFleetTest {
    private static final int MANY = Integer.getInteger("quorate.test.fleetSize", BareApiServer.IS_REAL ? 300 : 50);
    private static final int FEW = MANY / 10;
    private static final Duration LIMIT = Duration.ofMinutes(20);

    /** Covers two periodic reconciliations of every Ensemble. */
    private static final Duration IDLE = Duration.ofSeconds(65);

    private static final Duration REACTION = Duration.ofSeconds(2);
    private static final int LOST_PODS = 5;
    private static final int PAGE_SIZE = 200;

    /** @param cpuToSettle the operator's CPU time so far */
    private record Cost(
            int ensembles, Duration cpuToSettle, Duration cpuWhileIdle, int readsWhileIdle, long liveHeapBytes) {}

    @Test
    void oneOperatorRunsALargeFleet(@TempDir Path folder) throws Exception {
        try (var api = BareApiServer.start(
                        folder,
                        List.of(
                                Ensemble.definitionYaml(),
                                EnsembleRollout.definitionYaml(),
                                EnsembleTenant.definitionYaml()));
                var members = new ModelKubelet(api.client(), "127.76.0");
                var operator = new MeasuredOperator(api.kubeconfig(), folder.resolve("operator.log"))) {
            var rollout = new Rollout(api.client(), "default");
            rollout.create(EnsembleRolloutSpec.of("model:1"));

            Cost few = grow(rollout, operator, 0, FEW);
            Cost many = grow(rollout, operator, FEW, MANY);
            compareReactions(api.client(), members);
            long peakBytes = operator.peakResidentBytes();

            System.out.printf("%s%n%s%npeak resident memory: %d MiB%n", few, many, peakBytes >> 20);
            assertThat(peakBytes).isLessThan(MeasuredOperator.MEMORY_LIMIT_BYTES);
            assertThat(many.liveHeapBytes()).isLessThan(few.liveHeapBytes() * MANY / FEW);
            double growth = (double) MANY / FEW;
            Durations.compare(
                    "CPU time to settle",
                    List.of(many.cpuToSettle()),
                    new Limit(Duration.ZERO, growth, few.cpuToSettle()));
            Durations.compare(
                    "CPU time while idle",
                    List.of(many.cpuWhileIdle()),
                    new Limit(Duration.ZERO, growth, few.cpuWhileIdle()));
        }
    }

    /** Adds Ensembles, waits until all have settled, and checks that the idle operator writes nothing. */
    private static Cost grow(Rollout rollout, MeasuredOperator operator, int from, int to)
            throws IOException, InterruptedException {
        KubernetesClient client = rollout.client();
        IntStream.range(from, to)
                .forEach(i ->
                        client.resource(ModelCluster.inRollout("e" + i, "any")).create());
        await().atMost(LIMIT).pollInterval(Duration.ofSeconds(5)).until(() -> {
            operator.checkAlive();
            return client.resources(Ensemble.class).list().getItems().stream().allMatch(LargeFleetTest::isSettled);
        });
        rollout.awaitComplete(to);
        var counted = new AtomicInteger(-1);
        await().atMost(LIMIT).pollInterval(Duration.ofSeconds(10)).until(() -> {
            int now = operator.writes().size();
            return counted.getAndSet(now) == now;
        });
        Duration cpuToSettle = operator.cpuTime();
        int readsToSettle = operator.reads().size();

        Thread.sleep(IDLE); // The period of the measurement.

        assertThat(counted).hasPositiveValue();
        assertThat(operator.writes().stream().skip(counted.get()))
                .as("writes while idle")
                .isEmpty();
        List<String> reads = operator.reads().stream().skip(readsToSettle).toList();
        // NetworkPolicies have no watch, so their metadata is listed three times a minute.
        assertThat(reads)
                .as("pages of whole lists while idle")
                .filteredOn(read -> read.contains("limit=" + PAGE_SIZE))
                .allMatch(read -> read.contains("/networkpolicies?"))
                .hasSizeLessThanOrEqualTo(4 * Math.ceilDiv(to, PAGE_SIZE));
        return new Cost(to, cpuToSettle, operator.cpuTime().minus(cpuToSettle), reads.size(), operator.liveHeapBytes());
    }

    /** Loses Pods before and after one, two or all three members hang in a tenth of the ensembles. */
    private static void compareReactions(KubernetesClient client, ModelKubelet members) {
        Limit limit = Limit.of(REACTION, 1, timesToRecreate(client, MANY - LOST_PODS, LOST_PODS));
        IntStream.range(0, FEW).forEach(i -> members.hang("e" + i, 1 + i % ModelKubelet.MEMBERS));
        // Only the first loss falls into this time.
        Durations.compare(
                "reaction while the hanging members count as serving", timesToRecreate(client, FEW, 1), limit);
        await().atMost(LIMIT)
                .until(() -> IntStream.range(0, FEW)
                        .noneMatch(i -> isSettled(client.resources(Ensemble.class)
                                .withName("e" + i)
                                .require())));
        Durations.compare("reaction to a lost Pod", timesToRecreate(client, FEW + 1, LOST_PODS), limit);
    }

    private static List<Duration> timesToRecreate(KubernetesClient client, int firstEnsemble, int count) {
        return IntStream.range(firstEnsemble, firstEnsemble + count)
                .mapToObj(i -> timeToRecreate(client, "e" + i + "-3"))
                .toList();
    }

    private static Duration timeToRecreate(KubernetesClient client, String name) {
        var pod = client.pods().withName(name);
        String lost = pod.require().getMetadata().getUid();
        long startNs = System.nanoTime();
        pod.withGracePeriod(0).delete();
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(20)).until(() -> {
            Pod current = pod.get();
            return current != null && !current.getMetadata().getUid().equals(lost);
        });
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    private static boolean isSettled(Ensemble ensemble) {
        return Conditions.isReady(ensemble.getStatus()) && ensemble.getStatus().readyMembers() == ModelKubelet.MEMBERS;
    }
}
