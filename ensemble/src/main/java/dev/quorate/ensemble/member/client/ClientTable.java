package dev.quorate.ensemble.member.client;

import dev.quorate.admin.Limit;
import dev.quorate.ensemble.member.client.diagnostics.RequestSampler;
import dev.quorate.ensemble.member.client.diagnostics.SlowRequests;
import dev.quorate.ensemble.member.client.diagnostics.WatchMeter;
import dev.quorate.ensemble.member.client.diagnostics.WriteAudit;
import dev.quorate.ensemble.member.client.fairness.RateScheduler;
import dev.quorate.ensemble.member.client.fairness.ReadScheduler;
import dev.quorate.ensemble.member.client.fairness.WriteScheduler;
import dev.quorate.ensemble.member.client.order.BatchTime;
import dev.quorate.ensemble.member.client.order.ClientOutput;
import dev.quorate.ensemble.member.client.order.FreshReads;
import dev.quorate.ensemble.member.client.order.PromisedReplies;
import dev.quorate.ensemble.member.client.order.RequestPipeline;
import dev.quorate.ensemble.member.client.order.SyncRequests;
import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.member.health.AppendTimes;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.ClientListener;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.refusal.LimitReport;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.LogTail;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.member.session.SessionReporter;
import dev.quorate.ensemble.metrics.SessionMetrics;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.QuotaViolation;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Entry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients connected to this member. It admits and closes connections, and routes each event to the part that
 * handles it: {@link SessionHandshake} for a connect request, {@link AuthGate} for authentication,
 * {@link RequestExecutor} for reads and writes, {@link SessionLiveness} for pings, and {@link SessionReporter} for activity.
 */
public final class ClientTable implements ClientListener {
    /** Spreads the reconnects that an export needs. */
    private static final int EXPORT_DISCONNECTS_PER_ROUND = 50;

    private static final long EXPORT_ROUND_MS = 100;

    /** Watches of disconnected clients that are purged in each batch. */
    private static final int WATCHES_PURGED_PER_BATCH = 4000;

    private final MemberSettings settings;
    private final Clock clock;
    private final Forwarder forwarder;
    private final Replica replica;
    private final Logger log;
    /** All open clients, including those in the handshake. */
    private final Map<ClientConnection, Client> byConnection = new LinkedHashMap<>();
    /** The open clients that have a session. */
    private final Map<Long, Client> bySession = new HashMap<>();

    /** The open clients that have none yet. Each tick without a leader checks them, however many others there are. */
    private final Set<Client> inHandshake = new LinkedHashSet<>();

    private final ClientOutput.Batch output = new ClientOutput.Batch();
    private final Authentication authentication;
    private final AuthGate authGate;
    private final TenantClients tenants;
    private final RevokedClients revoked;
    private final SessionMetrics metrics = new SessionMetrics();
    private final RequestSampler sampler = new RequestSampler();
    private final ConnectionShedder shedder = new ConnectionShedder();
    private final WatchMeter watchMeter = new WatchMeter(metrics);
    private final RefusalLog refusals;
    private final SlowRequests slow;
    private final QuorumContact contact;
    private final ReadOnlyMode readOnly;
    private final BatchTime time = new BatchTime();
    private final RequestPipeline.Stages stages;
    private final SessionReporter reporter;
    private final SessionLiveness liveness;
    private final SessionHandshake handshake;
    private final RequestExecutor executor;
    private long lastExportRoundMs;
    private boolean hasWatchesToPurge;
    private boolean besideSeparateTree;

    /** As of the end of the last batch. */
    private volatile long freeTreeBytes;

    public ClientTable(
            MemberSettings settings,
            Clock clock,
            Forwarder forwarder,
            SyncRequests syncs,
            Replica replica,
            LogTail tail,
            DiskPressure diskPressure,
            AppendTimes appends) {
        this(
                settings,
                clock,
                forwarder,
                syncs,
                replica,
                tail,
                diskPressure,
                appends,
                LoggerFactory.getLogger(ClientTable.class));
    }

