package dev.quorate.operator.plan.tenant;

import dev.quorate.crds.Condition.Status;

/** The reasons of an EnsembleTenant's condition Ready. The names of the constants are public API. */
public enum TenantReason {
    Active(Status.True),
    LimitsCapped(Status.True),
    TenantNearLimit(Status.True),
    TenantAtLimit(Status.True),
    /** A limit that all tenants share has refused this one. */
    AtLimit(Status.True),
    RotatingCredentials(Status.True),
    EnsembleUnavailable(Status.Unknown),
    EnsembleNotFound(Status.False),
    NamespaceNotAllowed(Status.False),
    NamespaceRecreated(Status.False),
    TooManyTenants(Status.False),
    LevelTooLow(Status.False),
    ForeignObject(Status.False),
    Refused(Status.False),
    Deleting(Status.False);

    private final Status ready;

    TenantReason(Status ready) {
        this.ready = ready;
    }

    public Status ready() {
        return ready;
    }

    /** Returns whether a change to this reason is published as a Warning. */
    public boolean warns() {
        return ready == Status.False || this == TenantNearLimit || this == TenantAtLimit || this == AtLimit;
    }
}
