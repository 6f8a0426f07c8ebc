package dev.quorate.ensemble.zab;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An in-memory disk that runs queued operations one at a time. A crash loses the operations that have not run. */
final class MemoryDisk {
    private final ArrayDeque<Runnable> queued = new ArrayDeque<>();
    private List<Entry> log = new ArrayList<>();
    private @Nullable List<Entry> staged;
    private long stagedFloor = -1;
    private long floorZxid;
    private long acceptedEpoch;
    private long currentEpoch;
    /** The log entries that were lost to damage, by zxid. */
    private final TreeMap<Long, Entry> missing = new TreeMap<>();

    private final List<Entry> fetched = new ArrayList<>();
    private List<InitialMember> initialMembers = List.of();

    /** Returns the whole history. The log entries up to the floor represent a snapshot. */
    List<Entry> log() {
        return log;
    }

    long floorZxid() {
        return floorZxid;
    }

    long lastZxid() {
        return lastOf(log);
    }

    static long lastOf(List<Entry> entries) {
        return entries.isEmpty() ? Zxid.NONE : entries.getLast().zxid();
    }

    void initialMembers(List<InitialMember> members) {
        initialMembers = members;
    }

    void purgeTo(long zxid) {
        floorZxid = Math.max(floorZxid, zxid);
    }

    boolean holds(Entry entry) {
        return log.contains(entry);
    }

    /** Returns whether a log entry was written and never truncated, even if it was lost to damage since. */
    boolean logged(Entry entry) {
        return holds(entry) || entry.equals(missing.get(entry.zxid()));
    }

    /** Makes these log entries unreadable. */
    void damage(Collection<Entry> entries) {
        for (Entry entry : entries) {
            if (log.remove(entry)) {
                missing.put(entry.zxid(), entry);
            }
        }
    }

    boolean isDamaged() {
        return !missing.isEmpty();
    }

    /** Returns the log entries before the first hole. */
    List<Entry> intact() {
        return isDamaged()
                ? log.stream()
                        .filter(entry -> entry.zxid() < missing.firstKey())
                        .toList()
                : log;
    }

    /** Returns the answer to a peer that fetches this range to repair its log. */
    List<Entry> records(long afterZxid, long toZxid) {
        boolean here = afterZxid == Zxid.NONE || log.stream().anyMatch(entry -> entry.zxid() == afterZxid);
        boolean branch =
                Zxid.epoch(afterZxid) == Zxid.epoch(toZxid) || log.stream().anyMatch(entry -> entry.zxid() == toZxid);
        Long next = missing.higherKey(afterZxid);
        return !here || !branch
                ? List.of()
                : log.stream()
                        .filter(entry -> entry.zxid() > afterZxid
                                && entry.zxid() <= toZxid
                                && (next == null || entry.zxid() < next))
                        .limit(3)
                        .toList();
    }

    private List<Hole> holes() {
        List<Hole> holes = new ArrayList<>();
        long before = Zxid.NONE;
        List<Long> all = new ArrayList<>(missing.keySet());
        log.forEach(entry -> all.add(entry.zxid()));
        all.sort(null);
        for (long zxid : all) {
            boolean hole = missing.containsKey(zxid);
            boolean extendsHole = !holes.isEmpty() && holes.getLast().toZxid() == before;
            if (hole && extendsHole) {
                holes.set(holes.size() - 1, new Hole(holes.getLast().afterZxid(), zxid));
            } else if (hole) {
                holes.add(new Hole(before, zxid));
            }
            before = zxid;
        }
        return holes;
    }

    private void fill(Effect.Fill fill, Consumer<Event> done) {
        for (Entry entry : fill.entries()) {
            Invariants.check(
                    entry.equals(missing.get(entry.zxid())), "Filled a log entry that was not missing: " + entry);
        }
        // The fetched log entries are installed together, once all have arrived.
        fetched.addAll(fill.entries());
        if (fetched.size() < missing.size()) {
            TreeMap<Long, Entry> left = new TreeMap<>(missing);
            fetched.forEach(entry -> left.remove(entry.zxid()));
            MemoryDisk then = new MemoryDisk();
            then.log = new ArrayList<>(log);
            then.log.addAll(fetched);
            then.missing.putAll(left);
            done.accept(new Event.Filled(fill.generation(), then.holes()));
            return;
        }
        log.addAll(fetched);
        log.sort(Comparator.comparingLong(Entry::zxid));
        missing.clear();
        fetched.clear();
        done.accept(new Event.Repaired(fill.generation(), recovered(), List.of()));
    }

