package dev.quorate.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code POST /v1/top}: the operations that this member's own clients sent during the sample. Each
 * operation of a multi counts as one.
 *
 * @param approximate whether there were too many clients or paths to track, so that their counts may be too low
 * @param clients the busiest first
 * @param paths the busiest first
 * @param tenants all of them, by name
 */
public record TopResponse(
        long durationMs,
        long reads,
        long writes,
        boolean approximate,
        List<ClientLoad> clients,
        List<PathLoad> paths,
        List<TenantLoad> tenants) {

    /**
     * The operations of one session.
     *
     * @param writtenBytes the data of its creates and writes
     * @param identities the first three, as in {@link SessionsResponse.Connection}
     * @param tenant empty if the client belongs to none
     */
    public record ClientLoad(
            @HexNumber long sessionId,
            String address,
            long reads,
            long writes,
            long writtenBytes,
            @MayBeAbsent @Nullable List<String> identities,
            @MayBeAbsent @Nullable String tenant) {}

    /**
     * The requests of one tenant that this member answered. Here a multi counts as one.
     *
     * @param delayed how many waited because of the tenant's rate limit
     * @param refused how many exceeded its other limits, or named a path outside its subtree
     * @param latencyMicros the sum over all requests
     * @param znodes its usage at the end of the sample; likewise {@code bytes}
     */
    public record TenantLoad(
            String name, long requests, long delayed, long refused, long latencyMicros, long znodes, long bytes) {}

    /** The operations on one path. */
    public record PathLoad(String path, long reads, long writes, long writtenBytes) {}
}