    ClientTable(
            MemberSettings settings,
            Clock clock,
            Forwarder forwarder,
            SyncRequests syncs,
            Replica replica,
            LogTail tail,
            DiskPressure diskPressure,
            AppendTimes appends,
            Logger log) {
        this.settings = settings;
        this.clock = clock;
        this.forwarder = forwarder;
        this.replica = replica;
        this.log = log;
        this.lastExportRoundMs = clock.monotonicMs();
        this.authentication = new Authentication(settings);
        this.refusals = new RefusalLog(settings, clock, log);
        this.slow = new SlowRequests(settings, clock, appends, log);
        this.contact = new QuorumContact(settings, clock.monotonicMs());
        this.readOnly = new ReadOnlyMode(settings, replica);
        this.stages = new RequestPipeline.Stages(
                new RateScheduler(),
                new WriteScheduler(settings.turns(), forwarder, settings.maxUnappliedBytes()),
                syncs,
                new FreshReads(settings, replica, tail),
                new ReadScheduler(settings.turns()),
                new PromisedReplies());
        this.reporter = new SessionReporter(settings, clock, replica, diskPressure, contact, bySession.values());
        this.liveness = new SessionLiveness(clock, replica, reporter);
        this.handshake = new SessionHandshake(settings, forwarder, syncs, replica, new EstablishedSessions(), refusals);
        var audit = new WriteAudit(settings.security().audit(), replica);
        var context = new ClientContext(settings, clock, replica, forwarder, refusals, audit, this::close);
        this.executor = new RequestExecutor(context, stages, time, diskPressure, contact, slow);
        this.tenants = new TenantClients(context, byConnection::size);
        this.revoked = new RevokedClients(context, log);
        this.authGate = new AuthGate(context, authentication, metrics, tenants, revoked, this::process);
    }

    @Override
    public void onConnect(
            ClientConnection connection, long lastZxidSeen, int timeoutMs, long sessionId, byte[] password) {
        if (!admit(connection, sessionId)) {
            connection.close();
            connection.flush();
            return;
        }
        Client client = newClient(connection);
        client.beginHandshake(sessionId != 0, settings.negotiate(timeoutMs));
        byConnection.put(connection, client);
        inHandshake.add(client);
        if (revoked.closeAmong(List.of(client))) {
            return;
        }
        if (readOnly.isActive()) {
            handshake.startReadOnly(client, lastZxidSeen, timeoutMs, sessionId, password, readOnly);
        } else {
            handshake.start(client, lastZxidSeen, timeoutMs, sessionId, password);
        }
    }

    @Override
    public void onRequests(ClientConnection connection, List<ClientRequest> requests) {
        onRequests(connection, requests, 0);
    }

    @Override
    public void onRequests(ClientConnection connection, List<ClientRequest> requests, long waitedMs) {
        Client client = byConnection.get(connection);
        if (client == null) {
            return;
        }
        if (client.sessionId() == 0) {
            refusals.onRequestBeforeSession(client);
            close(client);
            return;
        }
        reporter.touch(client);
        sampler.onRequests(client, requests);
        long arrivalNs = clock.monotonicNs() - waitedMs * 1_000_000;
        client.pipeline().onArrival(time.set(clock.monotonicMs()) - waitedMs, arrivalNs);
        process(client, requests);
    }

    private void process(Client client, List<ClientRequest> requests) {
        for (int i = 0; i < requests.size() && !client.isClosed(); i++) {
            ClientRequest next = requests.get(i);
            if (!authGate.passes(client, next)) {
                continue;
            }
            if (next.request() instanceof Request.Ping) {
                liveness.onPing(client);
            } else {
                executor.accept(client, next.xid(), next.request());
            }
        }
        client.pipeline().drain();
    }

    @Override
    public void onDrained(ClientConnection connection) {
        Client client = byConnection.get(connection);
        if (client != null) {
            client.pipeline().drain();
        }
    }

    @Override
    public void onStillActive(ClientConnection connection) {
        Client client = byConnection.get(connection);
        if (client != null && client.sessionId() != 0) {
            reporter.touch(client);
        }
    }

    @Override
    public long freeWatchBytes() {
        return Math.max(
                0, settings.reads().maxMemberWatchBytes() - replica.tree().watchBytes());
    }

    @Override
    public long freeTreeBytes() {
        return freeTreeBytes;
    }

    @Override
    public void onDisconnected(ClientConnection connection) {
        Client client = byConnection.get(connection);
        if (client != null) {
            client.pipeline().onDisconnected();
            remove(client);
        }
    }

    /** Sends the event if its session is connected to this member. */
    public void onWatchEvent(WatchEvent event) {
        watchMeter.onEvent(event);
        Client client = bySession.get(event.sessionId());
        if (client != null) {
            client.output().sendWatchEvent(event);
        }
    }

