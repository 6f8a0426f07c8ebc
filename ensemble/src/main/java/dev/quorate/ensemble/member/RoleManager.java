package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.health.SlowDiskDetector;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.function.Function;

/** Tracks the role that the protocol last announced, selects its {@link RoleDuties} and propagates role changes. */
final class RoleManager {
    private final LearnerDuties learnerDuties;
    private final Function<Effect.Activated, RoleDuties> newLeaderDuties;
    private final PendingRequests requests;
    private final ClientTable clients;
    private final CatchUpSender catchUp;
    private final SlowDiskDetector slowDisk;
    private final PeerAddressBook addressBook;
    private final RoleLog roleLog;

    private PeerView view;
    private RoleDuties duties;
    private long nextReportMs;

    RoleManager(
            PeerView initial,
            LearnerDuties learnerDuties,
            Function<Effect.Activated, RoleDuties> newLeaderDuties,
            PendingRequests requests,
            ClientTable clients,
            CatchUpSender catchUp,
            SlowDiskDetector slowDisk,
            PeerAddressBook addressBook,
            RoleLog roleLog) {
        this.learnerDuties = learnerDuties;
        this.newLeaderDuties = newLeaderDuties;
        this.requests = requests;
        this.clients = clients;
        this.catchUp = catchUp;
        this.slowDisk = slowDisk;
        this.addressBook = addressBook;
        this.roleLog = roleLog;
        this.view = initial;
        this.duties = learnerDuties;
    }

    /** Returns the view as of the last role change. For current zxids and learners, use {@link PeerDriver#view}. */
    PeerView view() {
        return view;
    }

    /** Returns the current duties. Any protocol step may replace them, so callers must not keep the result. */
    RoleDuties duties() {
        return duties;
    }

    void reportSessionsIfDue(long nowMs, long intervalMs) {
        if (nowMs >= nextReportMs) {
            nextReportMs = nowMs + intervalMs;
            duties.reportSessions(nowMs);
        }
    }

    void onRoleChanged(PeerView next) {
        PeerView previous = view;
        view = next;
        learnerDuties.onRoleChanged(next);
        roleLog.onRoleChanged(previous, next);
        if (next.role() != previous.role() || next.leader() != previous.leader()) {
            slowDisk.reset();
        }
        clients.setExcluded(next.exclusion() != null);
        if (next.role() != RoleName.LEADING) {
            duties = learnerDuties;
            catchUp.stop();
        }
        if (next.inSync()) {
            requests.skipCommitted();
        }
        if (!hasSamePathToLeader(previous, next)) {
            requests.rewind();
            clients.onLeaderLinkChanged();
        }
        addressBook.setInSync(next.inSync());
        clients.setServing(next.inSync());
    }

    void onActivated(Effect.Activated activated) {
        duties = newLeaderDuties.apply(activated);
        requests.rewind();
    }

    private static boolean hasSamePathToLeader(PeerView a, PeerView b) {
        return a.leader() == b.leader()
                && a.leaderLink() == b.leaderLink()
                && a.epoch() == b.epoch()
                && a.inSync() == b.inSync();
    }
}
