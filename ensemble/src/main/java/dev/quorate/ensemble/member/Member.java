package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.catchup.LogRepairSource;
import dev.quorate.ensemble.member.catchup.SnapshotReceiver;
import dev.quorate.ensemble.member.catchup.SnapshotTaker;
import dev.quorate.ensemble.member.client.Client;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.client.Syncs;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.health.SlowDiskDetector;
import dev.quorate.ensemble.member.leader.Leadership;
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
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Peer;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.ensemble.zab.PeerSettings;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server: feeds the peer with what happens, performs its effects in their order, applies what is committed
 * and answers clients. Everything here runs on one thread; in the simulator there is no thread at all.
 */
public final class Member implements Loop.Handler, Transport.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Member.class);

    private final MemberSettings settings;
    private final PeerSettings peerSettings;
    private final Storage storage;
    private final Transport transport;
    private final Clock clock;
    private final RandomSource random;
    private final FatalErrorHandler fatal;
    private final LocalIdentity identity;
    private final Replica replica;
    private final Forwarder forwarder;
    private final Syncs syncs = new Syncs();
    private final ClientTable clients;
    private final CatchUpSender feeder;
    private final LogRepairSource lender;
    private final SnapshotTaker snapshots;
    private final SnapshotReceiver received;
    private final PeerAddressBook contacts;
    private final DiskEvents disk;
    private final SlowDiskDetector slowDisk = new SlowDiskDetector();
    private final DiskPressure room;
    private final ForcedRecoveryRequests recovery;
    private final Counters counters = new Counters();
    private final ArrayDeque<Event> events = new ArrayDeque<>();

    private @Nullable Peer peer;
    private @Nullable Leadership leadership;
    private PeerView view;
    private boolean stepping;
    private boolean failed;
    private long nextReportMs;

    public Member(MemberSettings settings, PeerSettings peerSettings, Storage storage, Transport transport, Clock clock,
            RandomSource random, FatalErrorHandler fatal) {
        this.settings = settings;
        this.peerSettings = peerSettings;
        this.storage = storage;
        this.recovery = new ForcedRecoveryRequests(storage);
        this.transport = transport;
        this.clock = clock;
        this.random = random;
        this.fatal = fatal;
        this.identity = new LocalIdentity(settings, storage, clock);
        Storage.DiskIdentity ownDisk = storage.identity();
        this.replica = new Replica(this::fired, settings.levels());
        this.forwarder = new Forwarder(new Origin(settings.id(), ownDisk.incarnation(), ownDisk.boot()));
        this.room = new DiskPressure(settings.id(), ownDisk.incarnation());
        this.clients = new ClientTable(settings, clock, forwarder, syncs, replica, room);
        this.snapshots = new SnapshotTaker(storage, replica, clock, settings, random);
        this.feeder = new CatchUpSender(storage, transport, this::step, snapshots::request);
        this.lender = new LogRepairSource(storage, transport);
        this.received = new SnapshotReceiver(storage, replica, slowDisk, clock);
        this.contacts = new PeerAddressBook(settings.id(), transport, settings.seeds());
        this.disk = new DiskEvents(new DiskOwner(), storage, replica, snapshots, received, feeder, lender);
        this.view = new PeerView(RoleName.LOOKING, 0, 0, 0, false, 0, 0, 0, List.of(), 0,
                Configuration.initial(settings.founders()), null);
    }

    /** Begins by loading what is on disk; peers are met after that. */
    public void start() {
        storage.load();
    }

    /** Where the network brings what clients do. */
    public ClientListener clients() {
        return clients;
    }

    private void fired(WatchEvent event) {
        clients.fired(event);
    }

    // The loop.

    @Override
    public void tick() {
        if (peer == null || failed) {
            return;
        }
        long nowMs = clock.monotonicMs();
        step(new Event.Tick());
        storage.tick();
        received.tick();
        if (room.isCheckDue(nowMs)) {
            storage.checkFreeSpace();
        }
        if (leadership != null) {
            lead(leadership, peer, nowMs);
        }
        reconfigure(nowMs);
        recovery.tick(peer, clock.wallMs(), this::step);
        report(nowMs);
        clients.tick();
    }

    private void lead(Leadership leading, Peer leader, long nowMs) {
        leading.tick(leader.hasFreshQuorum(), nowMs);
        PeerView seen = leader.view();
        feeder.releaseSyncedLearners(seen.learners());
        room.updateAsLeader(seen);
        leading.acknowledge(leader.quorumHeardMs(), (to, link, round) -> transport.send(to, link,
                new Message.TouchAck(round, room.isRejectingWrites())));
        if (slowDisk.shouldHandOver(seen, feeder.isSending(), nowMs)) {
            handOver("the disk is slow: " + slowDisk);
        } else if (room.shouldHandOver(seen, nowMs)) {
            handOver("the disk is short of room");
        }
    }

    private void reconfigure(long nowMs) {
        if (leadership == null || peer == null || !peer.hasFreshQuorum() || !leadership.mayReconfigure(nowMs)) {
            return;
        }
        if (leadership.reconfigure(peer.view(), nowMs)) {
            step(new Event.NewEpochWanted());
        }
    }

    /** Tells the leader which sessions were heard; the leader itself takes note at once. */
    private void report(long nowMs) {
        if (peer == null || nowMs < nextReportMs) {
            return;
        }
        nextReportMs = nowMs + settings.heartbeatMs();
        if (leadership != null) {
            leadership.touch(clients.heard(nowMs), nowMs);
            if (peer.hasFreshQuorum()) {
                clients.lease().renew(peer.quorumHeardMs());
            }
        } else if (view.isSyncedLearner()) {
            sendToLeader(clients.report(nowMs));
        }
    }

    @Override
    public void endBatch() {
        if (peer == null || failed) {
            return;
        }
        submit(peer);
        snapshots.step(view.inSync());
        clients.flush();
        transport.flush();
    }

    /** Hands on what came in since the last batch: to the own log's order as leader, to the leader otherwise. */
    private void submit(Peer present) {
        if (leadership != null) {
            Leadership leading = leadership;
            forwarder.takeUnsent((firstSeq, payloads) -> leading.order(settings.id(), payloads));
            for (long token : syncs.takeUnsent()) {
                step(new Event.SyncRequested(leading.registerSync(new Leadership.SyncRoute(settings.id(), 0, token))));
            }
            boolean hasRoom = present.hasFreshQuorum() && feeder.hasLogCapacity()
                    && present.configuration().isQuorum((id, disk) -> id == settings.id() || feeder.hasLinkCapacity(id));
            List<Payload> submissions = hasRoom ? leading.takeSubmissions() : List.of();
            if (submissions.isEmpty()) {
                return;
            }
            counters.proposals += submissions.size();
            step(new Event.Submitted(submissions, clock.wallMs()));
        } else if (view.isSyncedLearner()) {
            forwarder.takeUnsent(() -> feeder.hasLinkCapacity(view.leader()),
                    (firstSeq, payloads) -> sendToLeader(new Message.Forward(firstSeq, payloads)));
            for (long token : syncs.takeUnsent()) {
                sendToLeader(new Message.SyncRequest(token));
            }
        }
    }

    private void sendToLeader(Message message) {
        transport.send(view.leader(), view.leaderLink(), message);
    }

    // The protocol.

    private void step(Event event) {
        events.add(event);
        stepAll();
    }

    private void stepAll() {
        // While the tree is loaded again the protocol stands still; nothing may be committed to half a tree.
        if (stepping || peer == null || disk.isLoadingAgain()) {
            return;
        }
        stepping = true;
        try {
            for (Event next = events.poll(); next != null; next = events.poll()) {
                List<Effect> effects = peer.step(next, clock.monotonicMs());
                for (int i = 0; i < effects.size(); i++) {
                    perform(effects.get(i));
                }
            }
        } finally {
            stepping = false;
        }
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Send send -> transport.send(send.peer(), send.link(), send.message());
            case Effect.Append append -> received.append(append);
            case Effect.SaveEpochs save -> received.saveEpochs(save);
            case Effect.Truncate truncate -> storage.truncate(truncate.generation(), truncate.zxid());
            case Effect.BeginResync refill -> received.refill(refill);
            case Effect.Fill fill -> storage.fillHole(fill.generation(), fill.entries());
            case Effect.SendRecords records -> lender.send(records);
            case Effect.Fence fence -> received.fence(fence.generation());
            case Effect.SaveInitialMembers save -> identity.saveInitialMembers(save.members());
            case Effect.Commit commit -> commit(commit.entries());
            case Effect.SendHistory history -> feeder.sendHistory(history);
            case Effect.SendSnapshot snapshot -> feeder.sendSnapshot(snapshot);
            case Effect.StageSnapshot stage -> {
                // Outcomes of writes that the snapshot already holds will never be known here.
                clients.closeAll();
                received.begin(stage.generation());
            }
            case Effect.Installed installed -> install(installed.zxid());
            case Effect.Disconnect disconnect ->
                transport.disconnect(disconnect.peer(), disconnect.link(), disconnect.reason());
            case Effect.ConfigurationChanged changed -> {
                contacts.inForce(PeerAddressBook.directory(changed.inForce()));
                identity.onConfigurationChanged(changed.inForce());
            }
            case Effect.RoleChanged changed -> roleChanged(changed.view());
            case Effect.Activated activated -> activated(activated);
            case Effect.SyncReady ready -> syncReady(ready);
        }
    }

    private void commit(List<Entry> entries) {
        long startNs = clock.monotonicNs();
        replica.apply(entries, this::applied);
        snapshots.onApplied(entries);
        counters.commits += entries.size();
        counters.applyNs += clock.monotonicNs() - startNs;
    }

    /** After each entry: who waits for it hears of it before the next entry is applied. */
    private void applied(Entry entry, Txn txn, Outcome outcome) {
        if (leadership != null) {
            leadership.onApplied(outcome, clock.monotonicMs());
        }
        boolean own = txn.origin().equals(forwarder.origin());
        if (own) {
            forwarder.onApplied(txn.seq(), entry.zxid(), outcome);
        }
        if (outcome instanceof Outcome.ChangeDone done && done.origin().equals(forwarder.origin())) {
            forwarder.onChangeDone(done.seq(), entry.zxid(), done.result());
        }
        if (outcome instanceof Outcome.SessionClosed closed) {
            if (txn.origin().id() == 0) {
                counters.sessionsExpired++;
            }
            clients.sessionLeft(closed.sessionId());
        } else if (!own && outcome instanceof Outcome.SessionAttached attached) {
            clients.sessionLeft(attached.sessionId());
        }
        release(entry.zxid());
    }

    private void release(long appliedZxid) {
        for (Client client = syncs.releaseNext(appliedZxid); client != null; client = syncs.releaseNext(appliedZxid)) {
            clients.released(client);
        }
    }

    private void install(long zxid) {
        snapshots.abandon();
        replica.install();
        if (replica.tree().lastZxid() < zxid) {
            throw new IllegalStateException("another snapshot was staged");
        }
        forwarder.clearPendingChanges();
        release(zxid);
    }

    private void roleChanged(PeerView changed) {
        boolean otherPath = changed.leader() != view.leader() || changed.leaderLink() != view.leaderLink()
                || changed.epoch() != view.epoch() || changed.inSync() != view.inSync();
        if (changed.role() != view.role() || changed.leader() != view.leader()) {
            slowDisk.reset();
        }
        RoleLog.changed(view, changed);
        if (changed.exclusion() != null && view.exclusion() == null) {
            clients.closeAll();
        }
        view = changed;
        if (changed.role() != RoleName.LEADING) {
            leadership = null;
            feeder.stop();
        }
        if (changed.inSync()) {
            forwarder.skipTo(replica.tree().origin(settings.id()));
        }
        if (otherPath) {
            forwarder.rewind();
            syncs.rewind();
            clients.reportAgain();
        }
        contacts.setInSync(changed.inSync());
        clients.serving(changed.inSync());
    }

    private void activated(Effect.Activated activated) {
        leadership = new Leadership(settings, storage.identity().incarnation(), replica, clock.monotonicMs());
        forwarder.rewind();
        syncs.rewind();
        if (activated.historyIsEmpty()) {
            byte[] clusterKey = new byte[32];
            random.nextBytes(clusterKey);
            leadership.bootstrap(identity.clusterId(), clusterKey, contacts.initialMembers(view.configuration().members()));
        }
    }

    private void syncReady(Effect.SyncReady ready) {
        if (leadership == null) {
            return;
        }
        Leadership.SyncRoute route = leadership.takeSyncRoute(ready.token());
        if (route.link() == 0) {
            syncs.answered(route.token(), ready.committedZxid());
            release(replica.tree().lastZxid());
        } else {
            transport.send(route.peer(), route.link(), new Message.SyncReply(route.token(), ready.committedZxid()));
        }
    }

    // What peers say.

    @Override
    public void onLinkUp(int peerId, long link, PeerInfo info, String peerClusterId) {
        feeder.onLinkUp(peerId, link);
        if (identity.adoptClusterId(peerClusterId)) {
            transport.updateLocalInfo(identity.localInfo());
        }
        step(new Event.LinkUp(peerId, link, info));
    }

    @Override
    public void onLinkDown(int peerId, long link) {
        feeder.onLinkDown(peerId, link);
        step(new Event.LinkDown(peerId, link));
    }

    @Override
    public void onPartialMessage(int peerId, long link) {
        if (peer != null) {
            peer.recordActivity(peerId, link, clock.monotonicMs());
        }
    }

    @Override
    public void onDirectory(int peerId, Transport.Directory directory) {
        contacts.onDirectory(directory);
    }

    @Override
    public void onDrained(int peerId, long link) {
        feeder.onDrained(peerId, link);
    }

    @Override
    public void onMessage(int peerId, long link, Message message) {
        if (failed) {
            return;
        }
        if (message instanceof Message.Shell) {
            onPartialMessage(peerId, link);
        }
        switch (message) {
            case Message.Protocol protocol -> step(new Event.Received(peerId, link, protocol));
            case Message.Forward forward -> {
                if (leadership != null) {
                    leadership.order(peerId, forward.payloads());
                }
            }
            case Message.Touch touch -> {
                room.onLearnerReport(peerId, touch.diskShort());
                if (leadership != null) {
                    leadership.onTouch(peerId, link, touch, clock.monotonicMs());
                }
            }
            case Message.TouchAck ack -> {
                if (link == view.leaderLink()) {
                    clients.lease().acknowledged(ack.round());
                    room.setRejectingWrites(ack.refusing());
                }
            }
            case Message.SyncRequest sync -> {
                if (leadership != null) {
                    step(new Event.SyncRequested(leadership.registerSync(new Leadership.SyncRoute(peerId, link, sync.token()))));
                }
            }
            case Message.SyncReply reply -> {
                syncs.answered(reply.token(), reply.zxid());
                release(replica.tree().lastZxid());
            }
            case Message.SnapshotChunk chunk -> {
                if (link == view.leaderLink()) {
                    received.received(chunk);
                }
            }
        }
    }

    // What the disk says, besides what goes straight to the protocol.

    /** Where the storage brings what it has done. */
    public Storage.Listener disk() {
        return disk;
    }

    private final class DiskOwner implements DiskEvents.Owner {
        @Override
        public void step(Event event) {
            Member.this.step(event);
        }

        @Override
        public void loaded() {
            peer = new Peer(peerSettings, settings.founders(), storage.identity().recovered(),
                    replica.loadedConfigurations(), random::nextLong);
            transport.start(Member.this, identity.localInfo());
            for (Effect effect : peer.start(clock.monotonicMs())) {
                perform(effect);
            }
        }

        /** Outcomes of writes that are not applied one by one here will never be known. */
        @Override
        public void treeLost() {
            snapshots.abandon();
            clients.closeAll();
        }

        /** What came in meanwhile has waited. */
        @Override
        public void loadedAgain(Event loaded) {
            events.addFirst(loaded);
            stepAll();
        }

        @Override
        public void foundingSaved() {
            identity.onInitialMembersSaved();
            transport.updateLocalInfo(identity.localInfo());
        }

        @Override
        public void room(long usableBytes, boolean isShort) {
            room.onLocalFreeSpace(usableBytes, isShort);
        }

        @Override
        public void failed(String what, Exception cause) {
            if (failed) {
                return;
            }
            LOG.error("the disk failed: {}", what, cause);
            handOver("its disk failed"); // whoever has everything need not wait for an election
            Member.this.step(new Event.DiskFailed(what));
            transport.flush();
            failed = true;
            clients.closeAll();
            clients.flush();
            fatal.onStorageFailure(what, cause);
        }
    }

    /** This member should not lead: an active leader hands over, any other member does not stand for a while. */
    public void handOver(String why) {
        LOG.info("leadership is not for this member: {}", why);
        step(new Event.HandOver(room.unfitSuccessors(peer == null ? view : peer.view())));
    }

    /** Has a command ordered on behalf of the ensemble itself, by whoever leads. */
    public void submit(Command command, OutcomeCallback awaiting) {
        forwarder.submit(Caller.ENSEMBLE, command, awaiting);
    }

    /**
     * Asks this member to go on alone, with the data that it has.
     *
     * @param lost ids of the members whose data is given up for good
     * @param answer is told {@link ForcedRecoveryResult.Done} or {@link ForcedRecoveryResult.Refused}; once it is done nothing is begun
     */
    public void recover(List<Integer> lost, CompletableFuture<ForcedRecoveryResult> answer) {
        recovery.add(lost, answer);
    }

    /** This member as it is now. */
    public Status status() {
        DataTree tree = replica.tree();
        PeerView now = peer == null ? view : peer.view();
        return new Status(identity.memberInfo(), now, Status.membership(now, tree.membership()), Counters.of(tree),
                counters.work(snapshots), room.status(storage.queuedBytes()), storage.quarantinedData());
    }
}
