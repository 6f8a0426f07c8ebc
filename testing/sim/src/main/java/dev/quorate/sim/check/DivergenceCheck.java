package dev.quorate.sim.check;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Requires that members report different trees only after one was corrupted, and never outvote a right tree. */
public final class DivergenceCheck {
    private final Set<Integer> corrupt = new HashSet<>();
    private final Set<Integer> everCorrupt = new HashSet<>();
    private final Set<Integer> stopped = new HashSet<>();
    private boolean hasBegun;

    /** A tree may be corrupted from now on. */
    public void begin() {
        hasBegun = true;
    }

    public boolean hasBegun() {
        return hasBegun;
    }

    /** Called before {@link #afterBatch}. A snapshot carries the corruption to other members. */
    public void onTree(int member, BooleanSupplier isCorrupt) {
        if (hasBegun && isCorrupt.getAsBoolean()) {
            corrupt.add(member);
            everCorrupt.add(member);
        } else {
            corrupt.remove(member);
        }
    }

    boolean mayDiffer(int member) {
        return corrupt.contains(member);
    }

    void afterBatch(int member, Status status) {
        DigestVerdict verdict = status.divergence();
        InvariantViolation.unless(
                !everCorrupt.isEmpty() || verdict.equals(DigestVerdict.NONE),
                () -> "Member %d raised a false alarm: %s".formatted(member, verdict));
        InvariantViolation.unless(
                everCorrupt.containsAll(verdict.outvoted()),
                () -> "Member %d reports an intact tree as outvoted: %s".formatted(member, verdict));
        if (status.peer().exclusion() instanceof Exclusion.TreeDiverged) {
            stopped.add(member);
        } else if (status.peer().inSync() && stopped.remove(member)) {
            InvariantViolation.unless(
                    !corrupt.contains(member), () -> "Member %d serves its outvoted tree again".formatted(member));
        }
    }
}
