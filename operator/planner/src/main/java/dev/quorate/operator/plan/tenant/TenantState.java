package dev.quorate.operator.plan.tenant;

import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.crds.EnsembleTenantSpec;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.plan.state.CaSwitch;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the operator has observed about one EnsembleTenant.
 *
 * @param secret the Secret with the binding's name, whatever its owner, or null
 * @param grants null if the operator manages no such Ensemble
 * @param served null if no member serves
 * @param previousPasswordUnused for how long this operator has seen no connection use it, or null if one may
 */
public record TenantState(
        ObjectMeta metadata,
        EnsembleTenantSpec spec,
        String namespaceUid,
        @Nullable TenantSecret secret,
        @Nullable TenantGrants grants,
        @Nullable Served served,
        @Nullable Duration previousPasswordUnused) {
    /** The feature level from which an ensemble has tenants. */
    public static final int REQUIRED_LEVEL = 3;

    /**
     * What a running ensemble reports.
     *
     * @param tls the {@link TenantSecret#TLS_KEYS} of its binding Secret, or null if they are not known
     * @param caSwitch null unless the CA is being rotated
     * @param listing empty below {@link #REQUIRED_LEVEL}
     * @param problems those of all tenants, the most urgent first
     */
    public record Served(
            int level,
            @Nullable Map<String, String> tls,
            @Nullable CaSwitch caSwitch,
            TenantListing listing,
            List<Problem> problems) {
        /** Returns the ensemble's record of a tenant. */
        public Optional<TenantListing.Entry> entry(TenantName name) {
            return Optional.ofNullable(listing.tenants().get(name.user()));
        }
    }

    public TenantName name() {
        return TenantName.of(metadata);
    }

    public ResourceNames ensemble() {
        return TenantName.ensembleOf(spec);
    }

    Optional<TenantListing.Entry> entry() {
        return Optional.ofNullable(served).flatMap(known -> known.entry(name()));
    }

    /** Whether the ensemble accepts a password of the resource's own Secret. */
    boolean hasValidPassword() {
        List<String> valid = entry().map(entry -> entry.spec().passwordHashes()).orElse(List.of());
        return ownSecret().stream()
                .flatMap(own -> own.passwords().stream())
                .anyMatch(password -> valid.contains(TenantSpec.passwordHash(name().user(), password)));
    }

    public Optional<TenantSecret> ownSecret() {
        return Optional.ofNullable(secret).filter(found -> found.isOwnedBy(metadata));
    }
}
