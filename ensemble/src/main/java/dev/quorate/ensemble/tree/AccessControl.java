package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules of access lists: who may do what, and which lists a znode may be given. */
final class AccessControl {
    /** The longest list, counted before and after {@code auth} was replaced. */
    static final int MAX_ENTRIES = 250;

    /** With more pairs than this to compare, identities are looked up in a table. */
    private static final int MAX_LINEAR_SEARCH_PAIRS = 200;

    private static final String DIGEST = "digest";
    private static final String IP = "ip";
    private static final String AUTH = "auth";

    private AccessControl() {}

    /** @param perms any of these will do */
    static boolean isAllowed(List<Acl> acl, int perms, List<AuthIdentity> identities) {
        return (granted(acl, identities) & perms) != 0;
    }

    /** All that somebody may do. */
    static int granted(List<Acl> acl, List<AuthIdentity> identities) {
        if (acl.isEmpty()) {
            return Acl.ALL;
        }
        for (int i = 0; i < identities.size(); i++) {
            if (identities.get(i).scheme().equals(AuthIdentity.SUPER.scheme())) {
                return Acl.ALL;
            }
        }
        Collection<AuthIdentity> known = acl.size() * identities.size() > MAX_LINEAR_SEARCH_PAIRS
                ? new HashSet<>(identities)
                : identities;
        int granted = 0;
        for (int i = 0; i < acl.size(); i++) {
            Acl entry = acl.get(i);
            if ((entry.perms() & ~granted) != 0 && matches(entry.identity(), identities, known)) {
                granted |= entry.perms();
            }
        }
        return granted;
    }

    /**
     * The list that a znode gets when a client asks for one: without repetitions, {@code auth} replaced by what the
     * client proved to be. Null when it is not a valid list, or too long a one: it would take the time of every request
     * that meets it.
     */
    static @Nullable List<Acl> resolve(List<Acl> requested, List<AuthIdentity> identities) {
        if (requested.size() == 1 && requested.getFirst().equals(Acl.OPEN.getFirst())) {
            return Acl.OPEN;
        }
        if (requested.size() > MAX_ENTRIES) {
            return null;
        }
        List<Acl> resolved = new ArrayList<>(requested.size());
        for (int i = 0; i < requested.size(); i++) {
            Acl entry = requested.get(i);
            if (requested.indexOf(entry) < i) {
                continue;
            }
            if (entry.identity().scheme().equals(AUTH)) {
                if (!expand(entry.perms(), identities, resolved)) {
                    return null;
                }
            } else if (isValid(entry.identity())) {
                resolved.add(entry);
            } else {
                return null;
            }
        }
        return resolved.isEmpty() || resolved.size() > MAX_ENTRIES ? null : resolved;
    }

    /** The list as somebody may see it who may not change it: the hashes of digests are hidden. */
    static List<Acl> masked(List<Acl> acl) {
        List<Acl> masked = new ArrayList<>(acl.size());
        for (Acl entry : acl) {
            AuthIdentity identity = entry.identity();
            int colon = identity.id().indexOf(':');
            masked.add(identity.scheme().equals(DIGEST) && colon >= 0
                    ? new Acl(entry.perms(), new AuthIdentity(DIGEST, identity.id().substring(0, colon) + ":x"))
                    : entry);
        }
        return masked;
    }

    private static boolean expand(int perms, List<AuthIdentity> identities, List<Acl> into) {
        boolean any = false;
        for (AuthIdentity identity : identities) {
            if (identity.scheme().equals(DIGEST)) {
                into.add(new Acl(perms, identity));
                any = true;
            }
        }
        return any;
    }

    private static boolean isValid(AuthIdentity identity) {
        return switch (identity.scheme()) {
            case "world" -> identity.equals(AuthIdentity.ANYONE);
            case DIGEST -> identity.id().split(":", -1).length == 2;
            case IP -> IpScheme.isValid(identity.id());
            default -> false;
        };
    }

    /** @param known the same identities, to look them up */
    private static boolean matches(AuthIdentity wanted, List<AuthIdentity> identities, Collection<AuthIdentity> known) {
        return switch (wanted.scheme()) {
            case "world" -> wanted.equals(AuthIdentity.ANYONE);
            case DIGEST -> known.contains(wanted);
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
