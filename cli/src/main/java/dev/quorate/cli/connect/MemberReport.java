package dev.quorate.cli.connect;

import dev.quorate.admin.MemberStatus;
import org.jspecify.annotations.Nullable;

/**
 * The result of asking one member for its status. Exactly one of {@code status} and {@code error} is set.
 *
 * @param id the member id, or null if the endpoint did not respond and belongs to no known member
 * @param endpoint null if the admin port of a configured member is not known
 */
public record MemberReport(
        @Nullable Integer id,
        @Nullable Endpoint endpoint,
        @Nullable MemberStatus status,
        @Nullable String error) {}
