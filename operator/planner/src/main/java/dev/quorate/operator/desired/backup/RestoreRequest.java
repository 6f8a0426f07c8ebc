package dev.quorate.operator.desired.backup;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.LogVolumeSpec;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.S3Storage;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@code spec.restore} that names the Ensemble's present cluster.
 *
 * @param key identifies the request. It is derived from {@code spec.restore} alone
 * @param clusterId the id of the restored cluster. It is derived from all that the new volume depends on, so a volume
 *     with another id was prepared for another request
 */
public record RestoreRequest(BackupSource backup, String key, String clusterId) {
    /** @param annotations those of the Ensemble */
    public static Optional<RestoreRequest> of(EnsembleSpec spec, Owner owner, Map<String, String> annotations) {
        return Optional.ofNullable(spec.restore())
                .filter(restore -> restore.replacesClusterId().equals(annotations.get(Labels.FOUNDED)))
                .map(restore -> new RestoreRequest(
                        restore.fromBackup(),
                        keyOf(restore),
                        owner.uid() + "-"
                                + InputHash.ofText(
                                        text(restore) + " " + text(spec.storage()) + " " + recordedEpoch(annotations))
                                + usedToken(restore.replacesClusterId())));
    }

    public static String keyOf(RestoreSpec restore) {
        return InputHash.ofText(text(restore));
    }

    /**
     * The hashes of these texts are stored, so the texts are frozen. A later field may appear only if it is set. Otherwise
     * an upgrade of the operator would run an ended request again, or discard a verified volume.
     */
    private static String text(RestoreSpec restore) {
        BackupStorage source = restore.fromBackup().source();
        return "RestoreSpec[fromBackup=BackupSource[source=BackupStorage[s3=" + text(source.s3())
                + ", pvc=" + text(source.pvc())
                + ", encryptionSecretName=" + source.encryptionSecretName()
                + ", serviceAccountName=" + source.serviceAccountName()
                + "], file=" + restore.fromBackup().file()
                + "], replacesClusterId=" + restore.replacesClusterId()
                + (restore.requestedAt() == null ? "" : ", requestedAt=" + restore.requestedAt()) + "]";
    }

    private static String text(@Nullable S3Storage s3) {
        return s3 == null
                ? "null"
                : "S3Storage[bucket=" + s3.bucket() + ", prefix=" + s3.prefix() + ", endpoint=" + s3.endpoint()
                        + ", region=" + s3.region() + ", pathStyle=" + s3.pathStyle()
                        + ", credentialsSecretName=" + s3.credentialsSecretName() + ", caSecretName="
                        + s3.caSecretName() + "]";
    }

    private static String text(@Nullable PvcStorage pvc) {
        return pvc == null ? "null" : "PvcStorage[claimName=" + pvc.claimName() + ", path=" + pvc.path() + "]";
    }

    private static String text(StorageSpec storage) {
        LogVolumeSpec log = storage.log();
        return "StorageSpec[size=" + storage.size() + ", className=" + storage.className()
                + ", claimPolicy=" + storage.claimPolicy() + ", accessMode=" + storage.accessMode()
                + ", log="
                + (log == null ? "null" : "LogVolumeSpec[size=" + log.size() + ", className=" + log.className() + "]")
                + "]";
    }

    /** The suffix keeps a token in {@link Labels#FOUND_AGAIN} from authorizing a second bootstrap. */
    private static String usedToken(String clusterId) {
        return clusterId.contains(".") ? clusterId.substring(clusterId.indexOf('.')) : "";
    }

    /** Reads {@link Labels#EPOCH} from annotations. Returns 0 if it is absent or no number. */
    public static long recordedEpoch(Map<String, String> annotations) {
        String text = annotations.getOrDefault(Labels.EPOCH, "");
        return text.matches("[0-9]{1,10}") ? Math.min(Long.parseLong(text), Integer.MAX_VALUE) : 0;
    }

    /** Returns the Ensemble's record, if it is about this request. */
    public Optional<RestoreRecord> record(Map<String, String> annotations) {
        return RestoreRecord.of(annotations).filter(record -> record.request().equals(key));
    }

    public boolean hasEnded(Map<String, String> annotations) {
        return RestoreHistory.endedKeys(annotations).contains(key)
                || record(annotations).filter(record -> record.ended() != null).isPresent();
    }
}
