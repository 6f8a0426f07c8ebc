package dev.quorate.ensemble.tree.model;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The operation that a transaction performs. */
public sealed interface Command {
    /** An expected version that matches every version. */
    int ANY_VERSION = -1;

    /** Returns true if the command can increase the size of the data. */
    default boolean mayGrowData() {
        return false;
    }

    /** Returns the lowest feature level that can encode and apply the command. Below it, it is UNIMPLEMENTED. */
    default int requiredLevel() {
        return FeatureLevel.ONE;
    }

    /** Returns the number of operations in a multi, and otherwise 1. */
    default int operations() {
        return this instanceof Multi multi ? Math.max(1, multi.ops().size()) : 1;
    }

    /** A command that is allowed in a {@link Multi}. */
    sealed interface Op extends Command {
        String path();
    }

    /**
     * Bootstraps the ensemble. It is the first transaction of every history.
     *
     * @param level the initial feature level, at least 1
     * @param clusterKey the random secret from which session passwords are derived
     * @param members the initial voters with their disk incarnations, and the observers
     */
    record Bootstrap(int level, String clusterId, Bytes clusterKey, List<ConfigMember> members) implements Command {
        /** Returns the configuration that this transaction sets. */
        public Configuration configuration(long zxid) {
            return Configuration.initial(members).changed(zxid, level, members);
        }
    }

    /**
     * Requests a membership change. The strings are those of ZooKeeper's request, parsed by {@link ServerLines}.
     *
     * @param joining the members to add, or whose address or role changes; may be empty
     * @param leaving the ids of the members to remove; may be empty
     * @param newMembers the complete new member list; null for an incremental change
     * @param fromVersion the expected configuration version, or {@link #ANY_VERSION}
     */
    record Reconfig(
            String joining, String leaving, @Nullable String newMembers, long fromVersion) implements Command {}

    /** Requests the next feature level. It takes effect once every member supports it. */
    record RaiseLevel(int level) implements Command {}

    /**
     * Announces how large a tree the origin can hold.
     *
     * @param bytes 0 if the origin sets no limit
     */
    record AnnounceCapacity(long bytes) implements Command {
        @Override
        public int requiredLevel() {
            return FeatureLevel.TWO;
        }
    }

    /**
     * Enters a joint configuration, in which every decision needs a quorum of both the old and the new members. Only
     * the leader proposes it.
     *
     * @param change the zxid of the accepted request; 0 if the leader readmits a disk on its own
     */
    record Joint(long change, Configuration configuration) implements Command {}

    /**
     * Leaves the joint configuration once that is committed. Only the leader proposes it.
     *
     * @param change as in {@link Joint}
     * @param members all members of the new configuration
     */
    record Final(long change, int level, int highestId, List<ConfigMember> members) implements Command {
        /** Returns the configuration that this transaction sets. */
        public Configuration configuration(long zxid) {
            return new Configuration(zxid, level, highestId, members, null);
        }
    }

    /** Fails an accepted change that cannot be completed. Only the leader proposes it. */
    record Abandon(long change, ErrorCode error) implements Command {}

    /**
     * A forced recovery after other members were permanently lost. The recovering member appends it to its own log,
     * which aborts any change in progress.
     *
     * @param members the recovering member as the only voter, and the other survivors as observers
     */
    record Recover(int level, int highestId, List<ConfigMember> members) implements Command {
        /** Returns the configuration that this transaction sets. */
        public Configuration configuration(long zxid) {
            return new Configuration(zxid, level, highestId, members, null);
        }
    }

    /**
     * Creates a znode.
     *
     * @param ttlMs the requested time to live, which may be invalid. A TTL mode with {@link #NO_TTL} fails with
     *     UNIMPLEMENTED: that is how a member proposes the request while TTL znodes are unavailable.
     */
    record Create(String path, @Nullable Bytes data, List<Acl> acl, CreateMode mode, long ttlMs) implements Op {
        public static final long NO_TTL = 0;
        /** Stands for a TTL that is not positive, or does not match the create mode. */
        public static final long INVALID_TTL = -1;
        /** ZooKeeper's limit, about 34 years. */
        public static final long MAX_TTL_MS = (1L << 40) - 1;

        public Create(String path, @Nullable Bytes data, List<Acl> acl, CreateMode mode) {
            this(path, data, acl, mode, NO_TTL);
        }

        @Override
        public int requiredLevel() {
            return ttlMs == NO_TTL ? FeatureLevel.ONE : FeatureLevel.TWO;
        }

        @Override
        public boolean mayGrowData() {
            return true;
        }
    }

    record Delete(String path, int version) implements Op {}

    record SetData(String path, @Nullable Bytes data, int version) implements Op {
        @Override
        public boolean mayGrowData() {
            return true;
        }
    }

    record SetAcl(String path, List<Acl> acl, int version) implements Command {
        @Override
        public boolean mayGrowData() {
            return true;
        }
    }

