package dev.quorate.cli.migrate;

import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.ZooKeeperTreeWriter;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.io.OutputStream;
import java.util.concurrent.atomic.LongAccumulator;

/** Converts ZooKeeper's tree and sessions to Quorate's. Equal states give equal trees, whichever server had them. */
public final class TreeConversion {
    private TreeConversion() {}

    /** Returns what the converted tree would be like, without building it. */
    public static ZooKeeperTreeWriter.Summary summarize(ZooKeeperState source, long lastZxid) {
        return convert(source, lastZxid, OutputStream.nullOutputStream());
    }

    /** @param source must have finished its replay */
    static ZooKeeperTreeWriter.Summary convert(ZooKeeperState source, long lastZxid, OutputStream target) {
        var lastTimeMs = new LongAccumulator(Math::max, 0);
        source.forEachUnsorted(
                (path, node) -> lastTimeMs.accumulate(path.equals(ZooKeeperState.CONFIG) ? 0 : node.stat.getMtime()));
        var writer = new ZooKeeperTreeWriter(lastZxid, lastTimeMs.get(), source.sessions(), target);
        try {
            source.forEach((path, node) -> writer.add(path, normalize(path, source.convert(node))));
            return writer.finish();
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