    /** Disconnects a session that was closed or has moved, unless it still awaits the reply to its own CloseSession. */
    public void onSessionLeft(long sessionId) {
        Client client = bySession.get(sessionId);
        if (client == null) {
            return;
        }
        if (client.pipeline().awaitsOwnClose()) {
            client.markSessionLeft();
            replica.tree().removeWatches(sessionId);
            return;
        }
        if (replica.tree().session(sessionId) == null) {
            refusals.onSessionEnded(client);
        } else {
            refusals.onSessionMoved(client);
        }
        close(client);
    }

    /** Disconnects all clients without an answer, also those in the handshake, if the ensemble is now closed. */
    public void onMigrated() {
        Migration migration = replica.tree().migration();
        if (migration.isClosed()) {
            for (Client client : List.copyOf(byConnection.values())) {
                refusals.onClosedForMigration(client, migration);
                close(client);
            }
        }
    }

    /** Counts a transaction of any member, after it is applied. */
    public void onApplied(Entry entry, Txn txn) {
        boolean own = txn.origin().equals(forwarder.origin());
        stages.writes().onApplied(txn, entry.payload().size(), own, entry.timeMs());
    }

    /** Reports a write that exceeds a quota, if its client is connected to this member. */
    public void onOverQuota(Txn txn, QuotaViolation violation) {
        Client client = bySession.get(txn.caller().sessionId());
        if (client != null) {
            refusals.onQuotaExceeded(client, violation);
        }
    }

    /** Answers the reads that waited for this transaction. Call this before the next one is applied. */
    public void releaseReads(long appliedZxid) {
        stages.freshReads().onApplied(appliedZxid);
    }

    /** Gives waiting clients their turns. Call this once in each batch, before its writes are sent. */
    public void serveWaiting() {
        stages.reads().serveWaiting();
        stages.writes().serveWaiting(clock.monotonicNs());
    }

    /** Whether reads wait only for the next batch. */
    public boolean hasWaitingReads() {
        return stages.reads().hasWaiters();
    }

    /** Applies a change of the tenants to the connected clients. */
    public void onTenantsChanged() {
        tenants.onTenantsChanged(List.copyOf(byConnection.values()));
    }

    /** Closes the connections whose password file or certificate is revoked. */
    public void closeRevoked() {
        revoked.closeAmong(List.copyOf(byConnection.values()));
    }

    /** Returns the state of each tenant, sorted by name. */
    public List<TenantStatus> tenants() {
        return tenants.status();
    }

    /** Adds the refusals of the event loop, and the use of the limits that it enforces. */
    public void reportLimits(LimitReport report) {
        report.addRefusals(refusals.refusals().ofLimits());
        var tree = replica.tree();
        report.addUse(Limit.SESSIONS, tree.sessionCount(), tree.sizeLimit().maxSessions());
        report.addUse(Limit.WATCH_BYTES, tree.watchBytes(), settings.reads().maxMemberWatchBytes());
        tenants.addUseTo(report);
    }

    /** Ends a batch: writes the queued output and renews the budget for reads. */
    public void flush() {
        freeTreeBytes = settings.freeTreeBytes(replica.tree().sizeBytes());
        output.flush(clock.monotonicMs());
        stages.reads().endBatch();
        hasWatchesToPurge = replica.tree().purgeRemovedWatches(WATCHES_PURGED_PER_BATCH);
        slow.endBatch();
    }

    public SessionReporter reporter() {
        return reporter;
    }

    /** See {@link QuorumContact#update}. */
    public void onContactChanged(QuorumContact.State observed) {
        if (observed == QuorumContact.State.IN_SYNC) {
            if (readOnly.isActive()) {
                log.info(
                        "Leaving read-only mode: this member is in sync with a quorum. Disconnecting {} read-only"
                                + " clients",
                        byConnection.size());
                disconnectAll();
            }
            readOnly.onInSync();
        }
        boolean answeredReads = contact.answersReads();
        contact.update(observed, clock.monotonicMs());
        if (!contact.answersReads()) {
            stages.freshReads().onQuorumLost();
        } else if (!answeredReads) {
            drainAll();
        }
    }

    /** Whether clients wait for more than an ordinary hand-over, and the tree may answer their writes. */
    public boolean hasWaitedForSlowJoin() {
        return readOnly.isSafe() && contact.awaitsSlowJoin(clock.monotonicMs());
    }

    /** Sets whether this member is excluded from the quorum. Becoming excluded disconnects all clients. */
    public void setExcluded(boolean excluded) {
        if (excluded && !readOnly.isExcluded()) {
            closeAll("this member is excluded from the quorum");
        }
        readOnly.setExcluded(excluded);
    }

