package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.Rule.Property.ALSO_BESIDE_FOREIGN_OBJECT;
import static dev.quorate.operator.plan.Rule.Property.ALSO_DURING_RESTORE;
import static dev.quorate.operator.plan.Rule.Property.ALSO_WITHOUT_CREDENTIALS;

import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.storage.RestoreRules;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects the problems that stop the planner because it cannot tell what is safe: an invalid spec, PVCs that disagree
 * about their cluster, the loss of all PVCs, and missing credentials. While one
 * applies, running members are left alone.
 */
final class Blockers {
    /**
     * Each of these stops the rules of the {@link Planner}, except those with its property or ALSO_ON_INVALID_SPEC. Those with a property
     * come last, so they apply only if the identity is known and the PVCs are the ensemble's.
     */
    static final List<Blocker> ALL = List.of(
            new Blocker(RuleName.INVALID_SPEC, Blockers::invalidSpec),
            new Blocker(RuleName.CLAIMS_DISAGREE, Blockers::pvcsDisagree),
            new Blocker(RuleName.DATA_LOST, Blockers::dataLost),
            new Blocker(RuleName.FOREIGN_OBJECT, ForeignObjects::stoppingRepairs),
            new Blocker(RuleName.RESTORE, RestoreRules::otherData),
            new Blocker(RuleName.RESTORE, RestoreRules::unfinished, ALSO_DURING_RESTORE),
            new Blocker(RuleName.CREDENTIALS_INCOMPLETE, Blockers::credentialsIncomplete, ALSO_WITHOUT_CREDENTIALS),
            new Blocker(RuleName.FOREIGN_OBJECT, ForeignObjects::problem, ALSO_BESIDE_FOREIGN_OBJECT));

    /** A named check for a problem that stops the rules, except those that have the exempt property. */
    record Blocker(RuleName name, Function<ObservedState, Optional<Problem>> check, Rule.@Nullable Property exempt) {
        Blocker(RuleName name, Function<ObservedState, Optional<Problem>> check) {
            this(name, check, null);
        }
    }

    private Blockers() {}

    /** Returns the problem of the first blocker that applies. */
    static Optional<Problem> first(ObservedState observed) {
        return ALL.stream()
                .flatMap(blocker -> blocker.check().apply(observed).stream())
                .findFirst();
    }

