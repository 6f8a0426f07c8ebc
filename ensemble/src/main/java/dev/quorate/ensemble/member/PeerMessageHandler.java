package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpLog;
import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.divergence.DigestMonitor;
import dev.quorate.ensemble.member.health.FitnessExchange;
import dev.quorate.ensemble.member.health.LinkHealth;
import dev.quorate.ensemble.member.health.MemberHealth;
import dev.quorate.ensemble.member.health.TreeCapacity;
import dev.quorate.ensemble.member.history.LocalHistory;
import dev.quorate.ensemble.member.membership.LocalMembership;
import dev.quorate.ensemble.member.membership.UnlistedServerGuard;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.session.SessionReporter;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;

/**
 * Receives link changes and messages from other members. Protocol messages go to the protocol; forwarded writes,
 * session reports, syncs and snapshot chunks go to the subsystem that handles them.
 */
final class PeerMessageHandler implements Transport.Listener {
    private final PeerDriver driver;
    private final RoleManager roles;
    private final SessionReporter sessions;
    private final LocalMembership membership;
    private final LocalHistory history;
    private final CatchUpSender catchUp;
    private final CatchUpLog catchUpLog;
    private final TreeCapacity capacity;
    private final DigestMonitor digests;
    private final LinkHealth links;
    private final FitnessExchange fitness;
    private final UnlistedServerGuard unlisted;

    PeerMessageHandler(
            PeerDriver driver,
            RoleManager roles,
            SessionReporter sessions,
            LocalMembership membership,
            LocalHistory history,
            CatchUpSender catchUp,
            CatchUpLog catchUpLog,
            TreeCapacity capacity,
            DigestMonitor digests,
            MemberHealth health,
            UnlistedServerGuard unlisted) {
        this.unlisted = unlisted;
        this.driver = driver;
        this.roles = roles;
        this.sessions = sessions;
        this.membership = membership;
        this.history = history;
        this.catchUp = catchUp;
        this.catchUpLog = catchUpLog;
        this.capacity = capacity;
        this.digests = digests;
        this.links = health.links();
        this.fitness = health.exchange();
    }

    @Override
    public void onLinkUp(int peer, long link, PeerInfo info, String clusterId) {
        unlisted.onLinkUp(peer, link);
        catchUp.onLinkUp(peer, link);
        capacity.onLinkUp(peer, link);
        digests.onLinkUp(peer, link, info);
        links.onLinkUp(peer, link, info);
        fitness.onLinkUp(peer, link);
        membership.onLinkUp(peer, link, info, clusterId);
        driver.step(new Event.LinkUp(peer, link, info));
    }

    @Override
    public void onLinkDown(int peer, long link) {
        unlisted.onLinkDown(peer, link);
        catchUp.onLinkDown(peer, link);
        digests.onLinkDown(peer, link);
        links.onLinkDown(peer, link);
        fitness.onLinkDown(peer, link);
        membership.onLinkDown(peer, link);
        driver.step(new Event.LinkDown(peer, link));
    }

    @Override
    public void onPartialMessage(int peer, long link) {
        driver.recordActivity(peer, link);
    }

    @Override
    public boolean carriesCatchUp(int peer) {
        return driver.isRunning() && driver.peer().isSynchronizingWith(peer);
    }

    @Override
    public void onDirectory(int peer, Transport.Directory directory) {
        // Version 0 is the peer's config file, from which this member may take its own address.
        if (directory.version() != 0 || !unlisted.isRestricted(peer)) {
            membership.onDirectory(directory);
        }
        Long listedDisk = directory.voterDisks().get(membership.localInfo().id());
        if (listedDisk != null
                && !driver.isHalted()
                && directory.version() > driver.view().configuration().version()) {
            driver.step(new Event.ListedByPeer(directory.version(), listedDisk));
        }
    }

    @Override
    public void onRefusalAnnounced(int peer, long link) {
        unlisted.onRefusedBy(peer, link);
    }

    @Override
    public void onDrained(int peer, long link) {
        catchUp.onDrained(peer, link);
    }

    @Override
    public void onMessage(int peer, long link, Message message) {
        if (driver.isHalted() || !unlisted.mayReceive(peer, message)) {
            return;
        }
        // A peer sends probes and its fitness in any role, also as a leader that wants to be replaced.
        if (!(message instanceof Message.Protocol
                || message instanceof MemberMessage.Probe
                || message instanceof MemberMessage.FitnessReport)) {
            driver.recordActivity(peer, link);
        }
        switch (message) {
            case Message.Protocol protocol -> {
                if (protocol instanceof Message.HeartbeatAck ack) {
                    roles.onHeartbeatAck(peer, link, ack);
                }
                catchUpLog.onReceived(peer, peer == roles.view().leader(), protocol);
                driver.step(new Event.Received(peer, link, protocol));
            }
            case MemberMessage.Forward forward -> roles.duties().onForward(peer, forward);
            case MemberMessage.Touch touch -> roles.onTouch(peer, link, touch);
            case MemberMessage.TouchAck ack -> {
                if (isLeaderLink(link)) {
                    sessions.onTouchAck(ack, roles.view(), driver.peer());
                }
            }
            case MemberMessage.ActiveSessions active -> sessions.onActiveSessions(active);
            case MemberMessage.SilentSessions report -> roles.onSilentSessions(peer, link, report);
            case MemberMessage.Probe probe -> links.onProbe(peer, link, probe);
            case MemberMessage.FitnessReport report -> fitness.onReport(peer, report);
            case MemberMessage.Capacity size -> capacity.onPeerCapacity(peer, size.bytes());
            case MemberMessage.DigestRequest request -> digests.onRequest(peer, link, request);
            case MemberMessage.DigestReply reply -> digests.onReply(peer, link, reply);
            case MemberMessage.DigestVerdict verdict -> digests.onVerdict(verdict);
            case MemberMessage.SyncRequest sync -> roles.duties().onSyncRequest(peer, link, sync.token());
            case MemberMessage.SyncReply reply -> roles.onSyncReply(reply);
            case MemberMessage.SnapshotChunk chunk -> {
                if (isLeaderLink(link)) {
                    history.onChunkFromLeader(peer, chunk);
                }
            }
        }
    }

    private boolean isLeaderLink(long link) {
        return link == roles.view().leaderLink();
    }
}
