package dev.quorate.operator.plan.tenant;

import dev.quorate.admin.TenantSpec;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Names the credentials that a restore has brought back, and that no EnsembleTenant's Secret replaces. */
public final class RestoredCredentials {
    private static final int MAX_NAMED = 50;

    private RestoredCredentials() {}

    /** Returns the uid of the PVC that was restored from a backup, if no member has been Ready since. */
    public static Optional<String> freshlyRestoredPvc(ObservedState observed) {
        if (observed.memberPvcs().stream().anyMatch(pvc -> pvc.recorded().inputs() != null)) {
            return Optional.empty();
        }
        return observed.memberPvcs().stream()
                .filter(pvc -> pvc.recorded().restoredFrom() != null
                        && !pvc.recorded().restoredFrom().isEmpty())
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
}
