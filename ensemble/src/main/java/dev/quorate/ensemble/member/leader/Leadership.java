package dev.quorate.ensemble.member.leader;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.PeerView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What only an activated leader does: order writes, expire sessions, remove empty containers. Made anew for each epoch.
 */
public final class Leadership {
    /** The leader's own commands: no member's writes, so never sent twice and not in the table of lasts. */
    public static final Origin LEADER = new Origin(0, 0, 0);

    private static final int CONTAINERS_PER_CHECK = 1000;
    /** When there were more: until then these are gone. */
    private static final long CONTAINER_BACKLOG_CHECK_MS = 1000;

    /** What is ordered at a time: heartbeats and acknowledgments wait behind it. */
    private static final long MAX_BATCH_BYTES = 1 << 20;

    private final MemberSettings settings;
    private final Replica replica;
    private final SessionExpiryLog expiryLog;
    private final OriginSequencer orderer;
    private final SessionExpiryTracker sessions = new SessionExpiryTracker();
    private final PendingAttachments pendingAttachments = new PendingAttachments();
    private final SortedMap<Long, SyncRoute> syncs = new TreeMap<>();
    private List<Payload> submissions = new ArrayList<>();
    /** Sessions whose time is over: ended with the next submission, unless they are heard before. */
    private final Set<Long> expiredSessions = new LinkedHashSet<>();
    private long lastSyncToken;
    /** A gap between two ticks that counts as a pause: touches may wait in the loop's queue behind it. */
    private final long pauseMs;
    private long lastTickMs;
    /** After long without a quorum its clients were sent away, and need time to come back. */
    private long lastFreshMs;
    private long nextContainerCheckMs;
    private long nextMembershipCheckMs;
    private final ReconfigDriver reconfig;

    /** Reports of touched sessions whose senders wait for an acknowledgment, in the order of their arrival. */
    private final ArrayDeque<Report> reports = new ArrayDeque<>();

    private record Report(int peer, long link, long round, long arrivedMs) {}

    /** Acknowledges a report to who sent it. */
    public interface ReportAcknowledger {
        void send(int peer, long link, long round);
    }

    /** Where a sync came from; link 0 is this member itself. */
    public record SyncRoute(int peer, long link, long token) {}

    public Leadership(MemberSettings settings, long incarnation, Replica replica, SessionExpiryLog expiryLog,
            long nowMs) {
        this.reconfig = new ReconfigDriver(settings.id(), incarnation, settings.levels().highest(), settings.peerTimeoutMs());
        this.settings = settings;
        this.replica = replica;
        this.expiryLog = expiryLog;
        this.orderer = new OriginSequencer(this::lastApplied);
        this.pauseMs = Math.min(settings.peerTimeoutMs(), settings.minSessionTimeoutMs() / 3);
        this.lastTickMs = nowMs;
        this.lastFreshMs = nowMs;
        this.nextContainerCheckMs = nowMs + settings.containerCheckMs();
        for (Session session : replica.tree().sessions()) {
            sessions.add(session.id(), session.timeoutMs(), nowMs);
        }
    }

    private OriginSequencer.Last lastApplied(int originId) {
        OriginSeq last = replica.tree().origin(originId);
        if (last == null) {
            return OriginSequencer.Last.NONE;
        }
        return new OriginSequencer.Last(last.origin().incarnation(), last.origin().boot(), last.seq());
    }

    /** Writes that came in at a member, this one or one that forwarded them. */
    public void order(int member, List<Payload> payloads) {
        for (int i = 0; i < payloads.size(); i++) {
            Payload payload = payloads.get(i);
            Origin origin = TxnCodec.origin(payload);
            boolean next = origin.id() == member
                    && orderer.admit(member, origin.incarnation(), origin.boot(), TxnCodec.seq(payload));
            if (next) {
                submissions.add(payload);
                pendingAttachments.onOrdered(TxnCodec.attachedSession(payload));
            }
        }
    }

    /**
     * The first entry that is ever written.
     *
     * @param members the founding set and the observers
     */
    public void bootstrap(String clusterId, byte[] clusterKey, List<ConfigMember> members) {
        order(new Command.Bootstrap(settings.levels().bootstrapLevel(), clusterId, new Bytes(clusterKey), members));
    }

    // The members.

