package dev.quorate.cli.backup.restore;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The writes that bring an earlier subtree back, from a comparison with the live tree. It does not refer to the earlier
 * tree, which can thus leave the heap.
 */
final class RestorePlan {
    static final String SYSTEM_PATH = "/zookeeper";

    /** Each after its parent. */
    final List<Creation> creations = new ArrayList<>();

    final List<Overwrite> overwrites = new ArrayList<>();
    final SequenceCounters counters = new SequenceCounters();

    /** The znodes that exist and stay as they are. */
    long kept;

    long ephemerals;

    /** Whether writes that grow the subtree must not share a multi. */
    boolean mayHaveQuota;

    /** The znodes that the session may not read, which are among the kept ones. */
    final List<String> unreadable = new ArrayList<>();

    /** One of those that may be missing, because a tenant hides it. */
    @Nullable
    String confined;

    /**
     * @param top the path of the highest missing znode, which is this one or an ancestor
     * @param hasChildren whether the plan creates any
     */
    record Creation(PlacedZnode znode, String top, boolean hasChildren) {}

    /** @param live the stat of the znode that was compared */
    record Overwrite(PlacedZnode znode, boolean data, boolean acl, Stat live) {
        boolean grows() {
            return znode.dataBytes() > live.getDataLength();
        }
    }
}
