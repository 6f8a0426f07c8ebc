package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The last good backup of an ensemble, and the last one that failed. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupStatus(
        @JsonPropertyDescription("The EnsembleBackup of the last good backup of the current tree.") @Nullable
        String lastSuccess,

        @JsonPropertyDescription("When that backup was taken.") @Nullable
        String lastSuccessTime,

        @JsonPropertyDescription("The last EnsembleBackup that failed. It stays after later backups succeed.") @Nullable
        String lastFailure,

        @JsonPropertyDescription("When that backup failed.") @Nullable
        String lastFailureTime,

        @JsonPropertyDescription("Why that backup failed.") @Nullable
        String lastFailureMessage) {}
