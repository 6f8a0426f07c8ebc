package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.zab.Configuration;
import java.util.List;

/**
 * A request in the form in which its origin submits it. Some requests that ZooKeeper accepts fail under the frozen rules
 * of feature levels 1 and 2. The origin expresses them in those rules, so every release computes the same outcome.
 * The origin also chooses the znodes that the deletion of a tenant removes next.
 *
 * @param needsAnswer whether the client gets the result of {@link DataTree#answer} instead of the outcome itself
 */
public record Submission(Caller caller, Command command, boolean needsAnswer) {
    private Submission(Caller caller, Command command) {
        this(caller, command, false);
    }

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
        if (SystemWrites.includes(command) && !caller.isSuper()) {
            return new SystemWrites(state, caller).submission(command);
        }
        return new Submission(caller, command);
    }
}
