package dev.quorate.cli.backup.restore;

import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Tenant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;

/** Finds the znodes that only a tenant protects, and that a command would therefore open to every client. */
public final class TenantExposure {
    private static final int MAX_NAMED = 5;

    private TenantExposure() {}

    /** Returns whether the tenant has stored anything, be it in its root. */
    public static boolean hasData(TenantsResponse.Tenant tenant) {
        int nameBytes = Bytes.utf8(ZnodePath.name(tenant.spec().path())).length();
        return tenant.znodes() > 1 || tenant.bytes() > OfflineTree.estimateSizeBytes(1, nameBytes);
    }

    /** Says what every client could use if the tree had no tenants. */
    public static Optional<String> withoutTenants(OfflineTree tree) {
        var exposed = new ArrayList<String>();
        for (Tenant tenant : tree.tenants().all()) {
            describe(PastTree.of(tree), tenant, tenant.path()).ifPresent(exposed::add);
        }
        return sentence(exposed);
    }

    /** Says what every client could use in a live ensemble, once the subtree at {@code from} is copied to {@code to}. */
    public static Optional<String> ofCopy(PastTree tree, String from, String to, Denials live)
            throws KeeperException, InterruptedException {
        var exposed = new ArrayList<String>();
        for (Part part : parts(tree, from, to)) {
            if (!part.isOwned(live)) {
                describe(tree, part.tenant(), part.top()).ifPresent(exposed::add);
            }
        }
        return sentence(exposed);
    }

    /** The outcome of {@link #ofCopy} for the tenants of a later time. */
    interface Deferred {
        Optional<String> evaluate(Denials live) throws KeeperException, InterruptedException;
    }

    /** The result does not refer to the tree. */
    static Deferred ofUndo(PastTree tree, String top) {
        var described = new LinkedHashMap<Part, String>();
        for (Part part : parts(tree, top, top)) {
            describe(tree, part.tenant(), part.top()).ifPresent(text -> described.put(part, text));
        }
        return live -> {
            var exposed = new ArrayList<String>();
            for (var entry : described.entrySet()) {
                if (!entry.getKey().isOwned(live)) {
                    exposed.add(entry.getValue());
                }
            }
            return sentence(exposed);
        };
    }

    /** What a copy takes of one tenant, and puts at {@code place}. */
    private record Part(Tenant tenant, String top, String place) {
        boolean isOwned(Denials live) throws KeeperException, InterruptedException {
            return live.belongsToTenant(place);
        }
    }

    private static List<Part> parts(PastTree tree, String from, String to) {
        var parts = new ArrayList<Part>();
        for (Tenant tenant : tree.tenants().all()) {
            boolean isBelow = tenant.isAtOrBelow(from);
            if (isBelow || tenant.contains(from)) {
                String top = isBelow ? tenant.path() : from;
                String place = top.equals(from)
                        ? to
                        : ZnodePath.child(to, top.substring(from.length()).replaceFirst("^/", ""));
                parts.add(new Part(tenant, top, place));
            }
        }
        return parts;
    }

    private static Optional<String> describe(PastTree tree, Tenant tenant, String top) {
        long open = countOpen(tree, tree.find(top));
        return open == 0
                ? Optional.empty()
                : Optional.of(Units.count(open, "znode") + " of tenant " + tenant.name() + " at " + top);
    }

    private static long countOpen(PastTree tree, SnapshotRecord.@Nullable Znode znode) {
        if (znode == null) {
            return 0;
        }
        List<Acl> acl = znode.state().acl();
        long open = acl.isEmpty() || acl.stream().anyMatch(TenantExposure::admitsAnyone) ? 1 : 0;
        for (var children = tree.children(znode); children.hasNext(); ) {
            open += countOpen(tree, children.next());
        }
        return open;
    }

    private static boolean admitsAnyone(Acl entry) {
        return entry.perms() != 0 && entry.identity().equals(AuthIdentity.ANYONE);
    }

    private static Optional<String> sentence(List<String> exposed) {
        if (exposed.isEmpty()) {
            return Optional.empty();
        }
        int rest = exposed.size() - MAX_NAMED;
        return Optional.of(
                "every client could use " + String.join(", ", rest > 0 ? exposed.subList(0, MAX_NAMED) : exposed)
                        + (rest > 0 ? " and znodes of " + Units.count(rest, "other tenant") : "")
                        + ", whose ACLs admit world:anyone");
    }
}
