package dev.quorate.sim.history;

import java.util.List;

/** A client request. Written values should be unique in a history, so that a read identifies the write it saw. */
public sealed interface Call {

    /** A call that is assigned a zxid. */
    sealed interface Write extends Call {}

    /** A call that is answered from one member's tree. */
    sealed interface Read extends Call {
        String path();

        boolean watch();
    }

    /** A write that can be part of a {@link Multi}. */
    sealed interface Step extends Write {
        String path();
    }

    /**
     * Creates a znode.
     *
     * @param sequential the result's path has ten more digits
     * @param ttl the znode expires after {@link #TTL_MS}
     */
    record Create(String path, String data, boolean ephemeral, boolean sequential, boolean ttl) implements Step {
        public static final long TTL_MS = 700;

        public Create(String path, String data, boolean ephemeral, boolean sequential) {
            this(path, data, ephemeral, sequential, false);
        }
    }

    /** @param version -1 for any */
    record SetData(String path, String data, int version) implements Step {}

    /** @param version -1 for any */
    record Delete(String path, int version) implements Step {}

    /** Succeeds if the znode has this version, or exists if the version is -1. Only valid in a {@link Multi}. */
    record Check(String path, int version) implements Step {}

    /** Fails if the znode has this version, or exists if the version is -1. */
    record CheckNotExists(String path, int version) implements Step {}

    /** Succeeds without a change if the znode exists. */
    record CreateIfNotExists(Create create) implements Step {
        @Override
        public String path() {
            return create.path();
        }
    }

    /** Deletes a subtree of at most {@code limit} znodes. */
    record RemoveRecursive(String path, int limit) implements Step {}

    /** All steps or none. */
    record Multi(List<Step> steps) implements Write {}

    /** Replaces the ACL unconditionally. */
    record SetAcl(String path, List<AclEntry> acl) implements Write {}

    /** Closes the operation's session and deletes its ephemeral znodes. */
    record CloseSession() implements Write {}

    /** The leader's attempt to delete an expired TTL znode. No client sends it. */
    record Expire(String path) implements Write {}

    /** A change of the tenants. No client sends it, so it is known only from the committed log. */
    sealed interface TenantChange extends Write {}

    /** @param fromVersion -1 for any */
    record SetTenant(TenantModel.Definition tenant, boolean adopt, long fromVersion) implements TenantChange {}

    /** @param paths the znodes that its member has chosen to delete */
    record DeleteTenant(String name, boolean deleteData, long fromVersion, List<String> paths)
            implements TenantChange {}

    record GetData(String path, boolean watch) implements Read {}

    record Exists(String path, boolean watch) implements Read {}

    record GetChildren(String path, boolean watch) implements Read {}

    /** Adds a persistent watch. A recursive watch also covers descendants, but reports no child-list changes. */
    record Watch(String path, boolean recursive) implements Call {}

    /** The session's later reads must show every write that was answered before this was sent. */
    record Sync(String path) implements Call {}
}
