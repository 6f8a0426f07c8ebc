package dev.quorate.admin;

import java.util.List;

/**
 * Tenants as one member knows them. {@code POST /v1/tenants} returns all, sorted by name. The response to a change has
 * only the tenant that it names, if that exists.
 *
 * @param version the zxid of the last change of any tenant, or 0
 */
public record TenantsResponse(@HexNumber long version, List<Tenant> tenants) {

    /**
     * A tenant and its usage.
     *
     * @param znodes in the subtree, including its root
     * @param bytes the size of the subtree, as the tree's size limit counts it
     * @param connections on this member
     * @param watches on this member
     * @param passwordConnections for each of the spec's passwords, the connections of this member that use it
     */
    public record Tenant(
            TenantSpec spec, long znodes, long bytes, long connections, long watches, List<Long> passwordConnections) {}
}
