package dev.quorate.sim.check;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ConfigurationAt;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks the safety invariants of replication incrementally after every step. */
public final class Invariants {
    private final Consumer<Entry> onCommit;
    private final DurabilityLedger[] ledgers;
    private final ProcessState[] processes;
    private final @Nullable DiskWatermark[] watermarks;
    /** For each established epoch, the last zxid of the history with which it began. */
    private final Map<Long, Long> epochStartZxids = new HashMap<>();

    private final Map<Long, String> leaderOfEpoch = new HashMap<>();
    private final Map<Long, Integer> committedAt = new HashMap<>();
    private final List<Entry> committed = new ArrayList<>();
    /** Zxids that clients were shown in the current batch. */
    private final List<Long> answered = new ArrayList<>();

    private final Map<Long, Long> digestAt = new HashMap<>();
    /** All committed configurations, in order. */
    private final List<ConfigurationAt> configurations = new ArrayList<>();

    private final MigrationCheck migration = new MigrationCheck();
    private final DivergenceCheck divergence = new DivergenceCheck();

    private final LogMatchingCheck proposals = new LogMatchingCheck();
    private final LeaderReadCheck leaderReads = new LeaderReadCheck(committed);
    private final RecoveryCheck recovery;
    private long starts;
    private int followerCommits;

    /** How far a running process has been checked. */
    private static final class ProcessState {
        long incarnation;
        long boot;
        long nonce;
        boolean reachable;
        int log;
        int checked;
        long committedZxid;
        long appliedZxid;
        long ledEpoch;
    }

    /** @param members the highest member id that the run can use */
    public Invariants(int members, Consumer<Entry> onCommit) {
        this.onCommit = onCommit;
        this.ledgers = new DurabilityLedger[members + 1];
        this.processes = new ProcessState[members + 1];
        this.watermarks = new DiskWatermark[members + 1];
        this.recovery = new RecoveryCheck(ledgers, proposals, committed);

        for (int id = 1; id <= members; id++) {
            ledgers[id] = new DurabilityLedger(id, proposals);
            processes[id] = new ProcessState();
        }
    }

    /** Sets the committed history for a run that starts on the disks of an earlier run. */
    public void setInitialHistory(List<Entry> history) {
        for (Entry entry : history) {
            committedAt.put(entry.zxid(), committed.size());
            committed.add(entry);
        }
    }

    public MigrationCheck migration() {
        return migration;
    }

    public RecoveryCheck recovery() {
        return recovery;
    }

    public LeaderReadCheck leaderReads() {
        return leaderReads;
    }

    public DurabilityLedger ledger(int member) {
        return ledgers[member];
    }

    /**
     * Checks the disk that a starting process has recovered. A member in an epoch must have the history with which that
     * epoch began, and its disk must not look rolled back.
     */
    public void onStart(int member, long incarnation, long boot, RecoveredState found) {
        DiskWatermark start = new DiskWatermark(member, incarnation, boot, ++starts, found.lastZxid());
        processes[member] = new ProcessState();
        processes[member].incarnation = incarnation;
        processes[member].boot = boot;
        processes[member].nonce = starts;
        ledgers[member].recovered(found);
        long began = epochStartZxids.getOrDefault(found.currentEpoch(), Zxid.NONE);
        InvariantViolation.unless(
                found.lastZxid() >= began,
                () -> "The disk of member %d is in epoch %d, which began with history up to %s, and ends at %s"
                        .formatted(member, found.currentEpoch(), Zxid.text(began), Zxid.text(found.lastZxid())));
        if (boot == 1) {
            watermarks[member] = null; // no earlier watermark applies to a wiped disk, whatever its incarnation
        }
        DiskWatermark before = watermarks[member];
        String evidence = before == null ? null : before.evidenceAgainst(start);
        InvariantViolation.unless(
                evidence == null, () -> "Member %d would be detected as rolled back: %s".formatted(member, evidence));
    }

