package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;

/** One condition in the status of an Ensemble, in the standard Kubernetes shape. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Condition(
        @JsonPropertyDescription("Available, Ready, Progressing, Degraded, Initialized or Stalled.") @Required
        String type,

        @JsonPropertyDescription("True, False, or Unknown if the operator cannot tell.") @Required
        Status status,

        @JsonPropertyDescription("The machine-readable cause.") @Required
        String reason,

        @JsonPropertyDescription("The cause and, if there is one, the action to take.") @Required
        String message,

        @JsonPropertyDescription("When the status last changed, in RFC 3339 format.") @Required
        String lastTransitionTime,

        @JsonPropertyDescription("The metadata.generation on which the condition is based.")
        long observedGeneration) {

    /** The status of a condition. Unknown means that the operator has lost contact, never that it is partly true. */
    public enum Status {
        True,
        False,
        Unknown
    }
}
