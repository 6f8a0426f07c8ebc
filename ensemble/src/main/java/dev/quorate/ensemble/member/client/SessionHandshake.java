package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.client.order.SyncRequests;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Outcome;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers the connect request of a new connection by creating or resuming a session. Both are writes, so the answer
 * waits for their commit. A session of {@link ReadOnlyMode} is local to this member, and is created at once.
 */
final class SessionHandshake {
    private static final int PASSWORD_BYTES = 16;

    /** The established sessions of this member. */
    interface Sessions {
        @Nullable
        Client find(long sessionId);

        /** Makes the client the owner of its session. */
        void add(Client client);

        void close(Client client);
    }

    private final MemberSettings settings;
    private final Forwarder forwarder;
    private final SyncRequests syncs;
    private final Replica replica;
    private final Sessions sessions;
    private final RefusalLog refusals;
    /** The CreateSession or AttachSession of each client whose handshake is not applied yet. */
    private final Map<Client, Forwarder.Unapplied> inFlight = new HashMap<>();

    SessionHandshake(
            MemberSettings settings,
            Forwarder forwarder,
            SyncRequests syncs,
            Replica replica,
            Sessions sessions,
            RefusalLog refusals) {
        this.settings = settings;
        this.forwarder = forwarder;
        this.syncs = syncs;
        this.replica = replica;
        this.sessions = sessions;
        this.refusals = refusals;
    }

    /** @param sessionId the session to resume, or 0 for a new one */
    void start(Client client, long lastZxidSeen, int timeoutMs, long sessionId, byte[] password) {
        // Session ids are visible in Stats. A client that knows only the id must not delay the owner's writes.
        if (sessionId != 0 && replica.tree().isWrongPassword(sessionId, new Bytes(password))) {
            if (isZooKeeperPassword(sessionId, password)) {
                // This member may not have applied the migration step that made the password valid.
                syncs.add(new AfterSync(client, () -> resume(client, lastZxidSeen, timeoutMs, sessionId, password)));
            } else {
                refuseAsExpired(client, sessionId);
            }
        } else if (sessionId == 0 && lastZxidSeen > replica.tree().lastZxid()) {
            syncs.add(new AfterSync(client, () -> create(client, lastZxidSeen, timeoutMs)));
        } else {
            submit(client, lastZxidSeen, timeoutMs, sessionId, password);
        }
    }

    private static boolean isZooKeeperPassword(long sessionId, byte[] password) {
        return ZooKeeperPassword.of(sessionId).equals(new Bytes(password));
    }

    private void resume(Client client, long lastZxidSeen, int timeoutMs, long sessionId, byte[] password) {
        if (replica.tree().isWrongPassword(sessionId, new Bytes(password))) {
            refuseAsExpired(client, sessionId);
        } else {
            submit(client, lastZxidSeen, timeoutMs, sessionId, password);
        }
    }

    private void create(Client client, long lastZxidSeen, int timeoutMs) {
        if (lastZxidSeen > replica.tree().lastZxid()) {
            refusals.onZxidAhead(client, 0, lastZxidSeen, replica.tree().lastZxid());
            sessions.close(client);
        } else {
            submit(client, lastZxidSeen, timeoutMs, 0, new byte[PASSWORD_BYTES]);
        }
    }

    /** Answers at once with a new session of {@link ReadOnlyMode}, or refuses the client. */
    void startReadOnly(
            Client client, long lastZxidSeen, int timeoutMs, long sessionId, byte[] password, ReadOnlyMode mode) {
        if (!client.connection().acceptsReadOnly()) {
            refusals.onNotReadOnlyClient(client, sessionId);
            sessions.close(client);
        } else if (mode.isReadOnlySession(sessionId) && !isZooKeeperPassword(sessionId, password)) {
            refuseAsExpired(client, sessionId); // it ended with its connection
        } else if (sessionId != 0) {
            // Only the leader knows whether the session is alive, so the client must not be told either way.
            refusals.onResumeInReadOnlyMode(client, sessionId);
            sessions.close(client);
        } else if (lastZxidSeen > replica.tree().lastZxid()) {
            refusals.onZxidAheadOfReadOnlyMember(
                    client, lastZxidSeen, replica.tree().lastZxid());
            sessions.close(client);
        } else {
            client.markReadOnly();
            establish(
                    client,
                    mode.nextSessionId(),
                    settings.negotiate(timeoutMs),
                    new Bytes(new byte[PASSWORD_BYTES]),
                    lastZxidSeen);
        }
    }

