package dev.quorate.operator.plan;

import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.ClaimOwner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Rules that bootstrap an ensemble exactly once and keep the ownership of its PVCs in line with the spec. */
final class BootstrapRules {
    private BootstrapRules() {}

    /**
     * Creates the PVCs of the initial members, which carry the ensemble's identity.
     *
     * <p>Until the ensemble is known to have bootstrapped, a missing PVC may be recreated: bootstrap is unanimous, so
     * an empty disk next to a bootstrapped one cannot bootstrap again. Afterwards it may not, because an id whose disk
     * is gone must never vote again.
     */
    static Optional<Step> bootstrap(Observed seen, Desired desired, Membership membership) {
        if (Diagnosis.isFounded(seen)) {
            return Optional.empty();
        }
        List<PersistentVolumeClaim> missing = desired.identity().founders().stream()
                .filter(id -> !seen.claims().containsKey(id)).map(desired::claim).toList();
        return missing.isEmpty() ? Optional.empty() : Optional.of(new Step.Bootstrap(desired.identity(), missing));
    }

    /**
     * Explains why lowering the number of voters does not help an ensemble that cannot bootstrap.
     *
     * <p>The initial members never change: the original set may be bootstrapping at this moment, and a different set
     * could then bootstrap a second time. Only a volume that was never provisioned proves that bootstrap has not
     * happened.
     */
    static Optional<Problem> stuck(Observed seen, Identity identity) {
        List<Integer> missing = identity.founders().stream().filter(id -> isMissing(seen, id)).toList();
        if (missing.isEmpty() || Diagnosis.isFounded(seen)
                || seen.freshAnswers().stream().anyMatch(MemberReport::founded)
                || seen.spec().voters() >= identity.founders().size()) {
            return Optional.empty();
        }
        boolean empty = missing.stream().anyMatch(id -> hasNoVolume(seen, id));
        return Optional.of(new Problem(Reason.FoundersMissing, "The PVCs were created for " + identity.founders().size() + " voters, and all of them must run once to bootstrap the ensemble before spec.replicas can be lowered. Provide capacity for " + missing.stream().map(seen.names()::pod).collect(Collectors.joining(", ")) + ", or " + (empty ? "start over, since nothing is stored yet" : "if the ensemble never served, start over") + ": " + seen.names().kubectl() + "delete ensemble " + seen.names().ensemble() + " && " + seen.names().kubectl() + "delete pvc --ignore-not-found " + identity.founders().stream().map(seen.names()::claim).collect(Collectors.joining(" ")) + ", then apply the Ensemble again"));
    }

    private static boolean hasNoVolume(Observed seen, int id) {
        ObservedPvc claim = seen.claims().get(id);
        return claim != null && claim.capacity() == null;
    }

    private static boolean isMissing(Observed seen, int id) {
        ObservedPod pod = seen.pods().get(id);
        return !seen.claims().containsKey(id) || (pod != null && pod.trouble() != null);
    }

    /** Marks the Ensemble and every PVC as bootstrapped once the first configuration is committed. */
    static Optional<Step> markFounded(Observed seen, Desired desired, Membership membership) {
        if (!Diagnosis.isFounded(seen)) {
            return Optional.empty();
        }
        String clusterId = desired.identity().clusterId();
        boolean ensemble = !clusterId.equals(seen.founded());
        List<String> claims = seen.memberClaims().stream()
                .filter(claim -> !clusterId.equals(claim.foundedMark()) && !claim.terminating()).map(ObservedPvc::name)
                .toList();
        return ensemble || !claims.isEmpty()
                ? Optional.of(new Step.MarkFounded(clusterId, ensemble, claims))
                : Optional.empty();
    }

    /**
     * Makes the Ensemble the owner of its PVCs if {@code claimPolicy} is {@code Delete}, and releases them otherwise.
     */
    static Optional<Step> ownClaims(Observed seen, Desired desired, Membership membership) {
        boolean delete = seen.spec().storage().claimPolicy() == ClaimPolicy.Delete;
        ClaimOwner wanted = delete ? ClaimOwner.THIS_ENSEMBLE : ClaimOwner.NOBODY;
        List<Step.OwnClaims.Ownership> changes = seen.memberClaims().stream()
                .filter(claim -> claim.owner() != wanted && !claim.terminating())
                .map(claim -> new Step.OwnClaims.Ownership(claim.name(), claim.resourceVersion(),
                        delete ? desired.owner().reference() : null))
                .toList();
        return changes.isEmpty() ? Optional.empty() : Optional.of(new Step.OwnClaims(changes));
    }
}
