package dev.quorate.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code POST /v1/sessions}.
 *
 * @param sessions in the order of their ids
 * @param truncated whether later sessions were left out to bound the response
 */
public record SessionsResponse(List<Session> sessions, boolean truncated) {
    public static final int MAX_EPHEMERAL_PATHS = 1000;
    public static final int MAX_WATCHED_PATHS = 20;

    /**
     * A session.
     *
     * @param member the member that the session last connected to
     * @param ephemeralPaths the first {@link #MAX_EPHEMERAL_PATHS} of its {@code ephemerals} znodes
     * @param connection null unless the client is connected to the responding member
     */
    public record Session(
            @HexNumber long sessionId,
            int member,
            int timeoutMs,
            int ephemerals,
            List<String> ephemeralPaths,
            @MayBeNull @Nullable Connection connection) {}

    /**
     * A client's connection.
     *
     * @param identities as {@code scheme:name}, without the address and without a digest's hash
     * @param tenant empty if the client belongs to none
     * @param queuedRequests the requests that have no reply yet
     * @param watchedPaths up to {@link #MAX_WATCHED_PATHS} paths of its {@code watches}
     */
    public record Connection(
            String address,
            List<String> identities,
            String tenant,
            int queuedRequests,
            int watches,
            List<String> watchedPaths) {}
}
