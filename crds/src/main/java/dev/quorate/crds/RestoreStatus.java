package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The last request in {@code spec.restore}, and what became of it. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RestoreStatus(
        @JsonPropertyDescription("Running, Succeeded, Failed, Withdrawn or Ignored. Only Succeeded has replaced the "
                + "data. The restored members serve once the Ensemble is Ready.")
        Phase phase,

        @JsonPropertyDescription("The requestedAt of the request.") @Nullable
        String requestedAt,

        @JsonPropertyDescription("The replacesClusterId of the request.")
        String replacesClusterId,

        @JsonPropertyDescription("The backup's file.") String file,

        @JsonPropertyDescription("When the operator saw the request.")
        String startTime,

        @JsonPropertyDescription("When the request ended. Absent while it is Running.") @Nullable
        String endTime,

        @JsonPropertyDescription("Why the request ended. While it is Running, the condition Ready shows its progress.")
        @Nullable
        String message) {

    /** What has become of a request. */
    public enum Phase {
        Running,
        Succeeded,
        Failed,
        Withdrawn,
        Ignored
    }
}
