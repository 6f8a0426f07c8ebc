package dev.quorate.ensemble.member.health;

import dev.quorate.ensemble.zab.PeerView;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Decides that the leader should hand over because its disk has become slow. It compares the time that appends take to
 * become durable with the disk's own baseline and with the other voters. The caller supplies all times.
 *
 * <p>The disk is slow if, for one second, every append has taken more than 100 ms, ten times the baseline, and ten
 * times as long as on the fastest other voter. The baseline is a moving average, so a disk that stays slow eventually
 * counts as normal.
 *
 * <p>A hand-over does not help if all disks are slow, or if every quorum needs this disk. In the second case the leader
 * could not even commit its pending proposals, and the ensemble would have no leader until the disk recovered.
 *
 * <p>After a hand-over the disk is <em>suspect</em>, so that the operator does not move the leadership back. It stays so
 * until it has not been that slow for an hour. The limit is the one of the hand-over, because the baseline adapts.
 */
public final class SlowDiskDetector {
    private static final int FACTOR = 10;
    private static final double FLOOR_MS = 100;
    private static final long MIN_DURATION_MS = 1_000;
    /** The minimum time between two hand-overs, so that an unreliable disk does not keep moving the leadership. */
    private static final long HAND_OVER_INTERVAL_MS = 60_000;
    /** Catch-up reads never delay an append this long. Beyond it, the disk itself has stalled. */
    private static final long MAX_READ_DELAY_MS = 10_000;

    private static final long SUSPECT_MS = 3_600_000;

    private static final int AVERAGE_WINDOW = 128;
    private static final long NEVER = Long.MIN_VALUE / 2;

    private record Append(long zxid, long atMs) {}

    private final ArrayDeque<Append> pending = new ArrayDeque<>();
    /** The pending appends that no other voter has acknowledged either. */
    private final ArrayDeque<Append> unacknowledged = new ArrayDeque<>();

    private final AppendTimes times = new AppendTimes();

    private double baselineMs;
    private int samples;
    private long otherVoterLatencyMs;
    private long slowSinceMs = NEVER;
    private long lastHandOverMs = NEVER;
    private long lastCatchUpReadMs = NEVER;

    private long suspectUntilMs = NEVER;
    private double suspectLimitMs;
    /** Since when every append of a suspect disk has exceeded {@link #suspectLimitMs}. */
    private long stillSlowSinceMs = NEVER;

    public AppendTimes times() {
        return times;
    }

    /** Log entries up to {@code zxid} were passed to the storage. */
    public void onAppendStarted(long zxid, long nowMs) {
        times.onStarted(zxid, nowMs);
        Append asked = new Append(zxid, nowMs);
        pending.add(asked);
        unacknowledged.add(asked);
    }

    /** The log is durable up to {@code zxid}. */
    public void onDurable(long zxid, long nowMs) {
        times.onDurable(zxid, nowMs);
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
        prolongSuspicion(oldest.atMs(), nowMs);
        remove(pending, zxid);
        remove(unacknowledged, zxid);
    }

    /** Whether an append is not durable yet. */
    boolean isWaiting() {
        return !pending.isEmpty();
    }

    private void prolongSuspicion(long appendedMs, long nowMs) {
        if (!isSuspect(appendedMs) || nowMs - appendedMs <= suspectLimitMs) {
            stillSlowSinceMs = NEVER;
            return;
        }
        if (stillSlowSinceMs == NEVER) {
            stillSlowSinceMs = appendedMs;
        }
        if (nowMs - stillSlowSinceMs >= MIN_DURATION_MS) {
            suspectUntilMs = nowMs + SUSPECT_MS;
        }
    }

    /** Whether this member has handed over for a slow disk, and the disk has been that slow within the last hour. */
    public boolean isSuspect(long nowMs) {
        return nowMs < suspectUntilMs;
    }

    /** The first samples have equal weight, so the baseline converges quickly after start-up. */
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

    /** Drops the pending appends when a role ends. The storage answers them with a fence. */
    public void reset() {
        pending.clear();
        unacknowledged.clear();
        slowSinceMs = NEVER;
    }

    private double limitMs() {
        return Math.max(FLOOR_MS, FACTOR * Math.max(baselineMs, (double) otherVoterLatencyMs));
    }

    /**
     * Whether the disk is slow and has not been reported within the last minute. Called on every tick.
     *
     * @param view the leader's view of its learners
     * @param isCatchUpReading whether the log is being read for a learner, which delays appends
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
        if (oldest == null
                || ackedByOther < oldest.zxid()
                || nowMs - oldest.atMs() <= limitMs()
                || nowMs - lastHandOverMs < HAND_OVER_INTERVAL_MS
                || !view.othersAreQuorum()) {
            return false;
        }
        long sinceMs = Math.max(slowSinceMs == NEVER ? oldest.atMs() : slowSinceMs, lastCatchUpReadMs);
        if (nowMs - sinceMs < MIN_DURATION_MS) {
            return false;
        }
        lastHandOverMs = nowMs;
        suspectUntilMs = nowMs + SUSPECT_MS;
        suspectLimitMs = limitMs();
        return true;
    }

    @Override
    public String toString() {
        return "appends take more than " + Math.round(limitMs()) + " ms; the baseline is " + Math.round(baselineMs)
                + " ms, and another voter takes " + otherVoterLatencyMs + " ms";
    }
}
