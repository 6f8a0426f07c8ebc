package dev.quorate.ensemble.member.leader;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.DataTree;
import java.util.ArrayList;
import java.util.List;

/** Chooses the empty containers and expired TTL znodes that the leader deletes, and paces the deletes. */
final class ContainerReaper {
    private static final int MAX_BATCH = 1000;
    private static final long MINUTE_MS = 60_000;

    private final int intervalMs;
    private final int maxPerMinute;
    private final long maxNeverUsedMs;
    /** The number of deletes that the rate allows in about one second. */
    private final int batchSize;

    private long nextCheckMs;

    ContainerReaper(MemberSettings settings, long nowMs) {
        intervalMs = settings.containerCheckMs();
        maxPerMinute = settings.get(Settings.CONTAINER_MAX_PER_MINUTE);
        maxNeverUsedMs = settings.get(Settings.CONTAINER_MAX_NEVER_USED_MS);
        batchSize = Math.clamp(maxPerMinute / 60, 1, MAX_BATCH);
        nextCheckMs = nowMs + intervalMs;
    }

    /** Returns the paths to delete now. After a full batch, the next one follows as soon as the rate allows. */
    List<String> poll(DataTree tree, long nowMs, long wallMs) {
        if (nowMs < nextCheckMs) {
            return List.of();
        }
        long neverUsedBeforeMs = maxNeverUsedMs == 0 ? Long.MIN_VALUE : wallMs - maxNeverUsedMs;
        List<String> paths = new ArrayList<>(tree.emptyContainers(batchSize, neverUsedBeforeMs));
        if (paths.size() < batchSize) {
            paths.addAll(tree.expiredTtlZnodes(wallMs, batchSize - paths.size()));
        }
        long pauseMs = Math.ceilDiv(paths.size() * MINUTE_MS, maxPerMinute);
        nextCheckMs = nowMs + (paths.size() == batchSize ? pauseMs : Math.max(pauseMs, intervalMs));
        return paths;
    }

    long nextCheckMs() {
        return nextCheckMs;
    }
}