    /** Sets whether a listed server has a tree of its own. This member then has no clients. Their sessions stay open. */
    public void setBesideSeparateTree(boolean beside) {
        if (beside && !besideSeparateTree) {
            for (Client client : List.copyOf(byConnection.values())) {
                refusals.onSeparateTrees(client);
                close(client);
            }
        }
        besideSeparateTree = beside;
    }

    /** Whether this member is in read-only mode. */
    public boolean isReadOnly() {
        return readOnly.isActive();
    }

    /** Resumes throttled requests and waiting pings, and disconnects clients that this member may no longer serve. */
    public void tick() {
        long nowMs = time.set(clock.monotonicMs());
        stages.rates().tick(nowMs);
        stages.writes().tick(nowMs);
        stages.freshReads().tick(nowMs);
        liveness.retryDeferredPings();
        contact.tick(nowMs);
        if (readOnly.isActive()) {
            expireReadOnlySessions(nowMs);
            return;
        }
        if (!contact.mayHaveClients(nowMs)) {
            int limitMs = contact.limitMs();
            byConnection.values().forEach(client -> refusals.onNoQuorumLimit(client, limitMs));
            disconnectAll();
            if (readOnly.tryStart()) {
                log.warn(
                        "Entering read-only mode at zxid 0x{}: this member has had no quorum for more than {} ms",
                        Long.toHexString(replica.tree().lastZxid()),
                        limitMs);
            }
            return;
        }
        for (Client client : liveness.findLapsed(bySession.values(), nowMs)) {
            refusals.onLeaseLapsed(client);
            close(client);
        }
        if (!contact.isInSync()) {
            closeOverdueHandshakes(nowMs);
            if (readOnly.isSafe() && contact.resumeIfOverdue(nowMs)) {
                drainAll();
            }
        }
        if (replica.tree().migration().phase() == Migration.Phase.EXPORTING
                && contact.isInSync()
                && nowMs - lastExportRoundMs >= EXPORT_ROUND_MS) {
            lastExportRoundMs = nowMs;
            disconnectForExport();
        }
    }

    /** Returns when {@link #tick} or the end of a batch next has work. */
    public long nextTickMs() {
        boolean inProgress = !contact.isInSync()
                || forwarder.size() > 0
                || stages.syncs().hasUnsent()
                || stages.rates().hasWaiters()
                || stages.freshReads().hasWaiters()
                || liveness.hasDeferredPings()
                || hasWatchesToPurge
                || replica.tree().migration().phase() == Migration.Phase.EXPORTING;
        if (inProgress) {
            return Deadline.NOW;
        }
        return bySession.isEmpty() ? Deadline.NEVER : reporter.lease().lateFromMs(settings.minSessionTimeoutMs());
    }

    private void closeOverdueHandshakes(long nowMs) {
        for (Client client : inHandshake.stream()
                .filter(each -> reporter.lease().isHandshakeOverdue(each.lease(), each.isResuming(), nowMs))
                .toList()) {
            refusals.onHandshakeWithoutQuorum(client);
            close(client);
        }
    }

    /** A client gets ZooKeeper's password when it resumes its session, so it is disconnected only once. */
    private void disconnectForExport() {
        if (replica.tree().migrationReport().sessionsNotExportable() == 0) {
            return;
        }
        bySession.values().stream()
                .filter(client -> {
                    Session session = replica.tree().session(client.sessionId());
                    return session != null && session.importedPassword() == null;
                })
                .limit(EXPORT_DISCONNECTS_PER_ROUND)
                .toList()
                .forEach(this::close);
    }

    /** Closes a few connections if there are more than the target, and returns how many. Their sessions stay open. */
    public int rebalance(long targetConnections) {
        List<Client> selected = shedder.select(byConnection.values(), targetConnections, clock.monotonicMs());
        if (!selected.isEmpty()) {
            log.info(
                    "Rebalancing: closing {} of {} client connections; the target is {}",
                    selected.size(),
                    byConnection.size(),
                    targetConnections);
        }
        for (Client client : selected) {
            reporter.touch(client); // gives the client its whole session timeout to reconnect
            close(client);
        }
        return selected.size();
    }

    /** Returns the order in which a shutdown closes the TLS connections that are open now. */
    public ShutdownOrder shutdownOrder() {
        return new ShutdownOrder(byConnection.values(), this::close);
    }

