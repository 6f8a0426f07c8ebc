package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The paths that one caller may use, whatever their ACLs allow. It follows from the caller's identities and from the
 * tenants at the moment of the request, so a credential is revoked at the same zxid on every member. Decisions depend
 * only on the path, so a refusal does not reveal whether a znode exists.
 */
public final class Confinement {
    private static final Confinement UNRESTRICTED = new Confinement(Kind.UNRESTRICTED, Tenants.NONE, null);

    /** ClickHouse reads the properties of the server below this path. */
    static final String KEEPER = "/keeper";

    private enum Kind {
        /** A superuser, or any client of an ensemble that has never had a tenant. */
        UNRESTRICTED,
        /** A client of no tenant. It may use everything but the tenants' subtrees. */
        OUTSIDER,
        TENANT,
        /** A client of two tenants, or one whose password was revoked. It may use nothing. */
        INVALID
    }

    private final Kind kind;
    private final Tenants tenants;

    /** Set exactly if the kind is {@link Kind#TENANT}. */
    private final @Nullable Tenant tenant;

    private Confinement(Kind kind, Tenants tenants, @Nullable Tenant tenant) {
        this.kind = kind;
        this.tenants = tenants;
        this.tenant = tenant;
    }

    public static Confinement of(Tenants tenants, List<AuthIdentity> identities) {
        return tenants.version() == 0 ? UNRESTRICTED : resolve(tenants, identities);
    }

    private static Confinement resolve(Tenants tenants, List<AuthIdentity> identities) {
        Tenant found = null;
        boolean ambiguous = false;
        boolean hasLogin = false;
        boolean hasValidLogin = false;
        for (int i = 0; i < identities.size(); i++) {
            AuthIdentity identity = identities.get(i);
            if (identity.scheme().equals(AuthIdentity.SUPER.scheme())) {
                return UNRESTRICTED;
            }
            boolean isLogin = identity.scheme().equals(AuthIdentity.TENANT_LOGIN);
            hasLogin |= isLogin;
            Tenant owner = tenants.withIdentity(identity);
            if (owner != null) {
                ambiguous |= found != null && !found.name().equals(owner.name());
                hasValidLogin |= isLogin;
                found = owner;
            }
        }
        if (ambiguous || hasLogin != hasValidLogin) {
            return new Confinement(Kind.INVALID, tenants, null);
        }
        return new Confinement(found == null ? Kind.OUTSIDER : Kind.TENANT, tenants, found);
    }

    /** Returns the caller's tenant, or null. A superuser has none. */
    public @Nullable Tenant tenant() {
        return tenant;
    }

    /** Returns true if the caller belongs to two tenants, or has logged in only with revoked passwords. */
    public boolean isInvalid() {
        return kind == Kind.INVALID;
    }

    public boolean isUnrestricted() {
        return kind == Kind.UNRESTRICTED;
    }

    /** Returns true if a login could still give the caller access to a tenant's subtree. */
    boolean isOutsider() {
        return kind == Kind.OUTSIDER;
    }

    /** Returns true if the caller may change what all clients share, such as the membership. */
    boolean mayAdminister() {
        return kind == Kind.UNRESTRICTED || kind == Kind.OUTSIDER;
    }

    /** Returns true if the caller may read and watch the path, and learn whether it exists. */
    public boolean mayRead(String path) {
        if (tenant != null) {
            return tenant.contains(path) || path.equals(ZnodePaths.CONFIG) || Tenant.isWithin(path, KEEPER);
        }
        return kind == Kind.UNRESTRICTED || (kind == Kind.OUTSIDER && tenants.containing(subject(path)) == null);
    }

    boolean mayWrite(String path) {
        if (tenant != null) {
            return tenant.contains(path);
        }
        return kind == Kind.UNRESTRICTED || (mayRead(path) && !isQuotaAboveTenant(path));
    }

    /** The name of a sequential znode is not known yet, and may differ from that of a tenant's root by its suffix. */
    boolean mayCreate(String path, boolean sequential) {
        return mayWrite(sequential ? path.substring(0, path.lastIndexOf('/') + 1) : path);
    }

    /** Like {@link #mayWrite}, for the path and everything below it. */
    boolean mayWriteSubtree(String path) {
        return kind == Kind.UNRESTRICTED
                || (mayWrite(path) && (tenant != null || tenants.atOrBelow(subject(path)) == null));
    }

    /**
     * Returns true for the ancestors of the caller's root. Applications check that these exist, or try to create them,
     * before they use their chroot.
     */
    boolean isAboveOwnRoot(String path) {
        return tenant != null && tenant.isAtOrBelow(path) && !tenant.contains(path);
    }

    /** Returns true for the caller's root and its ancestors, which always exist. */
    boolean leadsToOwnRoot(String path) {
        return tenant != null && tenant.isAtOrBelow(path);
    }

    /** A quota on an ancestor also limits the tenants below it. */
    private boolean isQuotaAboveTenant(String path) {
        return QuotaRules.isLimitsOrStats(path)
                && tenants.atOrBelow(subject(path).substring(0, subject(path).lastIndexOf('/'))) != null;
    }

    /**
     * Returns the path that a znode below {@code /zookeeper/quota} is about, and any other path itself. A quota can be
     * about the znodes of another quota.
     */
    private static String subject(String path) {
        int start = 0;
        while (path.startsWith(ZnodePaths.QUOTA + "/", start)) {
            start += ZnodePaths.QUOTA.length();
        }
        return path.substring(start);
    }
}
