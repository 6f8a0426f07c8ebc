package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Credentials;
import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPvc.ClaimOwner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks for states in which the operator cannot tell what is safe. While one applies, running members are left alone.
 */
final class Blockers {
    private Blockers() {}

    static Optional<Problem> invalidSpec(Observed seen) {
        List<String> problems = SpecCheck.problems(seen.spec());
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(Reason.InvalidSpec, String.join(". ", problems)));
    }

    static Optional<Problem> claimsDisagree(Observed seen) {
        if (Identities.of(seen).isEmpty()) {
            return Optional.of(new Problem(Reason.ClaimsDisagree, "The annotations quorate.dev/cluster-id and quorate.dev/founders on this ensemble's PVCs are missing or do not agree on one cluster. Remove the PVCs that belong to another ensemble, or restore the annotations"));
        }
        String founded = seen.founded();
        boolean other = founded != null && !seen.memberClaims().isEmpty()
                && Identities.of(seen).filter(identity -> identity.clusterId().equals(founded)).isEmpty()
                && !Identities.consents(seen.foundAgain(), founded);
        return other
                ? Optional.of(new Problem(Reason.ClaimsDisagree, "The Ensemble is marked as cluster " + founded + ", but its PVCs belong to another cluster. Restore the PVCs of the marked cluster, or remove the annotation quorate.dev/founded from the Ensemble to adopt the data on the existing PVCs"))
                : Optional.empty();
    }

    static Optional<Problem> dataLost(Observed seen) {
        String founded = seen.founded();
        return founded != null && seen.memberClaims().isEmpty() && !Identities.consents(seen.foundAgain(), founded)
                ? Optional.of(new Problem(Reason.DataLost, "All PVCs of cluster " + founded + " are gone, and its data with them. Restore them from a backup with their labels and annotations; this message then gives the next step. Or authorize a new, empty ensemble: " + seen.names().kubectl() + "annotate ensemble " + seen.names().ensemble() + " --overwrite quorate.dev/found-again=<a word not used before>"))
                : Optional.empty();
    }

    /** Reports an object that has one of the ensemble's names but another owner. The operator never modifies it. */
    static Optional<Problem> foreignObject(Observed seen) {
        Optional<Desired> desired = Diagnosis.desired(seen);
        if (desired.isEmpty()) {
            return Optional.empty();
        }
        Stream<String> objects = Stream.of(desired.get().prerequisites(), desired.get().surroundings(1),
                List.of(desired.get().binding())).flatMap(List::stream).flatMap(like -> seen.live(like).stream())
                .filter(live -> isForeign(seen, live)).map(Blockers::name);
        Stream<String> secret = seen.live("Secret", seen.names().credentials()).stream()
                .filter(live -> controller(live).filter(owner -> !owner.getUid().equals(seen.owner().uid()))
                        .isPresent())
                .map(Blockers::name);
        // A terminating Pod, which may stay forever on a lost node, blocks only the member with the same name.
        Stream<String> pods = seen.pods().values().stream().filter(pod -> !pod.ours() && !pod.terminating())
                .map(pod -> "Pod " + pod.name());
        Stream<String> claims = seen.memberClaims().stream().filter(claim -> claim.owner() == ClaimOwner.ANOTHER)
                .map(claim -> "PersistentVolumeClaim " + claim.name());
        return Stream.of(objects, secret, pods, claims).flatMap(names -> names).findFirst()
                .map(name -> new Problem(Reason.ForeignObject, name + " has a name that this ensemble needs, but another owner. The operator does not modify it. Wait until it is gone, delete it, or rename the Ensemble"));
    }

    private static boolean isForeign(Observed seen, HasMetadata live) {
        return controller(live).map(owner -> !owner.getUid().equals(seen.owner().uid()))
                .orElseGet(() -> !seen.names().ensemble().equals(
                        live.getMetadata().getLabels().get(Labels.ENSEMBLE)));
    }

    private static Optional<OwnerReference> controller(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController())).findFirst();
    }

    private static String name(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getName();
    }

    static Optional<Problem> credentialsIncomplete(Observed seen) {
        boolean used = seen.pods().values().stream().anyMatch(pod -> !pod.terminating() && !pod.ended());
        if (seen.live("Secret", seen.names().credentials()).isEmpty() && used) {
            // A member that started with a new key could not authenticate to the running members.
            return Optional.of(new Problem(Reason.CredentialsIncomplete, "Secret " + seen.names().credentials() + " is gone. Members and the operator authenticate with its keys. Running members keep serving, but none can be started or changed. Restore the Secret from a backup, or delete all Pods of the ensemble at once, which interrupts service until they restart with a new Secret: " + seen.names().kubectl() + "delete pods --selector " + Labels.ENSEMBLE + "="
                    + seen.names().ensemble()));
        }
        return seen.live("Secret", seen.names().credentials())
                .filter(live -> live instanceof Secret secret && !Credentials.complete(secret))
                .map(live -> new Problem(Reason.CredentialsIncomplete, "Secret " + seen.names().credentials() + " must contain peer.key and admin.token. Add them, or delete the Secret while no member is running so that the operator creates a new one"));
    }
}
