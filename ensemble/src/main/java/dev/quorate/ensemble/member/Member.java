package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpLog;
import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.client.ShutdownOrder;
import dev.quorate.ensemble.member.client.TenantStatus;
import dev.quorate.ensemble.member.client.diagnostics.RequestSampler;
import dev.quorate.ensemble.member.client.order.SyncRequests;
import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.member.divergence.DigestMonitor;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.health.Fitness;
import dev.quorate.ensemble.member.health.MemberHealth;
import dev.quorate.ensemble.member.health.TreeCapacity;
import dev.quorate.ensemble.member.history.LocalHistory;
import dev.quorate.ensemble.member.membership.FirstGrowth;
import dev.quorate.ensemble.member.membership.LocalMembership;
import dev.quorate.ensemble.member.membership.ServerLineMonitor;
import dev.quorate.ensemble.member.membership.UnlistedServerGuard;
import dev.quorate.ensemble.member.port.ClientListener;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.refusal.LimitReport;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.Peer;
import dev.quorate.ensemble.zab.PeerSettings;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One ensemble member: wires the protocol, the data tree and the client sessions to the ports, and drives them from
 * the event loop. All methods run on the loop's thread; the simulator calls them directly.
 *
 * <p>Inputs arrive through {@link PeerMessageHandler}, {@link LocalHistory} and {@link #clients}.
 * {@link PeerDriver} feeds the resulting events to the protocol, and {@link EffectExecutor} performs its effects.
 * {@link CommitProcessor} applies committed transactions. Work that depends on the role is in {@link RoleDuties}.
 */
public final class Member implements Loop.Handler {
    private final MemberContext context;
    private final PeerSettings peerSettings;
    private final long startedMs;

    private final PeerDriver driver;
    private final Replica replica;
    private final LocalMembership membership;
    private final MemberHealth health;
    private final CatchUpSender catchUp;
    private final TreeCapacity capacity;
    private final LevelRaiser levelRaiser;
    private final DigestMonitor digests;
    private final Forwarder forwarder;
    private final ClientTable clients;
    private final LocalHistory history;
    private final RoleManager roles;
    private final CommitProcessor commits;
    private final EffectExecutor effects;
    private final PeerMessageHandler peerMessages;
    private final ForcedRecoveryRequests forcedRecovery;
    private final ReplicationMeter meter;
    private final TwinDetector twins;
    private final UnlistedServerGuard unlisted;
    private final @Nullable ServerLineMonitor serverLines;
    private final @Nullable FirstGrowth growth;

    /** Creates a member whose config file no administrator edits. */
    public Member(MemberContext context, PeerSettings peerSettings, TwinDetector twins) {
        this(context, peerSettings, twins, null);
    }

    /** @param twins the one that the transport asks */
    public Member(
            MemberContext context,
            PeerSettings peerSettings,
            TwinDetector twins,
            ServerLineMonitor.@Nullable Setup lines) {
        this.context = context;
        this.peerSettings = peerSettings;
        this.twins = twins;
        MemberSettings settings = context.settings();
        Storage storage = context.storage();
        Transport transport = context.transport();
        Clock clock = context.clock();
        Storage.DiskIdentity disk = storage.identity();
        Configuration initial = Configuration.initial(settings.initialMembers());
        startedMs = clock.monotonicMs();

        driver = new PeerDriver(initial, clock, this::execute);
        replica = new Replica(this::onWatchEvent, settings.levels());
        membership = new LocalMembership(context, initial);
        serverLines = lines == null ? null : new ServerLineMonitor(lines, context, driver, replica, membership);
        unlisted = new UnlistedServerGuard(context, driver, replica);
        health = new MemberHealth(context, driver);
        forcedRecovery = new ForcedRecoveryRequests(storage);

        forwarder = new Forwarder(new Origin(settings.id(), disk.incarnation(), disk.boot()));
        growth = lines == null
                ? null
                : new FirstGrowth(lines.lines(), lines.inquiries(), context, driver, replica, membership, this::submit);
        capacity = new TreeCapacity(settings, replica, forwarder, transport);
        levelRaiser = new LevelRaiser(context, driver, replica, capacity, this::submit);
        digests = new DigestMonitor(context, driver, replica);
        var syncs = new SyncRequests();
        clients = new ClientTable(
                settings,
                clock,
                forwarder,
                syncs,
                replica,
                driver,
                health.pressure(),
                health.slowDisk().times());
        var requests = new PendingRequests(forwarder, syncs, clients, replica);

        meter = new ReplicationMeter(clock);
        catchUp = new CatchUpSender(
                storage,
                settings.logQueueBytes(),
                transport,
                driver::step,
                this::requestSnapshot,
                () -> driver.peer().isOutvoted());
        var catchUpLog = new CatchUpLog(clock, context.log());
        history = new LocalHistory(context, driver, replica, clients, catchUp, health, membership, meter.metrics());
        roles = new RoleManager(context, driver, replica, requests, clients, catchUp, health, membership);
        commits = new CommitProcessor(context, replica, history, requests, roles);
        effects = new EffectExecutor(
                transport, history, commits, roles, clients.reporter(), catchUp, catchUpLog, membership);
        peerMessages = new PeerMessageHandler(
                driver,
                roles,
                clients.reporter(),
                membership,
                history,
                catchUp,
                catchUpLog,
                capacity,
                digests,
                health,
                unlisted);
    }

    /** Starts loading the data from disk. The member connects to its peers when that is done. */
    public void start() {
        history.load(this::startProtocol);
    }

    /** Returns the listener for client connections. */
    public ClientListener clients() {
        return clients;
    }

    /** Returns the sampler of this member's client requests. */
    public RequestSampler sampler() {
        return clients.sampler();
    }

    /** Returns the listener for the results of storage operations. */
    public Storage.Listener disk() {
        return history;
    }

    @Override
    public void tick() {
        if (!driver.isRunning()) {
            return;
        }
        long nowMs = context.clock().monotonicMs();
        driver.step(new Event.Tick());
        history.tick(nowMs);
        health.tick(catchUp.isSending(), nowMs);
        digests.tick();
        roles.duties().tick(nowMs, serverLines != null && serverLines.holdsExpiry());
        if (roles.view().inSync()) {
            capacity.announceIfChanged(nowMs);
        }
        levelRaiser.tick(roles.view(), nowMs);
        forcedRecovery.tick(driver.peer(), context.clock().wallMs(), driver::step);
        roles.tickSessions(nowMs);
        clients.tick();
        membership.tick(roles.view().role(), nowMs);
        if (serverLines != null) {
            serverLines.tick(roles.view().inSync(), nowMs);
        }
    }

    @Override
    public long nextTickMs() {
        long protocolMs = driver.isRunning() ? driver.peer().nextTickMs() : Deadline.NOW;
        if (protocolMs == Deadline.NOW || !roles.view().inSync()) {
            return Deadline.NOW;
        }
        return Deadline.earliest(
                protocolMs,
                history.nextTickMs(),
                health.nextTickMs(),
                digests.nextTickMs(),
                roles.nextTickMs(),
                capacity.nextTickMs(),
                levelRaiser.nextTickMs(roles.view()),
                forcedRecovery.nextTickMs(),
                clients.nextTickMs(),
                serverLines == null ? Deadline.NEVER : serverLines.nextTickMs());
    }

    @Override
    public void endBatch() {
        if (!driver.isRunning()) {
            return;
        }
        clients.setBesideSeparateTree(serverLines != null && serverLines.refusesClients());
        clients.serveWaiting();
        if (growth != null) {
            growth.endBatch();
        }
        if (serverLines == null || !serverLines.holdsProposals()) {
            roles.duties().submitPending();
        }
        digests.endBatch();
        commits.endBatch(driver.peer().isOutvoted());
        unlisted.update();
        clients.flush();
        context.transport().flush();
    }

    @Override
    public boolean hasBacklog() {
        return driver.isRunning() && clients.hasWaitingReads();
    }

    /**
     * Gives up leadership. An activated leader hands over to another voter; any other member does not become a
     * candidate for a while.
     *
     * @param reason for the log line, which only a leader writes
     */
    public void handOver(String reason) {
        health.handOver(reason);
    }

    /** Like {@link #handOver}, and other leaders avoid this member as their successor from now on. */
    public void handOverForShutdown() {
        health.onShutdown();
        health.handOver("shutting down");
    }

    /** Like {@link #handOver}, on a leader and to one voter. Returns false if that voter is low on disk space. */
    public boolean handOverTo(int successor, String reason) {
        return health.handOverTo(successor, reason);
    }

    /** Closes a few client connections if there are more than the target, and returns how many. */
    public int rebalance(long targetConnections) {
        return clients.rebalance(targetConnections);
    }

    /** Closes the connections that have logged in with a password or a certificate that is revoked now. */
    public void closeRevokedClients() {
        clients.closeRevoked();
    }

    /** Returns the order in which a shutdown closes the TLS connections that are open now. */
    public ShutdownOrder shutdownOrder() {
        return clients.shutdownOrder();
    }

    /** Returns whether the other voters that are linked to this member, and are not shutting down, form a quorum. */
    public boolean othersKeepQuorum() {
        return driver.view()
                .configuration()
                .isQuorum((voter, _) -> health.exchange().isStaying(voter));
    }

    /** Returns why the requests of a session wait on the loop. */
    public List<Wait> waits(long sessionId) {
        return clients.waits(sessionId);
    }

    /** Returns the state of each tenant, sorted by name. */
    public List<TenantStatus> tenants() {
        return clients.tenants();
    }

    /** Adds the refusals of the event loop, and the use of its limits. */
    public void reportLimits(LimitReport report) {
        clients.reportLimits(report);
    }

    /** Submits a command to the leader on behalf of the ensemble itself, not of a client. */
    public void submit(Command command, OutcomeCallback callback) {
        var submission = replica.tree().submission(Caller.ENSEMBLE, command);
        forwarder.submit(submission.caller(), submission.command(), callback);
    }

    /**
     * Requests a forced recovery, in which this member continues the ensemble as its only voter, with its own data.
     *
     * @param lost ids of the members whose data is permanently lost
     * @param answer receives the result; completing it from outside cancels a recovery that has not started
     */
    public void recover(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer) {
        forcedRecovery.add(lost, context.clock().monotonicMs(), answer);
    }

    /** Returns the protocol's part of the {@link #status}. */
    public PeerView view() {
        return driver.view();
    }

    /** Returns the current state of this member. */
    public Status status() {
        DataTree tree = replica.tree();
        PeerView view = driver.view();
        var work = new Status.Work(
                roles.proposed(),
                commits.count(),
                history.snapshots().taken(),
                commits.sessionsExpired(),
                commits.applyNs(),
                history.snapshots().lastDurationMs(),
                roles.duties().reapBacklog());
        Transport.LocalInfo self = membership.localInfo();
        var identity = new Status.MemberInfo(
                self.id(),
                self.clusterId(),
                self.info().incarnation(),
                self.info().boot(),
                self.info().bootstrapped(),
                membership.clientAddress(),
                context.settings().zone(),
                context.clock().monotonicMs() - startedMs);
        DiskPressure pressure = health.pressure();
        Fitness fitness = health.fitness(context.clock().monotonicMs());
        var disk = new Status.Disk(
                pressure.usableBytes(),
                fitness.lowOnSpace(),
                fitness.slowDisk(),
                pressure.isRejectingWrites(),
                context.storage().queuedBytes());
        return new Status(
                identity,
                view,
                Status.membership(view, tree.membership()),
                Status.tree(tree, new Status.TreeSize(tree.sizeBytes(), capacity.limitBytes(), commits.sizeRefusals())),
                work,
                disk,
                context.storage().quarantinedData(),
                clients.isReadOnly(),
                digests.verdict(),
                context.storage().standing(),
                health.links().links(context.clock().monotonicMs()),
                twins.twins(),
                serverLines == null ? null : serverLines.report(view, unlisted.report()));
    }

    /** Any thread may call this. */
    public MemberInspector inspector() {
        return new MemberInspector(replica, roles, history.snapshots(), meter.metrics(), clients, context.clock());
    }

    private void onWatchEvent(WatchEvent event) {
        clients.onWatchEvent(event);
    }

    private void requestSnapshot() {
        history.snapshots().request();
    }

    private void execute(Effect effect) {
        if (effect instanceof Effect.Send send && !unlisted.maySend(send.peer(), send.link(), send.message())) {
            return;
        }
        meter.observe(effect);
        effects.execute(effect);
        if (effect instanceof Effect.Send send) {
            digests.onSent(send);
        } else if (effect instanceof Effect.RoleChanged changed) {
            twins.onRoleChanged(changed.view().inSync(), changed.view().epoch());
        }
    }

    private void startProtocol() {
        meter.onLoaded();
        driver.attach(new Peer(
                peerSettings
                        .withIdleHeartbeatMs(context.settings().idleHeartbeatMs())
                        .withLinkTimeoutMs(context.settings().linkTimeoutMs()),
                context.settings().initialMembers(),
                context.storage().identity().recovered(),
                replica.loadedConfigurations(),
                context.random()::nextLong));
        twins.start(context.storage().identity().recovered().currentEpoch());
        context.transport().start(peerMessages, membership.localInfo());
        driver.start();
        digests.start();
        if (serverLines != null) {
            serverLines.start();
        }
    }
}
