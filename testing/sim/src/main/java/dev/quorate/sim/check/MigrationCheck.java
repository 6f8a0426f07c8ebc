package dev.quorate.sim.check;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Migration.Phase;
import dev.quorate.ensemble.tree.model.MigrationReport;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks a live migration from or to ZooKeeper by replaying the committed log on an independent model. Every member
 * must be in the model's phase, an imported tree must equal its source, a tree that is fenced for export must not
 * change, no client may be answered during an import or a fence, and the migration must lose no session.
 */
public final class MigrationCheck {
    /** After a shorter fence, an expiry may have been decided before it. */
    private static final long MIN_CLOSED_NS = 1_000_000_000L;

    /** The share of its timeout that a session has after the ensemble opens: all of it, less clock drift. */
    private static final double MIN_SHARE_AFTER_OPENING = 0.97;

    /** The state from each committed step on. */
    private final TreeMap<Long, Migration> states = new TreeMap<>(Map.of(Long.MIN_VALUE, Migration.NONE));

    private final Map<Long, List<Copy>> copiesByAttempt = new HashMap<>();
    private final Map<Long, Long> fencedDigests = new HashMap<>();

    /** Transactions of clients and expirations that were committed while the ensemble was closed. */
    private final Set<Long> ineffective = new HashSet<>();

    private final Map<Long, Integer> timeoutsMs = new HashMap<>();
    private final Set<Long> ended = new HashSet<>();
    private final List<Long> answeredZxids = new ArrayList<>();
    private final List<Long> refusedSessions = new ArrayList<>();
    private long closedNs;
    private long openedNs = Long.MIN_VALUE / 2;

    /** The source after a number of batches. */
    public record Copy(long contentDigest, Map<Long, Integer> sessionTimeoutsMs) {}

    /** @param copies by the number of applied batches, from 0 */
    public void expect(long attempt, List<Copy> copies) {
        copiesByAttempt.put(attempt, copies);
    }

    /** The state after the last committed transaction. */
    public Migration state() {
        return states.lastEntry().getValue();
    }

    /** Whether a step has ever taken effect. */
    public boolean hasBegun() {
        return states.size() > 1;
    }

    /** Returns the transactions that the model of the clients' history must see. */
    public List<Entry> effective(List<Entry> committed) {
        return committed.stream()
                .filter(entry -> !ineffective.contains(entry.zxid()))
                .toList();
    }

    /** Called once for each committed transaction, in order. */
    public void onCommit(Entry entry, SessionCheck sessions, long nowNs) {
        Txn txn = SessionCheck.decode(entry);
        Migration before = state();
        if (txn.command() instanceof Command.MigrationStep step) {
            Migration after = next(before, step, entry.zxid(), sessions.open().isEmpty());
            if (!after.equals(before)) {
                states.put(entry.zxid(), after);
                onChange(before, after, sessions, nowNs);
            }
        } else if (before.isClosed() && concernsSessions(txn)) {
            ineffective.add(entry.zxid());
        } else {
            follow(entry.zxid(), txn.command(), nowNs);
            sessions.onCommit(entry, nowNs);
        }
    }

    private static boolean concernsSessions(Txn txn) {
        return txn.caller().sessionId() != 0
                || txn.command() instanceof Command.CreateSession
                || txn.command() instanceof Command.AttachSession
                || txn.command() instanceof Command.CloseSession
                || txn.command() instanceof Command.DeleteContainer;
    }

