package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.operator.Operator;
import dev.quorate.testkit.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
@Tag("full")
class EachChangeTest {
    /** Shorter than the operator's periodic resync. */
    private static final Duration SOON = Duration.ofSeconds(20);

    /** The longest delay before a retry while reads fail. A new Ensemble fails about twenty reconciliations in a row. */
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

    /** Far longer than a stage takes on a busy machine. */
    private static final Duration STUCK_AFTER = Duration.ofMinutes(15);

    /** Gives each test its own range of Pod addresses. */
    private static final AtomicInteger NETWORKS = new AtomicInteger();

    /** Every change fails once. The operator must retry soon and succeed. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void lifeCycleCompletesWhenEveryCallFailsOnce(FaultInjectingProxy.Failure failure, @TempDir Path folder)
            throws Exception {
        Duration maxRetry = failure == FaultInjectingProxy.Failure.UNREADABLE ? MAX_BACKOFF : Operator.MAX_RETRY;
        try (var cluster = ModelCluster.start(folder, "127.79." + NETWORKS.getAndIncrement());
                var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.failing(failure));
                var connection = ModelCluster.connect(proxy.url());
                var operator = Operator.start(connection, ModelCluster.SETTINGS, maxRetry, lost -> {})) {
            assertThat(operator.httpPort()).isEmpty();
            new LifecycleScenarios(cluster).runAll((what, isDone) -> reach(proxy, failure, what, isDone));
            Durations.compare(
                    "slowest retry of a status update",
                    List.of(proxy.slowestStatusRetry()),
                    new Durations.Limit(SOON, 0, Duration.ZERO));
            assertThat(proxy.slowestStatusRetry().isPositive())
                    .isEqualTo(failure != FaultInjectingProxy.Failure.UNREADABLE);
        }
    }

    /**
     * A reconcile stops at the first read that fails, so each unreadable object can cost one backoff. Each fails only
     * once, which bounds the extra time.
     */
    private static void reach(
            FaultInjectingProxy proxy, FaultInjectingProxy.Failure failure, String what, BooleanSupplier reached) {
        int before = proxy.failures();
        proxy.resetFailures();
        Duration took = Durations.time(() -> await(what).atMost(STUCK_AFTER).until(reached::getAsBoolean));
        Duration perFailure = failure == FaultInjectingProxy.Failure.UNREADABLE ? MAX_BACKOFF : Duration.ZERO;
        Duration allowance = ModelCluster.SETTLED_WITHIN.plus(perFailure.multipliedBy(proxy.failures() - before));
        Durations.compare(
                what + " despite " + failure, List.of(took), new Durations.Limit(allowance, 0, Duration.ZERO));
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
