package dev.quorate.ensemble.tree.model;

/**
 * The member process that submitted a transaction. With the sequence number, it identifies a write that was forwarded
 * more than once.
 *
 * @param id the member id; 0 for the leader's own transactions, which are not deduplicated
 * @param incarnation the random id of the member's disk
 * @param boot how many times the member has started on that disk
 */
public record Origin(int id, long incarnation, long boot) {}