    /** No client writes before an import, so only sessions can keep the tree from being empty. */
    private static Migration next(Migration now, Command.MigrationStep step, long zxid, boolean hasNoSessions) {
        Phase phase = now.phase();
        boolean importing = phase == Phase.IMPORTING;
        return switch (step) {
            case Command.BeginImport begin ->
                (importing ? begin.attempt() != now.attempt() : phase == Phase.NONE && hasNoSessions)
                        ? new Migration(Phase.IMPORTING, begin.attempt(), 0, 0)
                        : now;
            case Command.ApplyImport batch ->
                importing && batch.attempt() == now.attempt() && batch.batch() == now.batches() + 1
                        ? new Migration(phase, now.attempt(), batch.batch(), batch.sourceZxid())
                        : now;
            case Command.AdoptImport adopt ->
                now.equals(new Migration(Phase.IMPORTING, adopt.attempt(), adopt.lastBatch(), adopt.sourceZxid()))
                                && Zxid.epoch(zxid) > Zxid.epoch(now.sourceZxid())
                        ? now.withPhase(Phase.IMPORTED)
                        : now;
            case Command.PrepareExport prepare -> now.isClosed() ? now : now.withPhase(Phase.EXPORTING);
            case Command.Fence fence -> phase == Phase.EXPORTING ? now.withPhase(Phase.FENCED) : now;
            case Command.Reopen reopen -> now.withPhase(now.attempt() == 0 ? Phase.NONE : Phase.IMPORTED);
        };
    }

    private void onChange(Migration before, Migration after, SessionCheck sessions, long nowNs) {
        boolean adopted = before.phase() == Phase.IMPORTING && after.phase() == Phase.IMPORTED;
        if (adopted) {
            timeoutsMs.putAll(copy(after).sessionTimeoutsMs());
            copy(after).sessionTimeoutsMs().forEach(sessions::onImported);
        }
        if (after.isClosed() && !before.isClosed()) {
            closedNs = nowNs;
        } else if (adopted || (before.isClosed() && !after.isClosed() && nowNs - closedNs >= MIN_CLOSED_NS)) {
            openedNs = nowNs;
        }
    }

    private Copy copy(Migration migration) {
        return copiesByAttempt.getOrDefault(migration.attempt(), List.of()).get((int) migration.batches());
    }

    private void follow(long zxid, Command command, long nowNs) {
        if (command instanceof Command.CreateSession create) {
            timeoutsMs.put(zxid, create.timeoutMs());
        } else if (command instanceof Command.CloseSession close) {
            ended.add(close.sessionId());
            int timeoutMs = timeoutsMs.getOrDefault(close.sessionId(), 0);
            InvariantViolation.unless(
                    !close.expired() || nowNs - openedNs >= MIN_SHARE_AFTER_OPENING * timeoutMs * 1e6,
                    () -> "A session (timeout %d ms, id 0x%x) expired %.0f ms after the ensemble opened"
                            .formatted(timeoutMs, close.sessionId(), (nowNs - openedNs) / 1e6));
        }
    }

    /** Records that a client got any answer from a member that had applied this zxid. */
    public void onAnswer(long zxid) {
        answeredZxids.add(zxid);
    }

    /** Records that a client was told that its session has expired. */
    public void onRefusal(long session) {
        refusedSessions.add(session);
    }

    /** Checks a member's answers in this batch, after its commits are known. */
    void afterBatch(int member) {
        for (long zxid : answeredZxids) {
            InvariantViolation.unless(
                    !states.floorEntry(zxid).getValue().isClosed(),
                    () -> "Member %d answered a client at %s, while the ensemble was closed"
                            .formatted(member, Zxid.text(zxid)));
        }
        for (long session : refusedSessions) {
            InvariantViolation.unless(
                    !hasBegun() || ended.contains(session),
                    () -> "Member %d reported the live session 0x%x as expired".formatted(member, session));
        }
        answeredZxids.clear();
        refusedSessions.clear();
    }

    /** Checks a member's tree at a committed zxid. */
    void onApplied(int member, long zxid, MigrationReport report) {
        Map.Entry<Long, Migration> since = states.floorEntry(zxid);
        Migration expected = since.getValue();
        InvariantViolation.unless(
                report.migration().equals(expected),
                () -> "Member %d has %s at %s instead of %s"
                        .formatted(member, report.migration(), Zxid.text(zxid), expected));
        if (expected.isClosed()) {
            long digest = expected.phase() == Phase.IMPORTING
                    ? copy(expected).contentDigest()
                    : fencedDigests.computeIfAbsent(since.getKey(), unused -> report.contentDigest());
            InvariantViolation.unless(
                    report.contentDigest() == digest,
                    () -> "Member %d has the wrong content at %s in %s".formatted(member, Zxid.text(zxid), expected));
        }
    }
}
