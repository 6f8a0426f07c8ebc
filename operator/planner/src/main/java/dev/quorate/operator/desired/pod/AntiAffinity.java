package dev.quorate.operator.desired.pod;

import dev.quorate.crds.PodTemplate;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a new member run next to the member that it replaces, although required anti-affinity keeps members apart.
 *
 * <p>The scheduler checks a term in both directions: the new Pod's terms against running Pods, and their terms against
 * the new Pod. Terms cannot change later. A successor therefore has a label that names the Pod that it replaces. Every
 * Pod's terms ignore its future successor by that label, and the successor's terms ignore the Pods that it replaces.
 * All other Pods stay apart.
 */
public final class AntiAffinity {
    /**
     * What a Pod's required anti-affinity allows.
     *
     * @param exclusive whether the spec gave the Pod required anti-affinity terms
     * @param replaces the ids of the members next to which the Pod may run
     */
    public record Placement(boolean exclusive, Set<Integer> replaces) {
        /** The placement of a Pod without required anti-affinity that replaces no member. */
        public static final Placement ANYWHERE = new Placement(false, Set.of());
    }

    private static final Pattern REPLACES = Pattern.compile(Pattern.quote(Labels.REPLACES) + ".+-([0-9]{1,9})");

    private AntiAffinity() {}

    /** Returns a copy of the Pod that tolerates its own successor and the given members. */
    public static Pod exempting(Pod original, ResourceNames names, List<Integer> replaced) {
        Pod pod = new PodBuilder(original).build();
        replaced.forEach(id -> pod.getMetadata().getLabels().put(Labels.REPLACES + names.pod(id), "true"));
        Affinity affinity = pod.getSpec().getAffinity();
        if (selectingTerms(affinity).findAny().isPresent()) {
            PodAntiAffinity apart = affinity.getPodAntiAffinity();
            apart.setRequiredDuringSchedulingIgnoredDuringExecution(selectingTerms(affinity)
                    .map(term -> narrowed(term, successorLabel(pod), "DoesNotExist", List.of()))
                    .flatMap(term -> ignoring(term, names, replaced))
                    .toList());
        }
        return pod;
    }

    /** A term may also select other ensembles, whose members have the same ids. A second term keeps those away. */
    private static Stream<PodAffinityTerm> ignoring(PodAffinityTerm term, ResourceNames names, List<Integer> ids) {
        if (ids.isEmpty()) {
            return Stream.of(term);
        }
        PodAffinityTerm otherIds = narrowed(
                term,
                Labels.MEMBER_ID,
                "NotIn",
                ids.stream().map(String::valueOf).toList());
        // The API server rejects a key that is both in the selector and in these lists.
        return term.getMatchLabelKeys().contains(Labels.ENSEMBLE)
                ? Stream.of(otherIds)
                : term.getMismatchLabelKeys().contains(Labels.ENSEMBLE)
                        ? Stream.of(term)
                        : Stream.of(otherIds, narrowed(term, Labels.ENSEMBLE, "NotIn", List.of(names.ensemble())));
    }

    /** Returns the term with one more requirement in its selector. */
    public static PodAffinityTerm narrowed(PodAffinityTerm term, String key, String operator, List<String> values) {
        return new PodAffinityTermBuilder(term)
                .editLabelSelector()
                .addNewMatchExpression()
                .withKey(key)
                .withOperator(operator)
                .withValues(values)
                .endMatchExpression()
                .endLabelSelector()
                .build();
    }

    /** Reads a Pod's placement. Terms that only an admission webhook added do not count: a new Pod gets them too. */
    public static Placement placement(Pod pod, @Nullable PodInputs inputs) {
        PodTemplate template = inputs == null ? null : inputs.podTemplate();
        boolean exclusive = template != null
                && selectingTerms(template.affinity()).findAny().isPresent();
        Set<Integer> replaces = pod.getMetadata().getLabels().keySet().stream()
                .map(REPLACES::matcher)
                .filter(Matcher::matches)
                .map(label -> Integer.valueOf(label.group(1)))
                .collect(Collectors.toUnmodifiableSet());
        return new Placement(exclusive, replaces);
    }

    private static String successorLabel(Pod pod) {
        return Labels.REPLACES + pod.getMetadata().getName();
    }

    /** Returns the required terms, except those without a selector, which match no Pod. */
    private static Stream<PodAffinityTerm> selectingTerms(@Nullable Affinity affinity) {
        return affinity == null || affinity.getPodAntiAffinity() == null
                ? Stream.empty()
                : affinity.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution().stream()
                        .filter(term -> term.getLabelSelector() != null);
    }
}
