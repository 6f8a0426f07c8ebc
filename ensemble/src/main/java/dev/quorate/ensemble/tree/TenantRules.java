package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantRefusal;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies the transactions that create, change and delete tenants. Each one validates before it changes anything. */
final class TenantRules {
    private static final Outcome DONE = new Outcome.TenantChanged();

    private final TreeState state;
    private final Znodes znodes;

    /** Changes znodes as a superuser's request does, with watches and quota statistics. */
    interface Znodes {
        /** Creates an empty, persistent znode with the open ACL. */
        Outcome create(String path);

        /** Does nothing if the znode is missing or has children. */
        void deleteIfLeaf(String path);
    }

    TenantRules(TreeState state, Znodes znodes) {
        this.state = state;
        this.znodes = znodes;
    }

    Outcome apply(Command.TenantChange change) {
        if (isAlreadyApplied(change)) {
            return DONE;
        }
        if (state.migration.isClosed()) {
            return refuse(TenantRefusal.MIGRATING, "A migration has closed the ensemble: finish or abort it first");
        }
        if (change.fromVersion() != Command.ANY_VERSION
                && change.fromVersion() != tenants().version()) {
            return refuse(
                    TenantRefusal.BAD_VERSION,
                    "The tenants are at version " + Zxid.text(tenants().version()) + ", not "
                            + Zxid.text(change.fromVersion()) + ": list them and try again");
        }
        return switch (change) {
            case Command.SetTenant set -> set(set.tenant(), set.adopt());
            case Command.DeleteTenant delete ->
                delete(Objects.requireNonNull(tenants().named(delete.name())), delete);
        };
    }

    private boolean isAlreadyApplied(Command.TenantChange change) {
        return switch (change) {
            case Command.SetTenant set ->
                set.tenant().equals(tenants().named(set.tenant().name()));
            case Command.DeleteTenant delete -> tenants().named(delete.name()) == null;
        };
    }

    private Outcome set(Tenant tenant, boolean adopt) {
        if (TenantDefinitions.problem(tenant) != null) {
            return new Outcome.Failed(ErrorCode.BAD_ARGUMENTS);
        }
        Tenant current = tenants().named(tenant.name());
        if (current != null && !current.path().equals(tenant.path())) {
            return refuse(
                    TenantRefusal.PATH_CHANGED,
                    "Tenant " + tenant.name() + " exists with the path " + current.path() + ", which cannot change");
        }
        Outcome refusal = checkIdentities(tenant);
        if (refusal == null && current == null) {
            refusal = createRoot(tenant.path(), adopt);
        }
        if (refusal != null) {
            return refusal;
        }
        state.tenants.put(tenant);
        return DONE;
    }

    private @Nullable Outcome checkIdentities(Tenant tenant) {
        List<AuthIdentity> wanted = claimedIdentities(tenant);
        for (Tenant other : tenants().all()) {
            if (!other.name().equals(tenant.name()) && !Collections.disjoint(wanted, claimedIdentities(other))) {
                return refuse(
                        TenantRefusal.IDENTITY_IN_USE,
                        "Tenant " + other.name() + " has one of these identities, and an identity has one tenant");
            }
        }
        return null;
    }

    /** A login with a password also proves the SASL user of the tenant's name. */
    private static List<AuthIdentity> claimedIdentities(Tenant tenant) {
        var claimed = new ArrayList<>(tenant.identities());
        if (!tenant.passwordHashes().isEmpty()) {
            claimed.add(new AuthIdentity(AuthIdentity.SASL, tenant.name()));
        }
        return claimed;
    }

