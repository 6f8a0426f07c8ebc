package dev.quorate.ensemble.tree.model;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tenants of an ensemble at one version. It is immutable, so any thread may use it. No two tenants share a name or
 * an identity, and their subtrees do not overlap.
 */
public final class Tenants {
    /** The state of an ensemble that has never had a tenant. */
    public static final Tenants NONE = new Tenants(0, List.of());

    private final long version;
    private final TreeMap<String, Tenant> byName = new TreeMap<>();

    /** Each key ends with a slash, so the paths of a subtree sort directly after it. */
    private final TreeMap<String, Tenant> byPath = new TreeMap<>();

    private final Map<AuthIdentity, Tenant> byIdentity = new HashMap<>();
    private final boolean hasPasswords;
    private final long digest;

    /** @param version the zxid of the last change */
    public Tenants(long version, Collection<Tenant> tenants) {
        this.version = version;
        long sum = 0;
        for (Tenant tenant : tenants) {
            byName.put(tenant.name(), tenant);
            byPath.put(tenant.path() + "/", tenant);
            tenant.identities().forEach(identity -> byIdentity.put(identity, tenant));
            tenant.passwordHashes().forEach(hash -> byIdentity.put(tenant.login(hash), tenant));
            sum += tenant.digest();
        }
        hasPasswords =
                tenants.stream().anyMatch(tenant -> !tenant.passwordHashes().isEmpty());
        digest = version == 0 ? 0 : Hash.mix(version, sum);
    }

    public long version() {
        return version;
    }

    /** Is 0 for {@link #NONE}. */
    public long digest() {
        return digest;
    }

    public boolean isEmpty() {
        return byName.isEmpty();
    }

    public boolean hasPasswords() {
        return hasPasswords;
    }

    /** Returns the tenants, sorted by name. */
    public Collection<Tenant> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    public @Nullable Tenant named(String name) {
        return byName.get(name);
    }

    public @Nullable Tenant withIdentity(AuthIdentity identity) {
        return byIdentity.get(identity);
    }

    /** Returns the tenant whose subtree contains the path, or null. */
    public @Nullable Tenant containing(String path) {
        Map.Entry<String, Tenant> floor = isEmpty() ? null : byPath.floorEntry(path + "/");
        return floor != null && floor.getValue().contains(path) ? floor.getValue() : null;
    }

    /** Returns one of the tenants whose root is this path or lies below it, or null. */
    public @Nullable Tenant atOrBelow(String path) {
        Map.Entry<String, Tenant> ceiling =
                isEmpty() ? null : byPath.ceilingEntry(path.equals("/") ? path : path + "/");
        return ceiling != null && ceiling.getValue().isAtOrBelow(path) ? ceiling.getValue() : null;
    }

    /** Returns a copy in which the tenant is added or replaced. */
    public Tenants with(Tenant tenant, long zxid) {
        var changed = new TreeMap<>(byName);
        changed.put(tenant.name(), tenant);
        return new Tenants(zxid, changed.values());
    }

    public Tenants without(String name, long zxid) {
        var changed = new TreeMap<>(byName);
        changed.remove(name);
        return new Tenants(zxid, changed.values());
    }
}
