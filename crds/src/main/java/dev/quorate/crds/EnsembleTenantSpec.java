package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/** An application's request for a subtree of a shared Ensemble. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@Builder(factoryMethod = "empty", toBuilder = "from")
public record EnsembleTenantSpec(
        @JsonPropertyDescription("The Ensemble, as NAMESPACE/NAME. Its spec.tenants must list or select this "
                + "resource's namespace. The field cannot be changed.")
        @Required
        @ValidationRule(
                value = "self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z]([-a-z0-9]*[a-z0-9])?$')",
                message = "ensemble must name an Ensemble as NAMESPACE/NAME")
        @ValidationRule(
                value = "self == oldSelf",
                message = "ensemble must not change, because the data would not move: create another EnsembleTenant")
        String ensemble,

        @JsonPropertyDescription("What the tenant may use. The Ensemble's spec.tenants.maxLimits replaces each limit "
                + "that is omitted or larger. Without either, there is no limit.")
        @Nullable
        TenantLimits limits,

        @JsonPropertyDescription(
                "What happens to the subtree when this resource or its namespace is deleted. Retain "
                        + "keeps it for a later EnsembleTenant of the same name. Access is revoked in both cases. Default: Retain.")
        @Default("Retain")
        DeletionPolicy deletionPolicy,

        @JsonPropertyDescription("How long no connection must have used the previous password before a rotation "
                + "revokes it. Default: 600.")
        @Default("600")
        @ValidationRule(
                value = "self >= 0 && self <= 86400",
                message = "passwordOverlapSeconds must be from 0 to 86400 (one day)")
        Integer passwordOverlapSeconds) {

    private static final int DEFAULT_PASSWORD_OVERLAP_SECONDS = 600;

    /** What happens to the data of a deleted tenant. */
    public enum DeletionPolicy {
        Retain,
        Delete
    }

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public EnsembleTenantSpec {
        deletionPolicy = deletionPolicy == null ? DeletionPolicy.Retain : deletionPolicy;
        passwordOverlapSeconds =
                passwordOverlapSeconds == null ? DEFAULT_PASSWORD_OVERLAP_SECONDS : passwordOverlapSeconds;
    }

    /** Returns a spec for the Ensemble {@code NAMESPACE/NAME}, with defaults for all other fields. */
    public static EnsembleTenantSpec of(String ensemble) {
        return new EnsembleTenantSpec(ensemble, null, DeletionPolicy.Retain, DEFAULT_PASSWORD_OVERLAP_SECONDS);
    }

    /** Returns a builder that starts with this spec's fields. */
    public EnsembleTenantSpecBuilder toBuilder() {
        return EnsembleTenantSpecBuilder.from(this);
    }
}
