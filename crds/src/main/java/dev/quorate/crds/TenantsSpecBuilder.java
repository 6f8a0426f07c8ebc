package dev.quorate.crds;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a changed copy of a {@link TenantsSpec}, which documents the fields. */
public final class TenantsSpecBuilder {
    private List<String> namespaces;
    private @Nullable TenantLimits maxLimits;
    private Integer maxPerNamespace;

    TenantsSpecBuilder(TenantsSpec spec) {
        namespaces = spec.namespaces();
        maxLimits = spec.maxLimits();
        maxPerNamespace = spec.maxPerNamespace();
    }

    public TenantsSpecBuilder namespaces(List<String> value) {
        namespaces = value;
        return this;
    }

    public TenantsSpecBuilder maxLimits(@Nullable TenantLimits value) {
        maxLimits = value;
        return this;
    }

    public TenantsSpecBuilder maxPerNamespace(Integer value) {
        maxPerNamespace = value;
        return this;
    }

    public TenantsSpec build() {
        return new TenantsSpec(namespaces, maxLimits, maxPerNamespace);
    }
}