    RecoveredState recovered() {
        List<Hole> holes = holes();
        List<Entry> log = intact();
        List<Long> ends = new ArrayList<>();
        if (floorZxid != Zxid.NONE) {
            ends.add(floorZxid);
        }
        for (int i = 0; i < log.size(); i++) {
            long zxid = log.get(i).zxid();
            boolean end = i + 1 == log.size() || Zxid.epoch(log.get(i + 1).zxid()) != Zxid.epoch(zxid);
            if (end && zxid > floorZxid) {
                ends.add(zxid);
            }
        }
        long timeMs = log.isEmpty() ? 0 : log.getLast().timeMs();
        long reportedZxid = holes.isEmpty()
                ? lastOf(log)
                : Math.max(lastZxid(), holes.getLast().toZxid());
        return new RecoveredState(
                acceptedEpoch, currentEpoch, reportedZxid, floorZxid, ends, timeMs, initialMembers, holes, null);
    }

    /** Returns whether an operation is queued. */
    boolean isBusy() {
        return !queued.isEmpty();
    }

    /** Runs the next queued operation. */
    void runNext() {
        queued.remove().run();
    }

    /** Simulates a crash, which drops all queued operations and staged data. */
    void crash() {
        queued.clear();
        fetched.clear();
        staged = null;
    }

    void perform(Effect effect, Consumer<Event> done) {
        switch (effect) {
            case Effect.Append e ->
                queued.add(() -> {
                    List<Entry> target = staged != null ? staged : log;
                    for (Entry entry : e.entries()) {
                        Invariants.check(
                                Zxid.follows(lastOf(target), entry.zxid()), "Append would leave a gap in the log");
                        target.add(entry);
                    }
                    done.accept(new Event.Appended(e.generation(), lastOf(target)));
                });
            case Effect.SaveEpochs e ->
                queued.add(() -> {
                    acceptedEpoch = e.acceptedEpoch();
                    currentEpoch = e.currentEpoch();
                    switchToStaged();
                    done.accept(new Event.EpochsSaved(e.generation()));
                });
            case Effect.BeginResync e ->
                queued.add(() -> {
                    staged = new ArrayList<>(intact());
                    staged.removeIf(entry -> entry.zxid() > e.afterZxid());
                    stagedFloor = floorZxid;
                });
            case Effect.Fill e -> queued.add(() -> fill(e, done));
            case Effect.Truncate e ->
                queued.add(() -> {
                    log.removeIf(entry -> entry.zxid() > e.zxid());
                    done.accept(new Event.Truncated(e.generation(), lastZxid()));
                });
            case Effect.Fence e ->
                queued.add(() -> {
                    staged = null;
                    fetched.clear();
                    done.accept(new Event.Fenced(e.generation(), lastOf(intact())));
                });
            case Effect.SaveInitialMembers e ->
                queued.add(() -> {
                    initialMembers = e.members();
                    done.accept(new Event.InitialMembersSaved());
                });
            default -> throw new IllegalArgumentException("Not a disk effect: " + effect);
        }
    }

    private void switchToStaged() {
        if (staged != null && stagedFloor >= 0) {
            log = staged;
            missing.clear();
            floorZxid = stagedFloor;
            staged = null;
            stagedFloor = -1;
        }
    }

    /** Stages a complete snapshot. */
    void stage(long generation, List<Entry> snapshot, Consumer<Event> done) {
        queued.add(() -> {
            staged = new ArrayList<>(snapshot);
            stagedFloor = lastOf(snapshot);
            long timeMs = snapshot.isEmpty() ? 0 : snapshot.getLast().timeMs();
            done.accept(new Event.SnapshotStaged(generation, stagedFloor, timeMs, null));
        });
    }
}
