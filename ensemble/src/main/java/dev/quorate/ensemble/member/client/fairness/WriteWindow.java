package dev.quorate.ensemble.member.client.fairness;

import dev.quorate.ensemble.member.replica.Forwarder;
import java.util.Arrays;

/**
 * Decides how much {@linkplain WriteWork work} this member's writes in flight may have. Every queue from here to the reply is first in, first out,
 * so a larger window delays all clients. A smaller one leaves the disks and links idle.
 *
 * <p>As in TCP's BBR, the window is what the ensemble applies in a few times its <em>base latency</em>, the latency of
 * a write that meets no queue. Both are measured in <em>rounds</em>. A round lasts until the writes that were in flight
 * at its start are applied. A round in which the ensemble applies little is <em>calm</em>, and shows the base latency.
 *
 * <p>A flood leaves no calm round, so the members <em>probe</em>: they close their windows for a few rounds. They do so
 * together, by the leader's time in the log. Otherwise each would take the queue of the others for the base latency.
 */
final class WriteWindow {
    /** The least window holds this many operations. Fewer would cost much throughput, and save only a few milliseconds. */
    private static final int MIN_OPERATIONS = 256;

    /** A round is calm if its work is at most the least window divided by this. */
    private static final int CALM_DIVISOR = 8;
    /** Under load, a write waits for the fsync in progress and then for its own. The factor must exceed those two. */
    private static final double BASE_LATENCIES = 2.5;

    private static final long SLACK_NS = 500_000;
    private static final long PROBE_INTERVAL_MS = 10_000;
    /** The base latency is the least of this many, so one pause does not change it. A probe lasts as many rounds. */
    private static final int SAMPLES = 3;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final Forwarder forwarder;
    private final long minWork;
    private final long[] baseSamplesNs = new long[SAMPLES];
    private int nextSample;
    private long limitWork;

    private long probeInterval;
    private boolean calmInInterval;
    private int probeRoundsLeft;

    private boolean inRound;
    private long roundStartNs;
    /** The last write of the round; between rounds, the last write of the previous batch. */
    private long lastSeq;
    /** The work of the writes that were applied in the round: those of all members, and those of this one. */
    private long totalWork;

    private long ownWork;

    /** Whether one write of the round exceeds the least window. Its own time would be taken for the base latency. */
    private boolean hasHugeWrite;

    WriteWindow(Forwarder forwarder, long minWork) {
        this.minWork = minWork;
        this.limitWork = 2 * minWork;
        this.forwarder = forwarder;
        Arrays.fill(baseSamplesNs, UNKNOWN);
    }

    /** Returns the work of this member's writes in flight. */
    long workInFlight() {
        return WriteWork.of(forwarder.bytes(), forwarder.operations());
    }

    boolean isOpen() {
        if (probeRoundsLeft > 0) {
            return forwarder.size() == 0;
        }
        return workInFlight() < (forwarder.operations() < MIN_OPERATIONS ? Math.max(minWork, limitWork) : limitWork);
    }

    /** Counts a transaction of any member. */
    void onApplied(long work, boolean own, long leaderTimeMs) {
        totalWork += work;
        hasHugeWrite |= work > minWork;
        if (own) {
            ownWork += work;
        }
        long interval = leaderTimeMs / PROBE_INTERVAL_MS;
        if (interval != probeInterval) {
            probeInterval = interval;
            probeRoundsLeft = inRound && !calmInInterval ? SAMPLES : 0;
            calmInInterval = false;
        }
    }

    /** Ends the round if its writes are applied. Returns whether a new round can start. */
    boolean tryEndRound(long nowNs) {
        if (inRound && forwarder.lastSeq() - forwarder.size() >= lastSeq) {
            inRound = false;
            resize(Math.max(1, nowNs - roundStartNs));
        }
        return !inRound;
    }

    /** Ends a batch. A round starts only with a write of that batch, because an older one would make it too short. */
    void tryStartRound(long nowNs) {
        if (!inRound && forwarder.lastSeq() > lastSeq) {
            inRound = forwarder.size() > 0;
            lastSeq = forwarder.lastSeq();
            roundStartNs = nowNs;
            totalWork = 0;
            ownWork = 0;
            hasHugeWrite = false;
        }
    }

    private void resize(long roundNs) {
        boolean calm = totalWork <= minWork / CALM_DIVISOR;
        boolean probing = probeRoundsLeft > 0;
        if (!calm && !probing && baseNs() == UNKNOWN) {
            probeRoundsLeft = SAMPLES; // the flood began before any calm round
            return;
        }
        if (calm || (probing && !hasHugeWrite) || roundNs < baseNs()) {
            baseSamplesNs[nextSample] = roundNs;
            nextSample = (nextSample + 1) % SAMPLES;
        }
        if (probing) {
            probeRoundsLeft--;
            return;
        }
        calmInInterval |= calm;
        // With its own rate alone, the member with the highest base latency would starve the others. With the total
        // rate alone, the latency would grow in proportion to the number of busy members.
        double appliedWork = Math.sqrt((double) ownWork * totalWork);
        long fittingWork = (long) (appliedWork * (BASE_LATENCIES * baseNs() + SLACK_NS) / roundNs);
        if (fittingWork > limitWork) {
            limitWork = fittingWork;
        } else if (!calm && fittingWork < ownWork) {
            limitWork = Math.max(fittingWork, limitWork * 3 / 4);
        }
    }

    private long baseNs() {
        long leastNs = UNKNOWN;
        for (long sampleNs : baseSamplesNs) {
            leastNs = Math.min(leastNs, sampleNs);
        }
        return leastNs;
    }
}
