package dev.quorate.operator.desired.backup;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.PodTemplate;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.desired.pod.AntiAffinity;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the affinity with which a restore Job runs only where the restored member may run. */
final class RestorePlacement {
    private RestorePlacement() {}

    /** The old members are gone when that member starts, so its terms concern only other Pods. */
    static @Nullable Affinity affinity(ResourceNames names, EnsembleSpec spec, int id) {
        PodTemplate template = spec.podTemplate();
        if (template == null || template.affinity() == null) {
            return null;
        }
        Affinity wanted = template.affinity();
        var labels = new HashMap<>(CommonMetadata.of(spec).labels());
        labels.putAll(Objects.requireNonNullElse(template.labels(), Map.of()));
        labels.putAll(Labels.common(names));
        labels.put(Labels.MEMBER_ID, Integer.toString(id));
        // A term that selects the member itself lets it start anywhere, and could keep the Job from starting at all.
        List<PodAffinityTerm> near = resolved(
                        Stream.ofNullable(wanted.getPodAffinity())
                                .flatMap(each -> each.getRequiredDuringSchedulingIgnoredDuringExecution().stream()),
                        labels)
                .filter(term -> !Selectors.matches(term.getLabelSelector(), labels))
                .toList();
        List<PodAffinityTerm> apart = resolved(
                        Stream.ofNullable(wanted.getPodAntiAffinity())
                                .flatMap(each -> each.getRequiredDuringSchedulingIgnoredDuringExecution().stream()),
                        labels)
                .flatMap(term -> withoutOwnMembers(term, names))
                .toList();
        return new Affinity(
                wanted.getNodeAffinity(),
                near.isEmpty() ? null : new PodAffinity(List.of(), near),
                apart.isEmpty() ? null : new PodAntiAffinity(List.of(), apart));
    }

    /** Kubernetes would fill in these keys from the Job's labels, and not from the member's. */
    private static Stream<PodAffinityTerm> resolved(Stream<PodAffinityTerm> terms, Map<String, String> labels) {
        return terms.filter(term -> term.getLabelSelector() != null).map(term -> {
            PodAffinityTerm result =
                    term.edit().withMatchLabelKeys().withMismatchLabelKeys().build();
            for (Map.Entry<String, String> label : new TreeMap<>(labels).entrySet()) {
                boolean same = term.getMatchLabelKeys().contains(label.getKey());
                if (same || term.getMismatchLabelKeys().contains(label.getKey())) {
                    result = AntiAffinity.narrowed(
                            result, label.getKey(), same ? "In" : "NotIn", List.of(label.getValue()));
                }
            }
            return result;
        });
    }

    /** An Ensemble in another namespace may have the same name. A second term keeps the Job away from that one. */
    private static Stream<PodAffinityTerm> withoutOwnMembers(PodAffinityTerm term, ResourceNames names) {
        List<String> listed = term.getNamespaces().stream()
                .filter(name -> !name.equals(names.namespace()))
                .toList();
        var terms = new ArrayList<>(
                List.of(AntiAffinity.narrowed(term, Labels.ENSEMBLE, "NotIn", List.of(names.ensemble()))));
        if (term.getNamespaceSelector() != null) {
            terms.add(term.edit()
                    .withNamespaces(listed)
                    .editNamespaceSelector()
                    .addNewMatchExpression()
                    .withKey("kubernetes.io/metadata.name")
                    .withOperator("NotIn")
                    .withValues(names.namespace())
                    .endMatchExpression()
                    .endNamespaceSelector()
                    .build());
        } else if (!listed.isEmpty()) {
            terms.add(term.edit().withNamespaces(listed).build());
        }
        return terms.stream();
    }
}
