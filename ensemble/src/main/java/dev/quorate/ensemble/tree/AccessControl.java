package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluates ZooKeeper ACLs: which permissions a client has, and which ACLs are valid for a znode. */
final class AccessControl {
    /**
     * The maximum number of entries in an ACL, both before and after {@code auth} is expanded. A long ACL would slow
     * down every request that checks it.
     */
    static final int MAX_ENTRIES = 250;

    /** Above this number of (entry, identity) pairs, identities are looked up in a hash set. */
    private static final int MAX_LINEAR_SEARCH_PAIRS = 200;

    static final String DIGEST = "digest";
    private static final String IP = "ip";
    private static final String AUTH = "auth";

    /** As in ZooKeeper, this user matches every {@code sasl} entry. */
    private static final AuthIdentity SASL_SUPER = new AuthIdentity(AuthIdentity.SASL, AuthIdentity.SUPER_USER);

    private AccessControl() {}

    /** Returns true if the ACL grants at least one of {@code perms}. */
    static boolean isAllowed(List<Acl> acl, int perms, List<AuthIdentity> identities) {
        return (granted(acl, identities) & perms) != 0;
    }

    /** Returns all permission bits that the ACL grants to these identities. */
    static int granted(List<Acl> acl, List<AuthIdentity> identities) {
        if (acl.isEmpty()) {
            return Acl.ALL;
        }
        for (int i = 0; i < identities.size(); i++) {
            if (identities.get(i).scheme().equals(AuthIdentity.SUPER.scheme())) {
                return Acl.ALL;
            }
        }
        Collection<AuthIdentity> known =
                acl.size() * identities.size() > MAX_LINEAR_SEARCH_PAIRS ? new HashSet<>(identities) : identities;
        String tenantUser = tenantUser(identities);
        int granted = 0;
        for (int i = 0; i < acl.size(); i++) {
            Acl entry = acl.get(i);
            if ((entry.perms() & ~granted) != 0
                    && (matches(entry.identity(), identities, known) || isDigestOf(tenantUser, entry.identity()))) {
                granted |= entry.perms();
            }
        }
        return granted;
    }

    /**
     * Returns the ACL to store for a requested one: duplicates are removed, and {@code auth} is expanded to the
     * client's proved identities. Returns null if the ACL is invalid. The caller must check {@link #MAX_ENTRIES}.
     *
     * @param levelTwo true from feature level 2, which adds the schemes {@code sasl} and {@code x509}. It also ignores
     *     trailing colons: as in ZooKeeper, the digest id {@code user:} has no hash
     */
    static @Nullable List<Acl> resolve(List<Acl> requested, List<AuthIdentity> identities, boolean levelTwo) {
        if (requested.size() == 1 && requested.getFirst().equals(Acl.OPEN.getFirst())) {
            return Acl.OPEN;
        }
        List<Acl> resolved = new ArrayList<>(requested.size());
        for (int i = 0; i < requested.size(); i++) {
            Acl entry = requested.get(i);
            if (requested.indexOf(entry) < i) {
                continue;
            }
            if (entry.identity().scheme().equals(AUTH)) {
                if (!expand(entry.perms(), identities, levelTwo, resolved)) {
                    return null;
                }
            } else if (isValid(entry.identity(), levelTwo)) {
                resolved.add(entry);
            } else {
                return null;
            }
        }
        return resolved.isEmpty() ? null : resolved;
    }

    static boolean hasDigest(List<Acl> acl) {
        return acl.stream().anyMatch(entry -> entry.identity().scheme().equals(DIGEST));
    }

    /** Returns the ACL with digest hashes hidden, for a client without the ADMIN permission. */
    static List<Acl> masked(List<Acl> acl) {
        List<Acl> masked = new ArrayList<>(acl.size());
        for (Acl entry : acl) {
            AuthIdentity identity = entry.identity();
            int colon = identity.id().indexOf(':');
            masked.add(
                    identity.scheme().equals(DIGEST) && colon >= 0
                            ? new Acl(
                                    entry.perms(),
                                    new AuthIdentity(DIGEST, identity.id().substring(0, colon) + ":x"))
                            : entry);
        }
        return masked;
    }

    private static boolean expand(int perms, List<AuthIdentity> identities, boolean levelTwo, List<Acl> into) {
        boolean any = false;
        for (AuthIdentity identity : identities) {
            if (identity.scheme().equals(DIGEST) || (levelTwo && identity.isSaslOrX509())) {
                into.add(new Acl(perms, identity));
                any = true;
            }
        }
        return any;
    }

    static boolean isValid(AuthIdentity identity, boolean levelTwo) {
        return switch (identity.scheme()) {
            case "world" -> identity.equals(AuthIdentity.ANYONE);
            case DIGEST -> identity.id().split(":", levelTwo ? 0 : -1).length == 2;
            case IP -> IpScheme.isValid(identity.id());
            case AuthIdentity.SASL -> levelTwo && isPrincipal(identity.id());
            // The JDK's parser of distinguished names is not used, because its rules may differ between members.
            case AuthIdentity.X509 ->
                levelTwo && (identity.id().isEmpty() || identity.id().indexOf('=') > 0);
            default -> false;
        };
    }

    /** A name without a realm is any text. With one, it is {@code name@REALM} or {@code name/host@REALM}. */
    private static boolean isPrincipal(String id) {
        int at = id.indexOf('@');
        int slash = id.indexOf('/');
        return at < 0 || (at == id.lastIndexOf('@') && slash == id.lastIndexOf('/') && slash < at);
    }

    /** Returns {@code NAME:} if the caller has logged in with a password of that tenant, and otherwise null. */
    private static @Nullable String tenantUser(List<AuthIdentity> identities) {
        for (int i = 0; i < identities.size(); i++) {
            AuthIdentity identity = identities.get(i);
            if (identity.scheme().equals(AuthIdentity.TENANT_LOGIN)) {
                return identity.id().substring(0, identity.id().indexOf(':') + 1);
            }
        }
        return null;
    }

    private static boolean isDigestOf(@Nullable String user, AuthIdentity wanted) {
        return user != null && wanted.scheme().equals(DIGEST) && wanted.id().startsWith(user);
    }

    /** @param known the same identities, possibly as a set for faster lookup */
    private static boolean matches(AuthIdentity wanted, List<AuthIdentity> identities, Collection<AuthIdentity> known) {
        return switch (wanted.scheme()) {
            case "world" -> wanted.equals(AuthIdentity.ANYONE);
            case DIGEST, AuthIdentity.X509 -> known.contains(wanted);
            case AuthIdentity.SASL ->
                known.contains(wanted)
                        || known.contains(SASL_SUPER)
                        || known.contains(new AuthIdentity(AuthIdentity.SASL_ALIAS, wanted.id()));
            case IP -> matchesAddress(wanted.id(), identities);
            default -> false;
        };
    }

    private static boolean matchesAddress(String addresses, List<AuthIdentity> identities) {
        for (int i = 0; i < identities.size(); i++) {
            AuthIdentity identity = identities.get(i);
            if (identity.scheme().equals(IP) && IpScheme.matches(identity.id(), addresses)) {
                return true;
            }
        }
        return false;
    }
}
