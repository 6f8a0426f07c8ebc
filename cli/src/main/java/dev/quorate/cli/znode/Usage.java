package dev.quorate.cli.znode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;

/** The size of a subtree, including its top. This record is the JSON of {@code du}. */
public record Usage(String path, long znodes, long bytes) {
    /** Returns the size of {@code top}, and of each subtree down to {@code depth} levels below it, by path. */
    public static Map<String, Usage> measure(TreeWalk walk, String top, int depth)
            throws KeeperException, InterruptedException {
        var subtrees = new HashMap<String, Usage>();
        walk.run(top, TreeWalk.ALL_LEVELS, visit -> {
            long bytes = visit.stat() == null ? 0 : visit.stat().getDataLength();
            String subtree = visit.path();
            for (int level = visit.depth(); level >= 0; level--) {
                if (level <= depth) {
                    subtrees.merge(subtree, new Usage(subtree, 1, bytes), Usage::plus);
                }
                subtree = ZnodePath.parent(subtree);
            }
        });
        return subtrees;
    }

    /** Returns whether the subtree has one of these znodes. */
    public boolean holdsAny(List<String> paths) {
        String prefix = path.equals(ZnodePath.ROOT) ? path : path + "/";
        return paths.stream().anyMatch(each -> each.equals(path) || each.startsWith(prefix));
    }

    private Usage plus(Usage other) {
        return new Usage(path, znodes + other.znodes, bytes + other.bytes);
    }
}
