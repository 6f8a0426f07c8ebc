package dev.quorate.sim.search;

import java.io.Serial;
import java.util.function.Supplier;

/** A step has broken a rule of {@code docs/internals/replication.md}. */
final class Violation extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    /** The numbered invariants, and the further rules that the search checks. */
    enum Rule {
        ONE_LEADER_PER_EPOCH("invariant 1"),
        LOG_MATCHING("invariant 2"),
        COMMIT_ON_A_QUORUM("invariant 3"),
        COMPLETE_ACTIVATION("invariant 4"),
        DURABLE_CLAIMS("invariant 5"),
        MONOTONIC_EPOCHS("invariant 6"),
        VOTES_BY_INCARNATION("invariant 7"),
        EQUAL_TREES("invariant 8"),
        COMMITS_SURVIVE("invariant 9"),
        LINEARIZABLE_SYNC("the rule for sync"),
        LEADER_ACK_CONDITIONS("a condition for LeaderAck"),
        EXPECTED_MESSAGES("the order of messages"),
        PEER_ASSERTION("an assertion of the peer");

        private final String text;

        Rule(String text) {
            this.text = text;
        }

        void require(boolean holds, Supplier<String> otherwise) throws Violation {
            if (!holds) {
                throw new Violation(this, otherwise.get());
            }
        }
    }

    Violation(Rule rule, String what) {
        super(rule.text + ": " + what, null, false, false);
    }
}
