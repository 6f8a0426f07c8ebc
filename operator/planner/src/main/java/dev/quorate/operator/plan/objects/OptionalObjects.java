package dev.quorate.operator.plan.objects;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.network.NetworkPolicies;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies or deletes the objects that exist only while the spec asks for them: the NetworkPolicies and the cert-manager
 * Certificate. It also reports when one of these, or a TLS Secret, has another owner.
 */
public final class OptionalObjects {
    private static final String POLICY = "NetworkPolicy";
    private static final String PVC = "PersistentVolumeClaim";

    private OptionalObjects() {}

    /** A policy goes only when the one that replaces it exists. */
    public static Optional<Step> networkPolicy(ObservedState observed, DesiredState desired, Membership membership) {
        Optional<NetworkPolicy> replacement = wantedPolicy(observed);
        String wanted =
                replacement.map(policy -> policy.getMetadata().getName()).orElse("");
        return replacement
                .flatMap(policy -> reconcile(observed, POLICY, wanted, policy))
                .or(() -> Stream.of(
                                observed.names().networkPolicy(),
                                observed.names().defaultNetworkPolicy())
                        .filter(name -> !name.equals(wanted))
                        .flatMap(name -> reconcile(observed, POLICY, name, null).stream())
                        .findFirst());
    }

    /** Creates the policy before the first Pod, which may serve restored or retained data at once. */
    public static Optional<Step> firstNetworkPolicy(
            ObservedState observed, DesiredState desired, Membership membership) {
        return observed.pods().isEmpty()
                ? wantedPolicy(observed)
                        .filter(policy -> observed.live(policy).isEmpty())
                        .map(policy -> new Step.ApplyObjects(List.of(policy)))
                : Optional.empty();
    }

    private static Optional<NetworkPolicy> wantedPolicy(ObservedState observed) {
        return Optional.ofNullable(observed.spec().networkPolicy())
                .map(spec -> NetworkPolicies.policy(
                        observed.names(),
                        observed.owner(),
                        spec,
                        observed.spec().tenants(),
                        observed.planningInputs().operatorNamespace(),
                        observed.usesIpv6()))
                .or(() -> DefaultPolicy.isWanted(observed)
                        ? Optional.of(DefaultPolicy.policy(observed))
                        : DefaultPolicy.remnant(observed))
                .map(policy -> ownedByPvcs(observed, policy));
    }

    /**
     * Kubernetes deletes an object after its last owner, and a PVC after its Pod. The policy thus lasts while the members
     * of a deleted Ensemble still serve, also without an operator.
     */
    private static NetworkPolicy ownedByPvcs(ObservedState observed, NetworkPolicy policy) {
        return policy.edit()
                .editMetadata()
                .addAllToOwnerReferences(observed.memberPvcs().stream()
                        .map(pvc -> new OwnerReferenceBuilder()
                                .withApiVersion("v1")
                                .withKind(PVC)
                                .withName(pvc.name())
                                .withUid(pvc.uid())
                                .build())
                        .toList())
                .endMetadata()
                .build();
    }

    /** Whether the Ensemble controls the object, or an earlier one of its name has left it to the PVCs. */
    public static boolean isOurs(ObservedState observed, HasMetadata object) {
        List<OwnerReference> owners = object.getMetadata().getOwnerReferences();
        return observed.owner().controls(object.getMetadata())
                || (!owners.isEmpty()
                        && owners.stream().allMatch(owner -> PVC.equals(owner.getKind()))
                        && hasOurLabels(observed, object));
    }

    public static boolean hasOurLabels(ObservedState observed, HasMetadata object) {
        return object.getMetadata()
                .getLabels()
                .entrySet()
                .containsAll(Labels.common(observed.names()).entrySet());
    }

    /** Applies an object, or deletes it if {@code wanted} is null. An object with another owner is left alone. */
    public static Optional<Step> reconcile(
            ObservedState observed, String kind, String name, @Nullable HasMetadata wanted) {
        HasMetadata live = observed.live(kind, name).orElse(null);
        if (live != null && !isOurs(observed, live)) {
            return Optional.empty();
        }
        if (wanted == null) {
            return Optional.ofNullable(live)
                    .filter(object -> object.getMetadata().getDeletionTimestamp() == null)
                    .map(object -> new Step.DeleteObject(
                            kind, name, object.getMetadata().getUid(), "the spec no longer asks for it"));
        }
        return live == null || Drift.between(wanted, live)
                ? Optional.of(new Step.ApplyObjects(List.of(wanted)))
                : Optional.empty();
    }

    /** Reports an object that has a name that the spec needs, but another owner. It blocks only its own feature. */
    public static Optional<Problem> foreign(ObservedState observed) {
        var names = observed.names();
        var needed = new ArrayList<HasMetadata>();
        wantedPolicy(observed).flatMap(observed::live).ifPresent(needed::add);
        if (ObservedTls.needsCertificate(observed)) {
            observed.live("Secret", names.memberCertificates()).ifPresent(needed::add);
            if (ObservedTls.sourceName(observed).equals(names.operatorCa())) {
                observed.live("Secret", names.operatorCa()).ifPresent(needed::add);
            }
            if (ObservedTls.spec(observed).issuerRef() != null) {
                observed.live("Certificate", names.issuedCertificate()).ifPresent(needed::add);
            }
        }
        return needed.stream()
                .filter(object -> !isOurs(observed, object))
                .findFirst()
                .map(
                        object -> new Problem(
                                Problem.Reason.ForeignObject,
                                object.getKind() + " " + object.getMetadata().getName()
                                        + " has a name that this ensemble needs, but another owner. The operator does not "
                                        + "modify it, and waits until the name is free. If no other application uses it, remove it"));
    }
}
