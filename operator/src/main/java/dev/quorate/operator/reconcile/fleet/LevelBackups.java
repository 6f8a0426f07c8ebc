package dev.quorate.operator.reconcile.fleet;

import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupSpec;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.plan.state.LevelHold;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Observes the backup that precedes the raise of a feature level. */
public final class LevelBackups {
    private final KubernetesClient client;
    private final BooleanSupplier available;

    /** @param available whether this operator runs backups */
    public LevelBackups(KubernetesClient client, BooleanSupplier available) {
        this.client = client;
        this.available = available;
    }

    /**
     * Returns why the level must stay, or empty once the backup has completed.
     *
     * @param key makes the name differ from that of an earlier rollout's backup, which may be weeks old
     */
    Optional<LevelHold> hold(ObservedState observed, int level, String key) {
        String name = observed.names().ensemble() + "-level-" + level + "-" + InputHash.ofText(key);
        String waits = "Feature level " + level + " waits for EnsembleBackup " + name;
        String pending =
                available.getAsBoolean() ? waits : waits + ", but this operator runs no backups. Its log says why";
        EnsembleBackup backup;
        try {
            backup = client.resources(EnsembleBackup.class)
                    .inNamespace(observed.names().namespace())
                    .withName(name)
                    .get();
        } catch (KubernetesClientException e) {
            // The members' own steps must go on.
            return Optional.of(LevelHold.because(waits + ", which cannot be read: "
                    + (e.getStatus() == null ? "no response" : e.getStatus().getMessage())));
        }
        if (backup == null) {
            return Optional.of(new LevelHold(new Problem(Problem.Reason.LevelHeld, pending), wanted(observed, name)));
        }
        EnsembleBackupStatus.Phase phase =
                backup.getStatus() == null ? null : backup.getStatus().phase();
        if (phase == EnsembleBackupStatus.Phase.Completed) {
            return Optional.empty();
        }
        return Optional.of(LevelHold.because(
                phase == EnsembleBackupStatus.Phase.Failed
                        ? waits + ", which has failed. Delete it to try again"
                        : pending));
    }

    /** Like every backup on request, it has no owner and outlives the Ensemble. */
    private static EnsembleBackup wanted(ObservedState observed, String name) {
        var backup = new EnsembleBackup();
        backup.setMetadata(observed.owner()
                .common()
                .addTo(new ObjectMetaBuilder()
                        .withName(name)
                        .withNamespace(observed.names().namespace())
                        .build()));
        backup.setSpec(new EnsembleBackupSpec(observed.names().ensemble(), null, null));
        return backup;
    }
}
