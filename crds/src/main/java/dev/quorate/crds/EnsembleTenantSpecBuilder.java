package dev.quorate.crds;

import org.jspecify.annotations.Nullable;

/** Builds a changed copy of an {@link EnsembleTenantSpec}, which documents the fields. */
public final class EnsembleTenantSpecBuilder {
    private String ensemble;
    private @Nullable TenantLimits limits;
    private EnsembleTenantSpec.DeletionPolicy deletionPolicy;
    private Integer passwordOverlapSeconds;

    EnsembleTenantSpecBuilder(EnsembleTenantSpec spec) {
        ensemble = spec.ensemble();
        limits = spec.limits();
        deletionPolicy = spec.deletionPolicy();
        passwordOverlapSeconds = spec.passwordOverlapSeconds();
    }

    public EnsembleTenantSpecBuilder ensemble(String value) {
        ensemble = value;
        return this;
    }

    public EnsembleTenantSpecBuilder limits(@Nullable TenantLimits value) {
        limits = value;
        return this;
    }

    public EnsembleTenantSpecBuilder deletionPolicy(EnsembleTenantSpec.DeletionPolicy value) {
        deletionPolicy = value;
        return this;
    }

    public EnsembleTenantSpecBuilder passwordOverlapSeconds(Integer value) {
        passwordOverlapSeconds = value;
        return this;
    }

    public EnsembleTenantSpec build() {
        return new EnsembleTenantSpec(ensemble, limits, deletionPolicy, passwordOverlapSeconds);
    }
}
