package dev.quorate.ensemble.tree.model;

/** The numbers of the feature levels. A level includes everything that the lower ones can express. */
public final class FeatureLevel {
    /** The feature level of release 0.1.0. Its bytes, outcomes and digests never change. */
    public static final int ONE = 1;

    /** Adds {@link TxnFlags}, and the commands and snapshot records that declare this level. */
    public static final int TWO = 2;

    /**
     * Adds {@link Tenants}. Members announce a larger tree size limit, which release 0.2.0 could not hold in the same
     * memory.
     */
    public static final int THREE = 3;

    private FeatureLevel() {}
}