    /** Records that the member's disk was reverted to an earlier state on purpose. */
    public void onRollback(int member) {
        watermarks[member] = null;
        ledgers[member].forgetDurableState();
    }

    /** Peers can see this process from now on. They never see one that crashes while opening its disk. */
    public void onReachable(int member) {
        processes[member].reachable = true;
    }

    /** Models an ideal peer that receives every watermark immediately and never forgets one. */
    private void recordWatermark(DiskWatermark now) {
        DiskWatermark before = watermarks[now.id()];
        watermarks[now.id()] =
                before != null && before.isSameDisk(now) && before.zxid() > now.zxid() ? now.at(before.zxid()) : now;
    }

    /** Checks a member after each batch of its loop. */
    public void afterBatch(int member, Status status) {
        PeerView view = status.peer();
        ProcessState process = processes[member];
        recovery.onView(member, view);
        if (recovery.isGivenUp(member)) {
            answered.clear();
            return;
        }
        giveUpCommitsFrom(recovery.afterBatch(member, view));
        checkLeader(member, process, view);
        divergence.afterBatch(member, status);
        if (process.reachable) {
            recordWatermark(new DiskWatermark(
                    member, process.incarnation, process.boot, process.nonce, view.durableCommittedZxid()));
        }
        if (view.committedZxid() != process.committedZxid) {
            int known = committed.size();
            checkCommitted(member, process, view.committedZxid());
            for (Entry entry : committed.subList(known, committed.size())) {
                if (view.leaderLink() != 0) {
                    checkFollowerCommit(member, entry.zxid());
                }
                checkOnQuorum(member, entry.zxid());
                recovery.onCommit(entry.zxid(), view.epoch());
                leaderReads.onCommit(view.epoch());
            }
        }
        if (status.tree().appliedZxid() != process.appliedZxid) {
            checkApplied(member, process, status.tree());
        }
        InvariantViolation.unless(
                !view.inSync() || status.tree().appliedZxid() == view.committedZxid(),
                () -> "Member %d is in sync without its tree at the committed %s: it is at %s"
                        .formatted(
                                member,
                                Zxid.text(view.committedZxid()),
                                Zxid.text(status.tree().appliedZxid())));
        if (status.readOnly()) {
            checkReadOnly(member, status);
        }
        for (long zxid : answered) {
            InvariantViolation.unless(
                    zxid <= lastCommitted(),
                    () -> "Member %d replied with zxid %s, but the last committed zxid is %s"
                            .formatted(member, Zxid.text(zxid), Zxid.text(lastCommitted())));
        }
        answered.clear();
        migration.afterBatch(member);
    }

    /** Shortens the ensemble's history to what a forced recovery has kept. */
    private void giveUpCommitsFrom(int index) {
        while (committed.size() > index) {
            committedAt.remove(committed.removeLast().zxid());
        }
    }

    /** Requires a sync to cover every earlier commit, also one that no client has seen, which a history cannot show. */
    public void onSyncReply(int member, long zxid, long committedAtArrival) {
        if (recovery.isGivenUp(member)) {
            return; // A member that was declared lost but is only cut off cannot know of the recovery.
        }
        InvariantViolation.unless(
                zxid >= committedAtArrival,
                () -> "A sync returned a stale zxid: member %d answered at %s although %s was committed"
                        .formatted(member, Zxid.text(zxid), Zxid.text(committedAtArrival)));
    }

    /** Checks a transaction that a follower has committed before its leader. */
    private void checkFollowerCommit(int member, long zxid) {
        followerCommits++;
        ledgers[member].checkCounts(zxid);
    }

    /** The number of transactions that a follower committed before its leader. */
    public int followerCommits() {
        return followerCommits;
    }

    /** Checks the tree from which a member in read-only mode would answer any read. */
    private void checkReadOnly(int member, Status status) {
        long zxid = status.tree().appliedZxid();
        InvariantViolation.unless(
                committedAt.containsKey(zxid) || recovery.wasCommitted(zxid),
                () -> "Member %d serves the uncommitted %s in read-only mode".formatted(member, Zxid.text(zxid)));
        InvariantViolation.unless(
                status.peer().exclusion() == null && !status.peer().inSync(),
                () -> "Member %d is in read-only mode although it is excluded or in sync".formatted(member));
    }

