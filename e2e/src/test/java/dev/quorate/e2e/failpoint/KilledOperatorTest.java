package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The long failpoint tests kill hundreds of operators in one JVM, so a killed one must leave no thread behind. */
@Isolated
@Tag("full")
class KilledOperatorTest {
    @Test
    void killedOperatorsLeaveNoThread(@TempDir Path folder) throws Exception {
        killOperators(folder.resolve("warm-up"), 3);
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        killOperators(folder.resolve("measured"), 1, 4, 9, 14, 20, 30, 45);
        await().atMost(Duration.ofSeconds(20))
                .pollInSameThread()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .filteredOn(thread -> !before.contains(thread))
                        .extracting(Thread::getName)
                        .as("new threads, apart from those that the JDK starts once for virtual threads")
                        .filteredOn(name -> !name.matches("ForkJoinPool.*|MasterPoller|VirtualThread-unblocker"))
                        .isEmpty());
    }

    private static void killOperators(Path folder, int... afterCalls) throws Exception {
        try (var cluster = ModelCluster.start(folder, "127.77.0")) {
            for (int calls : afterCalls) {
                CrashingOperator.work(
                        cluster.url(), FaultInjectingProxy.Rules.cutOffAfter(calls, true), cluster::isSettled);
            }
        }
    }
}
