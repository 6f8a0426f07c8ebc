package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;
/**
 * The levels of rules and formats that a build knows. What an entry does follows the level in force where it stands in
 * the log, never the build; so members of neighbouring builds stay equal, and what is older can always be replayed.
 *
 * @param highest the highest level, from 1
 * @param rewriter what the rules take a transaction for
 */
public record FeatureLevels(int highest, TxnRewriter rewriter) {
    /** What this build knows: level 1, at which every transaction is what it says. */
    public static final FeatureLevels SUPPORTED = new FeatureLevels(1, (level, txn) -> txn);

    /** Where a level differs from the ones before. */
    public interface TxnRewriter {
        /**
         * @param level the one in force, 0 before the founding entry
         * @return what is to be carried out
         */
        Txn rewrite(int level, Txn txn);
    }

    /**
     * At which level a new ensemble begins: the one before the highest, since a founder may still be of the build
     * before.
     */
    public int bootstrapLevel() {
        return Math.max(1, highest - 1);
    }

    Txn rewrite(int level, Txn txn) {
        return rewriter.rewrite(level, txn);
    }

    /** @throws UnknownFeatureLevelException when from this command on there are rules that are not known here */
    void check(Command command) {
        switch (command) {
            case Command.Bootstrap bootstrap -> check(bootstrap.level());
            case Command.Final done -> check(done.level());
            case Command.Recover recover -> check(recover.level());
            default -> {
                // Nothing else sets a level.
            }
        }
    }

    /** @throws UnknownFeatureLevelException when it is above the highest */
    void check(int level) {
        if (level > highest) {
            throw new UnknownFeatureLevelException(level, highest);
        }
    }
}
