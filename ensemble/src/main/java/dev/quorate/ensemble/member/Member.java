package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpLog;
import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.catchup.LogRepairSource;
import dev.quorate.ensemble.member.catchup.SnapshotReceiver;
import dev.quorate.ensemble.member.catchup.SnapshotTaker;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.client.RequestSampler;
import dev.quorate.ensemble.member.client.SyncRequests;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.health.SlowDiskDetector;
import dev.quorate.ensemble.member.health.TreeCapacity;
import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.leader.SessionExpiryLog;
import dev.quorate.ensemble.member.port.ClientListener;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.FatalErrorHandler;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.RandomSource;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.OutcomeCallback;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.Peer;
import dev.quorate.ensemble.zab.PeerSettings;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One ensemble member: wires the protocol, the data tree and the client sessions to the ports, and drives them from
 * the event loop. All methods run on the loop's thread; the simulator calls them directly.
 *
 * <p>Inputs arrive through {@link PeerMessageHandler}, {@link StorageEventHandler} and {@link #clients}.
 * {@link PeerDriver} feeds the resulting events to the protocol, and {@link EffectExecutor} performs its effects.
 * {@link CommitProcessor} applies committed transactions. Work that depends on the role is in {@link RoleDuties}.
 */
public final class Member implements Loop.Handler {
    private final MemberSettings settings;
    private final PeerSettings peerSettings;
    private final Storage storage;
    private final Transport transport;
    private final Clock clock;
    private final RandomSource random;
    private final FatalErrorHandler fatal;
    private final Logger log;

    private final LocalIdentity identity;
    private final Replica replica;
    private final ClientTable clients;
    private final PendingRequests requests;
    private final PeerAddressBook addressBook;
    private final PeerDriver driver;
    private final RoleManager roles;
    private final EffectExecutor effects;
    private final CommitProcessor commits;
    private final PeerMessageHandler peerMessages;
    private final StorageEventHandler storageEvents;
    private final TreeLoader loader;
    private final SnapshotTaker snapshots;
    private final SnapshotReceiver snapshotReceiver;
    private final CatchUpSender catchUp;
    private final DiskPressure diskPressure;
    private final TreeCapacity capacity;
    private final HandOverTrigger handOver;
    private final ForcedRecoveryRequests forcedRecovery;
    private final ProposalMetrics proposals;
    private final ReplicationMeter meter;
    private final SessionExpiryLog expiryLog;
    private final BootstrapLog bootstrapLog;
    private final MigrationLog migrationLog;
    private final BootstrapLevel bootstrapLevel;

    /** Creates a member whose latencies are not published. */
    public Member(
            MemberSettings settings,
            PeerSettings peerSettings,
            Storage storage,
            Transport transport,
            Clock clock,
            RandomSource random,
            FatalErrorHandler fatal) {
        this(settings, peerSettings, storage, transport, clock, random, fatal, new Latencies());
    }

    /** @param latencies receives the commit, snapshot and election latencies */
    public Member(
            MemberSettings settings,
            PeerSettings peerSettings,
            Storage storage,
            Transport transport,
            Clock clock,
            RandomSource random,
            FatalErrorHandler fatal,
            Latencies latencies) {
        this(
                settings,
                peerSettings,
                storage,
                transport,
                clock,
                random,
                fatal,
                latencies,
                LoggerFactory.getLogger(Member.class));
    }

    Member(
            MemberSettings settings,
            PeerSettings peerSettings,
            Storage storage,
            Transport transport,
            Clock clock,
            RandomSource random,
            FatalErrorHandler fatal,
            Latencies latencies,
            Logger log) {
        this.settings = settings;
        this.peerSettings = peerSettings;
        this.storage = storage;
        this.transport = transport;
        this.clock = clock;
        this.random = random;
        this.fatal = fatal;
        this.log = log;
        Storage.DiskIdentity disk = storage.identity();
        Configuration initial = Configuration.initial(settings.initialMembers());

        // The data tree and its clients.
        identity = new LocalIdentity(settings, storage, clock);
        replica = new Replica(this::onWatchEvent, settings.levels());
        diskPressure = new DiskPressure(settings.id(), disk.incarnation());
        var forwarder = new Forwarder(new Origin(settings.id(), disk.incarnation(), disk.boot()));
        capacity = new TreeCapacity(settings, replica, forwarder, transport);
        var syncs = new SyncRequests();
        clients = new ClientTable(settings, clock, forwarder, syncs, replica, diskPressure);
        requests = new PendingRequests(forwarder, syncs, clients, replica);

        // The transaction log, snapshots and catch-up.
        driver = new PeerDriver(initial, clock, this::execute);
        var slowDisk = new SlowDiskDetector();
        snapshots = new SnapshotTaker(storage, replica, clock, settings, random, latencies.snapshot, log);
        snapshotReceiver = new SnapshotReceiver(storage, replica);
        var logWriter = new LogWriter(storage, replica, snapshotReceiver, slowDisk, clock, log);
        catchUp = new CatchUpSender(storage, transport, driver::step, snapshots::request);
        var catchUpLog = new CatchUpLog(clock, log);
        var repairSource = new LogRepairSource(storage, transport);
        meter = new ReplicationMeter(clock);
        loader = new TreeLoader(
                storage, replica, snapshots, clients, driver, meter.metrics(), clock, log, this::startProtocol);

        // Roles.
        addressBook = new PeerAddressBook(settings.id(), transport, settings.seeds());
        handOver = new HandOverTrigger(driver, slowDisk, diskPressure, catchUp, clock, log);
        forcedRecovery = new ForcedRecoveryRequests(storage);
        proposals = new ProposalMetrics(clock, latencies.commit);
        expiryLog = new SessionExpiryLog(log);
        migrationLog = new MigrationLog(log);
        bootstrapLog = new BootstrapLog(
                settings.id(), initial.voters(), disk.recovered().dataLoss() != null, log);
        bootstrapLevel = new BootstrapLevel(settings.id(), settings.levels().highest(), initial.members());
        roles = new RoleManager(
                driver.view(),
                new LearnerDuties(transport, requests, clients, catchUp),
                this::newLeaderDuties,
                requests,
                clients,
                catchUp,
                slowDisk,
                addressBook,
                new RoleLog(clock, latencies.election, log));

        // Inputs and outputs of the protocol.
        commits = new CommitProcessor(replica, snapshots, requests, roles, clock, new ReconfigLog(log));
        effects = new EffectExecutor(
                transport,
                logWriter,
                commits,
                roles,
                clients,
                catchUp,
                catchUpLog,
                repairSource,
                identity,
                addressBook);
        peerMessages = new PeerMessageHandler(
                driver,
                roles,
                transport,
                identity,
                addressBook,
                requests,
                clients,
                diskPressure,
                capacity,
                catchUp,
                catchUpLog,
                snapshotReceiver,
                bootstrapLog,
                bootstrapLevel);
        storageEvents = new StorageEventHandler(
                driver,
                loader,
                logWriter,
                snapshots,
                snapshotReceiver,
                catchUp,
                repairSource,
                diskPressure,
                identity,
                transport,
                this::onStorageFailure);
    }

    /** Starts loading the data from disk. The member connects to its peers when that is done. */
    public void start() {
        loader.load();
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
        return storageEvents;
    }

    @Override
    public void tick() {
        if (!driver.isRunning()) {
            return;
        }
        long nowMs = clock.monotonicMs();
        driver.step(new Event.Tick());
        storage.tick();
        snapshotReceiver.tick();
        if (diskPressure.isCheckDue(nowMs)) {
            storage.checkFreeSpace();
        }
        roles.duties().tick(nowMs);
        if (roles.view().inSync()) {
            capacity.announceIfChanged(nowMs);
        }
        forcedRecovery.tick(driver.peer(), clock.wallMs(), driver::step);
        roles.reportSessionsIfDue(nowMs, settings.heartbeatMs());
        clients.tick();
        expiryLog.tick(nowMs);
        bootstrapLog.tick(roles.view().role(), nowMs);
    }

    @Override
    public void endBatch() {
        if (!driver.isRunning()) {
            return;
        }
        roles.duties().submitPending();
        snapshots.step(roles.view().inSync());
        migrationLog.observe(replica.tree());
        clients.flush();
        transport.flush();
    }

    /**
     * Gives up leadership. An activated leader hands over to another voter; any other member does not become a
     * candidate for a while.
     *
     * @param reason for the log line, which only a leader writes
     */
    public void handOver(String reason) {
        handOver.request(reason);
    }

    /** Submits a command to the leader on behalf of the ensemble itself, not of a client. */
    public void submit(Command command, OutcomeCallback callback) {
        requests.forwarder().submit(Caller.ENSEMBLE, command, callback);
    }

    /**
     * Requests a forced recovery, in which this member continues the ensemble as its only voter, with its own data.
     *
     * @param lost ids of the members whose data is permanently lost
     * @param answer receives the result; completing it from outside cancels a recovery that has not started
     */
    public void recover(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer) {
        forcedRecovery.add(lost, answer);
    }

    /** Returns the current state of this member. */
    public Status status() {
        DataTree tree = replica.tree();
        PeerView view = driver.view();
        var work = new Status.Work(
                proposals.count(),
                commits.count(),
                snapshots.taken(),
                commits.sessionsExpired(),
                commits.applyNs(),
                snapshots.lastDurationMs());
        var disk = new Status.Disk(
                diskPressure.usableBytes(),
                diskPressure.isLow(),
                diskPressure.isRejectingWrites(),
                storage.queuedBytes());
        return new Status(
                identity.memberInfo(),
                view,
                Status.membership(view, tree.membership()),
                Status.tree(tree, new Status.TreeSize(tree.sizeBytes(), capacity.limitBytes(), commits.sizeRefusals())),
                work,
                disk,
                storage.quarantinedData(),
                clients.isReadOnly());
    }

    /** Any thread may call this. */
    public MemberInspector inspector() {
        return new MemberInspector(replica, roles, snapshots, meter.metrics(), clients.metrics(), clock);
    }

    private void onWatchEvent(WatchEvent event) {
        clients.onWatchEvent(event);
    }

    private void execute(Effect effect) {
        meter.observe(effect);
        effects.execute(effect);
    }

    private void startProtocol() {
        meter.onLoaded();
        driver.attach(new Peer(
                peerSettings,
                settings.initialMembers(),
                storage.identity().recovered(),
                replica.loadedConfigurations(),
                random::nextLong));
        transport.start(peerMessages, identity.localInfo());
        driver.start();
    }

    private RoleDuties newLeaderDuties(Effect.Activated activated) {
        var leadership =
                new Leadership(settings, storage.identity().incarnation(), replica, expiryLog, clock.monotonicMs());
        if (activated.historyIsEmpty()) {
            byte[] clusterKey = new byte[32];
            random.nextBytes(clusterKey);
            leadership.bootstrap(
                    bootstrapLevel.choose(),
                    identity.clusterId(),
                    clusterKey,
                    addressBook.initialMembers(roles.view().configuration().members()));
        }
        return new LeaderDuties(
                settings.id(),
                leadership,
                driver,
                transport,
                clock,
                requests,
                clients,
                catchUp,
                diskPressure,
                handOver,
                proposals);
    }

    private void onStorageFailure(String operation, Exception cause) {
        if (driver.isHalted()) {
            return;
        }
        log.error("The disk failed: {}", operation, cause);
        // A voter that has the whole log can take over without an election.
        handOver.request("the disk failed");
        driver.step(new Event.DiskFailed(operation));
        transport.flush();
        driver.halt();
        clients.closeAll("the disk of this member failed");
        clients.flush();
        fatal.onStorageFailure(operation, cause);
    }
}
