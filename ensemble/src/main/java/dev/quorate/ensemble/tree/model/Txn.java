package dev.quorate.ensemble.tree.model;

/**
 * A transaction: the decoded payload of a log entry. Together with the entry's zxid and time, it is the complete input
 * to the state machine.
 *
 * @param seq the origin's sequence number, consecutive from 1
 * @param flags the origin's {@link TxnFlags}
 */
public record Txn(Origin origin, long seq, Caller caller, Command command, int flags) {
    public Txn(Origin origin, long seq, Caller caller, Command command) {
        this(origin, seq, caller, command, TxnFlags.NONE);
    }

    public boolean hasFlag(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns the lowest feature level that can encode and apply this transaction. */
    public int requiredLevel() {
        return Math.max(flags == TxnFlags.NONE ? FeatureLevel.ONE : FeatureLevel.TWO, command.requiredLevel());
    }
}
