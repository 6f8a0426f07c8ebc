package dev.quorate.operator.desired.backup;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@code spec.restore} that names the Ensemble's present cluster.
 *
 * @param clusterId the id of the restored cluster. It is derived from all that the new volume depends on, so a volume
 *     with another id was prepared for another request
 */
public record RestoreRequest(BackupSource backup, String clusterId) {
    /**
     * @param present the Ensemble's {@link Labels#FOUNDED}
     * @param epoch see {@link #recordedEpoch}
     */
    public static Optional<RestoreRequest> of(EnsembleSpec spec, Owner owner, @Nullable String present, long epoch) {
        return Optional.ofNullable(spec.restore())
                .filter(restore -> restore.replacesClusterId().equals(present))
                .map(restore -> new RestoreRequest(
                        restore.fromBackup(),
                        owner.uid() + "-" + InputHash.ofText(restore + " " + spec.storage() + " " + epoch)
                                + usedToken(restore.replacesClusterId())));
    }

    /** The suffix keeps a token in {@link Labels#FOUND_AGAIN} from authorizing a second bootstrap. */
    private static String usedToken(String clusterId) {
        return clusterId.contains(".") ? clusterId.substring(clusterId.indexOf('.')) : "";
    }

    /** Reads {@link Labels#EPOCH} from an Ensemble's annotations. Returns 0 if it is absent or no number. */
    public static long recordedEpoch(Map<String, String> annotations) {
        String text = annotations.getOrDefault(Labels.EPOCH, "");
        return text.matches("[0-9]{1,10}") ? Math.min(Long.parseLong(text), Integer.MAX_VALUE) : 0;
    }
}
