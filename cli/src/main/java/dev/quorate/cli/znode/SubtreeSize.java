package dev.quorate.cli.znode;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** The znodes and the bytes of data in a subtree, including its top. */
public final class SubtreeSize {
    private final LinkedPath top;
    private final @Nullable SubtreeSize above;
    private final boolean isUnread;
    private long znodes;
    private long bytes;
    private boolean isIncomplete;

    private SubtreeSize(LinkedPath top, @Nullable SubtreeSize above, boolean isUnread) {
        this.top = top;
        this.above = above;
        this.isUnread = isUnread;
    }

    /** Returns the size of {@code top} first, and then that of each subtree down to {@code depth} levels below it. */
    public static List<SubtreeSize> measure(TreeWalk walk, String top, int depth)
            throws KeeperException, InterruptedException {
        var sizes = new ArrayList<SubtreeSize>();
        var parents = new IdentityHashMap<LinkedPath, SubtreeSize>();
        walk.run(top, TreeWalk.ALL_LEVELS, visit -> {
            Stat stat = visit.stat();
            LinkedPath ancestor = visit.znode().parent();
            for (int level = visit.depth() - 1; level > depth && ancestor != null; level--) {
                ancestor = ancestor.parent();
            }
            SubtreeSize size = parents.get(ancestor);
            if (visit.depth() <= depth) {
                size = new SubtreeSize(visit.znode(), size, stat == null);
                sizes.add(size);
                if (stat != null && stat.getNumChildren() > 0) {
                    parents.put(visit.znode(), size);
                }
            }
            for (; size != null; size = size.above) {
                size.znodes++;
                size.bytes += stat == null ? 0 : stat.getDataLength();
                size.isIncomplete |= stat == null;
            }
        });
        return sizes;
    }

    public LinkedPath top() {
        return top;
    }

    public long znodes() {
        return znodes;
    }

    public long bytes() {
        return bytes;
    }

    /** Whether the session may not read the top. */
    boolean isUnread() {
        return isUnread;
    }

    /** Whether the session may not read some znode of the subtree. */
    public boolean isIncomplete() {
        return isIncomplete;
    }
}
