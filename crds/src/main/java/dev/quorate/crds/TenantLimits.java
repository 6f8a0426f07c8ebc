package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Min;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/** The limits of one tenant. Each is null if it is not set. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@Builder(factoryMethod = "empty", toBuilder = "from")
public record TenantLimits(
        @JsonPropertyDescription("The number of znodes in the subtree, including its root.") @Min(1) @Nullable
        Long znodes,

        @JsonPropertyDescription("The size of the subtree, as the size limit of the tree counts it.") @Min(1) @Nullable
        Long bytes,

        @JsonPropertyDescription("The connections to each member.") @Min(1) @Nullable
        Long connections,

        @JsonPropertyDescription("The watches on each member.") @Min(1) @Nullable
        Long watches,

        @JsonPropertyDescription("The requests a second to each member. Further requests are delayed.")
        @Min(1)
        @Nullable
        Long requestsPerSecond) {

    /** Returns limits of which none is set. */
    public static TenantLimits none() {
        return new TenantLimits(null, null, null, null, null);
    }

    /** Returns a builder that starts with these limits. */
    public TenantLimitsBuilder toBuilder() {
        return TenantLimitsBuilder.from(this);
    }
}
