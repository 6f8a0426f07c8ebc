package dev.quorate.crds;

import org.jspecify.annotations.Nullable;

/** Builds a changed copy of a {@link TenantLimits}, which documents the fields. */
public final class TenantLimitsBuilder {
    private @Nullable Long znodes;
    private @Nullable Long bytes;
    private @Nullable Long connections;
    private @Nullable Long watches;
    private @Nullable Long requestsPerSecond;

    TenantLimitsBuilder(TenantLimits limits) {
        znodes = limits.znodes();
        bytes = limits.bytes();
        connections = limits.connections();
        watches = limits.watches();
        requestsPerSecond = limits.requestsPerSecond();
    }

    public TenantLimitsBuilder znodes(@Nullable Long value) {
        znodes = value;
        return this;
    }

    public TenantLimitsBuilder bytes(@Nullable Long value) {
        bytes = value;
        return this;
    }

    public TenantLimitsBuilder connections(@Nullable Long value) {
        connections = value;
        return this;
    }

    public TenantLimitsBuilder watches(@Nullable Long value) {
        watches = value;
        return this;
    }

    public TenantLimitsBuilder requestsPerSecond(@Nullable Long value) {
        requestsPerSecond = value;
        return this;
    }

    public TenantLimits build() {
        return new TenantLimits(znodes, bytes, connections, watches, requestsPerSecond);
    }
}
