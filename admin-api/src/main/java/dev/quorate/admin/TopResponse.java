package dev.quorate.admin;

import java.util.List;

/**
 * The response to {@code POST /v1/top}: the operations that this member's own clients sent during the sample. Each
 * operation of a multi counts as one.
 *
 * @param approximate whether there were too many clients or paths to track, so that their counts may be too low
 * @param clients the busiest first
 * @param paths the busiest first
 */
public record TopResponse(
        long durationMs, long reads, long writes, boolean approximate, List<ClientLoad> clients, List<PathLoad> paths) {

    /** The operations of one session. */
    public record ClientLoad(@HexNumber long sessionId, String address, long reads, long writes) {}

    /** The operations on one path. */
    public record PathLoad(String path, long reads, long writes) {}
}
