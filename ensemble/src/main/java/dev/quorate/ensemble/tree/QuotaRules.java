package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.QuotaViolation;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Enforces ZooKeeper's quotas and keeps their usage up to date. The subtree at {@code /a} has a quota if
 * {@code /zookeeper/quota/a/zookeeper_limits} exists. Its usage is the data of the sibling {@code zookeeper_stats}.
 * Only the deepest quota on a path applies.
 *
 * <p>Those znodes are the only state, so snapshots, the digest and the rollback of a multi cover quotas. Feature level 1
 * cannot create them.
 */
final class QuotaRules {
    private static final byte[] QUOTA_ROOT = ZnodePaths.QUOTA.getBytes(StandardCharsets.UTF_8);
    private static final long ROOT_HASH = Hash.path(QUOTA_ROOT, QUOTA_ROOT.length);
    private static final byte[] LIMITS = "zookeeper_limits".getBytes(StandardCharsets.UTF_8);
    private static final byte[] STATS = "zookeeper_stats".getBytes(StandardCharsets.UTF_8);
    static final String LIMITS_SUFFIX = "/zookeeper_limits";
    private static final String STATS_SUFFIX = "/zookeeper_stats";
    /** A transaction may walk this many znodes more than the tree has. Changing it needs a new feature level. */
    private static final int EXTRA_WALKED_ZNODES = 1_000_000;

    private final TreeState state;
    /** The id of {@code /zookeeper/quota}, which is never deleted. It is resolved on first use. */
    private int rootId = ZnodeTable.NONE;

    /**
     * The usage before the current transaction, by the path hash of the stats znode. As in ZooKeeper, each operation of
     * a multi is checked against this usage, so a multi as a whole can exceed a hard limit.
     */
    private @Nullable Map<Long, QuotaValues> usageBefore;

    /** The znodes that the current transaction has walked to initialize stats znodes. */
    private long walkedZnodes;

    private boolean enforced;
    private @Nullable QuotaViolation violation;

    /** @param pathBytes the length of the prefix of the written path that has this quota */
    private record Quota(int pathBytes, int limitsId, int statsId, long statsHash) {}

    QuotaRules(TreeState state) {
        this.state = state;
    }

    /** Starts a transaction. Its hard limits apply only if {@code enforce} is true. */
    void begin(boolean enforce) {
        enforced = enforce;
        usageBefore = null;
        walkedZnodes = 0;
        violation = null;
    }

    /** Must be called when the znodes may have got new ids. */
    void forgetRoot() {
        rootId = ZnodeTable.NONE;
    }

    /** Returns and clears the limit that the current transaction has exceeded, or null. */
    @Nullable
    QuotaViolation takeViolation() {
        QuotaViolation taken = violation;
        violation = null;
        return taken;
    }

    /** Returns false if a hard limit refuses a write that adds this many znodes and bytes at the path. */
    boolean allows(String path, int znodes, long bytes) {
        Quota quota = find(path);
        if (quota == null) {
            return true;
        }
        QuotaValues limits = values(quota.limitsId());
        QuotaValues usage = usageBefore(quota);
        if (znodes != 0
                && refuses(path, quota, "znodes", usage.count() + znodes, limits.count(), limits.countHardLimit())) {
            return false;
        }
        return bytes == 0
                || !refuses(path, quota, "bytes", usage.bytes() + bytes, limits.bytes(), limits.byteHardLimit());
    }

    /** Returns true if the path is a stats znode and the transaction may not walk another subtree. */
    boolean exceedsWalkBudget(String path) {
        return walkedZnodes > (long) state.znodes.count() + EXTRA_WALKED_ZNODES && isStatsPath(path);
    }

    /** Returns true for the two znodes that make up a quota. */
    static boolean isLimitsOrStats(String path) {
        return isStatsPath(path) || (ZnodePaths.isQuotaPath(path) && path.endsWith(LIMITS_SUFFIX));
    }

    private static boolean isStatsPath(String path) {
        return ZnodePaths.isQuotaPath(path) && path.endsWith(STATS_SUFFIX);
    }

