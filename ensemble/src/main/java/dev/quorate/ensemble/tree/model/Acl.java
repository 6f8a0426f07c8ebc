package dev.quorate.ensemble.tree.model;

import java.util.List;

/**
 * One entry of an access control list: the permissions of an identity.
 *
 * @param perms a combination of the permission bits
 */
public record Acl(int perms, AuthIdentity identity) {
    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;

    /** Grants all permissions to all clients. */
    public static final List<Acl> OPEN = List.of(new Acl(ALL, AuthIdentity.ANYONE));

    /** Grants the READ permission to all clients. */
    public static final List<Acl> READ_ONLY = List.of(new Acl(READ, AuthIdentity.ANYONE));
}
