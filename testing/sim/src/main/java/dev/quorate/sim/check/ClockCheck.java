package dev.quorate.sim.check;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;

/** Checks that the time of each proposal follows its leader's wall clock, whatever that or another clock said before. */
public final class ClockCheck {
    /** How far a proposal may be ahead of the clock, so that times keep their order between leaders. */
    private static final long MAX_AHEAD_MS = 1_000;

    private ClockCheck() {}

    public static void onPropose(int leader, Entry entry, long wallMs) {
        long aheadMs = entry.timeMs() - wallMs;
        InvariantViolation.unless(
                aheadMs >= 0 && aheadMs <= MAX_AHEAD_MS,
                () -> "Member %d gave %s a time that differs from its clock by %d ms"
                        .formatted(leader, Zxid.text(entry.zxid()), aheadMs));
    }
}