    /** Counts a znode that has been created. A new stats znode starts with the usage of its subtree. */
    void onCreated(String path, long bytes) {
        if (isStatsPath(path)) {
            initializeStats(path);
        }
        onChanged(path, 1, bytes);
    }

    /** Adds a completed change to the usage. Both amounts may be negative. */
    void onChanged(String path, int znodes, long bytes) {
        Quota quota = find(path);
        if (quota != null) {
            usageBefore(quota);
            QuotaValues usage = values(quota.statsId());
            setUsage(quota.statsId(), quota.statsHash(), usage.count() + znodes, usage.bytes() + bytes);
        }
    }

    /** A hard limit replaces the soft one. */
    private boolean refuses(String path, Quota quota, String unit, long usage, long softLimit, long hardLimit) {
        boolean hard = hardLimit >= 0;
        long limit = hard ? hardLimit : softLimit;
        if (limit < 0 || usage <= limit) {
            return false;
        }
        String subtree = new Bytes(path.getBytes(StandardCharsets.UTF_8), 0, quota.pathBytes()).text();
        violation = new QuotaViolation(subtree, unit, usage, limit, hard, hard && enforced);
        return violation.refused();
    }

    /** Returns the quota that covers a path, or null if there is none or it has no stats znode. */
    private @Nullable Quota find(String path) {
        ZnodeTable znodes = state.znodes;
        if (rootId == ZnodeTable.NONE) {
            rootId = znodes.find(QUOTA_ROOT, QUOTA_ROOT.length);
        }
        if (znodes.firstChild(rootId) == ZnodeTable.NONE) {
            return null;
        }
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        Quota deepest = null;
        int id = rootId;
        long hash = ROOT_HASH;
        for (int from = 1; from < bytes.length; ) {
            int to = from;
            while (to < bytes.length && bytes[to] != '/') {
                to++;
            }
            id = znodes.child(id, bytes, from, to);
            if (id == ZnodeTable.NONE) {
                break;
            }
            hash = Hash.mix(hash, Hash.name(bytes, from, to));
            int limits = znodes.child(id, LIMITS, 0, LIMITS.length);
            if (limits != ZnodeTable.NONE) {
                deepest = new Quota(
                        to,
                        limits,
                        znodes.child(id, STATS, 0, STATS.length),
                        Hash.mix(hash, Hash.name(STATS, 0, STATS.length)));
            }
            from = to + 1;
        }
        return deepest == null || deepest.statsId() == ZnodeTable.NONE ? null : deepest;
    }

    /** Returns the usage before the current transaction. It must be called before the usage is first changed. */
    private QuotaValues usageBefore(Quota quota) {
        if (usageBefore == null) {
            usageBefore = new HashMap<>();
        }
        return usageBefore.computeIfAbsent(quota.statsHash(), hash -> values(quota.statsId()));
    }

    private void initializeStats(String statsPath) {
        ZnodeTable znodes = state.znodes;
        byte[] subtree = statsPath
                .substring(ZnodePaths.QUOTA.length(), statsPath.length() - STATS_SUFFIX.length())
                .getBytes(StandardCharsets.UTF_8);
        int top = znodes.find(subtree, subtree.length);
        long count = 0;
        long bytes = 0;
        for (int id = top; id != ZnodeTable.NONE; id = znodes.nextInSubtree(id, top)) {
            count++;
            bytes += Znode.dataLength(znodes.node(id));
        }
        walkedZnodes += count;
        byte[] stats = statsPath.getBytes(StandardCharsets.UTF_8);
        int statsId = znodes.find(stats, stats.length);
        setUsage(statsId, Hash.path(stats, stats.length), count, bytes);
    }

    private QuotaValues values(int id) {
        return QuotaValues.parse(Znode.data(state.znodes.node(id)));
    }

    /** As in ZooKeeper, the stats znode keeps its version and mzxid, and no watch fires. */
    private void setUsage(int statsId, long statsHash, long count, long bytes) {
        byte[] node = Znode.withUnversionedData(state.znodes.node(statsId), QuotaValues.usage(count, bytes));
        state.replace(statsId, node, statsHash);
    }
}
