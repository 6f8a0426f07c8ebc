package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The CPU and memory of a member. Quantities are kept as strings, so that a malformed one is reported on its own
 * Ensemble and does not break the decoding of a list of Ensembles.
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ResourceSpec(
        @JsonPropertyDescription("The resource requests of each member, for example cpu: 500m and memory: 1Gi.")
        @Nullable
        Map<String, String> requests,

        @JsonPropertyDescription("The resource limits of each member, for example memory: 1Gi.") @Nullable
        Map<String, String> limits) {}
