package dev.quorate.sim.history;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The model of quotas on top-level znodes. Unlike the server, it keeps no running totals: it counts the subtree each
 * time. The two agree if a quota's znodes are created and deleted together.
 */
public final class QuotaModel {
    public static final String ROOT = "/zookeeper/quota";
    public static final String LIMITS = "/zookeeper_limits";
    public static final String STATS = "/zookeeper_stats";

    private static final Pattern HARD_LIMITS = Pattern.compile(".*;byteHardLimit=(-?\\d+);countHardLimit=(-?\\d+)");

    /** An amount of znodes and data bytes. */
    record Size(long znodes, long bytes) {}

    private QuotaModel() {}

    /** Returns the data that a read of this znode returns. */
    static String data(TreeModel tree, String path, TreeModel.Node node) {
        if (!path.startsWith(ROOT) || !path.endsWith(STATS)) {
            return node.data();
        }
        Size usage = usage(tree, path.substring(ROOT.length(), path.length() - STATS.length()));
        return "count=" + usage.znodes + ",bytes=" + usage.bytes;
    }

    /** Returns how much each subtree with a quota may still grow. An amount is negative above the hard limit. */
    static Map<String, Size> headroom(TreeModel tree) {
        Map<String, Size> headroom = new HashMap<>();
        for (String name : tree.children(ROOT)) {
            TreeModel.Node limits = tree.node(ROOT + "/" + name + LIMITS);
            Matcher hard = HARD_LIMITS.matcher(limits == null ? "" : limits.data());
            if (hard.matches()) {
                Size usage = usage(tree, "/" + name);
                headroom.put("/" + name, new Size(left(hard.group(2), usage.znodes), left(hard.group(1), usage.bytes)));
            }
        }
        return headroom;
    }

    /** Whether a write at this path exceeds the headroom. An amount that the write leaves unchanged is not checked. */
    static boolean exceeds(Map<String, Size> headroom, String path, long znodes, long bytes) {
        int slash = path.indexOf('/', 1);
        Size left = headroom.get(slash < 0 ? path : path.substring(0, slash));
        return left != null && ((znodes != 0 && znodes > left.znodes) || (bytes != 0 && bytes > left.bytes));
    }

    private static long left(String limit, long used) {
        return limit.equals("-1") ? Long.MAX_VALUE : Long.parseLong(limit) - used;
    }

    private static Size usage(TreeModel tree, String path) {
        TreeModel.Node node = tree.node(path);
        if (node == null) {
            return new Size(0, 0);
        }
        long znodes = 1;
        long bytes = node.data().length();
        for (String child : tree.children(path)) {
            Size below = usage(tree, path + "/" + child);
            znodes += below.znodes;
            bytes += below.bytes;
        }
        return new Size(znodes, bytes);
    }
}