    /**
     * Takes the next step in a change of the members, if there is one.
     *
     * @param view this leader with its learners
     * @return whether a new epoch is wanted for it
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

    /** Whether a change may have a next step now. */
    public boolean mayReconfigure(long nowMs) {
        Membership membership = replica.tree().membership();
        return membership != null && (membership.isChanging() || nowMs >= nextMembershipCheckMs);
    }

    private void order(Command command) {
        pendingAttachments.onOrdered(0);
        submissions.add(TxnCodec.encode(new Txn(LEADER, 0, Caller.ENSEMBLE, command)));
    }

    /** What is to be ordered now; empty when nothing is. */
    public List<Payload> takeSubmissions() {
        closeExpiredSessions();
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

    // Sessions.

    public void onApplied(Outcome outcome, long nowMs) {
        pendingAttachments.onApplied();
        reconfig.onApplied(outcome);
        switch (outcome) {
            case Outcome.SessionCreated created -> sessions.add(created.sessionId(), created.timeoutMs(), nowMs);
            case Outcome.SessionAttached attached -> sessions.touch(attached.sessionId(), nowMs);
            case Outcome.SessionClosed closed -> sessions.remove(closed.sessionId());
            default -> {
                // Other outcomes don't touch the table of sessions.
            }
        }
    }

    public void touch(long[] sessionIds, long nowMs) {
        for (long sessionId : sessionIds) {
            sessions.touch(sessionId, nowMs);
        }
    }

    /** A member reports which of its sessions were heard. */
    public void onTouch(int peer, long link, Message.Touch report, long nowMs) {
        touch(report.sessions(), nowMs);
        reports.add(new Report(peer, link, report.round(), nowMs));
    }

    /**
     * Acknowledges the reports that had arrived when a heartbeat was sent that a quorum has answered by now: then no
     * later leader was there yet, and any gives each session its full timeout from its own beginning. A leader that was
     * cut off would else let a member answer pings of sessions that its successor has expired.
     */
    public void acknowledge(long quorumHeardMs, ReportAcknowledger to) {
        while (!reports.isEmpty() && reports.element().arrivedMs() <= quorumHeardMs) {
            Report report = reports.remove();
            to.send(report.peer(), report.link(), report.round());
        }
    }

    /**
     * Time passed.
     *
     * @param freshQuorum whether a quorum answered lately; nothing expires without
     */
    public void tick(boolean freshQuorum, long nowMs) {
        boolean wasPaused = nowMs - lastTickMs > pauseMs;
        lastTickMs = nowMs;
        boolean quorumRegained = freshQuorum && nowMs - lastFreshMs > 2L * settings.peerTimeoutMs();
        if (wasPaused || quorumRegained) {
            sessions.touchAll(nowMs);
        }
        if (!freshQuorum) {
            return;
        }
        lastFreshMs = nowMs;
        expiredSessions.addAll(sessions.pollExpired(nowMs));
        if (nowMs >= nextContainerCheckMs) {
            nextContainerCheckMs = nowMs + settings.containerCheckMs();
            List<String> empty = replica.tree().emptyContainers(CONTAINERS_PER_CHECK);
            for (String path : empty) {
                order(new Command.DeleteContainer(path));
            }
            if (empty.size() == CONTAINERS_PER_CHECK) {
                nextContainerCheckMs = nowMs + CONTAINER_BACKLOG_CHECK_MS;
            }
        }
    }

    private void closeExpiredSessions() {
        for (long sessionId : expiredSessions) {
            if (sessions.isOverdue(sessionId) && !pendingAttachments.contains(sessionId)) {
                expiryLog.onExpiring(sessionId, sessions.timeoutMs(sessionId), lastTickMs);
                order(new Command.CloseSession(sessionId, true));
            }
        }
        expiredSessions.clear();
    }

    // Syncs.

    /** A sync came in; the token with which the protocol is asked. */
    public long registerSync(SyncRoute route) {
        long token = ++lastSyncToken;
        syncs.put(token, route);
        return token;
    }

    /** Whom a token stands for; each is asked for once. */
    public SyncRoute takeSyncRoute(long token) {
        SyncRoute route = syncs.remove(token);
        if (route == null) {
            throw new IllegalStateException("sync " + token + " was never asked for");
        }
        return route;
    }
}