    private void checkLeader(int member, ProcessState process, PeerView view) {
        if (view.role() == PeerView.RoleName.LEADING && view.inSync() && view.epoch() != process.ledEpoch) {
            process.ledEpoch = view.epoch();
            String leader = member + " in boot " + process.boot;
            String other = leaderOfEpoch.putIfAbsent(view.epoch(), leader);
            InvariantViolation.unless(
                    other == null || other.equals(leader),
                    () -> "Epoch %d has two leaders: %s and %s".formatted(view.epoch(), other, leader));
            epochStartZxids.putIfAbsent(view.epoch(), endBefore(view.epoch(), ledgers[member].log()));
            InvariantViolation.unless(
                    mayLead(member, process.incarnation, view.configuration(), configurations),
                    () -> "Member %d leads but is not a voter of %s".formatted(member, view.configuration()));
        }
    }

    /**
     * Whether an incarnation may lead with this configuration in force. It must be a voter, or have been removed by the
     * last change, which it may be the only member to know of.
     *
     * @param committed all committed configurations in order; a leader knows each one that was committed before it
     */
    static boolean mayLead(int member, long incarnation, Configuration inForce, List<ConfigurationAt> committed) {
        Configuration former = null;
        for (ConfigurationAt each : committed) {
            if (each.configuration().equals(inForce)) {
                break;
            }
            former = each.configuration();
        }
        return inForce.isVoter(member, incarnation) || (former != null && former.isVoter(member, incarnation));
    }

    /** Returns the last zxid in the log that belongs to an earlier epoch. */
    private static long endBefore(long epoch, List<Entry> log) {
        for (Entry entry : log.reversed()) {
            if (Zxid.epoch(entry.zxid()) < epoch) {
                return entry.zxid();
            }
        }
        return Zxid.NONE;
    }

    /** Checks that the committed histories of all members are prefixes of each other. */
    private void checkCommitted(int member, ProcessState process, long committedZxid) {
        InvariantViolation.unless(
                committedZxid >= process.committedZxid,
                () -> "The committed zxid of member %d fell from %s to %s"
                        .formatted(member, Zxid.text(process.committedZxid), Zxid.text(committedZxid)));
        process.committedZxid = committedZxid;
        List<Entry> log = ledgers[member].log();
        if (process.log != ledgers[member].logVersion()) {
            process.log = ledgers[member].logVersion();
            process.checked = 0;
        }
        int at = Math.min(process.checked, log.size());
        while (at > 0 && log.get(at - 1).zxid() > committedZxid) {
            at--;
        }
        for (; at < log.size() && log.get(at).zxid() <= committedZxid; at++) {
            checkEntry(member, at == 0 ? null : log.get(at - 1), log.get(at));
        }
        process.checked = at;
    }

    private void checkEntry(int member, @Nullable Entry before, Entry entry) {
        int place = committedAt.computeIfAbsent(entry.zxid(), zxid -> commit(member, entry));
        InvariantViolation.unless(
                committed.get(place).equals(entry),
                () -> "Member %d has a different log entry committed at %s: %s instead of %s"
                        .formatted(member, Zxid.text(entry.zxid()), entry, committed.get(place)));
        if (before != null) {
            Integer previous = committedAt.get(before.zxid());
            InvariantViolation.unless(
                    previous != null && previous == place - 1,
                    () -> "Member %d has %s directly before the committed %s"
                            .formatted(member, Zxid.text(before.zxid()), Zxid.text(entry.zxid())));
        }
    }

