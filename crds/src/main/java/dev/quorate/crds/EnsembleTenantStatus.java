package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a tenant can be used, and how much it uses. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EnsembleTenantStatus(
        @JsonPropertyDescription("The metadata.generation on which this status is based.")
        long observedGeneration,

        @JsonPropertyDescription("Ready is True while the ensemble accepts the credentials in the binding Secret.")
        List<Condition> conditions,

        @JsonPropertyDescription("The Secret from which the application reads how to connect.") @Nullable
        BindingStatus binding,

        @JsonPropertyDescription("The root of the tenant's subtree.") @Nullable
        String path,

        @JsonPropertyDescription("The limits that the ensemble enforces.") @Nullable
        TenantLimits limits,

        @JsonPropertyDescription("What the tenant uses. It is updated every 30 seconds.") @Nullable
        Usage usage) {

    /** What a tenant uses, counted as its limits are. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Usage(
            @JsonPropertyDescription("The number of znodes in the subtree, including its root.")
            long znodes,

            @JsonPropertyDescription("The size of the subtree.")
            long bytes,

            @JsonPropertyDescription("The connections to the member that has the most.")
            long connections,

            @JsonPropertyDescription("The watches on the member that has the most.")
            long watches) {}

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public EnsembleTenantStatus {
        conditions = conditions == null ? List.of() : List.copyOf(conditions);
    }
}
