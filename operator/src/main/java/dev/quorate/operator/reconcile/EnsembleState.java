package dev.quorate.operator.reconcile;

import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.reconcile.shared.SharedEnsemble;

/**
 * What the operator remembers about one Ensemble between reconciliations. A restart loses it, so no step's safety may
 * depend on it. The reconcilers of Jobs and tenants use {@code backups} and {@code shared}, which are thread-safe.
 */
public record EnsembleState(
        String uid,
        ResourceNames names,
        MemberStateTimers timers,
        StepBackoff backoff,
        SecretCache secrets,
        OptionalObjectReader optionalObjects,
        EnsembleMetrics.Series metrics,
        AdminClients.Registration admin,
        RivalOperator rival,
        BackupHealth backups,
        SharedEnsemble shared) {

    /** Drops the cached objects that the step may have changed. No watch reports them. */
    void invalidateAfter(Step step) {
        if (step instanceof Step.UpdateMetadata
                || step instanceof Step.WriteSecret
                || step instanceof Step.RecordNamespace
                || step instanceof Step.Adopt) {
            secrets.invalidate();
        }
        optionalObjects.invalidateAfter(step);
    }

    /** Releases what the garbage collector does not. It can be repeated. */
    void release() {
        admin.close();
        shared.dropObservation();
    }
}
