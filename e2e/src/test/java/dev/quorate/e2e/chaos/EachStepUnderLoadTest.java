package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.e2e.failpoint.FaultyOperators;
import dev.quorate.localcluster.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that scaling and a rolling update complete when the operator is killed, or hits a conflict, at each step. The
 * members are real and under client load. It runs on the local cluster, where a test can intercept the operator's API
 * calls.
 */
@Tag("timed")
@Tag("full")
class EachStepUnderLoadTest {
    private static final int CLIENTS = 4;

    @TempDir
    Path folder;

    private interface Operators {
        /** Returns the number of injected failures. */
        int work(String server, Supplier<String> members, BooleanSupplier isDone) throws Exception;
    }

    @Test
    void operatorIsKilledAfterEachChange() throws Exception {
        scaleAndRestart("the operator killed after each change", FaultyOperators::crashingAfterEachChange);
    }

    @Test
    void everyUpdateHitsAConflict() throws Exception {
        scaleAndRestart(
                "a conflict at each update",
                (server, members, isDone) -> FaultyOperators.withConflicts(server, isDone));
    }

    private void scaleAndRestart(String what, Operators operators) throws Exception {
        try (var cluster = LocalCluster.start(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            String server = "http://" + cluster.client().getMasterUrl().getAuthority();
            cluster.startOperator();
            ensemble.start(3, CLIENTS);
            cluster.stopOperator();
            List<String> before = ensemble.uids();
            ensemble.scenario(what + ": to 5, to 3, and a rolling update", () -> {
                for (String spec : List.of(
                        "{\"replicas\":5}", "{\"replicas\":3}", "{\"config\":{\"autopurge.snapRetainCount\":\"4\"}}")) {
                    ensemble.change(spec);
                    int replicas = ensemble.resource().require().getSpec().replicas();
                    assertThat(operators.work(
                                    server,
                                    ensemble::versionAndEpoch,
                                    () -> ensemble.isSettled(ensemble.status(), replicas)))
                            .as("failures injected on the way to " + spec)
                            .isGreaterThan(5);
                    assertThat(ensemble.voters()).hasSize(replicas);
                }
            });
            assertThat(ensemble.uids()).doesNotContainAnyElementsOf(before);
            ensemble.finish();
        }
    }
}
