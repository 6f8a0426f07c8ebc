package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpLog;
import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.catchup.SnapshotReceiver;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.health.TreeCapacity;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;

/**
 * Receives link changes and messages from other members. Protocol messages go to the protocol; forwarded writes,
 * session reports, syncs and snapshot chunks go to the component that handles them.
 */
final class PeerMessageHandler implements Transport.Listener {
    private final PeerDriver driver;
    private final RoleManager roles;
    private final Transport transport;
    private final LocalIdentity identity;
    private final PeerAddressBook addressBook;
    private final PendingRequests requests;
    private final ClientTable clients;
    private final DiskPressure diskPressure;
    private final TreeCapacity capacity;
    private final CatchUpSender catchUp;
    private final CatchUpLog catchUpLog;
    private final SnapshotReceiver snapshotReceiver;
    private final BootstrapLog bootstrapLog;
    private final BootstrapLevel bootstrapLevel;

    PeerMessageHandler(
            PeerDriver driver,
            RoleManager roles,
            Transport transport,
            LocalIdentity identity,
            PeerAddressBook addressBook,
            PendingRequests requests,
            ClientTable clients,
            DiskPressure diskPressure,
            TreeCapacity capacity,
            CatchUpSender catchUp,
            CatchUpLog catchUpLog,
            SnapshotReceiver snapshotReceiver,
            BootstrapLog bootstrapLog,
            BootstrapLevel bootstrapLevel) {
        this.driver = driver;
        this.roles = roles;
        this.transport = transport;
        this.identity = identity;
        this.addressBook = addressBook;
        this.requests = requests;
        this.clients = clients;
        this.diskPressure = diskPressure;
        this.capacity = capacity;
        this.catchUp = catchUp;
        this.catchUpLog = catchUpLog;
        this.snapshotReceiver = snapshotReceiver;
        this.bootstrapLog = bootstrapLog;
        this.bootstrapLevel = bootstrapLevel;
    }

    @Override
    public void onLinkUp(int peer, long link, PeerInfo info, String clusterId) {
        catchUp.onLinkUp(peer, link);
        capacity.onLinkUp(peer, link, info);
        bootstrapLog.onLinkUp(peer, link);
        bootstrapLevel.onLinkUp(peer, info.level());
        if (identity.adoptClusterId(clusterId)) {
            transport.updateLocalInfo(identity.localInfo());
        }
        driver.step(new Event.LinkUp(peer, link, info));
    }

    @Override
    public void onLinkDown(int peer, long link) {
        catchUp.onLinkDown(peer, link);
        bootstrapLog.onLinkDown(peer, link);
        driver.step(new Event.LinkDown(peer, link));
    }

    @Override
    public void onPartialMessage(int peer, long link) {
        driver.recordActivity(peer, link);
    }

    @Override
    public void onDirectory(int peer, Transport.Directory directory) {
        addressBook.onDirectory(directory);
    }

    @Override
    public void onDrained(int peer, long link) {
        catchUp.onDrained(peer, link);
    }

    @Override
    public void onMessage(int peer, long link, Message message) {
        if (driver.isHalted()) {
            return;
        }
        if (!(message instanceof Message.Protocol)) {
            driver.recordActivity(peer, link);
        }
        switch (message) {
            case Message.Protocol protocol -> {
                catchUpLog.onReceived(peer, peer == roles.view().leader(), protocol);
                driver.step(new Event.Received(peer, link, protocol));
            }
            case MemberMessage.Forward forward -> roles.duties().onForward(peer, forward);
            case MemberMessage.Touch touch -> {
                diskPressure.onLearnerReport(peer, touch.lowOnDiskSpace());
                roles.duties().onTouch(peer, link, touch);
            }
            case MemberMessage.TouchAck ack -> {
                if (isLeaderLink(link)) {
                    clients.lease().onAcknowledged(ack.round());
                    diskPressure.setRejectingWrites(ack.refusing());
                }
            }
            case MemberMessage.Capacity size -> capacity.onPeerCapacity(peer, size.bytes());
            case MemberMessage.SyncRequest sync -> roles.duties().onSyncRequest(peer, link, sync.token());
            case MemberMessage.SyncReply reply -> requests.onSyncAnswered(reply.token(), reply.zxid());
            case MemberMessage.SnapshotChunk chunk -> {
                if (isLeaderLink(link)) {
                    snapshotReceiver.onChunk(chunk);
                }
            }
        }
    }

    private boolean isLeaderLink(long link) {
        return link == roles.view().leaderLink();
    }
}
