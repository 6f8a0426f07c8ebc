package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.SnapshotLoader;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds a tree from the data of Apache ZooKeeper. It is at feature level 2, and its configuration is a placeholder. */
public final class ZooKeeperTreeBuilder {
    private static final int NO_PARENT = -1;
    private static final int NO_MEMBER = 0;

    private final SnapshotLoader loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
    private final int sessionCount;

    /** The ids of the last znode and its ancestors, by depth. */
    private final List<Integer> ancestors = new ArrayList<>();

    private int znodeCount;

    /** @param timeoutsMs by session id; the sessions keep the passwords that ZooKeeper gave them */
    public ZooKeeperTreeBuilder(long lastZxid, long lastTimeMs, Map<Long, Integer> timeoutsMs) {
        var placeholder = new Configuration(0, FeatureLevel.TWO, 1, List.of(new ConfigMember(1, 0, true, "")), null);
        loader.load(new SnapshotRecord.Header(
                lastZxid, lastTimeMs, 0, "", new Bytes(new byte[1]), new Membership(placeholder, 0, null)));
        timeoutsMs.forEach((id, timeoutMs) -> loader.load(
                new SnapshotRecord.SessionRow(new Session(id, timeoutMs, NO_MEMBER, ZooKeeperPassword.of(id)))));
        sessionCount = timeoutsMs.size();
    }

    /** Adds the next znode of a depth-first walk that starts at the root. */
    public void add(String path, ZnodeState znode) {
        int depth =
                path.equals("/") ? 0 : (int) path.chars().filter(c -> c == '/').count();
        ancestors.subList(depth, ancestors.size()).clear();
        Bytes name = Bytes.utf8(path.substring(path.lastIndexOf('/') + 1));
        loader.load(new SnapshotRecord.Znode(znodeCount, depth == 0 ? NO_PARENT : ancestors.getLast(), name, znode));
        ancestors.add(znodeCount++);
    }

    public OfflineTree build() {
        loader.load(new SnapshotRecord.End(znodeCount, sessionCount));
        return new OfflineTree(loader.finishWithoutDigest());
    }
}
