package dev.quorate.ensemble.member.leader;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.Reapable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.slf4j.Logger;

/**
 * Chooses the empty containers and expired TTL znodes that the leader deletes, and paces the deletes. The kinds take
 * turns, and each is deleted in order, so no load can keep a znode for ever.
 */
final class ContainerReaper {
    private static final int MAX_BATCH = 1000;
    private static final long MINUTE_MS = 60_000;

    /** A single burst makes the backlog grow once or twice. */
    private static final int GROWING_MINUTES = 3;

    private final int intervalMs;
    private final int maxPerMinute;
    private final long maxNeverUsedMs;
    private final RateLimitedLog log;

    /** The number of deletes that the rate allows in about one second. */
    private final int batchSize;

    /** The head has the next turn. */
    private final Queue<Reapable> turns = new ArrayDeque<>(List.of(Reapable.values()));

    private long nextCheckMs;
    private long backlog;
    private long nextCountMs = Long.MIN_VALUE;
    private int growingMinutes;

    ContainerReaper(MemberSettings settings, Logger log, long nowMs) {
        this.log = new RateLimitedLog(log, 10 * MINUTE_MS);
        intervalMs = settings.containerCheckMs();
        maxPerMinute = settings.get(Settings.CONTAINER_MAX_PER_MINUTE);
        maxNeverUsedMs = settings.get(Settings.CONTAINER_MAX_NEVER_USED_MS);
        batchSize = Math.clamp(maxPerMinute / 60, 1, MAX_BATCH);
        nextCheckMs = nowMs + intervalMs;
        if (maxNeverUsedMs == 0) {
            turns.remove(Reapable.UNUSED_CONTAINER);
        }
    }

    /** Returns the paths to delete now. After a full batch, the next one follows as soon as the rate allows. */
    List<String> poll(DataTree tree, long nowMs, long wallMs) {
        if (nowMs < nextCheckMs) {
            return List.of();
        }
        List<String> paths = takeTurns(tree, wallMs);
        long pauseMs = Math.ceilDiv(paths.size() * MINUTE_MS, maxPerMinute);
        if (paths.size() == batchSize) {
            nextCheckMs = nowMs + pauseMs;
            countBacklog(tree, nowMs, wallMs);
        } else {
            nextCheckMs = nowMs + Math.max(pauseMs, intervalMs);
            backlog = 0;
        }
        return paths;
    }

    private List<String> takeTurns(DataTree tree, long wallMs) {
        Map<Reapable, Iterator<String>> waiting = new EnumMap<>(Reapable.class);
        for (Reapable kind : turns) {
            waiting.put(
                    kind, tree.reapable(kind, timeMs(kind, wallMs), batchSize).iterator());
        }
        List<String> paths = new ArrayList<>();
        while (paths.size() < batchSize && !waiting.isEmpty()) {
            Reapable kind = turns.remove();
            turns.add(kind);
            Iterator<String> next = waiting.get(kind);
            if (next != null && next.hasNext()) {
                paths.add(next.next());
            } else {
                waiting.remove(kind);
            }
        }
        return paths;
    }

    private long timeMs(Reapable kind, long wallMs) {
        return kind == Reapable.UNUSED_CONTAINER ? wallMs - maxNeverUsedMs : wallMs;
    }

    /** Counts at most once a minute, because the time for it grows with the backlog. */
    private void countBacklog(DataTree tree, long nowMs, long wallMs) {
        if (nowMs < nextCountMs) {
            return;
        }
        nextCountMs = nowMs + MINUTE_MS;
        long before = backlog;
        backlog = -batchSize;
        for (Reapable kind : turns) {
            backlog += tree.countReapable(kind, timeMs(kind, wallMs));
        }
        growingMinutes = before > 0 && backlog > before ? growingMinutes + 1 : 0;
        if (growingMinutes >= GROWING_MINUTES) {
            log.warn(
                    nowMs,
                    Settings.CONTAINER_MAX_PER_MINUTE,
                    "{} empty containers and expired TTL znodes wait for deletion, {} more than a minute ago. Raise {},"
                            + " which is {}",
                    backlog,
                    backlog - before,
                    Settings.CONTAINER_MAX_PER_MINUTE.key(),
                    maxPerMinute);
        }
    }

    /** Returns the number of znodes that the rate held back at the last count, or 0 if it holds back none now. */
    long backlog() {
        return backlog;
    }

    long nextCheckMs() {
        return nextCheckMs;
    }
}
