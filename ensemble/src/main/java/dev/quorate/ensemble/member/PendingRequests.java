package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.client.order.SyncRequests;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.QuotaViolation;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.Entry;
import java.util.List;

/** The writes and syncs that arrived at this member and wait for the leader. Completes them as the tree advances. */
final class PendingRequests {
    private final Forwarder forwarder;
    private final SyncRequests syncs;
    private final ClientTable clients;
    private final Replica replica;

    PendingRequests(Forwarder forwarder, SyncRequests syncs, ClientTable clients, Replica replica) {
        this.forwarder = forwarder;
        this.syncs = syncs;
        this.clients = clients;
        this.replica = replica;
    }

    Forwarder forwarder() {
        return forwarder;
    }

    /** Returns the tokens of the syncs that have not been sent to the current leader, and marks them as sent. */
    List<Long> takeUnsentSyncs() {
        return syncs.takeUnsent();
    }

    /** Marks all requests as unsent, because the path to the leader has changed. */
    void rewind() {
        forwarder.rewind();
        syncs.rewind();
    }

    /** Drops the writes that the tree already contains. Call this only while the whole tree is committed. */
    void skipCommitted() {
        forwarder.skipTo(replica.tree().origin(forwarder.origin().id()));
    }

    void onApplied(Entry entry, Txn txn, Outcome outcome) {
        long zxid = entry.zxid();
        clients.onApplied(entry, txn);
        if (outcome instanceof Outcome.Migrated) {
            clients.onMigrated();
        } else if (outcome instanceof Outcome.TenantChanged) {
            clients.onTenantsChanged();
        }
        boolean local = txn.origin().equals(forwarder.origin());
        if (local) {
            forwarder.onApplied(txn.seq(), zxid, outcome);
        }
        if (outcome instanceof Outcome.ChangeDone done && done.origin().equals(forwarder.origin())) {
            forwarder.onChangeDone(done.seq(), zxid, done.result());
        }
        if (outcome instanceof Outcome.SessionClosed closed) {
            clients.onSessionLeft(closed.sessionId());
        } else if (!local && outcome instanceof Outcome.SessionAttached attached) {
            clients.onSessionLeft(attached.sessionId());
        }
        clients.releaseReads(zxid);
        syncs.releaseDue(zxid);
    }

    void onOverQuota(Txn txn, QuotaViolation violation) {
        clients.onOverQuota(txn, violation);
    }

    void onSnapshotInstalled() {
        forwarder.clearPendingChanges();
    }

    /** The leader answered a sync. The sync completes as soon as {@code zxid} is applied here. */
    void onSyncAnswered(long token, long zxid) {
        syncs.onLeaderReply(token, zxid);
        syncs.releaseDue(replica.tree().lastZxid());
    }
}
