package dev.quorate.cli.backup.restore;

import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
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
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
            describe(tree, tenant, tenant.path()).ifPresent(exposed::add);
        }
        return sentence(exposed);
    }

    /** Says what every client could use in a live ensemble, once the subtree at {@code from} is copied to {@code to}. */
    public static Optional<String> ofCopy(OfflineTree tree, String from, String to, Denials live)
            throws KeeperException, InterruptedException {
        var exposed = new ArrayList<String>();
        for (Part part : parts(tree, from, to)) {
            if (!part.isOwned(live)) {
                describe(tree, part.tenant(), part.top()).ifPresent(exposed::add);
            }
        }
        return sentence(exposed);
    }

    /** Says the same of the znodes that a plan writes, which belonged to these tenants. */
    static Optional<String> ofUndo(RestorePlan plan, Collection<Tenant> tenants, Denials live)
            throws KeeperException, InterruptedException {
        if (tenants.isEmpty()) {
            return Optional.empty();
        }
        var byPath = new HashMap<String, Tenant>();
        tenants.forEach(tenant -> byPath.put(tenant.path(), tenant));
        var open = new LinkedHashMap<Tenant, List<String>>();
        Stream.concat(
                        plan.creations.stream().map(Creation::znode),
                        plan.overwrites.stream().map(Overwrite::znode))
                .filter(znode -> isOpen(znode.state().acl()))
                .map(PlacedZnode::path)
                .forEach(path -> {
                    Tenant owner = null;
                    for (String up = path; owner == null && !up.equals(ZnodePath.ROOT); up = ZnodePath.parent(up)) {
                        owner = byPath.get(up);
                    }
                    if (owner != null) {
                        open.computeIfAbsent(owner, unused -> new ArrayList<>()).add(path);
                    }
                });
        var exposed = new ArrayList<String>();
        for (var entry : open.entrySet()) {
            String top =
                    entry.getValue().stream().reduce(ZnodePath::commonAncestor).orElseThrow();
            if (!live.belongsToTenant(top)) {
                exposed.add(describe(entry.getValue().size(), entry.getKey(), top));
            }
        }
        return sentence(exposed);
    }

    /** What a copy takes of one tenant, and puts at {@code place}. */
    private record Part(Tenant tenant, String top, String place) {
        boolean isOwned(Denials live) throws KeeperException, InterruptedException {
            return live.belongsToTenant(place);
        }
    }

    private static List<Part> parts(OfflineTree tree, String from, String to) {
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

    private static Optional<String> describe(OfflineTree tree, Tenant tenant, String top) {
        long open = countOpen(tree, tree.find(top));
        return open == 0 ? Optional.empty() : Optional.of(describe(open, tenant, top));
    }

    private static String describe(long open, Tenant tenant, String top) {
        return Units.count(open, "znode") + " of tenant " + tenant.name() + " at " + top;
    }

    private static long countOpen(OfflineTree tree, SnapshotRecord.@Nullable Znode znode) {
        if (znode == null) {
            return 0;
        }
        long open = isOpen(znode.state().acl()) ? 1 : 0;
        for (var children = tree.children(znode); children.hasNext(); ) {
            open += countOpen(tree, children.next());
        }
        return open;
    }

    private static boolean isOpen(List<Acl> acl) {
        return acl.isEmpty() || acl.stream().anyMatch(TenantExposure::admitsAnyone);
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
