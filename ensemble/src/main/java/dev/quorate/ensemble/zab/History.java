package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol's view of a member's log: its bounds, its durable and committed positions, its configurations, and its
 * tail in memory.
 *
 * <p>Committed log entries are evicted from the tail when it exceeds its limits. Uncommitted ones stay, except in a
 * staged history. Zxids have no gaps within an epoch, so the last zxid of each epoch determines which log entries
 * exist.
 */
final class History {
    /** Marks a position before the start of the known history. */
    static final long BELOW_FLOOR = -1;

    /**
     * The limits of the tail while no learner is catching up. The garbage collector copies every log entry in the tail,
     * so a long tail lengthens its pauses.
     */
    static final int SHORT_TAIL_ENTRIES = 2048;

    private static final long SHORT_TAIL_BYTES = 1 << 20;

    private final int tailEntries;
    private final long tailBytes;
    private long floorZxid;
    /** The last zxid of each epoch before that of {@link #lastZxid}, starting with the floor. */
    private final List<Long> closedEpochs;

    private final Tail tail;
    private long lastZxid;
    private long lastTimeMs;
    private long durableZxid;
    private long committedZxid;
    private boolean staged;
    private boolean keepsLongTail;
    private final PeerSettings.Configurations finder;
    /** The last committed configuration, followed by the uncommitted ones in log order. */
    private final List<ConfigurationAt> configurations = new ArrayList<>();

    private boolean beginsWithSnapshot;
    /** The ranges after {@link #lastZxid} that were lost to disk damage. */
    private List<Hole> holes = List.of();
    /** The last zxid before the damage occurred; {@link Zxid#NONE} if there is no damage. */
    private long reportedZxid;

    private History(PeerSettings settings, long floorZxid, List<Long> epochEnds, long lastZxid, long lastTimeMs) {
        this.finder = settings.configurations();
        this.tailEntries = settings.tailEntries();
        this.tailBytes = settings.tailBytes();
        this.floorZxid = floorZxid;
        this.closedEpochs = new ArrayList<>(epochEnds);
        this.tail = new Tail(lastZxid);
        this.lastZxid = lastZxid;
        this.lastTimeMs = lastTimeMs;
        this.durableZxid = lastZxid;
        if (!closedEpochs.isEmpty() && closedEpochs.getLast() == lastZxid) {
            closedEpochs.removeLast();
        }
    }

    /** Creates the history that was recovered from disk. */
    static History of(PeerSettings settings, RecoveredState recovered, List<ConfigurationAt> configurations) {
        History history = new History(
                settings, recovered.floorZxid(), recovered.epochEnds(), recovered.intactZxid(), recovered.lastTimeMs());
        history.configurations.addAll(configurations);
        history.holes = recovered.holes();
        history.reportedZxid = recovered.holes().isEmpty() ? Zxid.NONE : recovered.lastZxid();
        return history;
    }

    /** Returns a staged replacement for this damaged history, which shares the log entries up to {@code zxid}. */
    History stageResyncAfter(PeerSettings settings, long zxid) {
        check(isDamaged() && contains(zxid), "no position to resynchronize from", zxid);
        List<Long> epochEnds = new ArrayList<>(closedEpochs);
        epochEnds.removeIf(end -> end > zxid);
        History replacement = new History(settings, floorZxid, epochEnds, zxid, lastTimeMs);
        replacement.configurations.addAll(configurations);
        replacement.configurations.removeIf(found -> found.zxid() > zxid);
        replacement.staged = true;
        return replacement;
    }

    /** Returns whether log entries are missing. If so, {@link #lastZxid} is the last one before the first hole. */
    boolean isDamaged() {
        return !holes.isEmpty();
    }

    List<Hole> holes() {
        return holes;
    }

    /** Returns the last zxid that this history ever reached, even if damaged since. Elections use this value. */
    long reportedZxid() {
        return Math.max(reportedZxid, lastZxid);
    }

    /** No voter has the damaged last write beyond {@code zxid}, so a candidate needs no more than that. */
    void limitReportedZxid(long zxid) {
        check(isDamaged() && zxid >= holes.getLast().afterZxid(), "durable entries are to be given up", zxid);
        reportedZxid = Math.min(reportedZxid, zxid);
    }