    /** Records a transaction that no member has committed before, and returns its index. */
    private int commit(int member, Entry entry) {
        long last = lastCommitted();
        InvariantViolation.unless(
                Zxid.follows(last, entry.zxid()),
                () -> "Member %d committed %s, the ensemble's history ends at %s"
                        .formatted(member, Zxid.text(entry.zxid()), Zxid.text(last)));
        committed.add(entry);
        Configuration configuration = TxnCodec.configuration(entry);
        if (configuration != null) {
            configurations.add(new ConfigurationAt(entry.zxid(), configuration));
        }
        onCommit.accept(entry);
        return committed.size() - 1;
    }

    public long lastCommitted() {
        return committed.isEmpty() ? Zxid.NONE : committed.getLast().zxid();
    }

    /** Checks that trees at the same committed zxid are equal. */
    private void checkApplied(int member, ProcessState process, Status.Tree tree) {
        process.appliedZxid = tree.appliedZxid();
        if (tree.appliedZxid() > process.committedZxid) {
            return; // recovery applies the whole log, and its uncommitted tail may still be truncated
        }
        migration.onApplied(member, tree.appliedZxid(), tree.migration());
        if (divergence.mayDiffer(member)) {
            return;
        }
        Long other = digestAt.putIfAbsent(tree.appliedZxid(), tree.digest());
        InvariantViolation.unless(
                other == null || other == tree.digest(),
                () -> "Member %d has a different tree at %s: digest %x instead of %x"
                        .formatted(member, Zxid.text(tree.appliedZxid()), tree.digest(), other));
    }

    public DivergenceCheck divergence() {
        return divergence;
    }

    /** The voter counts of all committed configurations that are not joint. */
    public Set<Integer> voterCounts() {
        return configurations.stream()
                .map(ConfigurationAt::configuration)
                .filter(each -> !each.isJoint())
                .map(each -> each.voters().size())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The last configuration known to be committed; null before the bootstrap transaction. */
    public @Nullable Configuration configuration() {
        return configurations.isEmpty() ? null : configurations.getLast().configuration();
    }

    /**
     * Checks that a transaction is durable on a quorum when the first member commits it. The quorum may be of the
     * configuration in force at its zxid, or of one that follows it in that member's own log.
     */
    void checkOnQuorum(int member, long zxid) {
        Configuration inForce = null;
        for (ConfigurationAt each : configurations) {
            inForce = each.zxid() <= zxid ? each.configuration() : inForce;
        }
        if (inForce != null && isDurable(inForce, zxid)) {
            return;
        }
        for (Entry entry : ledgers[member].log().reversed()) {
            Configuration later = TxnCodec.configuration(entry);
            if (later != null && isDurable(later, zxid)) {
                return;
            }
            if (later != null && entry.zxid() <= zxid) {
                inForce = later;
                break;
            }
        }
        // A run that starts from a prepared snapshot has not seen the configuration.
        if (inForce != null) {
            throw new InvariantViolation("Member %d has committed %s, which is not on a quorum of %s"
                    .formatted(member, Zxid.text(zxid), inForce));
        }
    }

    /** Asks each side of a joint configuration separately, so that a bug in the server's joint rule cannot hide itself. */
    private boolean isDurable(Configuration configuration, long zxid) {
        List<ConfigMember> next = configuration.next();
        return isDurable(configuration.members(), zxid) && (next == null || isDurable(next, zxid));
    }

    private boolean isDurable(List<ConfigMember> members, long zxid) {
        return Configuration.initial(members)
                .isQuorum((id, incarnation) -> proposals.contains(ledgers[id].formerEnd(), zxid)
                        || (processes[id].incarnation == incarnation
                                && proposals.contains(ledgers[id].durableEnd(), zxid)));
    }

    /** The incarnation of a member's last start. */
    public long incarnation(int member) {
        return processes[member].incarnation;
    }

    /** Records that a client is shown the tree at this zxid, which must be committed by the end of the batch. */
    public void onReply(long zxid) {
        answered.add(zxid);
    }

    /** The transactions that any member has committed, in order. */
    public List<Entry> committed() {
        return Collections.unmodifiableList(committed);
    }
}
