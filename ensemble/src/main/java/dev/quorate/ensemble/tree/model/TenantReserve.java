package dev.quorate.ensemble.tree.model;

/**
 * Keeps a part of each limit of a member free for the other tenants. A tenant may take more only while it holds at most
 * eight times what is still free. One tenant therefore stops at eight ninths of the limit, and a tenant that holds
 * little is not affected. Network switches share their buffers by the same rule, the <em>dynamic threshold</em>.
 */
public final class TenantReserve {
    private static final int HELD_PER_FREE = 8;

    private TenantReserve() {}

    /** A sole tenant may use all of a limit. */
    public static boolean applies(Tenants tenants) {
        return tenants.all().size() > 1;
    }

    /**
     * Whether a tenant may take more.
     *
     * @param total what all clients hold, including the tenant's
     */
    public static boolean admits(long held, long total, long limit) {
        return Math.ceilDiv(held, HELD_PER_FREE) <= limit - total;
    }
}
