package dev.quorate.ensemble.tree.model;

/** Why a change of a tenant was refused. The admin API reports these names as codes. */
public enum TenantRefusal {
    /** A tenant has changed since the version that the request names. */
    BAD_VERSION,
    /** The subtree contains that of another tenant, or lies in it. */
    OVERLAP,
    /** The root of a new tenant exists, and the request does not adopt it. */
    PATH_EXISTS,
    /** The root would be deleted automatically, cannot have children, or falls under an earlier quota. */
    PATH_UNUSABLE,
    /** The tenant exists with another path. */
    PATH_CHANGED,
    /** An identity belongs to another tenant. */
    IDENTITY_IN_USE,
    TOO_MANY_TENANTS,
    /** A migration has frozen the tree. */
    MIGRATING
}
