package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.testkit.HttpEndpoint;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an operator whose Lease calls hang stops making changes before another operator may take the Lease. All
 * its other calls still work, so it must stop by its own clock.
 */
class HangingLeaseTest {
    private static final String ERRORS = "quorate_operator_reconcile_errors_total";

    /** The first operator keeps running after it has asked to be restarted, so only its {@code LeaseFence} stops it. */
    @Test
    void operatorStopsActingBeforeAnotherMayTakeTheLease(@TempDir Path folder) throws Exception {
        var lostAt = new CompletableFuture<Instant>();
        try (var cluster = ModelCluster.start(folder, "127.77.1");
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
                var connection = ModelCluster.connect(proxy.url());
                var first = Operator.start(connection, settings("first"), cause -> lostAt.complete(Instant.now()))) {
            var service = cluster.client().services().withName("zk-client");
            Supplier<LeaseSpec> lease = () -> cluster.client()
                    .resources(Lease.class)
                    .withName("operator")
                    .require()
                    .getSpec();
            await().atMost(ModelCluster.SETTLED_WITHIN).until(cluster::isSettled);

            proxy.hangLeaseCalls();
            assertThat(lostAt).succeedsWithin(ModelCluster.SETTLED_WITHIN);
            LeaseSpec last = lease.get();
            assertThat(lostAt.get())
                    .isBefore(last.getRenewTime().toInstant().plusSeconds(last.getLeaseDurationSeconds()));

            int changes = proxy.counted();
            double errors = errors(first);
            service.delete();
            await("several attempts to restore the Service")
                    .atMost(ModelCluster.SETTLED_WITHIN)
                    .until(() -> errors(first) >= errors + 3);
            assertThat(service.get()).isNull();

            try (var direct = ModelCluster.connect(cluster.url());
                    var second = Operator.start(direct, settings("second"), cause -> {})) {
                await().atMost(ModelCluster.SETTLED_WITHIN).until(() -> service.get() != null);
                assertThat(lease.get().getHolderIdentity()).isEqualTo("second");
            }
            assertThat(proxy.counted()).as("changes by the first operator").isEqualTo(changes);
        }
    }

    private static Settings settings(String identity) {
        return new Settings(
                ModelCluster.SETTINGS.namespaces(),
                Optional.of(new Settings.Lease("default", "operator", identity)),
                Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                ModelCluster.SETTINGS.busyPoll(),
                ModelCluster.SETTINGS.settledPoll());
    }

    private static double errors(Operator operator) throws IOException, InterruptedException {
        return HttpEndpoint.onLoopback(operator.httpPort().orElseThrow(), Duration.ofMinutes(1))
                .metric(ERRORS);
    }
}