    /**
     * Creates a staged history that starts with a snapshot at {@code zxid}. Until it is installed, it may evict durable
     * log entries that are not committed, because the tree is loaded from disk after the installation.
     */
    static History ofSnapshot(
            PeerSettings settings,
            long zxid,
            long lastTimeMs,
            @Nullable Configuration configuration,
            long committedZxid) {
        History history = new History(settings, zxid, List.of(), zxid, lastTimeMs);
        if (configuration != null) {
            history.configurations.add(new ConfigurationAt(zxid, configuration));
        }
        history.committedZxid = committedZxid;
        history.staged = true;
        history.beginsWithSnapshot = true;
        return history;
    }

    /** Marks this staged history as installed, and returns whether it starts with a snapshot. */
    boolean markInstalled() {
        staged = false;
        return beginsWithSnapshot;
    }

    long lastZxid() {
        return lastZxid;
    }

    /** Returns the time of the next log entry. See {@link Entry#timeMs}. */
    long nextTimeMs(long wallMs) {
        return lastTimeMs - wallMs > Entry.MAX_HELD_MS ? wallMs : Math.max(wallMs, lastTimeMs);
    }

    long durableZxid() {
        return durableZxid;
    }

    long committedZxid() {
        return committedZxid;
    }

    /** Returns the latest configuration in this history, or null if there is none. */
    @Nullable
    Configuration configuration() {
        return configurations.isEmpty() ? null : configurations.getLast().configuration();
    }

    /** Returns the latest configuration that is known to be committed, or null if there is none. */
    @Nullable
    Configuration committedConfiguration() {
        for (int i = configurations.size() - 1; i >= 0; i--) {
            if (configurations.get(i).zxid() <= committedZxid) {
                return configurations.get(i).configuration();
            }
        }
        return null;
    }

    /** Returns the configuration before the latest, or null if the latest is committed or is the only one. */
    @Nullable
    Configuration formerConfiguration() {
        int last = configurations.size() - 1;
        boolean open = last > 0 && configurations.get(last).zxid() > committedZxid;
        return open ? configurations.get(last - 1).configuration() : null;
    }

    long floorZxid() {
        return floorZxid;
    }

    /**
     * Records that the log on disk is complete only after {@code purgedZxid}. Log entries in memory remain available. A
     * report about an earlier history is ignored.
     */
    void raiseFloor(long purgedZxid) {
        long zxid = Math.min(purgedZxid, tail.afterZxid());
        if (zxid <= floorZxid || !contains(zxid)) {
            return;
        }
        closedEpochs.removeIf(end -> end <= zxid);
        if (zxid != lastZxid) {
            closedEpochs.addFirst(zxid);
        }
        floorZxid = zxid;
    }

    boolean contains(long zxid) {
        return lastAtOrBefore(zxid) == zxid;
    }

    /**
     * Returns the last zxid of this history that is at most {@code zxid}. Returns {@link Zxid#NONE} if the history is
     * complete and has none, and {@link #BELOW_FLOOR} if that part was purged.
     */
    long lastAtOrBefore(long zxid) {
        if (zxid < floorZxid) {
            return BELOW_FLOOR;
        }
        for (int i = closedEpochs.size(); i >= 0; i--) {
            long end = i == closedEpochs.size() ? lastZxid : closedEpochs.get(i);
            if (end <= zxid) {
                return end;
            }
            if (Zxid.epoch(end) == Zxid.epoch(zxid) && Zxid.counter(zxid) > 0) {
                return zxid;
            }
        }
        return Zxid.NONE;
    }

    /** Returns whether these log entries continue this history without a gap. */
    boolean isContinuedBy(List<Entry> entries) {
        long last = lastZxid;
        for (Entry entry : entries) {
            if (!Zxid.follows(last, entry.zxid())) {
                return false;
            }
            last = entry.zxid();
        }
        return true;
    }

    void append(List<Entry> entries) {
        for (Entry entry : entries) {
            append(entry);
        }
    }

    private void append(Entry entry) {
        long zxid = entry.zxid();
        if (!Zxid.follows(lastZxid, zxid)) {
            throw new IllegalStateException("Log entry " + Zxid.text(zxid) + " cannot follow " + Zxid.text(lastZxid));
        }
        if (lastZxid != Zxid.NONE && Zxid.epoch(zxid) != Zxid.epoch(lastZxid)) {
            closedEpochs.add(lastZxid);
        }
        lastZxid = zxid;
        lastTimeMs = entry.timeMs();
        tail.append(entry);
        Configuration found = finder.of(entry);
        if (found != null) {
            configurations.add(new ConfigurationAt(zxid, found));
        }
    }

