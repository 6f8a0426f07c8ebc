package dev.quorate.ensemble.tree.model;

/**
 * The bits of {@link Txn#flags}: settings of the submitting member that affect a write's outcome. They travel in the
 * transaction, so that members with different settings still decide alike. Any flag needs feature level 2.
 */
public final class TxnFlags {
    public static final int NONE = 0;

    /** A write that exceeds a hard quota fails ({@code enforceQuota}). */
    public static final int ENFORCE_QUOTA = 1;

    /** An ACL with a {@code digest} entry is invalid ({@code DigestAuthenticationProvider.enabled=false}). */
    public static final int DIGEST_DISABLED = 32;

    /** All defined bits. */
    public static final int ALL = ENFORCE_QUOTA | DIGEST_DISABLED;

    private TxnFlags() {}
}
