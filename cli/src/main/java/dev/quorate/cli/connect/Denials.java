package dev.quorate.cli.connect;

import dev.quorate.admin.TenantsResponse;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why a session got {@code NoAuth}, which stands for both an ACL and the confinement of tenants, and says
 * which login is needed.
 *
 * <p>Confinement depends only on the path. So a znode that does not exist is denied too, which no ACL can cause.
 */
public final class Denials {
    private static final String QUOTAS = "/zookeeper/quota";
    private static final int MAX_EXPLAINED = 5;

    private final ZooKeeper session;
    private final String chroot;
    private final String superuserLogin;
    private final KnownTenants tenants;
    private final String absentName = UUID.randomUUID().toString();

    /** The cause of a failure that lists the znodes which a command could not read. */
    public static final class Unread extends Exception {
        private final transient List<String> paths;

        public Unread(List<String> paths) {
            this.paths = paths;
        }
    }

    /**
     * @param chroot that of the session, or empty
     * @param superuserLogin how the user becomes the superuser, such as {@code with --digest-user super}
     */
    public Denials(ZooKeeper session, String chroot, String superuserLogin, KnownTenants tenants) {
        this.session = session;
        this.chroot = chroot;
        this.superuserLogin = superuserLogin;
        this.tenants = tenants;
    }

    /** Returns whether {@link #explain(CliException)} has anything to add. */
    public static boolean isDenial(CliException failure) {
        return failure.getCause() instanceof Unread || failure.getCause() instanceof KeeperException.NoAuthException;
    }

    /** Appends the reasons to a failure for which {@link #isDenial} holds. */
    public CliException explain(CliException failure) throws InterruptedException {
        List<String> paths = List.of();
        if (failure.getCause() instanceof Unread unread) {
            paths = unread.paths;
        } else if (failure.getCause() instanceof KeeperException denied && denied.getPath() != null) {
            paths = List.of(denied.getPath());
        }
        var message = new StringJoiner(". ").add(failure.getMessage());
        reasons(paths).forEach(message::add);
        return new CliException(failure.exitCode(), message.toString(), failure);
    }

    /** Returns a sentence for each of the first few denied paths. */
    public List<String> reasons(List<String> paths) throws InterruptedException {
        var reasons = new ArrayList<String>();
        var first = new TreeSet<String>();
        for (String path : paths) {
            first.add(path);
            if (first.size() > MAX_EXPLAINED) {
                first.pollLast();
            }
        }
        for (String path : first) {
            try {
                reasons.add(reason(path));
            } catch (KeeperException disconnected) {
                reasons.add("An ACL or a tenant protects " + path);
            }
        }
        if (paths.size() > MAX_EXPLAINED) {
            reasons.add("Access to " + (paths.size() - MAX_EXPLAINED) + " more is denied too");
        }
        return reasons;
    }

    /** Returns whether whatever this session can create at the path is known to belong to a tenant. */
    public boolean belongsToTenant(String path) throws KeeperException, InterruptedException {
        return isConfinedBelow(path)
                || isConfinedBelow("/zookeeper")
                || tenants.get().orElse(List.of()).stream()
                        .anyMatch(tenant ->
                                (absolute(path) + "/").startsWith(tenant.spec().path() + "/"));
    }

    /** Returns the tenant that has the path. It is null if there is none, or if the admin port cannot be asked. */
    public TenantsResponse.@Nullable Tenant knownOwner(String path) {
        return path.startsWith(QUOTAS + "/") ? null : owner(absolute(path));
    }

    private String absolute(String path) {
        return chroot.isEmpty() ? path : chroot + (path.equals("/") ? "" : path);
    }

    private String reason(String path) throws KeeperException, InterruptedException {
        if (!isConfinedBelow(path)) {
            return aclReason(path);
        }
        String absolute = absolute(path);
        TenantsResponse.Tenant owner = owner(absolute);
        if (owner != null) {
            String name = owner.spec().name();
            return absolute + " belongs to tenant " + name + " (" + Units.count(owner.znodes(), "znode") + ", "
                    + Units.bytes(owner.bytes()) + "): log in as " + name + ", or " + superuserLogin;
        }
        String cause;
        if (!chroot.isEmpty()) {
            cause = " belongs to a tenant, or is outside the subtree of this login's tenant";
        } else if (isConfinedBelow("/zookeeper")) { // which only a tenant's login is
            cause = " is outside the subtree of this login's tenant";
        } else {
            cause = " belongs to a tenant";
        }
        return absolute + cause + ": log in as its owner, or " + superuserLogin;
    }

    /** A session may read a few znodes that tenants keep it from changing. */
    private String aclReason(String path) throws KeeperException, InterruptedException {
        String otherCause = "";
        if (path.startsWith(QUOTAS + "/")) {
            otherCause = ", unless the quota would limit a tenant";
        } else if (isConfinedBelow(path.substring(0, path.lastIndexOf('/')))) {
            otherCause = ", unless it deletes the tenant's root, or changes what lies outside";
        }
        return "An ACL denies this on " + path + otherCause + ": log in as a user that the ACL admits, or "
                + superuserLogin;
    }

    private boolean isConfinedBelow(String path) throws KeeperException, InterruptedException {
        try {
            session.exists((path.endsWith("/") ? path : path + "/") + absentName, false);
            return false;
        } catch (KeeperException.NoAuthException confined) {
            return true;
        }
    }

    private TenantsResponse.@Nullable Tenant owner(String path) {
        String subject = (path.startsWith(QUOTAS + "/") ? path.substring(QUOTAS.length()) : path) + "/";
        return tenants.get().orElse(List.of()).stream()
                .filter(tenant -> subject.startsWith(tenant.spec().path() + "/"))
                .findFirst()
                .orElse(null);
    }
}
