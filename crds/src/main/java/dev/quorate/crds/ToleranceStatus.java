package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/** How many more failures an ensemble survives. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ToleranceStatus(
        @JsonPropertyDescription("The number of voters that may fail.") @Required
        int members,

        @JsonPropertyDescription("The number of nodes that may fail, whichever they are.") @Nullable
        Integer nodes,

        @JsonPropertyDescription("The number of zones that may fail. Absent unless each voter's zone is known.")
        @Nullable
        Integer zones) {}
