package dev.quorate.sim.history;

/**
 * What the outcome of a write depends on besides the request and the tree. It is read from the committed log.
 *
 * @param timeMs the transaction's time
 * @param featureLevel the feature level in force
 * @param allowsTtl false if the member that proposed the write had TTL znodes disabled
 * @param enforcesQuota whether that member enforced hard quotas
 * @param allowedBytes the size limit, less the size of the system znodes and the sessions
 */
public record TxnContext(long timeMs, int featureLevel, boolean allowsTtl, boolean enforcesQuota, long allowedBytes) {
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** Applies if the log is not known. */
    static final TxnContext DEFAULT = new TxnContext(0, 1, false, false, UNLIMITED);
}
