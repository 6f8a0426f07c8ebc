package dev.quorate.sim.inject;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.SnapshotLoader;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.ImportChange.PutZnode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.sim.check.MigrationCheck;
import dev.quorate.sim.kernel.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stands in for the ZooKeeper ensemble that a live migration imports. It generates random batches of znode and session
 * changes, and the expected digest after each batch. Its znodes are below {@code /imported}, which no simulated client
 * uses. The digests come from the snapshot loader, which shares no code with the rules that apply the changes.
 */
final class ImportSource {
    private static final String TOP = "/imported";
    private static final int MAX_BATCHES = 25;
    private static final int MAX_CHANGES = 12;
    private static final int NAMES = 4;

    /** Sessions of ZooKeeper's server 3, whose clients never return. */
    private static final long FIRST_ABANDONED_SESSION = 3L << 56;

    private final SimRandom random;
    private final TreeMap<String, PutZnode> znodes = new TreeMap<>();
    private final TreeMap<Long, Integer> sessions = new TreeMap<>();
    private final List<List<ImportChange>> batches = new ArrayList<>();
    private final List<MigrationCheck.Copy> copies = new ArrayList<>();

    /** @param clientSessions the timeouts of the sessions that stay open, by id */
    ImportSource(SimRandom random, Map<Long, Integer> clientSessions) {
        this.random = random;
        copies.add(copy());
        List<ImportChange> first = new ArrayList<>();
        clientSessions.forEach((id, timeoutMs) -> putSession(id, timeoutMs, first));
        put(znode(TOP, 0, false, 0), first);
        endBatch(first);
        for (int left = random.below(MAX_BATCHES); left > 0; left--) {
            List<ImportChange> batch = new ArrayList<>();
            for (int changes = random.below(MAX_CHANGES); changes > 0; changes--) {
                change(batch);
            }
            endBatch(batch);
        }
    }

    List<List<ImportChange>> batches() {
        return batches;
    }

    List<MigrationCheck.Copy> copies() {
        return copies;
    }

    private void endBatch(List<ImportChange> batch) {
        batches.add(batch);
        copies.add(copy());
    }

    private void change(List<ImportChange> batch) {
        PutZnode some = random.pick(List.copyOf(znodes.values()));
        long session = FIRST_ABANDONED_SESSION + random.below(NAMES);
        switch (random.below(8)) {
            case 0 -> putSession(session, (int) random.between(2_000, 10_000), batch);
            case 1 -> {
                List.copyOf(znodes.values()).stream()
                        .filter(znode -> znode.state().ephemeralOwner() == session)
                        .forEach(znode -> remove(znode.path(), batch));
                sessions.remove(session);
                batch.add(new ImportChange.RemoveSession(session));
            }
            case 2 -> {
                if (!hasChildren(some.path()) && !some.path().equals(TOP)) {
                    remove(some.path(), batch);
                }
            }
            default -> {
                if (some.state().ephemeralOwner() == 0) {
                    putAnyKind(some.path() + "/n" + random.below(NAMES), batch);
                }
            }
        }
    }

    private void putAnyKind(String path, List<ImportChange> batch) {
        int kind = random.below(6);
        long owner = kind == 0 && !hasChildren(path) ? random.pick(List.copyOf(sessions.keySet())) : 0;
        put(znode(path, owner, kind == 1, kind == 2 ? random.between(1, 1_000) : 0), batch);
    }

    private boolean hasChildren(String path) {
        String next = znodes.ceilingKey(path + "/");
        return next != null && next.startsWith(path + "/");
    }

    /** The stat fields are small, so that they often have their default values. */
    private PutZnode znode(String path, long owner, boolean container, long ttlMs) {
        var state = new ZnodeState(
                random.below(2),
                random.below(2),
                random.below(2),
                random.below(2),
                random.below(2),
                random.below(2),
                random.below(2),
                random.below(2),
                owner,
                container,
                random.chance(0.7) ? Acl.OPEN : Acl.READ_ONLY,
                random.chance(0.2) ? null : Bytes.utf8("v" + random.below(1_000)),
                ttlMs);
        return new PutZnode(path, state);
    }

    private void put(PutZnode znode, List<ImportChange> batch) {
        znodes.put(znode.path(), znode);
        batch.add(znode);
    }

    private void remove(String path, List<ImportChange> batch) {
        znodes.remove(path);
        batch.add(new ImportChange.RemoveZnode(path));
    }

    private void putSession(long id, int timeoutMs, List<ImportChange> batch) {
        sessions.put(id, timeoutMs);
        batch.add(new ImportChange.PutSession(id, timeoutMs));
    }

    private MigrationCheck.Copy copy() {
        var empty = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
        var bootstrap = new Command.Bootstrap(
                FeatureLevel.TWO, "", Bytes.utf8("key"), List.of(new ConfigMember(1, 1, true, "")));
        empty.apply(1, 0, new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, bootstrap));
        var loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        empty.startSnapshot(record -> {
            if (!(record instanceof SnapshotRecord.End)) {
                loader.load(record);
            }
        });
        empty.continueSnapshot(Integer.MAX_VALUE);
        sessions.forEach((id, timeoutMs) ->
                loader.load(new SnapshotRecord.SessionRow(new Session(id, timeoutMs, 0, ZooKeeperPassword.of(id)))));
        Map<String, Integer> ids = new HashMap<>();
        for (PutZnode znode : znodes.values()) {
            int id = empty.znodeCount() + ids.size();
            ids.put(znode.path(), id);
            int slash = znode.path().lastIndexOf('/');
            loader.load(new SnapshotRecord.Znode(
                    id,
                    ids.getOrDefault(znode.path().substring(0, slash), 0),
                    Bytes.utf8(znode.path().substring(slash + 1)),
                    znode.state()));
        }
        loader.load(new SnapshotRecord.End(empty.znodeCount() + znodes.size(), sessions.size()));
        return new MigrationCheck.Copy(loader.finishWithoutDigest().contentDigest(), new TreeMap<>(sessions));
    }
}
