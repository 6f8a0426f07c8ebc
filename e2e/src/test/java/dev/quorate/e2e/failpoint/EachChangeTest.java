package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.operator.Operator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs an Ensemble's whole life cycle with a failure at each change that the operator makes. The tests run
 * concurrently, because each mostly waits for retries.
 */
@Execution(ExecutionMode.CONCURRENT)
@EnabledIfSystemProperty(named = "quorate.full", matches = "true")
class EachChangeTest {
    /** Shorter than the operator's periodic resync. */
    private static final Duration SOON = Duration.ofSeconds(20);

    /** Gives each test its own range of Pod addresses. */
    private static final AtomicInteger NETWORKS = new AtomicInteger();

    /** Every change fails once. The operator must retry soon and succeed. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void lifeCycleCompletesWhenEveryCallFailsOnce(FaultInjectingProxy.Failure failure, @TempDir Path folder)
            throws Exception {
        try (var cluster = ModelCluster.start(folder, "127.79." + NETWORKS.getAndIncrement());
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.failing(failure));
                var connection = ModelCluster.connect(proxy.url());
                var operator = Operator.start(connection, ModelCluster.SETTINGS, lost -> {})) {
            assertThat(operator.httpPort()).isEmpty();
            new LifecycleScenarios(cluster).runAll((what, isDone) -> reach(proxy, what, isDone));
            assertThat(proxy.slowestStatusRetry()).isLessThan(SOON);
            assertThat(proxy.slowestStatusRetry().isPositive())
                    .isEqualTo(failure != FaultInjectingProxy.Failure.UNREADABLE);
        }
    }

    private static void reach(FaultInjectingProxy proxy, String what, BooleanSupplier reached) {
        int before = proxy.failures();
        proxy.resetFailures();
        await(what).atMost(ModelCluster.SETTLED_WITHIN).until(reached::getAsBoolean);
        assertThat(proxy.failures()).as("failures until " + what).isGreaterThan(before + 5);
    }

    /** An operator can continue from every state that a killed one leaves behind. */
    @Test
    void lifeCycleCompletesWhenEachOperatorDiesAfterOneChange(@TempDir Path folder) throws Exception {
        try (var cluster = ModelCluster.start(folder, "127.78.0")) {
            new LifecycleScenarios(cluster)
                    .runAll((what, isDone) -> assertThat(FaultyOperators.crashingAfterEachChange(
                                    cluster.url(), cluster.members()::state, isDone))
                            .as("operators until " + what)
                            .isGreaterThan(10));
        }
    }
}
