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
public final class SlowDisk {
    private static final int FACTOR = 10;
    private static final double FLOOR_MS = 100;
    private static final long LASTING_MS = 1_000;
    /** How often a leader may go for this; a disk that is bad again and again must not keep leadership moving. */
    private static final long REST_MS = 60_000;
    /** An append waits for no read as long as this: then the disk itself stands still. */
    private static final long MOST_EXCUSED_MS = 10_000;
    private static final int REMEMBERED = 128;
    private static final long NEVER = Long.MIN_VALUE / 2;

    private record Asked(long zxid, long atMs) {}

    private final ArrayDeque<Asked> pending = new ArrayDeque<>();
    /** Those of them that no other voter has either. */
    private final ArrayDeque<Asked> nowhere = new ArrayDeque<>();
    private double usualMs;
    private int measured;
    private long otherTookMs;
    private long slowSinceMs = NEVER;
    private long lastToldMs = NEVER;
    private long excusedMs = NEVER;

    /** Entries up to {@code zxid} were handed to the log. */
    public void asked(long zxid, long nowMs) {
        Asked asked = new Asked(zxid, nowMs);
        pending.add(asked);
        nowhere.add(asked);
    }

    /** Everything up to {@code zxid} is durable. */
    public void durable(long zxid, long nowMs) {
        Asked oldest = pending.peek();
        if (oldest == null || oldest.zxid() > zxid) {
            return;
        }
        double tookMs = nowMs - (double) oldest.atMs();
        if (tookMs <= limitMs()) {
            slowSinceMs = NEVER;
        } else if (slowSinceMs == NEVER) {
            slowSinceMs = oldest.atMs();
        }
        learn(tookMs);
        remove(pending, zxid);
        remove(nowhere, zxid);
    }

    /** The first ones count as much as each other: what a new process knows of its disk is soon right. */
    private void learn(double tookMs) {
        double counted = measured == 0 ? tookMs : Math.min(tookMs, limitMs());
        measured = Math.min(measured + 1, REMEMBERED);
        usualMs += (counted - usualMs) / measured;
    }

    private static @Nullable Asked remove(ArrayDeque<Asked> from, long zxid) {
        Asked last = null;
        while (!from.isEmpty() && from.element().zxid() <= zxid) {
            last = from.remove();
        }
        return last;
    }

    /** A role ended: what it asked for is answered by a fence. */
    public void forget() {
        pending.clear();
        nowhere.clear();
        slowSinceMs = NEVER;
    }

    private double limitMs() {
        return Math.max(FLOOR_MS, FACTOR * Math.max(usualMs, (double) otherTookMs));
    }

    /**
     * Whether the log is slow now, and it was not said within the last minute. Asked at every tick.
     *
     * @param seen what the leader sees of the others
     * @param isRead whether the log is also read for a learner, so that appends wait for that
     */
    public boolean tells(PeerView seen, boolean isRead, long nowMs) {
        long ackedByOther = seen.ackedByOtherVoter();
        Asked there = remove(nowhere, ackedByOther);
        if (there != null) {
            otherTookMs = nowMs - there.atMs();
        }
        Asked oldest = pending.peek();
        if (isRead && (oldest == null || nowMs - oldest.atMs() < MOST_EXCUSED_MS)) {
            excusedMs = nowMs;
            return false;
        }
        if (oldest == null || ackedByOther < oldest.zxid() || nowMs - oldest.atMs() <= limitMs()
                || nowMs - lastToldMs < REST_MS || !seen.othersAreQuorum()) {
            return false;
        }
        long sinceMs = Math.max(slowSinceMs == NEVER ? oldest.atMs() : slowSinceMs, excusedMs);
        if (nowMs - sinceMs < LASTING_MS) {
            return false;
        }
        lastToldMs = nowMs;
        return true;
    }

    @Override
    public String toString() {
        return "appends take about " + Math.round(usualMs) + " ms usually, " + otherTookMs
                + " ms at another voter, and more than " + Math.round(limitMs()) + " ms now";
    }
}
