package dev.quorate.ensemble.member.session;

import dev.quorate.ensemble.member.port.MemberSettings;

/**
 * A member's contact with a quorum, as far as it concerns its clients. These are all transitions:
 *
 * <pre>
 * any state  to IN_SYNC     it has joined a leader, or leads, and hears it or a quorum
 * IN_SYNC    to SUSPECTING  its leader, or its quorum, is silent
 * IN_SYNC    to JOINING     it has handed over, or has lost its leader on a slow network
 * IN_SYNC    to CUT_OFF     it has lost its leader or its quorum in any other way, such as a broken link
 * SUSPECTING to JOINING     its role changes
 * CUT_OFF    to JOINING     it has found a leader, or is elected
 * JOINING    to SUSPECTING  the join takes longer than a hand-over
 * any state  to CUT_OFF     it has disconnected all clients
 * </pre>
 *
 * <p>Outside {@code IN_SYNC}, it keeps its clients for {@link #limitMs}, and each one only as its {@link Lease} allows.
 */
public final class QuorumContact {
    private static final long LONG_AGO_MS = Long.MIN_VALUE / 2;

    public enum State {
        /** The only state in which the member is <em>serving</em>, and ready. */
        IN_SYNC,
        /** Its peers are silent or slow, but not known to be down. It answers reads. */
        SUSPECTING,
        /** It expects to be in sync soon. Reads wait. */
        JOINING,
        /** It has no sign of a quorum. Reads wait. */
        CUT_OFF
    }

    private final MemberSettings settings;
    private State state = State.CUT_OFF;
    private long lastInSyncMs;
    /** When a leader with a quorum last answered this member while it was joining. */
    private long quorumHeardMs = LONG_AGO_MS;

    public QuorumContact(MemberSettings settings, long nowMs) {
        this.settings = settings;
        this.lastInSyncMs = nowMs;
    }

    public boolean isInSync() {
        return state == State.IN_SYNC;
    }

    public boolean answersReads() {
        return state == State.IN_SYNC || state == State.SUSPECTING;
    }

    /** @param observed the state that the member's new role suggests, regardless of its past */
    public void update(State observed, long nowMs) {
        tick(nowMs);
        state = switch (observed) {
            case IN_SYNC, JOINING -> observed;
            case SUSPECTING -> answersReads() ? State.SUSPECTING : State.JOINING;
            case CUT_OFF -> state == State.IN_SYNC || state == State.CUT_OFF ? State.CUT_OFF : State.JOINING;
        };
        tick(nowMs);
    }

    /** Restarts the limit, unless the user has set one. That limit bounds how stale a read can be. */
    public void onQuorumHeard(long nowMs) {
        if (!settings.noQuorumLimitIsSet() && mayHaveClients(nowMs)) {
            quorumHeardMs = nowMs;
        }
    }

    /** Reads wait through an ordinary change of the leader, but not through a slow one. Returns whether they resume now. */
    public boolean resumeIfOverdue(long nowMs) {
        boolean resumes = state == State.JOINING && nowMs - lastInSyncMs > SessionTimes.handOverMs(settings);
        if (resumes) {
            state = State.SUSPECTING;
        }
        return resumes;
    }

    public boolean awaitsSlowJoin(long nowMs) {
        return nowMs - lastInSyncMs > SessionTimes.slowJoinMs(settings) && mayHaveClients(nowMs);
    }

    public void tick(long nowMs) {
        if (isInSync()) {
            lastInSyncMs = nowMs;
        }
    }

    /** The member may have no clients until it is in sync again. */
    public void stop() {
        state = State.CUT_OFF;
        lastInSyncMs = LONG_AGO_MS;
        quorumHeardMs = LONG_AGO_MS;
    }

    /** Whether the member may accept and keep clients: it is in sync, or it was within the limit. */
    public boolean mayHaveClients(long nowMs) {
        return nowMs - Math.max(lastInSyncMs, quorumHeardMs) <= limitMs();
    }

    public int limitMs() {
        return SessionTimes.noQuorumLimitMs(settings, state);
    }
}
