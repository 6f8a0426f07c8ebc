package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerView;

/**
 * The duties of a member that is not an activated leader: forwards writes, syncs and session reports to the leader.
 * They stay pending while the member is not in sync with a leader. They go ahead if joining is slow.
 */
final class LearnerDuties implements RoleDuties {
    /** More would delay the join, whose messages wait behind it. */
    private static final int MAX_EARLY_BYTES = 64 << 10;

    private static final long EARLY_REPORT_INTERVAL_MS = 500;

    private final Transport transport;
    private final PeerDriver driver;
    private final PendingRequests requests;
    private final ClientTable clients;
    private final CatchUpSender catchUp;

    private boolean synced;
    private int leader;
    private long leaderLink;
    private long nextEarlyReportMs = Long.MIN_VALUE;

    LearnerDuties(
            Transport transport,
            PeerDriver driver,
            PendingRequests requests,
            ClientTable clients,
            CatchUpSender catchUp) {
        this.transport = transport;
        this.driver = driver;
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
        boolean caughtUp = synced || (isJoiningSlowly() && driver.peer().hasCaughtUp());
        if (!caughtUp && !forwardsWhileJoining()) {
            return;
        }
        requests.forwarder()
                .takeUnsent(
                        () -> catchUp.hasLinkCapacity(leader),
                        (firstSeq, payloads) -> sendToLeader(new MemberMessage.Forward(firstSeq, payloads)));
        if (caughtUp) {
            for (long token : requests.takeUnsentSyncs()) {
                sendToLeader(new MemberMessage.SyncRequest(token));
            }
        }
    }

    @Override
    public void reportSessions(long nowMs) {
        if (synced) {
            sendToLeader(clients.reporter().takeReport(nowMs));
        } else if (isJoiningSlowly() && nowMs >= nextEarlyReportMs) {
            nextEarlyReportMs = nowMs + EARLY_REPORT_INTERVAL_MS;
            // A leader drops reports until it is activated, and acknowledgments are cumulative.
            clients.reporter().reportAllUnconfirmed();
            sendToLeader(clients.reporter().takeReport(nowMs));
        }
    }

    private boolean forwardsWhileJoining() {
        return isJoiningSlowly() && requests.forwarder().bytes() <= MAX_EARLY_BYTES;
    }

    private boolean isJoiningSlowly() {
        return leaderLink != 0 && clients.hasWaitedForSlowJoin();
    }

    private void sendToLeader(Message message) {
        transport.send(leader, leaderLink, message);
    }
}
