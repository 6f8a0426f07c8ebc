package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.health.MemberHealth;
import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.membership.LocalMembership;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.member.session.SessionExpiryLog;
import dev.quorate.ensemble.member.session.SessionSilence;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;

/** Tracks the role that the protocol last announced, selects its {@link RoleDuties} and propagates role changes. */
final class RoleManager {
    private final MemberContext context;
    private final PeerDriver driver;
    private final Replica replica;
    private final PendingRequests requests;
    private final ClientTable clients;
    private final CatchUpSender catchUp;
    private final MemberHealth health;
    private final LocalMembership membership;
    private final LearnerDuties learnerDuties;
    private final RoleLog roleLog;
    private final ProposalMetrics proposals;
    private final SessionExpiryLog expiryLog;
    private final SessionSilence silence;

    private PeerView view;
    /** The last view in which this member was in sync. */
    private PeerView lastInSync;

    private RoleDuties duties;
    private long nextReportMs;
    /** The last report that was acknowledged during a join. The tree may then still have a session that has expired. */
    private long roundAckedWhileJoining;
    /** How long the leader took to acknowledge the last report. Its link may be this member's only slow one. */
    private long reportDelayMs;

    RoleManager(
            MemberContext context,
            PeerDriver driver,
            Replica replica,
            PendingRequests requests,
            ClientTable clients,
            CatchUpSender catchUp,
            MemberHealth health,
            LocalMembership membership) {
        this.context = context;
        this.driver = driver;
        this.replica = replica;
        this.requests = requests;
        this.clients = clients;
        this.catchUp = catchUp;
        this.health = health;
        this.membership = membership;
        learnerDuties = new LearnerDuties(context.transport(), driver, requests, clients, catchUp);
        roleLog = new RoleLog(context.clock(), context.latencies().election, context.log());
        proposals = new ProposalMetrics(context.clock(), context.latencies().commit);
        expiryLog = new SessionExpiryLog(context.log());
        silence = clients.silence();
        view = driver.view();
        lastInSync = view;
        duties = learnerDuties;
    }

    /** Returns the view as of the last role change. For current zxids and learners, use {@link PeerDriver#view}. */
    PeerView view() {
        return view;
    }

    /** Returns the current duties. Any protocol step may replace them, so callers must not keep the result. */
    RoleDuties duties() {
        return duties;
    }

    /** Returns the number of transactions that this member has proposed since the process started. */
    long proposed() {
        return proposals.count();
    }

    /**
     * Reports the active sessions once per heartbeat, and logs those that have expired. A report may leave a little
     * early, so that the tick of a heartbeat sends it even if that heartbeat is early.
     */
    void tickSessions(long nowMs) {
        if (nowMs + context.settings().heartbeatMs() / 10 >= nextReportMs || clients.isReportUrgent()) {
            nextReportMs = nowMs + context.settings().heartbeatMs();
            duties.reportSessions(nowMs);
        }
        long delayMs = Math.max(driver.peer().patienceMs(), view.leaderLink() == 0 ? 0 : reportDelayMs);
        clients.lease().setExtraDelayMs(delayMs - context.settings().peerTimeoutMs());
        expiryLog.tick(nowMs);
        silence.tick(nowMs);
    }

    long nextTickMs() {
        MemberSettings settings = context.settings();
        // A report without sessions waits until the heartbeat of an idle leader is overdue.
        boolean waits = settings.savesWakeUps() && !clients.hasActivityToReport();
        long reportMs = nextReportMs + (waits ? settings.heartbeatMs() * 5L / 4 : 0);
        return Deadline.earliest(
                reportMs, Deadline.nowIf(clients.isReportUrgent()), duties.nextTickMs(), expiryLog.nextTickMs());
    }

    void onTouch(int peer, long link, MemberMessage.Touch touch) {
        health.pressure().onLearnerReport(peer, touch.lowOnDiskSpace());
        health.exchange().onSpaceReport(peer, touch.lowOnDiskSpace());
        duties.onTouch(peer, link, touch);
    }

    void onTouchAck(MemberMessage.TouchAck ack) {
        if (view.joined() || driver.peer().hasCaughtUp()) {
            clients.lease().onAcknowledged(ack.round());
            reportDelayMs = clients.lease().ageMs(context.clock().monotonicMs());
        }
        if (!view.joined()) {
            roundAckedWhileJoining = ack.round();
            clients.onQuorumHeardWhileJoining();
        }
        health.pressure().setRejectingWrites(ack.refusing());
    }

    void beforeHeartbeat(int peer, long link, long round) {
        duties.beforeHeartbeat(peer, link, round, recordsActivity(peer));
    }

