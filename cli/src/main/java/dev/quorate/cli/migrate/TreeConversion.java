package dev.quorate.cli.migrate;

import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.ensemble.tree.DataTree;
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
import java.util.concurrent.atomic.LongAccumulator;
import org.apache.zookeeper.server.DataNode;

/** Converts ZooKeeper's tree and sessions to Quorate's. Equal states give equal trees, whichever server had them. */
public final class TreeConversion {

    private static final int NO_PARENT = -1;
    private static final int NO_MEMBER = 0;

    private final ZooKeeperState source;
    private final SnapshotLoader loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);

    /** The ids of the last znode and its ancestors, by depth. */
    private final List<Integer> ancestors = new ArrayList<>();

    private int znodeCount;

    private TreeConversion(ZooKeeperState source) {
        this.source = source;
    }

    /**
     * Returns a tree at feature level 2 whose configuration is a placeholder.
     *
     * @param source must have finished its replay
     */
    public static DataTree convert(ZooKeeperState source, long lastZxid) {
        return new TreeConversion(source).run(lastZxid);
    }

    private DataTree run(long lastZxid) {
        var lastTimeMs = new LongAccumulator(Math::max, 0);
        source.forEach(
                (path, node) -> lastTimeMs.accumulate(path.equals(ZooKeeperState.CONFIG) ? 0 : node.stat.getMtime()));
        var placeholder = new Configuration(0, FeatureLevel.TWO, 1, List.of(new ConfigMember(1, 0, true, "")), null);
        loader.load(new SnapshotRecord.Header(
                lastZxid, lastTimeMs.get(), 0, "", new Bytes(new byte[1]), new Membership(placeholder, 0, null)));
        source.sessions()
                .forEach((id, timeoutMs) -> loader.load(new SnapshotRecord.SessionRow(
                        new Session(id, timeoutMs, NO_MEMBER, ZooKeeperPassword.of(id)))));
        source.forEach(this::add);
        loader.load(new SnapshotRecord.End(znodeCount, source.sessions().size()));
        return loader.finishWithoutDigest();
    }

    /** The configuration's stat differs between ZooKeeper's servers, and the new ensemble overwrites it. */
    private ZnodeState convert(String path, DataNode node) {
        ZnodeState znode = source.convert(node);
        return path.equals(ZooKeeperState.CONFIG)
                ? new ZnodeState(0, 0, 0, 0, 0, 0, 0, znode.aversion(), 0, false, znode.acl(), Bytes.EMPTY, 0)
                : znode;
    }

    private void add(String path, DataNode node) {
        int depth =
                path.equals("/") ? 0 : (int) path.chars().filter(c -> c == '/').count();
        ancestors.subList(depth, ancestors.size()).clear();
        loader.load(new SnapshotRecord.Znode(
                znodeCount,
                depth == 0 ? NO_PARENT : ancestors.getLast(),
                Bytes.utf8(path.substring(path.lastIndexOf('/') + 1)),
                convert(path, node)));
        ancestors.add(znodeCount++);
    }
}
