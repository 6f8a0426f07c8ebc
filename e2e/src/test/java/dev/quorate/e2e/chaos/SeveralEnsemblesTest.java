package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quorate.e2e.Clusters;
import dev.quorate.localcluster.Cluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that two Ensembles under load in one namespace do not disturb each other. Both are updated at once, and one is
 * deleted and recreated with its data. Finally, deleting the namespace must complete.
 */
@Tag("cluster")
@Tag("timed")
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SeveralEnsemblesTest {
    private static final int CLIENTS = 2;

    private final Cluster cluster;
    private final LoadedEnsemble kept;
    private final LoadedEnsemble deleted;

    SeveralEnsemblesTest(@TempDir Path folder) {
        cluster = Clusters.open(folder);
        kept = new LoadedEnsemble(cluster, "kept");
        deleted = new LoadedEnsemble(cluster, "deleted");
    }

    @BeforeAll
    void start() {
        cluster.startOperator();
        kept.create(3);
        deleted.create(3);
        kept.start(3, CLIENTS);
        deleted.start(3, CLIENTS);
    }

    /** Runs after any selection of tests, so that a single scenario has its client history checked too. */
    @AfterAll
    void checkHistoryAndClose() throws InterruptedException {
        try (cluster;
                kept;
                deleted) {
            kept.finish();
            deleted.finish();
        }
    }

    @Test
    @Order(1)
    void bothAreUpdatedConcurrently() {
        List<String> before = List.of(kept.uids(), deleted.uids()).stream()
                .flatMap(List::stream)
                .toList();
        kept.scenario("two rolling updates at once", () -> {
            kept.change("{\"config\":{\"autopurge.snapRetainCount\":\"4\"}}");
            deleted.change("{\"config\":{\"autopurge.snapRetainCount\":\"5\"}}");
            kept.awaitSettled(3);
            deleted.awaitSettled(3);
        });
        assertThat(kept.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
        assertThat(deleted.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
    }

    @Test
    @Order(2)
    void recreatedEnsembleKeepsItsDataAndTheOtherIsUndisturbed() {
        List<String> others = kept.uids();
        String clusterId = deleted.status().clusterId();
        deleted.outage("deleted, then recreated on its PVCs", () -> {
            deleted.resource().delete();
            await().atMost(LoadedEnsemble.LIMIT).until(() -> deleted.pods().isEmpty());
            assertThat(deleted.pvcCount()).isEqualTo(3);
            deleted.create(3);
            deleted.awaitSettled(3);
        });
        assertThat(deleted.status().clusterId()).isEqualTo(clusterId);
        assertThat(kept.uids()).isEqualTo(others);
    }

    @Test
    @Order(4)
    void namespaceDeletionIsNotBlocked() throws InterruptedException {
        kept.finish();
        deleted.finish();
        var namespace = cluster.client().namespaces().withName(cluster.namespace());
        assumeFalse(cluster.namespace().equals("default"), "skipped: the namespace default can't be deleted");
        namespace.delete();
        await().atMost(LoadedEnsemble.LIMIT).until(() -> namespace.get() == null);
    }
}
