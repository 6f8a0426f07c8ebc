package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.tree.model.Outcome;

/** Receives the outcome of a write that was submitted on this member. */
public interface OutcomeCallback {
    void onApplied(long zxid, Outcome outcome);
}