    static Optional<Problem> invalidSpec(ObservedState observed) {
        List<String> problems = Stream.concat(
                        observed.refusals().messages().stream(), SpecCheck.problems(observed.spec()).stream())
                .toList();
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(Reason.InvalidSpec, String.join(". ", problems)));
    }

    static Optional<Problem> pvcsDisagree(ObservedState observed) {
        if (IdentityResolver.of(observed).isEmpty()) {
            return Optional.of(new Problem(
                    Reason.ClaimsDisagree,
                    "The annotations quorate.dev/cluster-id and "
                            + "quorate.dev/founders on this ensemble's PVCs are missing or do not agree on one cluster. "
                            + "Move away the PVCs that belong to another ensemble, or restore the annotations: "
                            + observed.memberPvcs().stream()
                                    .map(Blockers::describeIdentity)
                                    .collect(Collectors.joining(", "))));
        }
        String bootstrapped = observed.ensemble().bootstrappedClusterId();
        boolean other = bootstrapped != null
                && !observed.memberPvcs().isEmpty()
                && IdentityResolver.of(observed)
                        .filter(identity -> identity.clusterId().equals(bootstrapped))
                        .isEmpty()
                && !IdentityResolver.authorizesRebootstrap(observed.ensemble().rebootstrapToken(), bootstrapped);
        return other
                ? Optional.of(new Problem(
                        Reason.ClaimsDisagree,
                        "The Ensemble is marked as cluster " + bootstrapped
                                + ", but its PVCs belong to another cluster. Restore the PVCs of the marked cluster, or remove "
                                + "the annotation quorate.dev/founded from the Ensemble to adopt the data on the existing "
                                + "PVCs"))
                : Optional.empty();
    }

    private static String describeIdentity(ObservedPvc pvc) {
        ClusterIdentity identity = pvc.recorded().identity();
        return pvc.name()
                + (identity == null
                        ? " has no valid annotations"
                        : " has cluster " + identity.clusterId() + " and initial members "
                                + identity.initialMembersText());
    }

    static Optional<Problem> dataLost(ObservedState observed) {
        return Optional.ofNullable(observed.ensemble().bootstrappedClusterId())
                .filter(cluster -> observed.memberPvcs().isEmpty()
                        && !IdentityResolver.authorizesRebootstrap(
                                observed.ensemble().rebootstrapToken(), cluster))
                .map(cluster -> isFromSavedManifest(observed, cluster)
                        ? copiedMark(observed, cluster)
                        : allPvcsGone(observed, cluster));
    }

    /** Whether the Ensemble was created with the mark of another one, and has never had a member. */
    private static boolean isFromSavedManifest(ObservedState observed, String cluster) {
        return !cluster.startsWith(observed.owner().uid())
                && observed.live("Service", observed.names().members())
                        .filter(service -> observed.owner().controls(service.getMetadata()))
                        .isEmpty();
    }

    /** The operator does not drop the mark itself: the PVCs may be on their way, and the backup may be much older. */
    private static Problem copiedMark(ObservedState observed, String cluster) {
        return new Problem(
                observed.spec().backupToRestore().isPresent() ? Reason.RestoreFailed : Reason.DataLost,
                Explanation.of(
                                "The Ensemble was created with the annotation quorate.dev/founded, as from a saved manifest, "
                                        + "so it waits for the PVCs of cluster " + cluster + ". To "
                                        + newStart(observed)
                                        + " instead, remove the annotation from the manifest and from the Ensemble: ")
                        .thenCommand(observed.names().removeAnnotationCommand("quorate.dev/founded")));
    }

    private static Problem allPvcsGone(ObservedState observed, String cluster) {
        return new Problem(
                Reason.DataLost,
                Explanation.of("All PVCs of cluster " + cluster
                                + " are gone, and its data with them. Restore them from a "
                                + "backup with their labels and annotations; this message then gives the next step. "
                                + (observed.spec().backupToRestore().isPresent()
                                        ? ""
                                        : "To restore a backup file instead, run kubectl quorate restore. ")
                                + "Or authorize the operator to " + newStart(observed) + ": ")
                        .thenCommand(
                                observed.names().annotateCommand("quorate.dev/found-again=<a word not used before>")));
    }

    private static String newStart(ObservedState observed) {
        return observed.spec()
                .backupToRestore()
                .map(backup -> "restore " + backup.file() + " from spec.bootstrap.fromBackup")
                .orElse("start a new, empty ensemble");
    }

    static Optional<Problem> credentialsIncomplete(ObservedState observed) {
        boolean used = observed.pods().values().stream()
                .anyMatch(pod -> !pod.terminating() && !pod.terminal() && !loadsNewCredentials(observed, pod));
        if (observed.live("Secret", observed.names().credentials()).isEmpty() && used) {
            // A member that started with a new key could not authenticate to the running members.
            return Optional.of(new Problem(
                    Reason.CredentialsIncomplete,
                    "Secret " + observed.names().credentials()
                            + " is gone. Members and the operator authenticate with its keys. Running members keep serving, "
                            + "but none can be started or changed. The operator cannot replace it, because a member sends no status that it can read. Restore the Secret from a backup. Without one, plan a short "
                            + "outage as \"Replace a lost Secret\" in the manual describes"));
        }
        return observed.live("Secret", observed.names().credentials())
                .filter(live -> live instanceof Secret secret && !Credentials.isComplete(secret))
                .map(live -> new Problem(
                        Reason.CredentialsIncomplete,
                        "Secret " + observed.names().credentials()
                                + " must contain peer.key and admin.token. Add them, or delete the Secret while no member is "
                                + "running so that the operator creates a new one"));
    }

    /**
     * A member reloads its Secret and keeps its links. One that is down loads it when it starts, but
     * its silence counts only if the operator reaches another member.
     */
    private static boolean loadsNewCredentials(ObservedState observed, ObservedPod pod) {
        return pod.ours()
                && (observed.report(pod.id()).isPresent()
                        || (!pod.ready() && !observed.freshReports().isEmpty()));
    }
}
