package dev.quorate.sim.check;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks what a forced recovery promises, at the moment when a member appends its {@code RECOVER} transaction:
 *
 * <ul>
 *   <li>every member that it cannot reach was declared lost;
 *   <li>only one member recovers, and only once, however many requests there are;
 *   <li>it keeps every committed transaction that a survivor has stored in sync with the leader that committed it.
 * </ul>
 *
 * <p>It is inactive until {@link #expect}. Without that, a recovery must keep every committed transaction.
 */
public final class RecoveryCheck {
    /** Learns that a member has appended its {@code RECOVER} transaction. */
    @FunctionalInterface
    public interface Listener {
        /** Called while {@link Invariants#committed} still has the transactions that the recovery gives up. */
        void onRecovery(int member, int givenUp);
    }

    private final DurabilityLedger[] ledgers;
    private final LogMatchingCheck proposals;
    private final List<Entry> committed;
    /** For each transaction, the epoch of its first commit. An activation commits those of earlier epochs. */
    private final Map<Long, Long> commitEpochs = new HashMap<>();

    private final Set<Integer> misled = new HashSet<>();

    private List<Integer> survivors = List.of();
    private List<Integer> unreachable = List.of();
    private List<Integer> declaredLost = List.of();
    private @Nullable Listener listener;
    private int recovered;
    private long recoverZxid = Zxid.NONE;

    /** @param committed a live view of the committed transactions */
    RecoveryCheck(DurabilityLedger[] ledgers, LogMatchingCheck proposals, List<Entry> committed) {
        this.ledgers = ledgers;
        this.proposals = proposals;
        this.committed = committed;
    }

    /** Announces that the survivors cannot reach the other members any more. */
    public void expect(List<Integer> newSurvivors, List<Integer> others, Listener newListener) {
        survivors = newSurvivors;
        unreachable = others;
        listener = newListener;
    }

    public void onRequest(List<Integer> lost) {
        declaredLost = lost;
    }

    /** Whether a recovery has left this member out, so that its commits are no part of the ensemble's history. */
    boolean isGivenUp(int member) {
        return recovered != 0 && (unreachable.contains(member) || misled.contains(member));
    }

    /** A survivor that has yet to learn of the recovery can follow a member that was wrongly declared lost. */
    void onView(int member, PeerView view) {
        if (view.committedZxid() >= recoverZxid) {
            misled.remove(member);
        } else if (unreachable.contains(view.leader())) {
            misled.add(member);
        }
    }

    /** Whether this zxid was committed, even if a recovery has given it up since. */
    boolean wasCommitted(long zxid) {
        return commitEpochs.containsKey(zxid);
    }

    void onCommit(long zxid, long epoch) {
        commitEpochs.put(zxid, epoch);
    }

    /** Returns how many of the committed transactions remain. Those are all, unless this member has begun a recovery. */
    int afterBatch(int member, PeerView view) {
        List<Entry> log = ledgers[member].log();
        if (listener == null
                || view.role() != PeerView.RoleName.LOOKING
                || log.isEmpty()
                || log.getLast().zxid() == recoverZxid
                || !(SessionCheck.decode(log.getLast()).command() instanceof Command.Recover)) {
            return committed.size();
        }
        long keptZxid = ledgers[member].durableEnd();
        checkAllowed(member, keptZxid);
        recovered = member;
        recoverZxid = log.getLast().zxid();
        int kept = 0;
        while (kept < committed.size()
                && proposals.contains(keptZxid, committed.get(kept).zxid())) {
            kept++;
        }
        if (kept < committed.size()) {
            checkNoSurvivorHas(committed.get(kept).zxid());
        }
        listener.onRecovery(member, committed.size() - kept);
        return kept;
    }

    /** A member repeats its recovery if a crash has lost the first transaction. */
    private void checkAllowed(int member, long keptZxid) {
        InvariantViolation.unless(
                declaredLost.containsAll(unreachable),
                () -> "Member %d forced a recovery without members %s, but only %s were declared lost"
                        .formatted(member, unreachable, declaredLost));
        InvariantViolation.unless(
                recovered == 0 || (recovered == member && keptZxid < recoverZxid),
                () -> "Member %d forced a recovery after member %d had done so".formatted(member, recovered));
    }

    private void checkNoSurvivorHas(long zxid) {
        long epoch = commitEpochs.getOrDefault(zxid, Zxid.epoch(zxid));
        for (int survivor : survivors) {
            DurabilityLedger disk = ledgers[survivor];
            InvariantViolation.unless(
                    disk.currentEpoch() < epoch || !proposals.contains(disk.durableEnd(), zxid),
                    () -> "The recovery of member %d gave up the committed %s, which survivor %d has"
                            .formatted(recovered, Zxid.text(zxid), survivor));
        }
    }
}