    /**
     * Disconnects all clients and refuses new ones, also read-only ones, until this member is in sync again. Replicated
     * sessions stay open.
     *
     * @param reason for the log
     */
    public void closeAll(String reason) {
        readOnly.suspend();
        byConnection.values().forEach(client -> refusals.onStoppedServing(client, reason));
        disconnectAll();
    }

    private void drainAll() {
        List.copyOf(byConnection.values()).forEach(client -> client.pipeline().drain());
    }

    private void disconnectAll() {
        contact.stop();
        List.copyOf(byConnection.values()).forEach(this::close);
    }

    private void expireReadOnlySessions(long nowMs) {
        for (Client client : bySession.values().stream()
                .filter(each -> each.lease().hasTimedOut(nowMs))
                .toList()) {
            refusals.onReadOnlyTimeout(client);
            close(client);
        }
    }

    int connections() {
        return byConnection.size();
    }

    Client newClient(ClientConnection connection) {
        return new Client(
                connection,
                authentication.newCaller(connection),
                output,
                liveness,
                executor::newPipeline,
                clock.monotonicMs());
    }

    /** Returns whether a new connection is accepted, and logs the reason if it is not. */
    private boolean admit(ClientConnection connection, long sessionId) {
        if (replica.tree().migration().isClosed()) {
            refusals.onClosedForMigration(connection, sessionId, replica.tree().migration());
            return false;
        }
        if (besideSeparateTree) {
            refusals.onSeparateTrees(connection, sessionId);
            return false;
        }
        if (tenants.conflictsWithSkipAcl()) {
            refusals.onSkipAclWithTenants(connection, sessionId);
            return false;
        }
        if (readOnly.isActive()) {
            return true;
        }
        if (!contact.mayHaveClients(clock.monotonicMs())) {
            if (readOnly.isEnabled() && connection.acceptsReadOnly() && !readOnly.isSafe()) {
                refusals.onReadOnlyUnavailable(connection, sessionId);
            } else {
                refusals.onNotServing(connection, sessionId);
            }
            return false;
        }
        if (sessionId != 0 && !contact.isInSync() && reporter.lease().isCutOff(clock.monotonicMs())) {
            refusals.onHandshakeWithoutQuorum(connection, sessionId);
            return false;
        }
        if (forwarder.size() >= settings.maxUnapplied()) {
            refusals.onUnappliedWritesLimit(connection, sessionId);
            return false;
        }
        if (forwarder.bytes() >= settings.maxUnappliedBytes()) {
            refusals.onUnappliedBytesLimit(connection, sessionId);
            return false;
        }
        return true;
    }

    public RequestSampler sampler() {
        return sampler;
    }

    public SlowRequests slowRequests() {
        return slow;
    }

    /** A session's connection to this member, for the admin API. */
    public record Connected(String address, List<String> identities, String tenant, int queuedRequests) {}

    /** Returns null unless the session is connected to this member. */
    public @Nullable Connected connected(long sessionId) {
        Client client = bySession.get(sessionId);
        return client == null
                ? null
                : new Connected(
                        client.connection().remoteAddress(),
                        client.userLabels(),
                        client.tenantName(),
                        client.pipeline().size());
    }

    /** Returns why the requests of a session wait on the loop. */
    public List<Wait> waits(long sessionId) {
        Client client = bySession.get(sessionId);
        return client == null ? List.of() : client.pipeline().waits();
    }

    public SessionMetrics metrics() {
        return metrics;
    }

    private void close(Client client) {
        if (!client.isClosed()) {
            client.output().close(clock.monotonicMs());
            remove(client);
        }
    }

    private void remove(Client client) {
        client.markClosed();
        handshake.cancel(client);
        tenants.remove(client);
        byConnection.remove(client.connection());
        inHandshake.remove(client);
        if (bySession.remove(client.sessionId(), client)) {
            reporter.onClosed(client);
            replica.tree().removeWatches(client.sessionId());
        }
    }

    private final class EstablishedSessions implements SessionHandshake.Sessions {
        @Override
        public @Nullable Client find(long sessionId) {
            return bySession.get(sessionId);
        }

        @Override
        public void add(Client client) {
            bySession.put(client.sessionId(), client);
            inHandshake.remove(client);
            liveness.onEstablished(client);
            reporter.touch(client);
            if (!tenants.admit(client)) {
                ClientTable.this.close(client);
            }
        }

        @Override
        public void close(Client client) {
            ClientTable.this.close(client);
        }
    }
}
