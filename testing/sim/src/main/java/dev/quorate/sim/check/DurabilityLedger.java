package dev.quorate.sim.check;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Tracks across restarts what one member's storage was asked to write and has reported as durable. It checks that
 * recovery finds at least the durable state, and that the member sends no promise or acknowledgment before it is
 * durable.
 */
public final class DurabilityLedger {
    private final int member;
    private final LogMatchingCheck proposals;
    private List<Entry> log = new ArrayList<>();
    private int logVersion;
    private List<Entry> staged = new ArrayList<>();
    private long stagedFrom = -1;
    private long stagedDurable;
    private boolean switching;
    private boolean damaged;
    private boolean hasGarbageInLog;
    /** What a member with a damaged last write may report beyond its durable log. */
    private long lastWriteBound;

    private boolean reinitialized;
    private boolean bootstrapped;
    private long durableEnd;
    private long formerEnd;
    private long acceptedEpoch;
    private long currentEpoch;
    private long askedAcceptedEpoch;
    private long askedCurrentEpoch;
    /** The pending fences that no append follows. */
    private int trailingFences;
    /** For each other pending fence, the last zxid before it, if {@link #log} has one. */
    private final ArrayDeque<OptionalLong> fenceEnds = new ArrayDeque<>();

    DurabilityLedger(int member, LogMatchingCheck proposals) {
        this.member = member;
        this.proposals = proposals;
    }

    /** The log entries since the member's snapshot, as its loop submitted them. */
    List<Entry> log() {
        return log;
    }

    /** A counter that changes whenever {@link #log} is replaced. */
    int logVersion() {
        return logVersion;
    }

    /** The last zxid that is certainly on this disk. */
    public long durableEnd() {
        return durableEnd;
    }

    /** The current epoch that is certainly on this disk. */
    long currentEpoch() {
        return currentEpoch;
    }

    /** Sets whether the disk is corrupt, in which case recovery may report missing data. */
    public void setDamaged(boolean now) {
        damaged = now;
    }

    /** Sets whether a power loss has left garbage, which recovery cannot tell from a damaged last write. */
    public void setGarbageInLog(boolean now) {
        hasGarbageInLog = now;
    }

    /** The last durable zxid before the disk was wiped or rolled back. */
    long formerEnd() {
        return formerEnd;
    }

    /** Records that the initial members are on disk. */
    public void onBootstrapSaved() {
        bootstrapped = true;
    }

    /**
     * Whether nothing was ever saved. If the others have bootstrapped meanwhile, the member treats its disk as lost.
     */
    public boolean isBlank() {
        return !bootstrapped && acceptedEpoch == 0 && currentEpoch == 0 && durableEnd == 0;
    }

    /** Records that the disk was replaced with an empty one. */
    public void onWipe() {
        bootstrapped = false;
        askedAcceptedEpoch = 0;
        askedCurrentEpoch = 0;
        forgetDurableState();
    }

    /** Lets the next recovery find any state that the disk ever had. */
    void forgetDurableState() {
        formerEnd = Math.max(formerEnd, durableEnd);
        acceptedEpoch = 0;
        currentEpoch = 0;
        durableEnd = 0;
        loading();
        dropStaged();
    }

    /** Checks the result of recovery, which is not durable yet. */
    public void recovered(RecoveredState found) {
        boolean nothing = found.acceptedEpoch() == 0 && found.currentEpoch() == 0 && found.lastZxid() == Zxid.NONE;
        // A member that loses power before saving anything, while the others bootstrap, reports its data as lost.
        if ((damaged || isBlank()) && found.dataLoss() != null && nothing) {
            onWipe();
            reinitialized = true;
        }
        InvariantViolation.unless(
                (reinitialized || found.dataLoss() == null)
                        && (damaged || found.holes().stream().allMatch(hole -> hasGarbageInLog && hole.isLastWrite())),
                () -> "Member %d reports missing data although its disk lost nothing durable: %s"
                        .formatted(member, found));
        InvariantViolation.unless(
                found.acceptedEpoch() >= acceptedEpoch,
                () -> "Member %d forgot that it accepted epoch %d: now %d"
                        .formatted(member, acceptedEpoch, found.acceptedEpoch()));
        InvariantViolation.unless(
                found.currentEpoch() >= currentEpoch,
                () -> "The current epoch of member %d fell from %d to %d"
                        .formatted(member, currentEpoch, found.currentEpoch()));
        InvariantViolation.unless(
                found.acceptedEpoch() <= askedAcceptedEpoch && found.currentEpoch() <= askedCurrentEpoch,
                () -> "Member %d found epochs that it never wrote: %s".formatted(member, found));
        InvariantViolation.unless(
                found.lastZxid() >= durableEnd,
                () -> "Member %d lost durable entries: they ended at %s, now at %s"
                        .formatted(member, Zxid.text(durableEnd), Zxid.text(found.lastZxid())));
        loading();
        dropStaged();
    }

    /** Records that the result of recovery is durable. */
    public void opened(RecoveredState found) {
        acceptedEpoch = found.acceptedEpoch();
        currentEpoch = found.currentEpoch();
        durableEnd = found.intactZxid();
        lastWriteBound = found.holes().isEmpty() ? Zxid.NONE : found.lastZxid();
        trailingFences = 0;
        fenceEnds.clear();
    }

