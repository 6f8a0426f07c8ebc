package dev.quorate.sim.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The model of the tenants at one moment, and of the paths that they let a user reach. Unlike the server, it keeps no
 * index and no running totals.
 *
 * @param version the zxid of the last change
 */
public record TenantModel(long version, List<Definition> tenants) {
    static final TenantModel NONE = new TenantModel(0, List.of());

    /**
     * One tenant.
     *
     * @param passwords no client logs in with them
     * @param maxZnodes 0 for no limit, like the other two
     */
    public record Definition(
            String name,
            String root,
            List<String> users,
            List<String> passwords,
            long maxZnodes,
            long maxBytes,
            long maxRate) {
        Definition locked() {
            return new Definition(name, root, List.of(), List.of(), maxZnodes, maxBytes, maxRate);
        }
    }

    static boolean isWithin(String path, String top) {
        return (path + "/").startsWith(top + "/");
    }

    @Nullable
    Definition named(String name) {
        return find(tenant -> tenant.name.equals(name));
    }

    boolean mayUse(String user, String path) {
        Definition own = of(user);
        if (own != null) {
            return isWithin(path, own.root);
        }
        String subject = path.startsWith(QuotaModel.ROOT) ? path.substring(QuotaModel.ROOT.length()) : path;
        return user.equals(AclEntry.SUPERUSER) || find(tenant -> isWithin(subject, tenant.root)) == null;
    }

    /** Whether the path is the root of the user's tenant, or an ancestor of it. */
    boolean leadsToRoot(String user, String path) {
        Definition own = of(user);
        return own != null && isWithin(own.root, path);
    }

    boolean hasRootWithin(String path) {
        return find(tenant -> isWithin(tenant.root, path)) != null;
    }

    /** Whether another tenant has one of its users, or a subtree that overlaps its own. */
    boolean conflictsWith(Definition wanted) {
        return tenants.stream()
                .filter(other -> !other.name.equals(wanted.name))
                .anyMatch(other -> isWithin(other.root, wanted.root)
                        || isWithin(wanted.root, other.root)
                        || !Collections.disjoint(other.users, wanted.users));
    }

    /** @param tenant null to remove the one of this name */
    TenantModel with(String name, @Nullable Definition tenant, long zxid) {
        Stream<Definition> others = tenants.stream().filter(other -> !other.name.equals(name));
        return new TenantModel(
                zxid, Stream.concat(others, Stream.ofNullable(tenant)).toList());
    }

    /** Returns the size of each tenant's subtree, in the order of {@link #tenants}. */
    List<QuotaModel.Size> sizes(Map<String, TreeModel.Node> nodes) {
        List<QuotaModel.Size> sizes = new ArrayList<>();
        for (Definition tenant : tenants) {
            Map<String, TreeModel.Node> subtree = new HashMap<>(nodes);
            subtree.keySet().removeIf(path -> !isWithin(path, tenant.root));
            sizes.add(new QuotaModel.Size(subtree.size(), SizeModel.bytes(subtree)));
        }
        return sizes;
    }

    /** Whether a write has grown a subtree to more than its limit. */
    boolean exceedsLimit(List<QuotaModel.Size> before, List<QuotaModel.Size> after) {
        return IntStream.range(0, tenants.size())
                .anyMatch(i -> grewBeyond(before.get(i).znodes(), after.get(i).znodes(), tenants.get(i).maxZnodes)
                        || grewBeyond(before.get(i).bytes(), after.get(i).bytes(), tenants.get(i).maxBytes));
    }

    private static boolean grewBeyond(long before, long after, long limit) {
        return limit != 0 && after > Math.max(before, limit);
    }

    private @Nullable Definition of(String user) {
        return user.equals(AclEntry.SUPERUSER) ? null : find(tenant -> tenant.users.contains(user));
    }

    private @Nullable Definition find(Predicate<Definition> condition) {
        return tenants.stream().filter(condition).findFirst().orElse(null);
    }
}
