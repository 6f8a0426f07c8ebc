package dev.quorate.ensemble.member.leader;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.SessionExpiry;
import dev.quorate.ensemble.member.session.SessionExpiryLog;
import dev.quorate.ensemble.member.session.SessionSilence;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * The state of an activated leader for one epoch. It orders writes for proposal, expires sessions, deletes empty
 * containers and advances reconfigs.
 */
public final class Leadership {
    /** The origin of the leader's own commands. They are never resent, so they are not deduplicated. */
    public static final Origin LEADER = new Origin(0, 0, 0);

    /** The size limit of one proposal batch, because heartbeats and acknowledgments wait behind it. */
    private static final long MAX_BATCH_BYTES = 1 << 20;

    private final MemberSettings settings;
    private final Replica replica;
    private final OriginSequencer orderer;
    private final SessionExpiry sessions;
    private final SortedMap<Long, SyncRoute> syncs = new TreeMap<>();
    private List<Payload> submissions = new ArrayList<>();
    private long lastSyncToken;
    private final ContainerReaper containers;
    private long nextMembershipCheckMs;
    private final ReconfigDriver reconfig;

    /** The source of a sync request. Link 0 means this member. */
    public record SyncRoute(int peer, long link, long token) {}

    public Leadership(
            MemberSettings settings,
            long incarnation,
            Replica replica,
            SessionSilence silence,
            SessionExpiryLog expiryLog,
            Logger log,
            long nowMs) {
        this.reconfig =
                new ReconfigDriver(settings.id(), incarnation, settings.levels().highest(), settings.peerTimeoutMs());
        this.settings = settings;
        this.replica = replica;
        this.sessions = new SessionExpiry(settings, replica, silence, expiryLog, nowMs);
        this.orderer = new OriginSequencer(this::lastApplied);
        this.containers = new ContainerReaper(settings, log, nowMs);
    }

    public SessionExpiry sessions() {
        return sessions;
    }

    /** Returns the number of empty containers and expired TTL znodes that the rate of deletes holds back. */
    public long reapBacklog() {
        return containers.backlog();
    }

    private OriginSequencer.Last lastApplied(int originId) {
        OriginSeq last = replica.tree().origin(originId);
        if (last == null) {
            return OriginSequencer.Last.NONE;
        }
        return new OriginSequencer.Last(
                last.origin().incarnation(), last.origin().boot(), last.seq());
    }

    /** Queues writes from {@code member}, which may be the leader itself. Drops duplicate and out-of-order writes. */
    public void order(int member, List<Payload> payloads) {
        for (int i = 0; i < payloads.size(); i++) {
            Payload payload = payloads.get(i);
            Origin origin = TxnCodec.origin(payload);
            boolean next = origin.id() == member
                    && orderer.admit(member, origin.incarnation(), origin.boot(), TxnCodec.seq(payload));
            if (next) {
                submissions.add(payload);
                sessions.onOrdered(TxnCodec.attachedSession(payload), 0);
            }
        }
    }

    /**
     * Queues the first transaction of the ensemble.
     *
     * @param level the initial feature level
     * @param members the initial voters and observers
     */
    public void bootstrap(int level, String clusterId, byte[] clusterKey, List<ConfigMember> members) {
        order(new Command.Bootstrap(level, clusterId, new Bytes(clusterKey), members));
    }

    // Reconfig.

    /**
     * Queues the next step of a reconfig, if there is one.
     *
     * @return whether the reconfig needs a new epoch
     */
    public boolean reconfigure(PeerView view, long nowMs) {
        Membership membership = replica.tree().membership();
        nextMembershipCheckMs = nowMs + settings.heartbeatMs();
        if (membership == null) {
            return false;
        }
        Command command = reconfig.next(membership, view, nowMs);
        if (command != null) {
            order(command);
        }
        return reconfig.needsNewEpoch(membership, view);
    }

    /** Whether it is time to call {@link #reconfigure}. */
    public boolean mayReconfigure(long nowMs) {
        Membership membership = replica.tree().membership();
        return membership != null && (membership.isChanging() || nowMs >= nextMembershipCheckMs);
    }

    private void order(Command command) {
        sessions.onOrdered(0, command instanceof Command.CloseSession close ? close.sessionId() : 0);
        submissions.add(TxnCodec.encode(new Txn(LEADER, 0, Caller.ENSEMBLE, command)));
    }

    /** Removes and returns the next batch to propose, which may be empty. */
    public List<Payload> takeSubmissions() {
        sessions.takeExpired(sessionId -> order(new Command.CloseSession(sessionId, true)));
        int count = 0;
        for (long bytes = 0; count < submissions.size(); count++) {
            bytes += submissions.get(count).size();
            if (bytes > MAX_BATCH_BYTES && count > 0) {
                break;
            }
        }
        List<Payload> taken = submissions;
        submissions = new ArrayList<>(taken.subList(count, taken.size()));
        return count == taken.size() ? taken : List.copyOf(taken.subList(0, count));
    }

    public void onApplied(Outcome outcome, long nowMs) {
        reconfig.onApplied(outcome);
        sessions.onApplied(outcome, nowMs);
    }

    /** Returns the last epoch of the ZooKeeper that is being imported, or 0. The leader must move above it. */
    public long importedEpoch() {
        Migration migration = replica.tree().migration();
        return migration.phase() == Migration.Phase.IMPORTING ? Zxid.epoch(migration.sourceZxid()) : 0;
    }

    /**
     * Finds expired sessions, empty containers and expired TTL znodes.
     *
     * @param freshQuorum whether a quorum has answered recently; nothing expires otherwise
     */
    public void tick(boolean freshQuorum, long nowMs, long wallMs) {
        sessions.tick(freshQuorum, nowMs);
        if (!freshQuorum || replica.tree().migration().isClosed()) {
            return;
        }
        for (String path : containers.poll(replica.tree(), nowMs, wallMs)) {
            order(new Command.DeleteContainer(path));
        }
    }

    /** Returns when {@link #tick}, {@link #sessions} or {@link #reconfigure} next has work, given a fresh quorum. */
    public long nextTickMs(PeerView view, long quorumHeardMs) {
        Membership membership = replica.tree().membership();
        if (membership == null
                || membership.isChanging()
                || !submissions.isEmpty()
                || importedEpoch() >= view.epoch()) {
            return Deadline.NOW;
        }
        return Deadline.earliest(
                sessions.nextTickMs(quorumHeardMs),
                replica.tree().migration().isClosed() ? Deadline.NEVER : containers.nextCheckMs(),
                reconfig.hasLearnerToAdmit(membership, view) ? nextMembershipCheckMs : Deadline.NEVER);
    }

    // Syncs.

    /** Registers a sync request, and returns the token to pass to the protocol. */
    public long registerSync(SyncRoute route) {
        long token = ++lastSyncToken;
        syncs.put(token, route);
        return token;
    }

    /** Removes and returns the source of the sync request with this token. */
    public SyncRoute takeSyncRoute(long token) {
        SyncRoute route = syncs.remove(token);
        if (route == null) {
            throw new IllegalStateException("Unknown sync token " + token);
        }
        return route;
    }
}
