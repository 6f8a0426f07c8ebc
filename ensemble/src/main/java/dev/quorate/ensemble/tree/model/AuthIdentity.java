package dev.quorate.ensemble.tree.model;

/**
 * Who somebody is, in ZooKeeper's schemes: {@code world:anyone}, {@code ip:10.0.0.1}, {@code digest:user:hash},
 * {@code super:}, and in requests {@code auth:} for "whoever I am".
 */
public record AuthIdentity(String scheme, String id) {
    public static final AuthIdentity ANYONE = new AuthIdentity("world", "anyone");

    /** May do everything. */
    public static final AuthIdentity SUPER = new AuthIdentity("super", "");
}