    void onHeartbeatAck(int peer, long link, Message.HeartbeatAck ack) {
        if (ack.epoch() == view.epoch()) {
            duties.onHeartbeatAck(peer, link, ack);
        }
    }

    /** The answer to an older leader's heartbeat confirms activity that this member is not told of. */
    void onHeartbeat(int peer) {
        if (!recordsActivity(peer)) {
            forgetSilence();
        }
    }

    private boolean recordsActivity(int peer) {
        PeerInfo info = driver.peer().infoOf(peer);
        return info != null
                && info.knowsProbes()
                && !context.settings().release().isEmpty();
    }

    void forgetSilence() {
        silence.forget(context.clock().monotonicMs());
    }

    void onActiveSessions(MemberMessage.ActiveSessions active) {
        long nowMs = context.clock().monotonicMs();
        active.sessions().forEach(sessionId -> silence.onActive(sessionId, nowMs));
    }

    void onSilentSessions(int peer, long link, MemberMessage.SilentSessions report) {
        PeerInfo info = driver.peer().infoOf(peer);
        if (info != null) {
            duties.onSilentSessions(peer, link, info.incarnation(), report);
        }
    }

    void onApplied(Outcome outcome) {
        silence.onApplied(outcome, context.clock());
        duties.onApplied(outcome);
    }

    void onSyncReply(MemberMessage.SyncReply reply) {
        requests.onSyncAnswered(reply.token(), reply.zxid());
    }

    void onRoleChanged(PeerView next) {
        PeerView previous = view;
        view = next;
        learnerDuties.onRoleChanged(next);
        roleLog.onRoleChanged(previous, next);
        health.onRoleChanged(previous, next);
        clients.setExcluded(next.exclusion() != null);
        if (next.role() != RoleName.LEADING) {
            duties = learnerDuties;
            catchUp.stop();
        }
        clients.lease()
                .setHasNewLeader(next.leader() != 0
                        && (next.leader() != lastInSync.leader() || next.epoch() != lastInSync.epoch()));
        silence.setInSync(next.inSync(), context.clock().monotonicMs());
        if (next.joined()) {
            lastInSync = next;
            nextReportMs = Long.MIN_VALUE; // the leader learns from the first report that this member has a tree
            requests.skipCommitted();
        }
        if (!hasSamePathToLeader(previous, next)) {
            requests.rewind();
            if (previous.joined() || next.leaderLink() == 0 || next.leaderLink() != previous.leaderLink()) {
                clients.onLeaderLinkChanged();
            } else {
                onJoinAdvanced(next);
            }
            if (next.isSyncedLearner() && recordsActivity(next.leader())) {
                context.transport()
                        .send(
                                next.leader(),
                                next.leaderLink(),
                                new MemberMessage.SilentSessions(next.epoch(), silence.report()));
            }
        }
        membership.setInSync(next.inSync());
        clients.onContactChanged(contactOf(previous, next));
    }

    private void onJoinAdvanced(PeerView next) {
        if (next.joined()) {
            clients.lease().onAcknowledged(roundAckedWhileJoining);
        }
        clients.reportAllUnconfirmed();
    }

    void onActivated(Effect.Activated activated) {
        long incarnation = context.storage().identity().incarnation();
        var leadership = new Leadership(
                context.settings(),
                incarnation,
                replica,
                silence,
                expiryLog,
                context.clock().monotonicMs());
        if (activated.historyIsEmpty()) {
            membership.bootstrap(leadership, view.configuration());
        }
        duties = new LeaderDuties(context, leadership, driver, requests, clients, catchUp, health, proposals);
        requests.rewind();
    }

    private QuorumContact.State contactOf(PeerView previous, PeerView next) {
        if (next.joined()) {
            return next.inSync() ? QuorumContact.State.IN_SYNC : QuorumContact.State.SUSPECTING;
        }
        boolean led = previous.role() == RoleName.LEADING;
        boolean leads = next.role() == RoleName.LEADING;
        boolean isElected = leads && !led;
        boolean hasHandedOver = led && !leads && previous.inSync();
        boolean isNetworkSlow = driver.peer().patienceMs() > context.settings().peerTimeoutMs();
        return next.leaderLink() != 0 || isElected || hasHandedOver || isNetworkSlow
                ? QuorumContact.State.JOINING
                : QuorumContact.State.CUT_OFF;
    }

    private static boolean hasSamePathToLeader(PeerView a, PeerView b) {
        return a.leader() == b.leader()
                && a.leaderLink() == b.leaderLink()
                && a.epoch() == b.epoch()
                && a.joined() == b.joined();
    }
}