    private void submit(Client client, long lastZxidSeen, int timeoutMs, long sessionId, byte[] password) {
        Command command = sessionId == 0
                ? new Command.CreateSession(settings.negotiate(timeoutMs))
                : new Command.AttachSession(sessionId, new Bytes(password));
        Client previous = sessionId == 0 ? null : sessions.find(sessionId);
        if (previous != null) {
            previous.pipeline().onTakeoverStarted();
        }
        inFlight.put(client, forwarder.submit(client.caller(), command, (zxid, outcome) -> {
            if (previous != null) {
                finishTakeover(previous, outcome instanceof Outcome.SessionAttached);
            }
            onApplied(client, lastZxidSeen, sessionId, outcome);
        }));
    }

    /**
     * Withdraws the handshake of a closed connection. The client may have moved to another member, and a late
     * AttachSession would disconnect it there.
     */
    void cancel(Client client) {
        Forwarder.Unapplied handshake = inFlight.remove(client);
        if (handshake != null) {
            forwarder.withdraw(handshake);
        }
    }

    /**
     * A successful takeover drops the writes that the previous connection still holds. The client has abandoned them
     * and may have written through another member since.
     */
    private void finishTakeover(Client previous, boolean succeeded) {
        if (succeeded) {
            if (!previous.isClosed()) {
                refusals.onSessionMoved(previous);
            }
            sessions.close(previous);
        } else {
            previous.pipeline().onTakeoverFailed();
        }
    }

    private void onApplied(Client client, long lastZxidSeen, long sessionId, Outcome outcome) {
        inFlight.remove(client);
        if (client.isClosed()) {
            return;
        }
        switch (outcome) {
            case Outcome.SessionCreated created ->
                establish(client, created.sessionId(), created.timeoutMs(), created.password(), lastZxidSeen);
            case Outcome.SessionAttached attached ->
                establish(client, attached.sessionId(), attached.timeoutMs(), attached.password(), lastZxidSeen);
            case Outcome.Failed failed -> {
                if (failed.error() == ErrorCode.QUOTA_EXCEEDED) {
                    // Without a response, the client retries. An expired session would make it give up.
                    refusals.onSessionLimit(client, replica.tree().sizeLimit().maxSessions());
                    sessions.close(client);
                } else if (failed.error() == ErrorCode.CONNECTION_LOSS) {
                    sessions.close(client); // a migration has closed the ensemble
                } else if (failed.error() == ErrorCode.NODE_EXISTS) {
                    sessions.close(client); // the id belongs to an imported session, and the retry gets another
                } else {
                    refuseAsExpired(client, sessionId);
                }
            }
            default -> refuseAsExpired(client, sessionId);
        }
    }

    private void establish(Client client, long sessionId, int timeoutMs, Bytes password, long lastZxidSeen) {
        // The handshake was ordered after everything the client can have seen, so a newer zxid is of another history.
        if (lastZxidSeen > replica.tree().lastZxid()) {
            refusals.onZxidAhead(client, sessionId, lastZxidSeen, replica.tree().lastZxid());
            sessions.close(client);
            return;
        }
        Client previous = sessions.find(sessionId);
        if (previous != null) {
            refusals.onSessionMoved(previous);
            sessions.close(previous);
        }
        client.attachSession(sessionId, timeoutMs);
        client.output().sendConnectResponse(timeoutMs, sessionId, password.toArray(), client.isReadOnly());
        sessions.add(client);
    }

    private void refuseAsExpired(Client client, long sessionId) {
        Migration migration = replica.tree().migration();
        if (migration.isClosed()) {
            refusals.onClosedForMigration(client, migration);
            sessions.close(client);
            return;
        }
        refusals.onUnknownSession(client, sessionId);
        client.output().sendConnectResponse(0, 0, new byte[PASSWORD_BYTES], false);
        sessions.close(client);
    }

    /**
     * Delays the handshake of a client that may be ahead of this member. A sync shows whether the member only lags, and
     * unlike a write it leaves nothing behind if the client is refused.
     */
    private record AfterSync(Client client, Runnable handshake) implements SyncRequests.Sync {
        @Override
        public boolean isAbandoned() {
            return client.isClosed();
        }

        @Override
        public void release() {
            if (!client.isClosed()) {
                handshake.run();
            }
        }
    }
}
