package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/tenants/delete}. It succeeds if there is no such tenant.
 *
 * @param deleteData if false, the subtree stays, and only its ACLs protect it. If true, a request locks the tenant and
 *     deletes a part of the subtree; repeat it until the response no longer lists the tenant
 * @param fromVersion the {@link TenantsResponse#version} that a change requires; null for any
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DeleteTenantRequest(
        String name,
        @MayBeAbsent boolean deleteData,
        @MayBeAbsent @HexNumber @Nullable Long fromVersion) {}