    /** Returns null if the root of a new tenant exists afterward, and otherwise the refusal. */
    private @Nullable Outcome createRoot(String path, boolean adopt) {
        if (tenants().all().size() >= TenantDefinitions.MAX_TENANTS) {
            return refuse(
                    TenantRefusal.TOO_MANY_TENANTS,
                    "The ensemble has " + TenantDefinitions.MAX_TENANTS + " tenants (fixed limit)");
        }
        Tenant above = tenants().containing(path);
        Tenant overlapping = above != null ? above : tenants().atOrBelow(path);
        if (overlapping != null) {
            return refuse(
                    TenantRefusal.OVERLAP,
                    path + " overlaps " + overlapping.path() + ", the subtree of tenant " + overlapping.name());
        }
        int root = state.znodes.find(path);
        String quota = foreignQuota(path, root != ZnodeTable.NONE);
        if (quota != null) {
            return refuse(
                    TenantRefusal.PATH_UNUSABLE,
                    "The quota at " + quota + " would limit the tenant: delete it first, or choose another path");
        }
        if (root != ZnodeTable.NONE) {
            return checkAdoption(path, state.znodes.node(root), adopt);
        }
        for (int end = 1; end <= path.length(); end++) {
            if ((end == path.length() || path.charAt(end) == '/')
                    && state.znodes.find(path.substring(0, end)) == ZnodeTable.NONE
                    && znodes.create(path.substring(0, end)) instanceof Outcome.Failed) {
                return refuse(TenantRefusal.PATH_UNUSABLE, "An ancestor of " + path + " is ephemeral");
            }
        }
        return null;
    }

    /**
     * Returns the znode of a quota on an ancestor, or in a subtree that does not exist yet, or null. Any client may have
     * set it, and the tenant can neither see nor change it. An adopted subtree keeps its own quotas.
     */
    private @Nullable String foreignQuota(String path, boolean rootExists) {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            String quota = ZnodePaths.QUOTA + path.substring(0, end);
            if (state.znodes.find(quota + QuotaRules.LIMITS_SUFFIX) != ZnodeTable.NONE) {
                return quota;
            }
        }
        String own = ZnodePaths.QUOTA + path;
        return rootExists || state.znodes.find(own) == ZnodeTable.NONE ? null : own;
    }

    private static @Nullable Outcome checkAdoption(String path, byte[] root, boolean adopt) {
        if (!adopt) {
            return refuse(TenantRefusal.PATH_EXISTS, path + " exists: adopt it, or choose another path");
        }
        if (Znode.owner(root) != 0 || Znode.isContainer(root) || Znode.ttlMs(root) != 0) {
            return refuse(
                    TenantRefusal.PATH_UNUSABLE,
                    path + " is an ephemeral, container or TTL znode, and the root of a tenant must be persistent");
        }
        return null;
    }

    private Outcome delete(Tenant tenant, Command.DeleteTenant delete) {
        if (!delete.deleteData()) {
            state.tenants.remove(tenant);
            return DONE;
        }
        for (String path : delete.paths()) {
            if (tenant.contains(path) && !path.equals(tenant.path())) {
                znodes.deleteIfLeaf(path);
            }
        }
        if (state.znodes.firstChild(state.znodes.find(tenant.path())) == ZnodeTable.NONE) {
            state.tenants.remove(tenant);
            znodes.deleteIfLeaf(tenant.path());
        } else if (!tenant.equals(tenant.locked())) {
            state.tenants.put(tenant.locked());
        }
        return DONE;
    }

    /** Returns as many of the znodes below a root as one transaction may delete, each before its parent. */
    static List<String> nextToDelete(ZnodeTable table, int root) {
        List<String> paths = new ArrayList<>();
        long chars = 0;
        for (int id = firstLeaf(table, root);
                id != root
                        && paths.size() < Command.RemoveRecursive.MAX_ZNODES
                        && chars < Command.RemoveRecursive.MAX_PATH_BYTES; ) {
            paths.add(table.path(id));
            chars += paths.getLast().length();
            int sibling = table.nextSibling(id);
            id = sibling == ZnodeTable.NONE ? table.parent(id) : firstLeaf(table, sibling);
        }
        return paths;
    }

    private static int firstLeaf(ZnodeTable table, int top) {
        int id = top;
        while (table.firstChild(id) != ZnodeTable.NONE) {
            id = table.firstChild(id);
        }
        return id;
    }

    private Tenants tenants() {
        return state.tenants.tenants();
    }

    private static Outcome refuse(TenantRefusal reason, String message) {
        return new Outcome.TenantRefused(reason, message);
    }
}
