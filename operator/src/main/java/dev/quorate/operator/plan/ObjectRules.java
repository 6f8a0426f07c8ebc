package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Services, configuration and the like: always as desired, whoever changed them. */
final class ObjectRules {
    private ObjectRules() {}

    /** An immutable object with another content can only be made anew. */
    static Optional<Step> replaceConfig(Observed seen, Desired desired, Membership membership) {
        ConfigMap config = desired.config();
        return seen.live(config).filter(live -> live instanceof ConfigMap other
                && Boolean.TRUE.equals(other.getImmutable()) && !Objects.equals(other.getData(), config.getData()))
                .map(live -> delete(live, "it does not hold what its name says"));
    }

    /** What Pods need comes before Pods; that it has changed can wait until they run. */
    static Optional<Step> missingPrerequisites(Observed seen, Desired desired, Membership membership) {
        return apply(Stream.concat(desired.prerequisites().stream().filter(object -> seen.live(object).isEmpty()),
                missingConfigs(seen, desired)).distinct().toList());
    }

    /**
     * The configurations that Pods were made with, which their nodes need again after a restart. The seeds in them may
     * be others by now: who has data knows the members from there.
     */
    private static Stream<HasMetadata> missingConfigs(Observed seen, Desired desired) {
        return seen.pods().values().stream()
                .filter(pod -> pod.ours() && pod.config() != null && pod.inputs() != null
                        && seen.live("ConfigMap", pod.config()).isEmpty())
                .map(pod -> new ConfigMapBuilder(desired.with(pod.inputs()).config()).editMetadata()
                        .withName(pod.config()).endMetadata().build());
    }

    static Optional<Step> credentials(Observed seen, Desired desired, Membership membership) {
        return seen.live("Secret", seen.names().credentials()).isPresent()
                ? Optional.empty()
                : Optional.of(new Step.MakeCredentials());
    }

    /** What every change of the members relies on: which voters the disruption budget counts, and how many it keeps. */
    static Optional<Step> budget(Observed seen, Desired desired, Membership membership) {
        List<HasMetadata> unsafe = drifted(seen, desired, membership, object -> isUnsafeBudget(seen, object));
        // Too high a budget holds only drains up: it is lowered when a leader can tell who votes.
        return unsafe.stream().filter(object -> VoterBudget.isLowered(object, seen.live(object).orElse(null)))
                .findFirst().map(budget -> lower(seen, membership, (PodDisruptionBudget) budget))
                .orElseGet(() -> apply(unsafe));
    }

    private static Optional<Step> lower(Observed seen, Membership membership, PodDisruptionBudget budget) {
        return membership.known() && !membership.changing()
                ? Contacts.leader(seen).map(leader -> new Step.LowerBudget(budget, leader))
                : Optional.empty();
    }

    private static boolean isUnsafeBudget(Observed seen, HasMetadata object) {
        return object instanceof PodDisruptionBudget budget
                && seen.live(budget).filter(live -> live instanceof PodDisruptionBudget other
                        && Objects.equals(other.getSpec().getMinAvailable(), budget.getSpec().getMinAvailable())
                        && Objects.equals(other.getSpec().getSelector(), budget.getSpec().getSelector())).isEmpty();
    }

    /** Undoes what others changed, and makes what is missing. */
    static Optional<Step> drift(Observed seen, Desired desired, Membership membership) {
        return apply(drifted(seen, desired, membership, object -> !isUnsafeBudget(seen, object)));
    }

    private static List<HasMetadata> drifted(Observed seen, Desired desired, Membership membership,
            Predicate<HasMetadata> which) {
        return Stream.concat(desired.prerequisites().stream(),
                desired.surroundings(ScaleRules.budgetedVoters(seen, membership)).stream()).filter(which)
                .filter(object -> seen.live(object).filter(live -> !Drift.between(object, live)).isEmpty()).toList();
    }

    /** Nobody can change it, so that it is there is enough. */
    static Optional<Step> binding(Observed seen, Desired desired, Membership membership) {
        return seen.live(desired.binding()).isPresent()
                ? Optional.empty()
                : Optional.of(new Step.CreateObject(desired.binding()));
    }

    /** A configuration that no Pod names any more. A member without a Pod may be about to start with one of them. */
    static Optional<Step> pruneConfig(Observed seen, Desired desired, Membership membership) {
        if (!seen.pods().keySet().containsAll(membership.running())) {
            return Optional.empty();
        }
        String current = desired.config().getMetadata().getName();
        return seen.objects().stream().filter(object -> object instanceof ConfigMap)
                .filter(config -> desired.owner().controls(config.getMetadata()))
                .filter(config -> !config.getMetadata().getName().equals(current))
                .filter(config -> seen.pods().values().stream()
                        .noneMatch(pod -> config.getMetadata().getName().equals(pod.config())))
                .findFirst().map(config -> delete(config, "no member uses it any more"));
    }

    private static Optional<Step> apply(List<HasMetadata> objects) {
        return objects.isEmpty() ? Optional.empty() : Optional.of(new Step.ApplyObjects(objects));
    }

    private static Step delete(HasMetadata object, String why) {
        return new Step.DeleteObject(object.getKind(), object.getMetadata().getName(), object.getMetadata().getUid(),
                why);
    }
}
