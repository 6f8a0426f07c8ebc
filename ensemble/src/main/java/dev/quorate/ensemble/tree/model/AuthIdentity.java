package dev.quorate.ensemble.tree.model;

/**
 * An identity in one of ZooKeeper's ACL schemes: {@code world:anyone}, {@code ip:10.0.0.1}, {@code digest:user:hash},
 * {@code sasl:user@REALM}, {@code x509:CN=user} or {@code super:}. In a request, {@code auth:} stands for the caller's
 * authenticated identities.
 */
public record AuthIdentity(String scheme, String id) {
    public static final AuthIdentity ANYONE = new AuthIdentity("world", "anyone");

    /** Has all permissions. */
    public static final AuthIdentity SUPER = new AuthIdentity("super", "");

    public static final String SASL = "sasl";
    public static final String X509 = "x509";

    /**
     * The scheme of an identity that matches the {@code sasl} entries with its id, and is otherwise invisible. It
     * carries the origin's {@code letAnySaslUserDoX} in a transaction.
     */
    public static final String SASL_ALIAS = "sasl-alias";

    /**
     * The scheme of the identity that one of a tenant's passwords proves; see {@link Tenant#login}. It matches the
     * {@code digest} entries of the tenant's name whatever their hash, so they outlast the password. It is otherwise
     * invisible, and exists from feature level 3.
     */
    public static final String TENANT_LOGIN = "tenant-login";

    /** The name of the user whose password is in {@code quorate.superPasswordFile}. */
    public static final String SUPER_USER = "super";

    /** Returns {@code scheme:id} for people, without a secret. */
    public String label() {
        return id.isEmpty() ? scheme : scheme + ":" + idWithoutSecret();
    }

    /** Omits a digest's hash, from which the password can be guessed, and a user that is the whole credential. */
    public String idWithoutSecret() {
        return scheme.equals("digest") && !id.isEmpty() ? DigestIds.user(id) : id;
    }

    /** Whether the identity only carries a decision of its member, so that no listing shows it. */
    public boolean isInternal() {
        return scheme.equals(SASL_ALIAS) || scheme.equals(TENANT_LOGIN);
    }

    /** Whether the scheme is one that ACLs may use only from feature level 2. */
    public boolean isSaslOrX509() {
        return scheme.equals(SASL) || scheme.equals(X509);
    }
}
