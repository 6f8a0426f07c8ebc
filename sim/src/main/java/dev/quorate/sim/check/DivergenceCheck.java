package dev.quorate.sim.check;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import java.util.List;

/** Requires that members report different trees only after one was corrupted, and stop no other member than that. */
public final class DivergenceCheck {
    /** The member whose tree was corrupted, or 0. */
    private int victim;

    private boolean hasStopped;
    private boolean hasResumed;

    public void onCorrupted(int member) {
        victim = member;
    }

    /** A member that serves again after it was stopped must have the right tree. */
    boolean mayDiffer(int member) {
        return member == victim && !hasResumed;
    }

    void afterBatch(int member, Status status) {
        DigestVerdict verdict = status.divergence();
        InvariantViolation.unless(
                victim != 0 || verdict.equals(DigestVerdict.NONE),
                () -> "Member %d raised a false alarm: %s".formatted(member, verdict));
        InvariantViolation.unless(
                verdict.outvoted().isEmpty() || verdict.outvoted().equals(List.of(victim)),
                () -> "Member %d reports an intact tree as outvoted: %s".formatted(member, verdict));
        if (member == victim) {
            hasResumed |= hasStopped && status.peer().inSync();
            hasStopped |= status.peer().exclusion() instanceof Exclusion.TreeDiverged;
        }
    }
}
