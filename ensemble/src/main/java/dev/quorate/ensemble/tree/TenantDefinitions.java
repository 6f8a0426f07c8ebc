package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Tenant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Says which definitions of a tenant are valid. The rules are replicated, so a change needs a new feature level. */
public final class TenantDefinitions {
    public static final int MAX_TENANTS = 1000;
    static final int MAX_IDENTITIES = 16;
    static final int MAX_PASSWORDS = 4;

    /** Applies to the path and to the id of each identity. */
    static final int MAX_CHARS = 512;

    private static final String NAME = "[a-z0-9][a-z0-9._-]{0,127}";
    private static final String PASSWORD_HASH = "[0-9a-f]{32}";

    private TenantDefinitions() {}

    /** Returns what is wrong with a definition, or null. The text quotes no credential. */
    public static @Nullable String problem(Tenant tenant) {
        if (!tenant.name().matches(NAME) || tenant.name().equals(AuthIdentity.SUPER_USER)) {
            return "The name must have 1 to 128 lower-case letters, digits, dots, hyphens and underscores, begin with"
                    + " a letter or a digit, and not be super";
        }
        String path = tenant.path();
        if (path.length() > MAX_CHARS || !ZnodePaths.isValid(path)) {
            return "The path must be a znode path of at most " + MAX_CHARS + " characters, such as /apps/kafka";
        }
        if (path.equals(ZnodePaths.ROOT)
                || Tenant.isWithin(path, ZnodePaths.ZOOKEEPER)
                || Tenant.isWithin(path, Confinement.KEEPER)) {
            return "All clients share " + path + ": choose a path other than /, and outside /zookeeper and /keeper";
        }
        if (!isShortAndDistinct(tenant.identities(), MAX_IDENTITIES)
                || !tenant.identities().stream().allMatch(TenantDefinitions::isProvable)) {
            return "A tenant can have " + MAX_IDENTITIES + " different identities of at most " + MAX_CHARS
                    + " characters, each of the form sasl:USER, x509:SUBJECT or digest:USER:HASH";
        }
        if (!isShortAndDistinct(tenant.passwordHashes(), MAX_PASSWORDS)
                || !tenant.passwordHashes().stream().allMatch(hash -> hash.matches(PASSWORD_HASH))) {
            return "A tenant can have " + MAX_PASSWORDS
                    + " different passwords, each given as a hash of 32 lower-case hexadecimal digits";
        }
        Tenant.Limits limits = tenant.limits();
        boolean anyNegative = (limits.znodes()
                        | limits.bytes()
                        | limits.connections()
                        | limits.watches()
                        | limits.requestsPerSecond())
                < 0;
        return anyNegative ? "A limit must be positive, or 0 for none" : null;
    }

    private static boolean isShortAndDistinct(List<?> values, int maxSize) {
        return values.size() <= maxSize && Set.copyOf(values).size() == values.size();
    }

    private static boolean isProvable(AuthIdentity identity) {
        return (identity.isSaslOrX509() || identity.scheme().equals(AccessControl.DIGEST))
                && !identity.id().isEmpty()
                && identity.id().length() <= MAX_CHARS
                && identity.id().chars().noneMatch(c -> c < ' ')
                && AccessControl.isValid(identity, true);
    }
}
