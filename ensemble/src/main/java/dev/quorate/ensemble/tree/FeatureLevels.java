package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;

/**
 * The feature levels that a build supports. A feature level fixes the semantics and formats of transactions. A
 * transaction is applied under the feature level in effect at its position in the log, whatever the build. So members
 * on adjacent versions stay identical, and old logs can always be replayed.
 *
 * @param highest the highest supported feature level, at least 1
 */
public record FeatureLevels(int highest, TxnRewriter rewriter) {
    /** This build supports feature level 1, which applies every transaction unchanged. */
    public static final FeatureLevels SUPPORTED = new FeatureLevels(1, (level, txn) -> txn);

    /** Implements the differences between feature levels by rewriting transactions. */
    public interface TxnRewriter {
        /**
         * @param level the current feature level; 0 before bootstrap
         * @return the transaction to execute
         */
        Txn rewrite(int level, Txn txn);
    }

    /**
     * Returns the feature level of a new ensemble. It is one below the highest, because an initial member may still run
     * the previous version.
     */
    public int bootstrapLevel() {
        return Math.max(1, highest - 1);
    }

    Txn rewrite(int level, Txn txn) {
        return rewriter.rewrite(level, txn);
    }

    /** @throws UnknownFeatureLevelException if the command sets an unsupported feature level */
    void check(Command command) {
        switch (command) {
            case Command.Bootstrap bootstrap -> check(bootstrap.level());
            case Command.Final done -> check(done.level());
            case Command.Recover recover -> check(recover.level());
            default -> {
                // No other command sets a feature level.
            }
        }
    }

    /** @throws UnknownFeatureLevelException if {@code level} is above the highest supported one */
    void check(int level) {
        if (level > highest) {
            throw new UnknownFeatureLevelException(level, highest);
        }
    }
}
