package dev.quorate.ensemble.tree.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One record of a snapshot. {@link Header} comes first, {@link End} last, and the others in any order. */
public sealed interface SnapshotRecord {
    /** Returns the lowest feature level whose snapshots may contain the record. */
    default int requiredLevel() {
        return FeatureLevel.ONE;
    }

    /**
     * The tree's global state.
     *
     * @param zxid the snapshot is exactly the tree after this transaction
     * @param timeMs the time of that transaction
     * @param digest the tree's digest at that zxid
     * @param membership null before bootstrap
     */
    record Header(
            long zxid,
            long timeMs,
            long digest,
            String clusterId,
            Bytes clusterKey,
            @Nullable Membership membership) implements SnapshotRecord {}

    record OriginRow(OriginSeq origin) implements SnapshotRecord {}

    record SessionRow(Session session) implements SnapshotRecord {
        @Override
        public int requiredLevel() {
            return session.importedPassword() == null ? FeatureLevel.ONE : FeatureLevel.TWO;
        }
    }

    /** The size of the tree that a member has announced it can hold. */
    record SizeLimitRow(int memberId, long bytes) implements SnapshotRecord {
        @Override
        public int requiredLevel() {
            return FeatureLevel.TWO;
        }
    }

    /** All tenants. It is omitted if the ensemble has never had one. */
    record TenantsRow(long version, List<Tenant> tenants) implements SnapshotRecord {
        @Override
        public int requiredLevel() {
            return FeatureLevel.THREE;
        }
    }

    /** The state of a migration. It is omitted if it is {@link Migration#NONE}. */
    record MigrationRow(Migration migration) implements SnapshotRecord {
        @Override
        public int requiredLevel() {
            return FeatureLevel.TWO;
        }
    }

    /**
     * A znode.
     *
     * @param id the id by which its children refer to it; 0 for the root
     * @param parent the parent's id; -1 for the root
     */
    record Znode(int id, int parent, Bytes name, ZnodeState state) implements SnapshotRecord {
        @Override
        public int requiredLevel() {
            return state.ttlMs() == 0 ? FeatureLevel.ONE : FeatureLevel.TWO;
        }
    }

    record End(long znodes, long sessions) implements SnapshotRecord {}
}
