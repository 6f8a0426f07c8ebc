package dev.quorate.operator.reconcile;

import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.plan.Planner;
import dev.quorate.operator.plan.state.ObservedState;
import java.time.Instant;
import java.util.Optional;

/** Gives the tests of other packages the status that the operator writes. */
public final class TestStatus {
    private TestStatus() {}

    public static EnsembleStatus of(ObservedState observed) {
        return StatusWriter.status(observed, Planner.plan(observed), Optional.empty(), null, 1, Instant.EPOCH, null);
    }
}
