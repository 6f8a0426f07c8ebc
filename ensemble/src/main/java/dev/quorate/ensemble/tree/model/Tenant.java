package dev.quorate.ensemble.tree.model;

import java.util.List;

/**
 * The definition of a tenant: a subtree, and the clients that are confined to it.
 *
 * @param path the root of the subtree. It exists as long as the tenant does
 * @param identities those that make a client the tenant's, besides a login with one of its passwords
 * @param passwordHashes for each password, the hexadecimal MD5 of {@code NAME:zk-sasl-md5:PASSWORD}
 */
public record Tenant(
        String name, String path, List<AuthIdentity> identities, List<String> passwordHashes, Limits limits) {

    /** Each limit is {@link #UNLIMITED} or positive. The first two apply to the subtree, the others to each member. */
    public record Limits(long znodes, long bytes, long connections, long watches, long requestsPerSecond) {
        public static final long UNLIMITED = 0;
        public static final Limits NONE = new Limits(UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED);

        public static boolean exceeds(long usage, long limit) {
            return limit != UNLIMITED && usage > limit;
        }
    }

    /** Returns the identity of a client that has proved a password. Each password has its own, so it can be revoked. */
    public AuthIdentity login(String passwordHash) {
        return new AuthIdentity(AuthIdentity.TENANT_LOGIN, name + ":" + Long.toHexString(Hash.text(passwordHash)));
    }

    /** Returns true for the root of the subtree and for the paths below it. */
    public boolean contains(String other) {
        return isWithin(other, path);
    }

    /** Returns true for the root of the subtree and for its ancestors. */
    public boolean isAtOrBelow(String other) {
        return other.equals("/") || (!other.isEmpty() && isWithin(path, other));
    }

    /** Returns true if {@code path} is {@code top} or lies below it. {@code top} must not be the root znode. */
    public static boolean isWithin(String path, String top) {
        return path.startsWith(top) && (path.length() == top.length() || path.charAt(top.length()) == '/');
    }

    /** Returns the tenant without credentials. Only superusers can then use its subtree. */
    public Tenant locked() {
        return new Tenant(name, path, List.of(), List.of(), limits);
    }

    long digest() {
        long hash = Hash.mix(Hash.text(name), Hash.text(path));
        for (AuthIdentity identity : identities) {
            hash = Hash.mix(hash + Hash.text(identity.scheme()), Hash.text(identity.id()));
        }
        for (String passwordHash : passwordHashes) {
            hash = Hash.mix(hash, Hash.text(passwordHash));
        }
        hash = Hash.mix(Hash.mix(hash, limits.znodes()), limits.bytes());
        return Hash.mix(Hash.mix(Hash.mix(hash, limits.connections()), limits.watches()), limits.requestsPerSecond());
    }

    /** Leaves out the credentials. */
    @Override
    public String toString() {
        return "tenant " + name + " at " + path;
    }
}
