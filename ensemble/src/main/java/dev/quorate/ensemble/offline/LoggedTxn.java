package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import org.jspecify.annotations.Nullable;

/**
 * A transaction with its place in a log.
 *
 * @param outcome null if the log was read without the tree
 */
public record LoggedTxn(
        long previousZxid,
        long zxid,
        long timeMs,
        Txn txn,
        @Nullable Outcome outcome) {}
