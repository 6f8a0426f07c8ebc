package dev.quorate.e2e.rig;

import dev.quorate.e2e.rig.Outcome.Milestone;
import java.util.ArrayList;
import java.util.List;

/**
 * One way in which a product was worse than another in one run.
 *
 * @param probe the probe's number, or {@link #NO_PROBE} for a milestone
 */
record Finding(Kind kind, int probe) {
    static final int NO_PROBE = -1;
    static final int LOCK_ALLOWANCE_MS = 5_000;

    enum Kind {
        ERROR,
        DISCONNECT,
        EXPIRY,
        WAIT,
        LOCK,
        CATCH_UP
    }

    /** Returns where the first outcome is worse. Each probe is compared with the same probe of the other. */
    static List<Finding> compare(Outcome one, Outcome other, Reference reference) {
        List<Finding> findings = new ArrayList<>();
        for (int probe = 0; probe < one.probes().size(); probe++) {
            Experience ours = one.probes().get(probe);
            Experience theirs = other.probes().get(probe);
            // The number of errors only says how many requests were in flight.
            if (ours.errors() > 0 && theirs.errors() == 0) {
                findings.add(new Finding(Kind.ERROR, probe));
            }
            if (ours.disconnects() > theirs.disconnects()) {
                findings.add(new Finding(Kind.DISCONNECT, probe));
            }
            if (ours.expiries() > theirs.expiries()) {
                findings.add(new Finding(Kind.EXPIRY, probe));
            }
            if (ours.longestWaitMs() > reference.waitLimitMs(theirs.longestWaitMs())) {
                findings.add(new Finding(Kind.WAIT, probe));
            }
        }
        one.milestonesMs().forEach((milestone, oursMs) -> {
            boolean isLock = milestone == Milestone.LOCK_FREE;
            long theirsMs = other.ms(milestone);
            if (oursMs > (isLock ? theirsMs + LOCK_ALLOWANCE_MS : reference.waitLimitMs(theirsMs))) {
                findings.add(new Finding(isLock ? Kind.LOCK : Kind.CATCH_UP, NO_PROBE));
            }
        });
        return findings;
    }

    @Override
    public String toString() {
        return probe == NO_PROBE ? kind.name() : kind + " of probe " + probe;
    }
}
