package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.LabelSelector;
import java.util.List;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/** Which namespaces may have {@link EnsembleTenant}s of an Ensemble, and how much each tenant may use. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@Builder(factoryMethod = "empty", toBuilder = "from")
@ValidationRule(
        value = "has(self.namespaces) || has(self.namespaceSelector)",
        message = "spec.tenants.namespaces or spec.tenants.namespaceSelector must be set")
public record TenantsSpec(
        @JsonPropertyDescription("The namespaces that may have tenants. Removing one revokes the access of its "
                + "tenants, and keeps their data. The operator's NetworkPolicy admits their Pods to the client port.")
        @ValidationRule(
                value = "self.all(name, name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))",
                message = "tenants.namespaces must list names of namespaces, without wildcards")
        List<String> namespaces,

        @JsonPropertyDescription("The largest limits of each tenant. They also apply to a tenant that asks for none.")
        @Nullable
        TenantLimits maxLimits,

        @JsonPropertyDescription("How many tenants one namespace may have. A deleted tenant counts while its data is "
                + "kept. A lower value only refuses new tenants. Default: 10.")
        @Default("10")
        @ValidationRule(value = "self >= 1 && self <= 1000", message = "tenants.maxPerNamespace must be from 1 to 1000")
        Integer maxPerNamespace,

        @JsonPropertyDescription("Selects further namespaces by their labels. They count as listed while they match. "
                + "It needs the chart value watch.allNamespaces.")
        @ValidationRule(
                value = "(has(self.matchLabels) && self.matchLabels.size() > 0)"
                        + " || (has(self.matchExpressions) && self.matchExpressions.size() > 0)",
                message = "tenants.namespaceSelector must not be empty, which would select every namespace")
        @Nullable
        LabelSelector namespaceSelector) {

    private static final int DEFAULT_MAX_PER_NAMESPACE = 10;

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public TenantsSpec {
        namespaces = namespaces == null ? List.of() : List.copyOf(namespaces);
        maxPerNamespace = maxPerNamespace == null ? DEFAULT_MAX_PER_NAMESPACE : maxPerNamespace;
    }

    /** Returns a spec that allows these namespaces, with defaults for all other fields. */
    public static TenantsSpec of(List<String> namespaces) {
        return new TenantsSpec(namespaces, null, DEFAULT_MAX_PER_NAMESPACE, null);
    }

    /** Returns a builder that starts with this spec's fields. */
    public TenantsSpecBuilder toBuilder() {
        return TenantsSpecBuilder.from(this);
    }
}
