package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/** One problem of an ensemble, as {@code kubectl quorate status} and the console show it. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ProblemStatus(
        @JsonPropertyDescription("A stable name: a problem code such as TenantAtLimit, or a condition's reason.")
        @Required
        String code,

        @JsonPropertyDescription("Either critical or warning.") @Required
        String severity,

        @JsonPropertyDescription("The id of the member, if only one has the problem.") @Nullable
        Integer member,

        @JsonPropertyDescription("The tenant that has the limit or was refused.") @Nullable
        String tenant,

        @JsonPropertyDescription("The limit that is near or reached.") @Nullable
        String limit,

        @JsonPropertyDescription("What is wrong.") @Required String message,
        @JsonPropertyDescription("What to do.") @Required String nextStep) {}
