package dev.quorate.ensemble.tree.model;

/**
 * A transaction: the decoded payload of a log entry. Together with the entry's zxid and time, it is the complete input
 * to the state machine.
 *
 * @param seq the origin's sequence number, consecutive from 1
 */
public record Txn(Origin origin, long seq, Caller caller, Command command) {}
