package dev.quorate.cli.migrate;

import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.offline.ZooKeeperTreeBuilder;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.concurrent.atomic.LongAccumulator;

/** Converts ZooKeeper's tree and sessions to Quorate's. Equal states give equal trees, whichever server had them. */
public final class TreeConversion {
    private TreeConversion() {}

    /** @param source must have finished its replay */
    public static OfflineTree convert(ZooKeeperState source, long lastZxid) {
        var lastTimeMs = new LongAccumulator(Math::max, 0);
        source.forEach(
                (path, node) -> lastTimeMs.accumulate(path.equals(ZooKeeperState.CONFIG) ? 0 : node.stat.getMtime()));
        var builder = new ZooKeeperTreeBuilder(lastZxid, lastTimeMs.get(), source.sessions());
        try {
            source.forEach((path, node) -> builder.add(path, normalize(path, source.convert(node))));
            return builder.build();
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.DAMAGED, "Cannot convert ZooKeeper's tree: " + e.getMessage(), e);
        }
    }

    /** The configuration's stat differs between ZooKeeper's servers, and the new ensemble overwrites it. */
    private static ZnodeState normalize(String path, ZnodeState znode) {
        return path.equals(ZooKeeperState.CONFIG)
                ? new ZnodeState(0, 0, 0, 0, 0, 0, 0, znode.aversion(), 0, false, znode.acl(), Bytes.EMPTY, 0)
                : znode;
    }
}
