package dev.quorate.e2e.process;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.storage.snapshot.SnapshotWriter;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.SnapshotLoader;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.zab.Payload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Gives a stopped member a snapshot with valid checksums and a valid digest, in which {@code /} has other data. */
public final class WrongTree {
    public static final String ROOT_DATA = "wrong";

    private WrongTree() {}

    /** @param dataDir of a member without a dataLogDir, which has committed its whole log */
    public static void plant(Path dataDir) throws IOException, DataConflictException {
        OfflineTree tree = new OfflineDataDir(dataDir, null)
                .replay(new HistoryRequest(null, null, null), bytes -> {}, HistoryReplay.Listener.NONE);
        long digest = corruptDigest(tree);
        try (var histories = Files.newDirectoryStream(dataDir, "history-*");
                var file = new SnapshotWriter(
                        NioDisk.ownerOnly(), histories.iterator().next().toString(), tree.lastZxid())) {
            tree.write(record -> corrupt(record, digest), block -> file.write(new Payload(block)));
            file.finish(tree.lastTimeMs());
        }
    }

    private static long corruptDigest(OfflineTree tree) throws IOException {
        var loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        tree.write(
                record -> {
                    loader.load(corrupt(record, 0));
                    return record;
                },
                block -> {});
        return loader.finishWithoutDigest().digest();
    }

    private static SnapshotRecord corrupt(SnapshotRecord record, long digest) {
        if (record instanceof SnapshotRecord.Header header) {
            return new SnapshotRecord.Header(
                    header.zxid(),
                    header.timeMs(),
                    digest,
                    header.clusterId(),
                    header.clusterKey(),
                    header.membership());
        }
        return record instanceof SnapshotRecord.Znode znode && znode.name().length() == 0
                ? new SnapshotRecord.Znode(znode.id(), znode.parent(), znode.name(), withWrongData(znode.state()))
                : record;
    }

    private static ZnodeState withWrongData(ZnodeState state) {
        return new ZnodeState(
                state.czxid(),
                state.mzxid(),
                state.pzxid(),
                state.ctimeMs(),
                state.mtimeMs(),
                state.version(),
                state.createdChildren(),
                state.aversion(),
                state.ephemeralOwner(),
                state.container(),
                state.acl(),
                new Bytes(ROOT_DATA.getBytes(StandardCharsets.UTF_8)),
                state.ttlMs());
    }
}
