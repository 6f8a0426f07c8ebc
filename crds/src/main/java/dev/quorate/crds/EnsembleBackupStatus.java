package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The progress and the result of one backup. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EnsembleBackupStatus(
        @JsonPropertyDescription("The metadata.generation on which this status is based.")
        long observedGeneration,

        @JsonPropertyDescription("Pending, Running, Completed or Failed. The last two are final.") @Nullable
        Phase phase,

        @JsonPropertyDescription("Ready is True once the backup is written and verified. A scheduled backup also has "
                + "Pruned, which tells whether the older ones were deleted.")
        List<Condition> conditions,

        @JsonPropertyDescription("The backup's file, relative to the destination's folder.") @Nullable
        String file,

        @JsonPropertyDescription("The zxid of the tree in the backup.") @Nullable
        String zxid,

        @JsonPropertyDescription("When the tree in the backup was last changed.") @Nullable
        String treeTime,

        @JsonPropertyDescription("When the backup was taken.") @Nullable
        String takenAt,

        @JsonPropertyDescription("The id of the cluster that the backup was taken from.") @Nullable
        String clusterId,

        @JsonPropertyDescription("The number of znodes in the backup.") @Nullable
        Long znodes,

        @JsonPropertyDescription("The size of the file.") @Nullable
        Long bytes) {

    /** How far a backup has come. */
    public enum Phase {
        Pending,
        Running,
        Completed,
        Failed
    }

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public EnsembleBackupStatus {
        conditions = conditions == null ? List.of() : List.copyOf(conditions);
    }
}
