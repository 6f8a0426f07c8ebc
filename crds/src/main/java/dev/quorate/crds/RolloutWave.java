package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import java.util.List;
import java.util.Map;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/** A group of Ensembles that a rollout updates before the next group. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@Builder(factoryMethod = "empty", toBuilder = "from")
public record RolloutWave(
        @JsonPropertyDescription("The name of the wave.")
        @Required
        @ValidationRule(
                value = "self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",
                message = "a wave's name must contain only lowercase letters, digits and '-'")
        @ValidationRule(
                value = "self != 'remaining'",
                message = "a wave's name must not be remaining, which stands for the Ensembles that no wave selects")
        String name,

        @JsonPropertyDescription("The namespaces of the wave's Ensembles. If omitted, any namespace.")
        @ValidationRule(
                value = "self.size() > 0 && self.all(name, name.matches('^[-a-z0-9]+$'))",
                message = "namespaces must list at least one namespace, without wildcards: omit it to select all")
        @Nullable
        List<String> namespaces,

        @JsonPropertyDescription("The labels of the wave's Ensembles. If omitted, any labels.") @Nullable
        LabelSelector selector,

        @JsonPropertyDescription("How many of the wave's ensembles may update, soak or roll back at once. Default: 1.")
        @Default("1")
        @ValidationRule(value = "self >= 1 && self <= 1000", message = "maxConcurrent must be from 1 to 1000")
        Integer maxConcurrent,

        @JsonPropertyDescription("How long each ensemble must stay healthy after its update. Default: 600.")
        @Default("600")
        @ValidationRule(
                value = "self >= 0 && self <= 2592000",
                message = "soakSeconds must be from 0 to 2592000 (30 days)")
        Integer soakSeconds,

        @JsonPropertyDescription(
                "Whether this wave and the later ones wait for an entry in spec.approvals. " + "Default: false.")
        @Default("false")
        Boolean requireApproval) {

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public RolloutWave {
        maxConcurrent = maxConcurrent == null ? 1 : maxConcurrent;
        soakSeconds = soakSeconds == null ? 600 : soakSeconds;
        requireApproval = requireApproval != null && requireApproval;
    }

    /** Returns a wave that selects every Ensemble and has the default settings. */
    @SuppressWarnings("NullAway") // null selects the default
    public static RolloutWave of(String name) {
        return new RolloutWave(name, null, null, null, null, null);
    }

    /** Returns a builder that starts with this wave's fields. */
    public RolloutWaveBuilder toBuilder() {
        return RolloutWaveBuilder.from(this);
    }

    boolean selects(String namespace, Map<String, String> labels) {
        return (namespaces == null || namespaces.contains(namespace))
                && (selector == null
                        || (labels.entrySet()
                                        .containsAll(selector.getMatchLabels().entrySet())
                                && selector.getMatchExpressions().stream().allMatch(each -> holds(each, labels))));
    }

    private static boolean holds(LabelSelectorRequirement requirement, Map<String, String> labels) {
        String value = labels.get(requirement.getKey());
        boolean listed = value != null && requirement.getValues().contains(value);
        return switch (requirement.getOperator()) {
            case "In" -> listed;
            case "NotIn" -> !listed;
            case "Exists" -> value != null;
            case "DoesNotExist" -> value == null;
            default -> false;
        };
    }
}
