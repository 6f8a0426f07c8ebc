package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.health.MemberHealth;
import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.session.SessionReporter;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Peer;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import java.util.OptionalLong;

/**
 * The duties of an activated leader: proposes writes, answers syncs, acknowledges session reports and drives
 * reconfigs. {@link Leadership} makes the decisions; this class connects it to the protocol and the network.
 */
final class LeaderDuties implements RoleDuties {
    /** The link in the route of a sync that arrived at the leader itself. */
    private static final long LOCAL_LINK = 0;

    private final int id;
    private final Leadership leadership;
    private final PeerDriver driver;
    private final Transport transport;
    private final Clock clock;
    private final PendingRequests requests;
    private final SessionReporter reporter;
    private final CatchUpSender catchUp;
    private final MemberHealth health;
    private final ProposalMetrics proposals;

    LeaderDuties(
            MemberContext context,
            Leadership leadership,
            PeerDriver driver,
            PendingRequests requests,
            SessionReporter reporter,
            CatchUpSender catchUp,
            MemberHealth health,
            ProposalMetrics proposals) {
        this.leadership = leadership;
        this.driver = driver;
        this.requests = requests;
        this.reporter = reporter;
        this.catchUp = catchUp;
        this.health = health;
        this.proposals = proposals;
        this.id = context.settings().id();
        this.transport = context.transport();
        this.clock = context.clock();
        proposals.clearInFlight();
    }

    @Override
    public void submitPending() {
        requests.forwarder().takeUnsent((firstSeq, payloads) -> leadership.order(id, payloads));
        for (long token : requests.takeUnsentSyncs()) {
            onSyncRequest(id, LOCAL_LINK, token);
        }
        List<Payload> submissions = canPropose() ? leadership.takeSubmissions() : List.of();
        if (!submissions.isEmpty()) {
            proposals.onSubmitted(submissions.size());
            driver.step(new Event.Submitted(submissions, clock.wallMs()));
        }
    }

    /** Backpressure: proposals wait while the log or the links to a quorum are backed up, or the quorum is silent. */
    private boolean canPropose() {
        Peer peer = driver.peer();
        return peer.hasFreshQuorum()
                && catchUp.hasLogCapacity()
                && peer.configuration().isQuorum((voter, disk) -> voter == id || catchUp.hasLinkCapacity(voter));
    }

    @Override
    public void reportSessions(long nowMs) {
        leadership.sessions().touch(reporter.takeLocalReport(nowMs, leadership.sessions()::isExpiring), nowMs);
    }

    @Override
    public void tick(long nowMs, boolean holdsExpiry) {
        Peer peer = driver.peer();
        leadership.tick(peer.hasFreshQuorum() && !holdsExpiry, nowMs, clock.wallMs());
        if (peer.hasFreshQuorum()) {
            reporter.lease().renew(peer.quorumHeardMs());
        }
        PeerView view = peer.view();
        catchUp.releaseSyncedLearners(view.learners());
        health.pressure().updateAsLeader(view);
        leadership
                .sessions()
                .acknowledge(
                        peer.quorumHeardMs(),
                        (learner, link, round) -> transport.send(
                                learner,
                                link,
                                new MemberMessage.TouchAck(
                                        round, health.pressure().isRejectingWrites())));
        health.handOverIfUnfit(view, catchUp.isSending(), nowMs);
        // The hand-over may have ended this leadership. The peer then has no fresh quorum.
        if (peer.hasFreshQuorum() && leadership.mayReconfigure(nowMs) && leadership.reconfigure(peer.view(), nowMs)) {
            driver.step(new Event.NewEpochWanted(0));
        }
        if (peer.hasFreshQuorum() && leadership.importedEpoch() >= view.epoch()) {
            driver.step(new Event.NewEpochWanted(leadership.importedEpoch()));
        }
    }

    @Override
    public long nextTickMs() {
        Peer peer = driver.peer();
        return leadership.nextTickMs(peer.view(), peer.quorumHeardMs());
    }

    @Override
    public void onForward(int peer, MemberMessage.Forward forward) {
        leadership.order(peer, forward.payloads());
    }

    @Override
    public void onTouch(int peer, long link, MemberMessage.Touch touch) {
        leadership.sessions().onTouch(peer, link, touch, clock.monotonicMs());
        driver.step(new Event.LearnerHasTree(peer));
    }

    @Override
    public void onSilentSessions(int peer, long link, long incarnation, MemberMessage.SilentSessions report) {
        PeerView view = driver.view();
        if (report.epoch() == view.epoch()) {
            leadership
                    .sessions()
                    .onSilentSessions(
                            peer, link, incarnation, report.sessions(), view.configuration(), clock.monotonicMs());
        }
    }

    @Override
    public void onHeartbeatAck(int peer, long link, Message.HeartbeatAck ack) {
        leadership.sessions().onHeartbeatAck(peer, link, ack.round());
    }

    @Override
    public void beforeHeartbeat(int peer, long link, long round) {
        leadership.sessions().onHeartbeat(peer, link, round, clock.monotonicMs());
        List<Long> active = leadership.sessions().takeActiveSessions(peer, link);
        if (!active.isEmpty()) {
            transport.send(peer, link, new MemberMessage.ActiveSessions(active));
        }
    }

    @Override
    public void onSyncRequest(int peer, long link, long token) {
        driver.step(new Event.SyncRequested(leadership.registerSync(new Leadership.SyncRoute(peer, link, token))));
    }

    @Override
    public void onSyncReady(Effect.SyncReady ready) {
        Leadership.SyncRoute route = leadership.takeSyncRoute(ready.token());
        if (route.link() == LOCAL_LINK) {
            requests.onSyncAnswered(route.token(), ready.committedZxid());
        } else {
            transport.send(
                    route.peer(), route.link(), new MemberMessage.SyncReply(route.token(), ready.committedZxid()));
        }
    }

    @Override
    public void onAppend(List<Entry> entries) {
        proposals.onProposed(entries);
    }

    @Override
    public void onCommit(long zxid) {
        proposals.onCommitted(zxid);
    }

    @Override
    public void onApplied(Outcome outcome) {
        leadership.onApplied(outcome, clock.monotonicMs());
    }

    @Override
    public OptionalLong sessionDeadlineMs(long sessionId) {
        return leadership.sessions().deadlineMs(sessionId);
    }

    @Override
    public long reapBacklog() {
        return leadership.reapBacklog();
    }
}
