package dev.quorate.operator.plan.tenant;

import dev.quorate.admin.TenantSpec;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Names the credentials that a restore has brought back, and that no EnsembleTenant's Secret replaces, and the tenants that it has left without a password. */
public final class RestoredCredentials {
    private static final int MAX_NAMED = 50;

    private RestoredCredentials() {}

    /** Returns the uid of the PVC that was restored from a backup or copied, if no member has been Ready since. */
    public static Optional<String> freshlyRestoredPvc(ObservedState observed) {
        if (observed.memberPvcs().stream().anyMatch(pvc -> pvc.recorded().inputs() != null)) {
            return Optional.empty();
        }
        return observed.memberPvcs().stream()
                .filter(pvc -> (pvc.recorded().restoredFrom() != null
                                && !pvc.recorded().restoredFrom().isEmpty())
                        || observed.live("PersistentVolumeClaim", pvc.name())
                                .flatMap(live -> Labels.annotation(live, Labels.COPY_OF))
                                .isPresent())
                .map(ObservedPvc::uid)
                .findFirst();
    }

    /** @param isManaged whether the operator sets the passwords of a namespace's tenants */
    public static Optional<String> message(TenantListing listing, Predicate<String> isManaged) {
        List<TenantSpec> kept = listing.tenants().values().stream()
                .map(TenantListing.Entry::spec)
                .map(tenant -> TenantName.ofUser(tenant.name())
                                .filter(name -> isManaged.test(name.namespace()))
                                .isPresent()
                        ? tenant.withoutPasswords()
                        : tenant)
                .filter(TenantSpec::hasCredentials)
                .toList();
        return kept.isEmpty()
                ? Optional.empty()
                : Optional.of("The restored tenants have credentials that no Secret replaces: "
                        + TenantSpec.describeCredentials(kept, MAX_NAMED)
                        + ". If you have revoked one since the backup, revoke it again with 'quorate tenant'");
    }

    /** Names the tenants of EnsembleTenants that have no password. */
    public static Optional<String> locked(TenantListing listing) {
        List<String> names = listing.tenants().values().stream()
                .map(TenantListing.Entry::spec)
                .filter(tenant -> tenant.passwordHashes().isEmpty()
                        && TenantName.ofUser(tenant.name()).isPresent())
                .map(TenantSpec::name)
                .sorted()
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "These restored tenants have no password, so their logins fail with AuthFailed: "
                                + names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "")
                                + ". A tenant gets one once its EnsembleTenant names this Ensemble, and spec.tenants allows it");
    }
}
