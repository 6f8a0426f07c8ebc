package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.tree.model.Outcome;

/** Waits for the outcome of a write that was submitted here. */
public interface OutcomeCallback {
    void onApplied(long zxid, Outcome outcome);
}