    /** Clears the log, which is about to be reloaded from disk. */
    public void loading() {
        log = new ArrayList<>();
        logVersion++;
    }

    public void loaded(List<Entry> entries) {
        add(log, entries);
    }

    public void append(List<Entry> entries) {
        for (; trailingFences > 0; trailingFences--) {
            fenceEnds.add(logEnd());
        }
        add(stagedFrom < 0 ? log : staged, entries);
    }

    private void add(List<Entry> history, List<Entry> entries) {
        proposals.appended(member, history, entries);
        history.addAll(entries);
    }

    /** Whether no member has had this entry before, which means that the appending member proposes it. */
    public boolean isNew(Entry entry) {
        return proposals.isNew(entry);
    }

    public void beginStaging(long zxid) {
        dropStaged();
        stagedFrom = zxid;
    }

    /** Stages a history that shares the log up to {@code zxid}. */
    public void beginResync(long zxid) {
        beginStaging(zxid);
        log.stream().filter(entry -> entry.zxid() <= zxid).forEach(staged::add);
    }

    /** Whether appends go to a history that has not replaced the member's own yet. */
    public boolean isStaging() {
        return stagedFrom >= 0;
    }

    public void truncate(long zxid) {
        while (!log.isEmpty() && log.getLast().zxid() > zxid) {
            log.removeLast();
        }
        durableEnd = Math.min(durableEnd, zxid);
    }

    public void saveEpochs(long accepted, long current) {
        askedAcceptedEpoch = Math.max(askedAcceptedEpoch, accepted);
        askedCurrentEpoch = Math.max(askedCurrentEpoch, current);
        if (stagedFrom >= 0) {
            switching = true;
            durableEnd = Math.min(durableEnd, stagedFrom);
        }
    }

    public void epochsSaved(long accepted, long current) {
        acceptedEpoch = Math.max(acceptedEpoch, accepted);
        currentEpoch = Math.max(currentEpoch, current);
        if (switching) {
            log = staged;
            logVersion++;
            durableEnd = Math.max(stagedFrom, stagedDurable);
            staged = new ArrayList<>();
            dropStaged();
        }
    }

    public void appended(long zxid) {
        if (stagedFrom >= 0) {
            stagedDurable = Math.max(stagedDurable, zxid);
        } else {
            durableEnd = Math.max(durableEnd, zxid);
        }
    }

    public void fence() {
        trailingFences++;
    }

    /**
     * Records a completed fence, which drops a staged history that was not switched to. Until then its entries may
     * still become durable.
     */
    public void fenced(long zxid) {
        if (!switching) {
            dropStaged();
        }
        if (fenceEnds.isEmpty()) {
            trailingFences--;
            checkLogEnd(zxid);
        } else {
            checkLogEnd(zxid, fenceEnds.remove());
        }
    }

    /** Checks and records the last zxid that the storage reports after a load or a fence. */
    public void checkLogEnd(long zxid) {
        checkLogEnd(zxid, logEnd());
    }

    private OptionalLong logEnd() {
        return log.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(log.getLast().zxid());
    }

    private void checkLogEnd(long zxid, OptionalLong expected) {
        long last = expected.orElse(zxid);
        InvariantViolation.unless(
                zxid == last,
                () -> "The log of member %d ends at %s, but its loop appended entries up to %s"
                        .formatted(member, Zxid.text(zxid), Zxid.text(last)));
        durableEnd = zxid;
    }

    /** Checks that the promise or acknowledgment in an outgoing message is durable. */
    public void checkOutgoing(Message message) {
        switch (message) {
            case Message.AckEpoch ack -> checkDurable(!ack.promised() || acceptedEpoch >= ack.epoch(), message);
            case Message.NewEpoch proposal -> checkDurable(acceptedEpoch >= proposal.epoch(), message);
            case Message.AckNewLeader ack ->
                checkDurable(currentEpoch >= ack.epoch() && durableEnd >= ack.zxid(), message);
            case Message.Ack ack -> checkDurable(durableEnd >= ack.zxid(), message);
            case Message.LeaderAck ack ->
                checkDurable(currentEpoch >= ack.epoch() && durableEnd >= ack.zxid(), message);
            case Message.Ballot ballot ->
                checkDurable(
                        damaged
                                || durableEnd >= ballot.lastZxid()
                                || (!ballot.viable() && lastWriteBound >= ballot.lastZxid()),
                        message);
            default -> {
                // Other messages promise nothing.
            }
        }
    }

    /** Checks that this disk may count toward the commit of a zxid: it is in that epoch, and promised no later one. */
    void checkCounts(long zxid) {
        InvariantViolation.unless(
                currentEpoch == Zxid.epoch(zxid) && acceptedEpoch == currentEpoch,
                () -> "Member %d counted its disk for %s with current epoch %d and accepted epoch %d"
                        .formatted(member, Zxid.text(zxid), currentEpoch, acceptedEpoch));
    }

    private void checkDurable(boolean durable, Message message) {
        InvariantViolation.unless(
                durable, () -> "Member %d sent a message before its state was durable: %s".formatted(member, message));
    }

    private void dropStaged() {
        staged.clear();
        stagedFrom = -1;
        stagedDurable = 0;
        switching = false;
    }
}
