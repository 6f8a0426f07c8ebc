package dev.quorate.ensemble.member.session;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.zab.MemberMessage.Silence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records on every member for how long each session has been silent, so that a new leader can continue the count.
 *
 * <p>Invariant: a session's silence is at most the time since any activity that this member was told of, or that a
 * heartbeat confirmed which this member answered. Understating it is always safe.
 */
public final class SessionSilence {
    private final MemberSettings settings;
    private final Replica replica;
    /** The last activity of sessions in the tree, in {@link #inSyncMs}. The others count from {@link #resetMs}. */
    private final Map<Long, Long> activeMs = new HashMap<>();

    /** A clock that runs only while this member is in sync and not paused, because clients cannot be heard otherwise. */
    private long inSyncMs;

    private long resetMs;
    private boolean inSync;
    private long advancedMs;
    private int treeLoads;

    public SessionSilence(MemberSettings settings, Replica replica, long nowMs) {
        this.settings = settings;
        this.replica = replica;
        this.advancedMs = nowMs;
    }

    public void setInSync(boolean nowInSync, long nowMs) {
        if (inSync || nowInSync) {
            advance(nowMs);
        }
        inSync = nowInSync;
    }

    public void tick(long nowMs) {
        if (inSync) {
            advance(nowMs);
        }
    }

    private void advance(long nowMs) {
        long elapsedMs = Math.max(0, nowMs - advancedMs);
        advancedMs += elapsedMs;
        if (elapsedMs > SessionTimes.longOutageMs(settings) || treeLoads != replica.loads()) {
            treeLoads = replica.loads();
            reset();
        } else if (inSync && elapsedMs <= settings.peerTimeoutMs()) {
            inSyncMs += elapsedMs;
        }
    }

    /** Treats every session as active now. */
    public void forget(long nowMs) {
        tick(nowMs);
        reset();
    }

    private void reset() {
        activeMs.clear();
        resetMs = inSyncMs;
    }

    /** A session that is not in the tree yet counts from when it gets there. */
    public void onActive(long sessionId, long nowMs) {
        tick(nowMs);
        if (replica.tree().session(sessionId) != null) {
            activeMs.put(sessionId, inSyncMs);
        }
    }

    public void onApplied(Outcome outcome, Clock clock) {
        switch (outcome) {
            case Outcome.SessionCreated created -> onActive(created.sessionId(), clock.monotonicMs());
            case Outcome.SessionAttached attached -> onActive(attached.sessionId(), clock.monotonicMs());
            case Outcome.SessionClosed closed -> activeMs.remove(closed.sessionId());
            case Outcome.Migrated unused -> forget(clock.monotonicMs());
            default -> {
                // Other outcomes do not affect sessions.
            }
        }
    }

    /** Returns the sessions that are silent, ascending by id. */
    public List<Silence> report() {
        List<Silence> silent = new ArrayList<>();
        for (Session session : replica.tree().sessions()) {
            int silentMs = silentMs(session.id());
            if (silentMs > 0) {
                silent.add(new Silence(session.id(), silentMs));
            }
        }
        silent.sort(Comparator.comparingLong(Silence::sessionId));
        return silent;
    }

    int silentMs(long sessionId) {
        return treeLoads != replica.loads()
                ? 0
                : Math.clamp(
                        inSyncMs - activeMs.getOrDefault(sessionId, resetMs) - SessionTimes.RELAY_INTERVAL_MS,
                        0,
                        Integer.MAX_VALUE);
    }
}
