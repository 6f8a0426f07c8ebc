package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantUsage;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the tenants, counts the size of their subtrees, and enforces the limits on that size. The counts are derived
 * from the znodes, so snapshots and the digest leave them out.
 */
final class TenantTable {
    private final TreeState state;
    private Tenants tenants = Tenants.NONE;

    /** By the id of the tenant's root, which is never deleted while the tenant exists. */
    private final Map<Integer, Subtree> byRoot = new HashMap<>();

    /** The subtrees that the current transaction has changed, in the order of their first change. */
    private final List<Subtree> changed = new ArrayList<>();

    private final class Subtree {
        private final String tenant;

        /** The number of znodes that use each ACL but the open one. */
        private final Map<Integer, Integer> aclReferences = new HashMap<>();

        private long znodes;
        private long bytes;

        /** True exactly while this subtree is in {@link #changed}. The next two fields are valid only then. */
        private boolean isChanged;

        private long znodesBefore;
        private long bytesBefore;

        Subtree(String tenant) {
            this.tenant = tenant;
        }

        /** @param sign 1 to add the znode, or -1 to subtract it */
        void count(int id, byte[] node, int sign) {
            znodes += sign;
            countContent(node, sign);
            if (Znode.owner(node) != 0) {
                bytes += sign * HeapEstimate.ephemeral(state.znodes.path(id));
            }
        }

        void countContent(byte[] node, int sign) {
            bytes += sign * HeapEstimate.znode(node);
            int acl = Znode.acl(node);
            if (acl != AclTable.OPEN) {
                Integer references =
                        aclReferences.merge(acl, sign, (one, other) -> one + other == 0 ? null : one + other);
                if (references == null || (sign > 0 && references == 1)) {
                    bytes += sign * HeapEstimate.acl(state.acls.acl(acl));
                }
            }
        }
    }

    TenantTable(TreeState state) {
        this.state = state;
    }

    Tenants tenants() {
        return tenants;
    }

    /** Takes the tenants of a snapshot. {@link #findRoots} must follow before its znodes are registered. */
    void load(Tenants loaded) {
        tenants = loaded;
    }

    /** Returns false if the root of a loaded tenant is missing. */
    boolean findRoots() {
        tenants.all().forEach(tenant -> byRoot.put(state.znodes.find(tenant.path()), new Subtree(tenant.name())));
        return !byRoot.containsKey(ZnodeTable.NONE)
                && byRoot.size() == tenants.all().size();
    }

    /** Adds or replaces a tenant, whose root must exist. It visits the whole subtree of a new one. */
    void put(Tenant tenant) {
        tenants = tenants.with(tenant, state.lastZxid);
        ZnodeTable znodes = state.znodes;
        int root = znodes.find(tenant.path());
        if (!byRoot.containsKey(root)) {
            var subtree = new Subtree(tenant.name());
            for (int id = root; id != ZnodeTable.NONE; id = znodes.nextInSubtree(id, root)) {
                subtree.count(id, znodes.node(id), 1);
            }
            byRoot.put(root, subtree);
        }
    }

    void remove(Tenant tenant) {
        tenants = tenants.without(tenant.name(), state.lastZxid);
        byRoot.remove(state.znodes.find(tenant.path()));
    }

    TenantUsage usage(Tenant tenant, long watches) {
        Subtree subtree = Objects.requireNonNull(byRoot.get(state.znodes.find(tenant.path())));
        return new TenantUsage(subtree.znodes, subtree.bytes, watches);
    }

    /** Counts a znode that was inserted (1), or is about to be removed (-1). */
    void count(int id, byte[] node, int sign) {
        Subtree subtree = beginChange(id);
        if (subtree != null) {
            subtree.count(id, node, sign);
        }
    }

    void onReplaced(int id, byte[] before, byte[] after) {
        Subtree subtree = beginChange(id);
        if (subtree != null) {
            subtree.countContent(after, 1);
            subtree.countContent(before, -1);
        }
    }

    /** Returns the subtree that contains a znode, or null, and remembers its size before the transaction. */
    private @Nullable Subtree beginChange(int id) {
        if (byRoot.isEmpty()) {
            return null;
        }
        Subtree subtree = null;
        for (int at = id; subtree == null && at != ZnodeTable.NONE; at = state.znodes.parent(at)) {
            subtree = byRoot.get(at);
        }
        if (subtree != null && !subtree.isChanged) {
            subtree.isChanged = true;
            subtree.znodesBefore = subtree.znodes;
            subtree.bytesBefore = subtree.bytes;
            changed.add(subtree);
        }
        return subtree;
    }

    /**
     * Returns the final outcome of an executed command. A write that has grown a subtree to more than its limit fails,
     * also that of a superuser, and the caller rolls it back. Only the net growth of a multi counts.
     */
    Outcome enforce(Command command, Outcome outcome) {
        if (changed.isEmpty()
                || outcome instanceof Outcome.Failed
                || outcome instanceof Outcome.MultiFailed
                || !command.mayGrowData()) {
            return outcome;
        }
        for (Subtree subtree : changed) {
            Refusal refusal = exceededLimit(subtree);
            if (refusal != null) {
                return SizeLimit.quotaExceeded(command, refusal);
            }
        }
        return outcome;
    }

    private @Nullable Refusal exceededLimit(Subtree subtree) {
        Tenant.Limits limits =
                Objects.requireNonNull(tenants.named(subtree.tenant)).limits();
        if (subtree.znodes > subtree.znodesBefore && Tenant.Limits.exceeds(subtree.znodes, limits.znodes())) {
            return new Refusal.TenantTooLarge(subtree.tenant, "znodes", limits.znodes());
        }
        if (subtree.bytes > subtree.bytesBefore && Tenant.Limits.exceeds(subtree.bytes, limits.bytes())) {
            return new Refusal.TenantTooLarge(subtree.tenant, "bytes", limits.bytes());
        }
        return null;
    }

    void endTransaction() {
        while (!changed.isEmpty()) {
            changed.removeLast().isChanged = false;
        }
    }
}
