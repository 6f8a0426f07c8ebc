package dev.quorate.ensemble.tree.model;

import org.jspecify.annotations.Nullable;

/**
 * Who somebody is, in ZooKeeper's schemes: {@code world:anyone}, {@code ip:10.0.0.1}, {@code digest:user:hash},
 * {@code super:}, and in requests {@code auth:} for "whoever I am".
 */
public record AuthIdentity(String scheme, String id) {
    public static final AuthIdentity ANYONE = new AuthIdentity("world", "anyone");

    /** May do everything. */
    public static final AuthIdentity SUPER = new AuthIdentity("super", "");

    // Written out, as in Acl.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AuthIdentity identity && scheme.equals(identity.scheme) && id.equals(identity.id);
    }

    @Override
    public int hashCode() {
        return 31 * scheme.hashCode() + id.hashCode();
    }
}
