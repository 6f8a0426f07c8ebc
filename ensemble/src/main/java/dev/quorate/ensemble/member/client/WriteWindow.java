package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.replica.Forwarder;
import java.util.Arrays;

/**
 * Decides how many of this member's writes may be in flight. Every queue from here to the reply is first in, first out,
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
    /** A write costs its size plus this, for the work that does not depend on its size. */
    static final long WRITE_OVERHEAD_BYTES = 512;

    /** Smaller batches would cost much throughput where the CPUs are the limit, and save only a few milliseconds. */
    private static final int MIN_WRITES = 256;
    /** Bounds the size of those writes. */
    private static final long MIN_BYTES = 512 << 10;

    private static final long INITIAL_BYTES = 1 << 20;
    private static final long CALM_BYTES = 64 << 10;
    /** Under load, a write waits for the fsync in progress and then for its own. The factor must exceed those two. */
    private static final double BASE_LATENCIES = 2.5;

    private static final long SLACK_NS = 500_000;
    private static final long PROBE_INTERVAL_MS = 10_000;
    /** The base latency is the least of this many, so one pause does not change it. A probe lasts as many rounds. */
    private static final int SAMPLES = 3;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final Forwarder forwarder;
    private final long[] baseSamplesNs = new long[SAMPLES];
    private int nextSample;
    private long limitBytes = INITIAL_BYTES;

    private long probeInterval;
    private boolean calmInInterval;
    private int probeRoundsLeft;

    private boolean inRound;
    private long roundStartNs;
    /** The last write of the round; between rounds, the last write of the previous batch. */
    private long lastSeq;
    /** The cost of the writes that were applied in the round: those of all members, and those of this one. */
    private long totalBytes;

    private long ownBytes;

    WriteWindow(Forwarder forwarder) {
        this.forwarder = forwarder;
        Arrays.fill(baseSamplesNs, UNKNOWN);
    }

    /** Returns the cost of this member's writes in flight. */
    long inFlightBytes() {
        return forwarder.bytes() + forwarder.size() * WRITE_OVERHEAD_BYTES;
    }

    boolean isOpen() {
        if (probeRoundsLeft > 0) {
            return forwarder.size() == 0;
        }
        return inFlightBytes() < (forwarder.size() < MIN_WRITES ? Math.max(MIN_BYTES, limitBytes) : limitBytes);
    }

    /** Counts a transaction of any member. */
    void onApplied(int payloadBytes, boolean own, long leaderTimeMs) {
        totalBytes += payloadBytes + WRITE_OVERHEAD_BYTES;
        if (own) {
            ownBytes += payloadBytes + WRITE_OVERHEAD_BYTES;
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
            totalBytes = 0;
            ownBytes = 0;
        }
    }

    private void resize(long roundNs) {
        boolean calm = totalBytes <= CALM_BYTES;
        boolean probing = probeRoundsLeft > 0;
        if (!calm && !probing && baseNs() == UNKNOWN) {
            probeRoundsLeft = SAMPLES; // the flood began before any calm round
            return;
        }
        if (calm || probing || roundNs < baseNs()) {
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
        double appliedBytes = Math.sqrt((double) ownBytes * totalBytes);
        long fittingBytes = (long) (appliedBytes * (BASE_LATENCIES * baseNs() + SLACK_NS) / roundNs);
        if (fittingBytes > limitBytes) {
            limitBytes = fittingBytes;
        } else if (!calm && fittingBytes < ownBytes) {
            limitBytes = Math.max(fittingBytes, limitBytes * 3 / 4);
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
