package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Bytes;

/**
 * The first packet that a client sends on a connection.
 *
 * @param lastZxidSeen the last zxid that the client has seen; a server that is behind it must not serve the client
 * @param timeoutMs the requested session timeout
 * @param sessionId the session to resume, or 0 for a new one
 * @param readOnly true if the client accepts a read-only server
 * @param hasReadOnly true if the client sent the read-only byte; old clients omit it and get a reply without it
 */
public record ConnectRequest(
        int protocolVersion,
        long lastZxidSeen,
        int timeoutMs,
        long sessionId,
        Bytes password,
        boolean readOnly,
        boolean hasReadOnly) {}
