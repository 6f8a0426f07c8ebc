package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.zab.Configuration;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A request in the form in which its origin submits it. Some requests that ZooKeeper accepts fail under the frozen rules
 * of feature levels 1 and 2. The origin expresses them in those rules, so every release computes the same outcome.
 * The origin also chooses the znodes that the deletion of a tenant removes next.
 */
public record Submission(Caller caller, Command command) {
    static Submission of(TreeState state, Caller caller, Command command) {
        if (command instanceof Command.Reconfig reconfig && state.membership != null) {
            Configuration current = state.membership.configuration();
            try {
                return new Submission(caller, SharedLoopback.mark(TlsAddresses.remove(reconfig, current), current));
            } catch (InvalidServerLineException refusedWhenApplied) {
                return new Submission(caller, command);
            }
        }
        if (command instanceof Command.DeleteTenant delete && delete.deleteData()) {
            Tenant tenant = state.tenants.tenants().named(delete.name());
            List<String> paths = tenant == null
                    ? List.of()
                    : TenantRules.nextToDelete(state.znodes, state.znodes.find(tenant.path()));
            return new Submission(caller, new Command.DeleteTenant(delete.name(), true, delete.fromVersion(), paths));
        }
        if (command instanceof Command.SetAcl set && setsFirstSystemAcl(state, caller, set)) {
            var identities = new ArrayList<>(caller.identities());
            identities.add(AuthIdentity.SUPER);
            // The version keeps the grant from applying if this member has not yet seen an earlier setACL.
            return new Submission(
                    new Caller(caller.sessionId(), List.copyOf(identities)),
                    new Command.SetAcl(set.path(), set.acl(), 0));
        }
        return new Submission(caller, command);
    }

    /** {@code /zookeeper} starts read-only. A client that administers the root may replace that initial ACL. */
    private static boolean setsFirstSystemAcl(TreeState state, Caller caller, Command.SetAcl set) {
        if (!set.path().equals(ZnodePaths.ZOOKEEPER)
                || caller.isSuper()
                || !state.confinement(caller).mayAdminister()
                || (set.version() != Command.ANY_VERSION && set.version() != 0)) {
            return false;
        }
        byte[] system = node(state, ZnodePaths.ZOOKEEPER);
        return Znode.aversion(system) == 0
                && state.acls.acl(Znode.acl(system)).equals(Acl.READ_ONLY)
                && state.acls.allows(Znode.acl(node(state, ZnodePaths.ROOT)), Acl.ADMIN, caller.identities());
    }

    private static byte[] node(TreeState state, String path) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        return state.znodes.node(state.znodes.find(bytes, bytes.length));
    }
}
