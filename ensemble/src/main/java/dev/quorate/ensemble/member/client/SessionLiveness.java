package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.Lease;
import dev.quorate.ensemble.member.session.SessionLease;
import dev.quorate.ensemble.member.session.SessionSilence;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.zab.MemberMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongPredicate;

/** Reports active sessions to the leader, and answers pings while the {@link Lease} allows it. */
final class SessionLiveness {
    private static final int PING_XID = -2;

    private final Clock clock;
    private final Replica replica;
    private final Lease lease;
    private final SessionSilence silence;
    /** The clients for the next report, each listed once. */
    private final List<Client> touched = new ArrayList<>();
    /** One element for each ping that waits until the leader confirms its session. */
    private List<Client> deferredPings = new ArrayList<>();

    private boolean reportUrgent;

    SessionLiveness(MemberSettings settings, Clock clock, Replica replica) {
        this.clock = clock;
        this.replica = replica;
        this.silence = new SessionSilence(settings, replica, clock.monotonicMs());
        this.lease = new Lease(clock.monotonicMs());
    }

    Lease lease() {
        return lease;
    }

    SessionSilence silence() {
        return silence;
    }

    /**
     * The client may not learn of the close, and a lost report of it is not repeated. So this member must not confirm
     * to a leader that the session was silent before now.
     */
    void onClosed(Client client) {
        if (client.lease().hasUnconfirmedActivity()) {
            silence.onActive(client.sessionId(), clock.monotonicMs());
        }
    }

    /** Whether the client's replies and events must wait. */
    boolean holdsOutput(Client client, long nowMs) {
        return lease.forbidsOutput(client.lease(), nowMs) && !client.isReadOnly() && !client.isClosed();
    }

    /** Records that the client is active now. */
    void touch(Client client) {
        client.lease().recordActivity(clock.monotonicMs());
        addToReport(client);
    }

    void onPing(Client client) {
        if (client.pipeline().isClosingSession() && replica.tree().session(client.sessionId()) == null) {
            return; // The connection outlives its session only for the reply to the close.
        }
        if (hasLapsed(client)) {
            deferredPings.add(client);
        } else {
            client.output().reply(PING_XID, replica.tree().lastZxid(), Response.Done.DONE);
            reportUrgent |= clock.monotonicMs() - client.lease().confirmedMs()
                    > client.lease().timeoutMs() / 4;
        }
    }

    private boolean hasLapsed(Client client) {
        return !client.isReadOnly() && client.lease().hasLapsed(clock.monotonicMs());
    }

    /**
     * Whether an idle client's ping was answered since the last report. If this member failed before reporting it, the
     * client would wait for further answers until its session has expired.
     */
    boolean isReportUrgent() {
        return reportUrgent;
    }

    boolean hasActivityToReport() {
        return !touched.isEmpty();
    }

    boolean hasDeferredPings() {
        return !deferredPings.isEmpty();
    }

    void retryDeferredPings() {
        List<Client> pings = deferredPings;
        deferredPings = new ArrayList<>();
        for (Client client : pings) {
            if (!client.isClosed()) {
                onPing(client);
            }
        }
    }

    /** Returns the clients whose sessions may soon expire because this member has had no contact with a leader. */
    List<Client> findLapsed(Collection<Client> clients, int minTimeoutMs, long nowMs) {
        if (!lease.isLate(minTimeoutMs, nowMs)) {
            return List.of();
        }
        return clients.stream()
                .filter(client -> lease.mustDisconnect(client.lease(), nowMs))
                .toList();
    }

    /** Lists every client with unconfirmed activity for the next report. */
    void reportAllUnconfirmed(Collection<Client> clients) {
        for (Client client : clients) {
            if (client.lease().hasUnconfirmedActivity()) {
                addToReport(client);
            }
        }
    }

    /** Builds the report for a remote leader. The sessions are confirmed when the leader acknowledges it. */
    MemberMessage.Touch takeReport(boolean lowOnDiskSpace, long nowMs) {
        List<SessionLease> sessions = touched.stream().map(Client::lease).toList();
        return new MemberMessage.Touch(lease.addReport(nowMs, sessions), lowOnDiskSpace, takeSessionIds());
    }

    /** Returns the active sessions on the leader itself. Its next heartbeat confirms them unless they are expiring. */
    long[] takeLocalReport(long nowMs, LongPredicate isExpiring) {
        lease.addReport(
                nowMs,
                touched.stream()
                        .filter(client -> !isExpiring.test(client.sessionId()))
                        .map(Client::lease)
                        .toList());
        return takeSessionIds();
    }

    private void addToReport(Client client) {
        if (!client.isReadOnly() && client.lease().markAwaitingReport()) {
            touched.add(client);
        }
    }

    private long[] takeSessionIds() {
        long[] sessionIds = new long[touched.size()];
        for (int i = 0; i < sessionIds.length; i++) {
            touched.get(i).lease().markReported();
            sessionIds[i] = touched.get(i).sessionId();
        }
        touched.clear();
        reportUrgent = false;
        return sessionIds;
    }
}
