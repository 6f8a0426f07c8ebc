package dev.quorate.cli.migrate;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.ZooKeeperTreeWriter;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.io.OutputStream;
import java.util.List;

/** Converts ZooKeeper's tree and sessions to Quorate's. Equal states give equal trees, whichever server had them. */
public final class TreeConversion {
    private TreeConversion() {}

    /** @param findings what would not work in Quorate, and the settings that the data needs */
    public record Result(ZooKeeperTreeWriter.Summary tree, List<Finding> findings) {}

    /**
     * Returns what the converted tree would be like, without building it.
     *
     * @param members the destination, if it runs. A setting that all of them have is not reported
     */
    public static Result summarize(ZooKeeperState source, long lastZxid, List<MemberStatus> members) {
        return convert(source, lastZxid, members, OutputStream.nullOutputStream());
    }

    /** @param source must have just finished its replay */
    static Result convert(ZooKeeperState source, long lastZxid, List<MemberStatus> members, OutputStream target) {
        var writer = new ZooKeeperTreeWriter(lastZxid, source.lastTimeMs(), source.sessions(), target);
        var check = new Compatibility(source, members);
        try {
            source.forEach((path, node) -> {
                writer.add(path, normalize(path, source.convert(node)));
                check.visit(path, node);
            });
            return new Result(writer.finish(), check.findings());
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
