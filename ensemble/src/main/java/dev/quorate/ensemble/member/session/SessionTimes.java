package dev.quorate.ensemble.member.session;

import dev.quorate.ensemble.member.port.MemberSettings;

/**
 * The times that decide what happens to a session. {@code timeoutMs} is the session's timeout. The peer timeout and
 * the link timeout are those of the protocol.
 *
 * <p>Invariant: a session expires at least {@link #giveUpMs} after the last packet that a member may have sent to it
 * while cut off. Such a member sends nothing after {@link #leaseMs}, so a leader that cannot hear it waits for both.
 */
public final class SessionTimes {
    /** The time within which a member normally finds the next leader, including the default peer timeout. */
    static final long ELECTION_MS = 2_000;

    /** A leader names an active session once in this time. It is part of the protocol, so it must never grow. */
    static final long RELAY_INTERVAL_MS = 1_000;

    /** Allows two attempts of ZooKeeper's Java client, which waits for up to 2 s before each. */
    private static final int MIN_RECONNECT_MS = 5_000;

    private static final int MAX_MARGIN_MS = 1_000;

    private SessionTimes() {}

    // What clients do.

    /** An idle client pings at this interval. */
    static long pingIntervalMs(int timeoutMs) {
        return timeoutMs / 3;
    }

    /** A client gives up a connection that is silent for this time. */
    static long readTimeoutMs(int timeoutMs) {
        return timeoutMs * 2L / 3;
    }

    /** A client has given up this long after its member's last packet. The margin is for its delay, and for clock drift. */
    static long giveUpMs(int timeoutMs) {
        return readTimeoutMs(timeoutMs) + Math.min(timeoutMs / 10, MAX_MARGIN_MS);
    }

    /** A disconnected client needs this time to resume its session. */
    static long reconnectMs(int timeoutMs) {
        return Math.max(pingIntervalMs(timeoutMs), MIN_RECONNECT_MS);
    }

    // What a member does.

    /** A member vouches for a session for this time after it has sent a report of it that the leader acknowledged. */
    static long leaseMs(int timeoutMs) {
        return readTimeoutMs(timeoutMs);
    }

    /** A member that has had no acknowledgment at all for this time may be cut off. */
    static long lateMs(int timeoutMs) {
        return timeoutMs / 6;
    }

    /** A connection outlasts its lease by as much as is needed, while that leaves the client time to move. */
    static long keepMs(int timeoutMs, long neededMs) {
        return Math.clamp(leaseMs(timeoutMs) + neededMs, leaseMs(timeoutMs), timeoutMs * 5L / 6);
    }

    /** Reads wait through an ordinary change of the leader, which takes at most this time. */
    static long handOverMs(MemberSettings settings) {
        return settings.peerTimeoutMs() / 2;
    }

    /** After this time, a member that is joining forwards writes and reports without waiting to be in sync. */
    static long slowJoinMs(MemberSettings settings) {
        return 2L * settings.heartbeatMs();
    }

    /** A member that is not in sync disconnects all clients after this time. */
    static int noQuorumLimitMs(MemberSettings settings, QuorumContact.State state) {
        boolean expectsQuorum = state == QuorumContact.State.SUSPECTING || state == QuorumContact.State.JOINING;
        return expectsQuorum && !settings.noQuorumLimitIsSet()
                ? Math.max(settings.noQuorumLimitMs(), longOutageMs(settings))
                : settings.noQuorumLimitMs();
    }

    /** An outage beyond this time has disconnected all clients, so every session starts its timeout again. */
    static int longOutageMs(MemberSettings settings) {
        return settings.linkTimeoutMs();
    }

    // What a leader does.

    /** Replaces the timeout while the session's member has not confirmed its silence. */
    static long unconfirmedTimeoutMs(int timeoutMs) {
        return leaseMs(timeoutMs) + giveUpMs(timeoutMs);
    }

    /** A longer gap between two ticks is a pause of the process, after which reports may still be queued. */
    static long pauseMs(MemberSettings settings) {
        return Math.min(settings.peerTimeoutMs(), pingIntervalMs(settings.minSessionTimeoutMs()));
    }

    /** A new leader leaves every session this time, in which the other members join it and report. */
    static long rejoinMs(MemberSettings settings) {
        return 2L * settings.peerTimeoutMs();
    }
}
