package dev.quorate.cli.backup.restore;

import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** What a restore of a subtree reads from an earlier tree. */
public interface PastTree {
    SnapshotRecord.@Nullable Znode find(String path);

    /** Returns the children in the order of their creation. */
    Iterator<SnapshotRecord.Znode> children(SnapshotRecord.Znode parent);

    Tenants tenants();

    /** Returns whether a restore may give an existing znode its earlier data. */
    default boolean restoresData(SnapshotRecord.Znode znode) {
        return true;
    }

    /** Likewise for the ACL. A znode that gets neither is restored only because it has descendants. */
    default boolean restoresAcl(SnapshotRecord.Znode znode) {
        return true;
    }

    static PastTree of(OfflineTree tree) {
        return new PastTree() {
            @Override
            public SnapshotRecord.@Nullable Znode find(String path) {
                return tree.find(path);
            }

            @Override
            public Iterator<SnapshotRecord.Znode> children(SnapshotRecord.Znode parent) {
                return tree.children(parent);
            }

            @Override
            public Tenants tenants() {
                return tree.tenants();
            }
        };
    }
}
