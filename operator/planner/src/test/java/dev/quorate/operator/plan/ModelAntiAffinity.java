package dev.quorate.operator.plan;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.EnsembleSpec;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;

/**
 * Test helpers for required Pod anti-affinity in the {@link ClusterModel}. They build a spec that allows one member per
 * zone, and check whether one Pod's anti-affinity terms select another Pod.
 */
final class ModelAntiAffinity {
    private ModelAntiAffinity() {}

    /** Returns the spec with at most one member in each zone. */
    static EnsembleSpec onePerZone(EnsembleSpec spec) {
        var mapper = new ObjectMapper();
        ObjectNode changed = mapper.valueToTree(spec);
        changed.withObjectProperty("podTemplate").set("affinity", mapper.valueToTree(onePerZone()));
        return mapper.convertValue(changed, EnsembleSpec.class);
    }

    /** The term selects the members of all ensembles. */
    private static Affinity onePerZone() {
        return new AffinityBuilder()
                .withNewPodAntiAffinity()
                .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                .withTopologyKey("topology.kubernetes.io/zone")
                .withNewLabelSelector()
                .addToMatchLabels("app.kubernetes.io/name", "quorate")
                .endLabelSelector()
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endPodAntiAffinity()
                .build();
    }

    /** Whether a required term of the first Pod selects the second. */
    static boolean repels(Pod pod, Pod other) {
        Affinity affinity = pod.getSpec().getAffinity();
        return affinity != null
                && affinity.getPodAntiAffinity() != null
                && affinity.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution().stream()
                        .anyMatch(term -> selects(
                                term.getLabelSelector(), other.getMetadata().getLabels()));
    }

    private static boolean selects(LabelSelector selector, Map<String, String> labels) {
        return labels.entrySet().containsAll(selector.getMatchLabels().entrySet())
                && selector.getMatchExpressions().stream().allMatch(match -> switch (match.getOperator()) {
                    case "NotIn" -> !match.getValues().contains(labels.getOrDefault(match.getKey(), ""));
                    case "DoesNotExist" -> !labels.containsKey(match.getKey());
                    default -> throw new AssertionError("The model lacks the operator " + match.getOperator());
                });
    }
}
