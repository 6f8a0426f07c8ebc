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
 * The whole life of an Ensemble, with something going wrong at each change that the operator makes. Side by side: while
 * one test waits to try again, the other has the processor.
 */
@Execution(ExecutionMode.CONCURRENT)
@EnabledIfSystemProperty(named = "quorate.full", matches = "true")
class EachChangeTest {
    /** Shorter than the time after which an operator looks again without a cause. */
    private static final Duration SOON = Duration.ofSeconds(20);

    /** Each test has Pods of its own addresses. */
    private static final AtomicInteger NETWORKS = new AtomicInteger();

    /** Whatever the operator changes, it fails at first: the operator looks again soon, and gets through. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void everyStoryGetsThrough(FaultInjectingProxy.Failure failure, @TempDir Path folder) throws Exception {
        try (var cluster = ModelCluster.start(folder, "127.79." + NETWORKS.getAndIncrement());
                var door = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.failing(failure));
                var connection = ModelCluster.connect(door.url());
                var operator = Operator.start(connection, ModelCluster.SETTINGS, lost -> {})) {
            assertThat(operator.httpPort()).isEmpty();
            new LifecycleScenarios(cluster).wholeLife((what, isDone) -> reach(door, what, isDone));
            assertThat(door.latestReport()).isLessThan(SOON);
            assertThat(door.latestReport().isPositive()).isEqualTo(failure != FaultInjectingProxy.Failure.UNREADABLE);
        }
    }

    private static void reach(FaultInjectingProxy door, String what, BooleanSupplier reached) {
        int before = door.failures();
        door.nextChapter();
        await(what).atMost(ModelCluster.SETTLED_WITHIN).until(reached::getAsBoolean);
        assertThat(door.failures()).as("failures until it was " + what).isGreaterThan(before + 5);
    }

    /** Each state that one operator can leave behind is one that another goes on from. */
    @Test
    void operatorsThatDieAfterOneChangeSeeEveryStoryThrough(@TempDir Path folder) throws Exception {
        try (var cluster = ModelCluster.start(folder, "127.78.0")) {
            new LifecycleScenarios(cluster).wholeLife((what, isDone) -> assertThat(
                    TroubledOperators.dying(cluster.url(), cluster.members()::state, isDone))
                    .as("operators until it was " + what).isGreaterThan(10));
        }
    }
}
