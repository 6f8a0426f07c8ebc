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

/** Founding an ensemble once, and what keeps it from being founded twice. */
final class BootstrapRules {
    private BootstrapRules() {}

    /**
     * The claims come before everything else, since they carry who the ensemble is. While it is not founded a missing
     * one may be made: founding is unanimous, so an empty disk beside a founded one can't found anything. Later it may
     * not: an id whose disk is gone must not vote again.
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
     * Why a spec that asks for fewer voters does not help an ensemble that can't be founded. Founders are never changed:
     * while those of before may just be founding, others could found a second time. Only a volume that was never made
     * proves that they have not.
     */
    static Optional<Problem> stuck(Observed seen, Identity identity) {
        List<Integer> missing = identity.founders().stream().filter(id -> isMissing(seen, id)).toList();
        if (missing.isEmpty() || Diagnosis.isFounded(seen)
                || seen.freshAnswers().stream().anyMatch(MemberReport::founded)
                || seen.spec().voters() >= identity.founders().size()) {
            return Optional.empty();
        }
        boolean empty = missing.stream().anyMatch(id -> hasNoVolume(seen, id));
        return Optional.of(new Problem(Reason.FoundersMissing, "The volumes were made for "
                + identity.founders().size() + " voters, who all have to run once to found the ensemble; only then "
                + "spec.replicas can be lowered. Make room for "
                + missing.stream().map(seen.names()::pod).collect(Collectors.joining(", ")) + ", or "
                + (empty ? "begin anew, since nothing is stored yet" : "if it never served, begin anew")
                + ": " + seen.names().kubectl() + "delete ensemble " + seen.names().ensemble() + " && "
                + seen.names().kubectl() + "delete pvc --ignore-not-found "
                + identity.founders().stream().map(seen.names()::claim).collect(Collectors.joining(" "))
                + ", then apply the Ensemble again"));
    }

    private static boolean hasNoVolume(Observed seen, int id) {
        ObservedPvc claim = seen.claims().get(id);
        return claim != null && claim.capacity() == null;
    }

    private static boolean isMissing(Observed seen, int id) {
        ObservedPod pod = seen.pods().get(id);
        return !seen.claims().containsKey(id) || (pod != null && pod.trouble() != null);
    }

    /** Once the first configuration is committed, the Ensemble and every claim say so. */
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

    /** Claims go with the Ensemble only where the policy says so. */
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
