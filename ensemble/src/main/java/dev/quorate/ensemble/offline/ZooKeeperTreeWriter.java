package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.SnapshotLoader;
import dev.quorate.ensemble.tree.TreeTally;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Encodes the data of Apache ZooKeeper as a tree whose configuration is a placeholder, and computes what that tree will
 * be like. It stores no znode, so the caller can release ZooKeeper's tree before it {@linkplain #read reads} this one.
 * Invalid data causes an {@link IllegalArgumentException}.
 */
public final class ZooKeeperTreeWriter {
    /** The lowest feature level that has TTL znodes and imported sessions. {@link NewDataDir} may raise it. */
    public static final int LEVEL = FeatureLevel.TWO;

    private static final int NO_PARENT = -1;
    private static final int NO_MEMBER = 0;
    private static final int BLOCK_BYTES = 64 << 10;

    private final TreeTally tally = new TreeTally(FeatureLevels.SUPPORTED);
    private final SnapshotCodec.Writer encoder = new SnapshotCodec.Writer();
    private final OutputStream target;
    private final int sessionCount;

    /** The ids of the last znode and its ancestors, by depth. */
    private final List<Integer> ancestors = new ArrayList<>();

    private int znodeCount;

    /** The values that the methods of {@link OfflineTree} will return. */
    public record Summary(int znodeCount, int sessionCount, long sizeBytes, long contentDigest) {}

    /**
     * @param timeoutsMs by session id; the sessions keep the passwords that ZooKeeper gave them
     * @param target stays open; its failures become an {@link UncheckedIOException}
     */
    public ZooKeeperTreeWriter(long lastZxid, long lastTimeMs, Map<Long, Integer> timeoutsMs, OutputStream target) {
        this.target = target;
        var placeholder = new Configuration(0, LEVEL, 1, List.of(new ConfigMember(1, 0, true, "")), null);
        add(new SnapshotRecord.Header(
                lastZxid, lastTimeMs, 0, "", new Bytes(new byte[1]), new Membership(placeholder, 0, null)));
        timeoutsMs.forEach((id, timeoutMs) ->
                add(new SnapshotRecord.SessionRow(new Session(id, timeoutMs, NO_MEMBER, ZooKeeperPassword.of(id)))));
        sessionCount = timeoutsMs.size();
    }

    private void add(SnapshotRecord record) {
        tally.add(record);
        encoder.record(record);
    }

    /** Adds the next znode of a depth-first walk that starts at the root. */
    public void add(String path, ZnodeState state) {
        int depth = 0;
        for (int at = path.equals("/") ? -1 : path.indexOf('/'); at >= 0; at = path.indexOf('/', at + 1)) {
            depth++;
        }
        ancestors.subList(depth, ancestors.size()).clear();
        Bytes name = Bytes.utf8(path.substring(path.lastIndexOf('/') + 1));
        var znode = new SnapshotRecord.Znode(znodeCount, depth == 0 ? NO_PARENT : ancestors.getLast(), name, state);
        tally.addZnode(path, znode);
        encoder.record(znode);
        ancestors.add(znodeCount++);
        if (encoder.size() >= BLOCK_BYTES) {
            flush();
        }
    }

    private void flush() {
        try {
            target.write(encoder.take());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Summary finish() {
        add(new SnapshotRecord.End(znodeCount, sessionCount));
        flush();
        return new Summary(znodeCount, sessionCount, tally.sizeBytes(), tally.contentDigest());
    }

    /** Builds the tree from what a writer wrote, and verifies it against that writer's summary. */
    public static OfflineTree read(InputStream content, Summary expected) throws IOException, DataConflictException {
        var loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        DataTree tree = OfflineTree.decode(
                "The converted tree", OfflineTree.blocksOf(content), loader::load, loader::finishWithoutDigest);
        if (!expected.equals(
                new Summary(tree.znodeCount(), tree.sessionCount(), tree.sizeBytes(), tree.contentDigest()))) {
            throw new DamagedDataException("The converted tree differs from what was written");
        }
        return new OfflineTree(tree);
    }
}
