package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.SnapshotTaker;
import dev.quorate.ensemble.member.leader.Leadership;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;

/** Applies committed transactions and installed snapshots to the data tree, and reports each outcome. */
final class CommitProcessor {
    private final Replica replica;
    private final SnapshotTaker snapshots;
    private final PendingRequests requests;
    private final RoleManager roles;
    private final Clock clock;
    private final ReconfigLog reconfigLog;

    private long count;
    private long sessionsExpired;
    private long sizeRefusals;
    private long applyNs;

    CommitProcessor(
            Replica replica,
            SnapshotTaker snapshots,
            PendingRequests requests,
            RoleManager roles,
            Clock clock,
            ReconfigLog reconfigLog) {
        this.replica = replica;
        this.snapshots = snapshots;
        this.requests = requests;
        this.roles = roles;
        this.clock = clock;
        this.reconfigLog = reconfigLog;
    }

    void commit(Effect.Commit commit) {
        roles.duties().onCommit(commit.zxid());
        long startNs = clock.monotonicNs();
        replica.apply(commit.entries(), this::onApplied);
        snapshots.onApplied(commit.entries());
        count += commit.entries().size();
        applyNs += clock.monotonicNs() - startNs;
    }

    /** Runs after each transaction, before the next one is applied. */
    private void onApplied(Entry entry, Txn txn, Outcome outcome) {
        roles.duties().onApplied(outcome);
        if (outcome instanceof Outcome.SessionClosed && txn.origin().id() == Leadership.LEADER.id()) {
            sessionsExpired++;
        }
        if (replica.tree().refusal() instanceof Refusal.TreeTooLarge) {
            sizeRefusals++;
        }
        if (txn.command() instanceof Command.Reconfig reconfig && outcome instanceof Outcome.Failed failed) {
            reconfigLog.onRefused(
                    entry.zxid(), reconfig, failed.error(), replica.tree().configuration());
        }
        reconfigLog.onApplied(entry, outcome, replica.tree().membership());
        requests.onApplied(entry.zxid(), txn, outcome);
    }

    /** Replaces the data tree with the one that was built from the leader's snapshot at {@code zxid}. */
    void installSnapshot(long zxid) {
        snapshots.abandon();
        replica.install();
        if (replica.tree().lastZxid() < zxid) {
            throw new IllegalStateException("The staged snapshot ends at zxid "
                    + Zxid.text(replica.tree().lastZxid()) + ", expected " + Zxid.text(zxid));
        }
        reconfigLog.reset();
        requests.onSnapshotInstalled(zxid);
    }

    /** Returns the number of transactions committed since the process started. */
    long count() {
        return count;
    }

    long sessionsExpired() {
        return sessionsExpired;
    }

    /** Returns the number of writes that the limit on the tree's size has refused. */
    long sizeRefusals() {
        return sizeRefusals;
    }

    long applyNs() {
        return applyNs;
    }
}
