package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.client.diagnostics.RequestSample;
import dev.quorate.ensemble.member.client.diagnostics.Requester;
import dev.quorate.ensemble.member.client.order.ClientOutput;
import dev.quorate.ensemble.member.client.order.RequestPipeline;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.session.SessionLease;
import dev.quorate.ensemble.member.session.SessionReporter;
import dev.quorate.ensemble.tree.model.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The member's state for one connected client: its connection, session id and authenticated identities. Its output,
 * pending requests and session lease are separate objects that it holds.
 */
final class Client implements Requester, SessionReporter.LocalSession {
    private static final int MAX_LISTED_IDENTITIES = 4;

    private final ClientConnection connection;
    private final ClientOutput output;
    private final SessionLease lease;
    private final RequestPipeline pipeline;

    private Caller caller;
    private int identityBytes;
    private List<FileLogin> fileLogins = List.of();
    private @Nullable TenantShare tenant;
    private boolean closed;
    private boolean sessionLeft;
    private boolean readOnly;
    private boolean resuming;
    private AuthGate.@Nullable Negotiation negotiation;
    /** True once the client has read the feature flags of {@link KeeperZnodes}. */
    private boolean keeperDialect;

    Client(
            ClientConnection connection,
            Caller caller,
            ClientOutput.Batch batch,
            SessionLiveness liveness,
            Function<Client, RequestPipeline> pipelines,
            long nowMs) {
        this.connection = connection;
        this.output = new ClientOutput(connection, batch, atMs -> liveness.holdsOutput(this, atMs));
        this.lease = new SessionLease(nowMs);
        this.caller = caller;
        this.identityBytes = caller.identities().size() == 1 ? 0 : Authentication.identityBytes(caller);
        this.pipeline = pipelines.apply(this);
    }

    ClientConnection connection() {
        return connection;
    }

    ClientOutput output() {
        return output;
    }

    @Override
    public SessionLease lease() {
        return lease;
    }

    RequestPipeline pipeline() {
        return pipeline;
    }

    @Override
    public String address() {
        return connection.remoteAddress();
    }

    Caller caller() {
        return caller;
    }

    /** Returns null if the client belongs to no tenant. */
    @Nullable
    TenantShare tenant() {
        return tenant;
    }

    void setTenant(@Nullable TenantShare next) {
        tenant = next;
    }

    @Override
    public String tenantName() {
        return tenant == null ? "" : tenant.name();
    }

    /** Returns 0 until the session is established. */
    @Override
    public long sessionId() {
        return caller.sessionId();
    }

    /** Returns the approximate size that the identities add to each write; 0 until the client authenticates. */
    int identityBytes() {
        return identityBytes;
    }

    /** Whether the client has a session of {@link ReadOnlyMode}, which only this member knows. */
    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    void markReadOnly() {
        readOnly = true;
    }

    @Override
    public List<String> userLabels() {
        List<String> labels = new ArrayList<>();
        for (String label : caller.userLabels()) {
            if (labels.size() < MAX_LISTED_IDENTITIES) {
                labels.add(RequestSample.shorten(label));
            }
        }
        return labels;
    }

    boolean isClosed() {
        return closed;
    }

    /** Whether the session has ended or moved to another member, although this connection is open. */
    boolean hasSessionLeft() {
        return sessionLeft;
    }

    void markSessionLeft() {
        sessionLeft = true;
    }

    boolean usesKeeperDialect() {
        return keeperDialect;
    }

    void switchToKeeperDialect() {
        keeperDialect = true;
    }

    /** Records what the client's connect request asks for. */
    void beginHandshake(boolean resumesSession, int timeoutMs) {
        resuming = resumesSession;
        lease.setTimeoutMs(timeoutMs);
    }

    /** Whether the connect request named an existing session. */
    boolean isResuming() {
        return resuming;
    }

    void attachSession(long sessionId, int timeoutMs) {
        caller = new Caller(sessionId, caller.identities());
        lease.setTimeoutMs(timeoutMs);
    }

    void setAuthenticated(Caller authenticated) {
        caller = authenticated;
        identityBytes = Authentication.identityBytes(authenticated);
    }

    /** The password files that have admitted this connection. */
    List<FileLogin> fileLogins() {
        return fileLogins;
    }

    void addFileLogin(FileLogin login) {
        if (!fileLogins.contains(login)) {
            fileLogins = Stream.concat(fileLogins.stream(), Stream.of(login)).toList();
        }
    }

    /** Returns null unless a SASL negotiation is in progress. */
    AuthGate.@Nullable Negotiation negotiation() {
        return negotiation;
    }

    void setNegotiation(AuthGate.@Nullable Negotiation negotiation) {
        this.negotiation = negotiation;
    }

    /** Marks the client as closed and drops its unanswered requests. */
    void markClosed() {
        closed = true;
        pipeline.close();
    }
}
