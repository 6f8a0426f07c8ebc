package dev.quorate.ensemble.tree.model;

/**
 * The replicated state of a client session.
 *
 * @param id the zxid of the transaction that created it
 * @param timeoutMs the negotiated timeout
 * @param owner the id of the member that the client is connected to
 */
public record Session(long id, int timeoutMs, int owner) {}
