package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what the operator does while it lacks recent member statuses: between the rare polls of a settled ensemble, and
 * before its first poll.
 */
class SettledPollingTest {
    private static final Settings RARE_POLLS = new Settings(
            Set.of("default"), Optional.empty(), Optional.empty(), Duration.ofMillis(200), Duration.ofSeconds(14));
    private static final Duration NO_LONGER_RECENT = Duration.ofMillis(3500);
    private static final Duration BEFORE_THE_RESYNC = Duration.ofSeconds(25);

    @Test
    void stepThatBecomesDueBetweenTwoPollsIsTaken(@TempDir Path folder) throws Exception {
        try (var cluster = ModelCluster.start(folder, "127.77.3");
                var connection = ModelCluster.connect(cluster.url());
                var unused = Operator.start(connection, RARE_POLLS, lost -> {})) {
            await().atMost(ModelCluster.SETTLED_WITHIN)
                    .until(() -> cluster.isSettled()
                            && cluster.kubelet().longestUnpolled().compareTo(NO_LONGER_RECENT) > 0);
            assertThat(cluster.members().level()).isOne();

            cluster.client()
                    .resources(Ensemble.class)
                    .withName("zk")
                    .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"levelSettleSeconds\": 0}}");

            await().atMost(BEFORE_THE_RESYNC)
                    .untilAsserted(() -> assertThat(cluster.members().level()).isEqualTo(ModelMembers.SUPPORTED_LEVEL));
        }
    }

    @Test
    void restartedOperatorReadsANodeOnlyForItsZone(@TempDir Path folder) throws Exception {
        var nodeReads = new AtomicInteger();
        try (var cluster = ModelCluster.start(folder, "127.77.3");
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
                var connection = ModelCluster.connect(proxy.url())) {
            cluster.finish(cluster::isSettled);
            var service = cluster.client().services().withName("zk-client");
            service.delete();
            proxy.delayCalls(call -> {
                if (call.getRequestURI().getPath().startsWith("/api/v1/nodes")) {
                    nodeReads.incrementAndGet();
                }
                return Duration.ZERO;
            });

            try (var _ = Operator.start(connection, ModelCluster.SETTINGS, lost -> {})) {
                await().atMost(ModelCluster.SETTLED_WITHIN).until(() -> service.get() != null);
            }
        }
        assertThat(nodeReads).hasValue(1);
    }
}