    /** Checks a znode's version. Outside a multi it fails with UNIMPLEMENTED, as in ZooKeeper. */
    record Check(String path, int version) implements Op {}

    /** ClickHouse Keeper's extension: fails with NODE_EXISTS if the znode exists with this version. */
    record CheckNotExists(String path, int version) implements Op {
        @Override
        public int requiredLevel() {
            return FeatureLevel.TWO;
        }
    }

    /** ClickHouse Keeper's extension: a create that succeeds without a change if the znode exists. */
    record CreateIfNotExists(Create create) implements Op {
        @Override
        public String path() {
            return create.path();
        }

        @Override
        public int requiredLevel() {
            return FeatureLevel.TWO;
        }

        @Override
        public boolean mayGrowData() {
            return true;
        }
    }

    /**
     * ClickHouse Keeper's extension: deletes a znode with all its descendants, and succeeds if it is missing.
     *
     * @param limit unsigned; a subtree with more znodes fails with NOT_EMPTY
     */
    record RemoveRecursive(String path, int limit) implements Op {
        /** The most znodes that one transaction removes recursively. It bounds the time that the loop spends. */
        public static final int MAX_ZNODES = 10_000;
        /** The maximum total length of their paths. */
        public static final int MAX_PATH_BYTES = 4 << 20;

        @Override
        public int requiredLevel() {
            return FeatureLevel.TWO;
        }
    }

    /** Applies all operations atomically, or none. */
    record Multi(List<Op> ops) implements Command {
        @Override
        public boolean mayGrowData() {
            return ops.stream().anyMatch(Op::mayGrowData);
        }

        @Override
        public int requiredLevel() {
            int level = FeatureLevel.ONE;
            for (int i = 0; i < ops.size(); i++) {
                level = Math.max(level, ops.get(i).requiredLevel());
            }
            return level;
        }
    }

    /** Creates a session. Its id is this transaction's zxid, and its owner is the origin. */
    record CreateSession(int timeoutMs) implements Command {}

    /** Makes the origin the owner of a session whose client has reconnected. */
    record AttachSession(long sessionId, Bytes password) implements Command {}

    /**
     * Closes a session and deletes its ephemerals.
     *
     * @param expired true if the leader expired the session, false if the client closed it
     */
    record CloseSession(long sessionId, boolean expired) implements Command {}

    /** Deletes an empty container, or an expired TTL znode without children. Only the leader proposes it. */
    record DeleteContainer(String path) implements Command {}

    /** A change of the {@link Tenants}. Only the admin API submits one. Repeating it changes nothing. */
    sealed interface TenantChange extends Command {
        /** Returns the {@link Tenants#version} that a change requires, or {@link #ANY_VERSION}. */
        long fromVersion();

        @Override
        default int requiredLevel() {
            return FeatureLevel.THREE;
        }
    }

    /**
     * Creates a tenant, with its root and the missing ancestors, or replaces its definition.
     *
     * @param adopt whether the root of a new tenant may exist
     */
    record SetTenant(Tenant tenant, boolean adopt, long fromVersion) implements TenantChange {}

    /**
     * Deletes a tenant. With {@code deleteData}, it locks the tenant and deletes the listed znodes; only if that leaves
     * the subtree empty, it also deletes the root and the tenant.
     *
     * @param paths in deletion order. The origin lists them, because the order of siblings differs between members
     */
    record DeleteTenant(String name, boolean deleteData, long fromVersion, List<String> paths) implements TenantChange {
        /** Its origin adds the paths. */
        public DeleteTenant(String name, boolean deleteData, long fromVersion) {
            this(name, deleteData, fromVersion, List.of());
        }
    }

    /** A step of a live migration from or to Apache ZooKeeper. Only the admin API submits one. */
    sealed interface MigrationStep extends Command {
        @Override
        default int requiredLevel() {
            return FeatureLevel.TWO;
        }
    }

    /** Closes an empty ensemble to clients, or replaces the import in progress and discards its copy. */
    record BeginImport(long attempt) implements MigrationStep {}

    /**
     * Applies the next batch of the copy atomically.
     *
     * @param batch consecutive from 1
     * @param sourceZxid the last zxid of ZooKeeper that the copy then covers
     */
    record ApplyImport(long attempt, long batch, long sourceZxid, List<ImportChange> changes)
            implements MigrationStep {}

    /** Makes the copy the ensemble's data if it ends with this batch and zxid, and admits clients. */
    record AdoptImport(long attempt, long lastBatch, long sourceZxid) implements MigrationStep {}

    /** From now on, new and resumed sessions get the password that ZooKeeper accepts. */
    record PrepareExport() implements MigrationStep {}

    /** Closes the ensemble to clients, and freezes its znodes and sessions. */
    record Fence() implements MigrationStep {}

    /** Ends an export, or an import without a copy, and admits clients. */
    record Reopen() implements MigrationStep {}
}
