package dev.quorate.sim.history;

import java.util.List;

/**
 * One entry of a znode's ACL.
 *
 * @param user the user that it applies to; {@link #ANYONE} for all users
 * @param perms ZooKeeper's permission bits
 */
public record AclEntry(String user, int perms, Scheme scheme) {
    public static final String ANYONE = "";
    /** The user that has all permissions. */
    public static final String SUPERUSER = "super";

    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;

    /** The initial ACL of a znode, which allows everything. */
    public static final List<AclEntry> OPEN = List.of(new AclEntry(ANYONE, ALL));

    /** How an entry names its user. Each client has a digest and a SASL identity, and none has a certificate. */
    public enum Scheme {
        DIGEST,
        SASL,
        X509
    }

    public AclEntry(String user, int perms) {
        this(user, perms, Scheme.DIGEST);
    }

    private boolean names(String client) {
        return user.equals(ANYONE) || (user.equals(client) && scheme != Scheme.X509);
    }

    static boolean allows(List<AclEntry> list, String user, int perm) {
        return user.equals(SUPERUSER)
                || list.stream().anyMatch(grant -> (grant.perms & perm) != 0 && grant.names(user));
    }
}
