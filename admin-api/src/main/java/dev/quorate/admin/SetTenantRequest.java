package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/tenants/set}, which creates a tenant or replaces its definition. A request that changes
 * nothing succeeds, so it may be repeated if its outcome is unknown.
 *
 * @param adopt whether a new tenant may take over a znode that exists
 * @param fromVersion the {@link TenantsResponse#version} that a change requires; null for any
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SetTenantRequest(
        TenantSpec tenant,
        @MayBeAbsent boolean adopt,
        @MayBeAbsent @HexNumber @Nullable Long fromVersion) {}
