package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerView;

/**
 * The duties of a member that is not an activated leader: forwards writes, syncs and session reports to the leader.
 * They stay pending while the member is not in sync with a leader.
 */
final class LearnerDuties implements RoleDuties {
    private final Transport transport;
    private final PendingRequests requests;
    private final ClientTable clients;
    private final CatchUpSender catchUp;

    private boolean synced;
    private int leader;
    private long leaderLink;

    LearnerDuties(Transport transport, PendingRequests requests, ClientTable clients, CatchUpSender catchUp) {
        this.transport = transport;
        this.requests = requests;
        this.clients = clients;
        this.catchUp = catchUp;
    }

    void onRoleChanged(PeerView view) {
        synced = view.isSyncedLearner();
        leader = view.leader();
        leaderLink = view.leaderLink();
    }

    @Override
    public void submitPending() {
        if (!synced) {
            return;
        }
        requests.forwarder()
                .takeUnsent(
                        () -> catchUp.hasLinkCapacity(leader),
                        (firstSeq, payloads) -> sendToLeader(new MemberMessage.Forward(firstSeq, payloads)));
        for (long token : requests.takeUnsentSyncs()) {
            sendToLeader(new MemberMessage.SyncRequest(token));
        }
    }

    @Override
    public void reportSessions(long nowMs) {
        if (synced) {
            sendToLeader(clients.takeReport(nowMs));
        }
    }

    private void sendToLeader(Message message) {
        transport.send(leader, leaderLink, message);
    }
}
