package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** Where backups are kept, and how a Job gets access to them. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupStorage(
        @JsonPropertyDescription("A folder in an S3-compatible bucket.") @Nullable
        S3Storage s3,

        @JsonPropertyDescription("A folder on a PVC, which is lost with its namespace.") @Nullable
        PvcStorage pvc,

        @JsonPropertyDescription("A Secret whose key backup.key encrypts the backups. It needs at least 32 characters. "
                + "Keep a copy outside the cluster, because no backup can be read without it.")
        @Nullable
        String encryptionSecretName,

        @JsonPropertyDescription("The ServiceAccount of the Jobs, for a cloud's workload identity.") @Nullable
        String serviceAccountName) {

    static final String RULE = "has(self.s3) != has(self.pvc)";
    static final String MESSAGE = "the storage of backups must have exactly one of s3 and pvc";
}
