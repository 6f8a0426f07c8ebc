package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.Lease;
import dev.quorate.ensemble.member.session.SessionReporter;
import dev.quorate.ensemble.tree.model.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Answers pings and releases output while the {@link Lease} allows it, and finds the clients that must leave. */
final class SessionLiveness {
    private static final int PING_XID = -2;

    private final Clock clock;
    private final Replica replica;
    private final Lease lease;
    private final SessionReporter reporter;
    /** One element for each ping that waits until the leader confirms its session. */
    private List<Client> deferredPings = new ArrayList<>();

    /** No connected session has a shorter timeout. */
    private int shortestTimeoutMs = Integer.MAX_VALUE;

    SessionLiveness(Clock clock, Replica replica, SessionReporter reporter) {
        this.clock = clock;
        this.replica = replica;
        this.reporter = reporter;
        this.lease = reporter.lease();
    }

    /** Whether the client's replies and events must wait. */
    boolean holdsOutput(Client client, long nowMs) {
        return lease.forbidsOutput(client.lease(), nowMs) && !client.isReadOnly() && !client.isClosed();
    }

    void onEstablished(Client client) {
        shortestTimeoutMs = Math.min(shortestTimeoutMs, client.lease().timeoutMs());
    }

    void onPing(Client client) {
        if (client.hasSessionLeft()) {
            return; // The connection outlives its session only for the reply to the close.
        }
        if (hasLapsed(client)) {
            deferredPings.add(client);
        } else {
            client.output().reply(PING_XID, replica.tree().lastZxid(), Response.Done.DONE);
            reporter.onPingAnswered(client.lease());
        }
    }

    private boolean hasLapsed(Client client) {
        return !client.isReadOnly() && client.lease().hasLapsed(clock.monotonicMs());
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
    List<Client> findLapsed(Collection<Client> clients, long nowMs) {
        if (!lease.isLate(shortestTimeoutMs, nowMs)) {
            return List.of();
        }
        shortestTimeoutMs = Integer.MAX_VALUE;
        List<Client> lapsed = new ArrayList<>();
        for (Client client : clients) {
            onEstablished(client);
            if (lease.mustDisconnect(client.lease(), nowMs)) {
                lapsed.add(client);
            }
        }
        return lapsed;
    }
}
