package dev.quorate.ensemble.member.health;

import dev.quorate.ensemble.zab.PeerView;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Tells a log that has become far slower than it used to be, and than another voter's is, from the time that each
 * append takes until it is durable. Only what lasts counts: for a second every append must have taken ten times as long
 * as usual, ten times as long as there, and never less than a floor. What is usual follows slowly, so a disk that stays
 * slow is the usual one after a while. Where all disks are slow no leader is better than another, nor where each commit
 * needs this one: the leader could not even hand over what it has, and all would be without a leader until its disk is
 * back. Times come from outside.
 */
public final class SlowDiskDetector {
    private static final int FACTOR = 10;
    private static final double FLOOR_MS = 100;
    private static final long MIN_DURATION_MS = 1_000;
    /** How often a leader may go for this; a disk that is bad again and again must not keep leadership moving. */
    private static final long HAND_OVER_INTERVAL_MS = 60_000;
    /** An append waits for no read as long as this: then the disk itself stands still. */
    private static final long MAX_READ_DELAY_MS = 10_000;
    private static final int AVERAGE_WINDOW = 128;
    private static final long NEVER = Long.MIN_VALUE / 2;

    private record Append(long zxid, long atMs) {}

    private final ArrayDeque<Append> pending = new ArrayDeque<>();
    /** Those of them that no other voter has either. */
    private final ArrayDeque<Append> unacknowledged = new ArrayDeque<>();
    private double baselineMs;
    private int samples;
    private long otherVoterLatencyMs;
    private long slowSinceMs = NEVER;
    private long lastHandOverMs = NEVER;
    private long lastCatchUpReadMs = NEVER;

    /** Entries up to {@code zxid} were handed to the log. */
    public void onAppendStarted(long zxid, long nowMs) {
        Append asked = new Append(zxid, nowMs);
        pending.add(asked);
        unacknowledged.add(asked);
    }

    /** Everything up to {@code zxid} is durable. */
    public void onDurable(long zxid, long nowMs) {
        Append oldest = pending.peek();
        if (oldest == null || oldest.zxid() > zxid) {
            return;
        }
        double latencyMs = nowMs - (double) oldest.atMs();
        if (latencyMs <= limitMs()) {
            slowSinceMs = NEVER;
        } else if (slowSinceMs == NEVER) {
            slowSinceMs = oldest.atMs();
        }
        updateBaseline(latencyMs);
        remove(pending, zxid);
        remove(unacknowledged, zxid);
    }

    /** The first ones count as much as each other: what a new process knows of its disk is soon right. */
    private void updateBaseline(double latencyMs) {
        double counted = samples == 0 ? latencyMs : Math.min(latencyMs, limitMs());
        samples = Math.min(samples + 1, AVERAGE_WINDOW);
        baselineMs += (counted - baselineMs) / samples;
    }

    private static @Nullable Append remove(ArrayDeque<Append> from, long zxid) {
        Append last = null;
        while (!from.isEmpty() && from.element().zxid() <= zxid) {
            last = from.remove();
        }
        return last;
    }

    /** A role ended: what it asked for is answered by a fence. */
    public void reset() {
        pending.clear();
        unacknowledged.clear();
        slowSinceMs = NEVER;
    }

    private double limitMs() {
        return Math.max(FLOOR_MS, FACTOR * Math.max(baselineMs, (double) otherVoterLatencyMs));
    }

    /**
     * Whether the log is slow now, and it was not said within the last minute. Asked at every tick.
     *
     * @param view what the leader sees of the others
     * @param isCatchUpReading whether the log is also read for a learner, so that appends wait for that
     */
    public boolean shouldHandOver(PeerView view, boolean isCatchUpReading, long nowMs) {
        long ackedByOther = view.ackedByOtherVoter();
        Append acknowledged = remove(unacknowledged, ackedByOther);
        if (acknowledged != null) {
            otherVoterLatencyMs = nowMs - acknowledged.atMs();
        }
        Append oldest = pending.peek();
        if (isCatchUpReading && (oldest == null || nowMs - oldest.atMs() < MAX_READ_DELAY_MS)) {
            lastCatchUpReadMs = nowMs;
            return false;
        }
        if (oldest == null || ackedByOther < oldest.zxid() || nowMs - oldest.atMs() <= limitMs()
                || nowMs - lastHandOverMs < HAND_OVER_INTERVAL_MS || !view.othersAreQuorum()) {
            return false;
        }
        long sinceMs = Math.max(slowSinceMs == NEVER ? oldest.atMs() : slowSinceMs, lastCatchUpReadMs);
        if (nowMs - sinceMs < MIN_DURATION_MS) {
            return false;
        }
        lastHandOverMs = nowMs;
        return true;
    }

    @Override
    public String toString() {
        return "appends take about " + Math.round(baselineMs) + " ms usually, " + otherVoterLatencyMs
                + " ms at another voter, and more than " + Math.round(limitMs()) + " ms now";
    }
}
