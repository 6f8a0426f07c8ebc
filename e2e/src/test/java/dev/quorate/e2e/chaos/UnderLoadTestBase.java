package dev.quorate.e2e.chaos;

import dev.quorate.e2e.ClusterTestBase;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestMethodOrder;

/** Runs ordered scenarios on one Ensemble under client load, and then checks the client history. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class UnderLoadTestBase extends ClusterTestBase {
    final LoadedEnsemble ensemble;

    UnderLoadTestBase(Path folder, String ensembleName) {
        super(folder);
        ensemble = new LoadedEnsemble(cluster, ensembleName);
    }

    /** Runs after any selection of tests, so that a single scenario has its client history checked too. */
    @AfterAll
    void checkHistoryAndClose() throws InterruptedException {
        try (ensemble) {
            ensemble.finish();
        }
    }
}
