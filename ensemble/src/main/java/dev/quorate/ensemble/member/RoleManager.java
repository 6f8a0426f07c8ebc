package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.health.MemberHealth;
import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.membership.LocalMembership;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.member.session.SessionExpiryLog;
import dev.quorate.ensemble.member.session.SessionReporter;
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
    private final SessionReporter sessions;

    private PeerView view;
    private RoleDuties duties;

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
        sessions = clients.reporter();
        view = driver.view();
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

    void tickSessions(long nowMs) {
        sessions.tick(nowMs, view, driver.peer(), duties::reportSessions);
        expiryLog.tick(nowMs);
    }

    long nextTickMs() {
        return Deadline.earliest(sessions.nextTickMs(), duties.nextTickMs(), expiryLog.nextTickMs());
    }

    void onTouch(int peer, long link, MemberMessage.Touch touch) {
        health.pressure().onLearnerReport(peer, touch.lowOnDiskSpace());
        duties.onTouch(peer, link, touch);
    }

    void beforeHeartbeat(int peer, long link, long round) {
        duties.beforeHeartbeat(peer, link, round);
    }

    void onHeartbeatAck(int peer, long link, Message.HeartbeatAck ack) {
        if (ack.epoch() == view.epoch()) {
            duties.onHeartbeatAck(peer, link, ack);
        }
    }

    void onSilentSessions(int peer, long link, MemberMessage.SilentSessions report) {
        PeerInfo info = driver.peer().infoOf(peer);
        if (info != null) {
            duties.onSilentSessions(peer, link, info.incarnation(), report);
        }
    }

    void onApplied(Outcome outcome) {
        sessions.silence().onApplied(outcome, context.clock());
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
        sessions.onRoleChanged(next);
        if (next.joined()) {
            requests.skipCommitted();
        }
        if (!hasSamePathToLeader(previous, next)) {
            requests.rewind();
            sessions.onPathToLeaderChanged(previous, next, context.transport());
        }
        membership.setInSync(next.inSync());
        clients.onContactChanged(sessions.contactOf(previous, next, driver.peer()));
    }

    void onActivated(Effect.Activated activated) {
        long incarnation = context.storage().identity().incarnation();
        var leadership = new Leadership(
                context.settings(),
                incarnation,
                replica,
                sessions.silence(),
                expiryLog,
                context.log(),
                context.clock().monotonicMs());
        if (activated.historyIsEmpty()) {
            membership.bootstrap(leadership, view.configuration());
        }
        duties = new LeaderDuties(context, leadership, driver, requests, sessions, catchUp, health, proposals);
        requests.rewind();
    }

    private static boolean hasSamePathToLeader(PeerView a, PeerView b) {
        return a.leader() == b.leader()
                && a.leaderLink() == b.leaderLink()
                && a.epoch() == b.epoch()
                && a.joined() == b.joined();
    }
}