    /** Records that everything up to {@code zxid} is durable. */
    void markDurable(long zxid) {
        check(zxid <= lastZxid, "durable beyond the end of the log", zxid);
        if (zxid > durableZxid) {
            durableZxid = zxid;
            trim();
        }
    }

    /** Commits everything up to {@code zxid}, and returns the newly committed log entries that are in memory. */
    List<Entry> commit(long zxid) {
        check(zxid <= lastZxid, "committed beyond the end of the log", zxid);
        check(zxid >= committedZxid, "the committed zxid decreased", zxid);
        List<Entry> entries = tail.slice(tail.indexAfter(committedZxid), tail.indexAfter(zxid));
        committedZxid = zxid;
        while (configurations.size() > 1 && configurations.get(1).zxid() <= zxid) {
            configurations.removeFirst();
        }
        trim();
        return entries;
    }

    /** Returns the committed log entries after {@code zxid}, which must be in memory. */
    List<Entry> committedAfter(long zxid) {
        check(tailCovers(zxid), "committed entries are neither in the tree nor in memory", zxid);
        return tail.slice(tail.indexAfter(zxid), tail.indexAfter(committedZxid));
    }

    /** Returns the log entries in ({@code afterZxid}, {@code toZxid}] that are in memory. */
    List<Entry> tailBetween(long afterZxid, long toZxid) {
        return tail.slice(tail.indexAfter(afterZxid), tail.indexAfter(toZxid));
    }

    /** Drops everything after {@code zxid}, which becomes the durable end. */
    void truncate(long zxid) {
        check(zxid >= committedZxid, "committed entries are to be dropped", zxid);
        check(contains(zxid), "no entry to end at", zxid);
        while (!closedEpochs.isEmpty() && closedEpochs.getLast() >= zxid) {
            closedEpochs.removeLast();
        }
        configurations.removeIf(each -> each.zxid() > zxid);
        tail.dropAfter(zxid);
        lastZxid = zxid;
        durableZxid = zxid;
    }

    /** Returns whether all log entries after {@code zxid} are in memory. */
    boolean tailCovers(long zxid) {
        return zxid >= tail.afterZxid();
    }

    /** Estimates the size in bytes of the log entries in memory after {@code zxid}. */
    long tailBytesAfter(long zxid) {
        int entries = tail.size() - tail.indexAfter(zxid);
        return entries == 0 ? 0 : tail.bytes() / tail.size() * entries;
    }

    /** Returns the next log entries after {@code zxid} from memory: about {@code maxBytes}, and at least one if any. */
    List<Entry> tailAfter(long zxid, int maxBytes) {
        int from = tail.indexAfter(zxid);
        int to = from;
        for (long bytes = 0; to < tail.size() && bytes < maxBytes; to++) {
            bytes += tail.get(to).payload().size() + Long.BYTES;
        }
        return tail.slice(from, to);
    }

    /**
     * Chooses the limits of the tail. A learner that is served from disk can finish only if the tail keeps the log
     * entries that are appended meanwhile.
     */
    void keepLongTail(boolean keep) {
        keepsLongTail = keep;
    }

    private void trim() {
        int maxEntries = keepsLongTail ? tailEntries : Math.min(tailEntries, SHORT_TAIL_ENTRIES);
        long maxBytes = keepsLongTail ? tailBytes : Math.min(tailBytes, SHORT_TAIL_BYTES);
        long droppable = staged ? durableZxid : Math.min(committedZxid, durableZxid);
        while (tail.size() > 0
                && (tail.size() > maxEntries || tail.bytes() > maxBytes)
                && tail.get(0).zxid() <= droppable) {
            tail.dropFirst();
        }
    }

    private void check(boolean condition, String violation, long zxid) {
        if (!condition) {
            throw new IllegalStateException("Log invariant violated: " + violation + " (zxid " + Zxid.text(zxid)
                    + ", last "
                    + Zxid.text(lastZxid) + ", durable " + Zxid.text(durableZxid) + ", committed "
                    + Zxid.text(committedZxid) + ")");
        }
    }
}
