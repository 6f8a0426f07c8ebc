package dev.quorate.ensemble.tree.model;

/**
 * An identity in one of ZooKeeper's ACL schemes: {@code world:anyone}, {@code ip:10.0.0.1}, {@code digest:user:hash} or
 * {@code super:}. In a request, {@code auth:} stands for the caller's authenticated identities.
 */
public record AuthIdentity(String scheme, String id) {
    public static final AuthIdentity ANYONE = new AuthIdentity("world", "anyone");

    /** Has all permissions. */
    public static final AuthIdentity SUPER = new AuthIdentity("super", "");
}
