package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Bytes;

/**
 * The reply to a {@link ConnectRequest}.
 *
 * @param timeoutMs the negotiated timeout; 0 means that the session has expired
 * @param withReadOnly true to append the read-only byte, which only clients that sent it expect
 * @param readOnly the value of that byte: true if the server is in read-only mode
 */
public record ConnectResponse(int timeoutMs, long sessionId, Bytes password, boolean withReadOnly, boolean readOnly) {}
