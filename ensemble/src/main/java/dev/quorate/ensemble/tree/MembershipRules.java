package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.PendingChange;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Applies the transactions that change the membership or the feature level.
 *
 * <p>A request is accepted or rejected when it is applied, against the committed configuration. For an accepted
 * request, the leader either proposes the joint configuration and, once that commits, the final one, or abandons the
 * change. A proposed configuration takes effect on a member as soon as it is in the log, so it is never rejected here.
 */
final class MembershipRules {
    private final TreeState state;
    private final WatchManager watches;

    MembershipRules(TreeState state, WatchManager watches) {
        this.state = state;
        this.watches = watches;
    }

    Outcome bootstrap(Command.Bootstrap bootstrap) {
        if (state.membership != null) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        state.sessions.setClusterKey(bootstrap.clusterKey());
        state.clusterId = bootstrap.clusterId();
        install(bootstrap.configuration(state.lastZxid));
        return new Outcome.Bootstrapped();
    }

    /** Checks in ZooKeeper's order: a change in progress, the version, then the server lines. */
    Outcome reconfig(Command.Reconfig reconfig, Txn txn) {
        Membership current = current();
        if (current.isChanging()) {
            return fail(ErrorCode.RECONFIG_IN_PROGRESS);
        }
        Configuration configuration = current.configuration();
        if (reconfig.fromVersion() != Command.ANY_VERSION && reconfig.fromVersion() != configuration.version()) {
            return fail(ErrorCode.BAD_VERSION);
        }
        List<ConfigMember> requested;
        try {
            requested = ReconfigParser.requestedMembers(reconfig, configuration);
        } catch (InvalidServerLineException e) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        byte[] node = state.znodes.node(configZnode());
        if (!state.acls.allows(Znode.acl(node), Acl.WRITE, txn.caller().identities())) {
            return fail(ErrorCode.NO_AUTH);
        }
        return accept(txn, configuration.level(), requested);
    }

    /** The feature level rises by one at a time and never falls. */
    Outcome raiseLevel(Command.RaiseLevel raise, Txn txn) {
        Membership current = current();
        if (!txn.caller().isSuper()) {
            return fail(ErrorCode.NO_AUTH);
        }
        if (current.isChanging()) {
            return fail(ErrorCode.RECONFIG_IN_PROGRESS);
        }
        if (raise.level() != current.configuration().level() + 1) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        return accept(txn, raise.level(), current.configuration().members());
    }

    private Outcome accept(Txn txn, int level, List<ConfigMember> requested) {
        PendingChange change = new PendingChange(state.lastZxid, txn.origin(), txn.seq(), level, requested);
        state.membership = new Membership(current().configuration(), 0, change);
        return new Outcome.ChangeAccepted();
    }

    Outcome joint(Command.Joint joint) {
        state.membership =
                new Membership(joint.configuration(), joint.change(), current().pending());
        return new Outcome.ChangeBegun();
    }

    Outcome finish(Command.Final done) {
        PendingChange change = current().pending();
        boolean own = change != null && change.zxid() == done.change();
        install(done.configuration(state.lastZxid));
        if (change == null || !own) {
            state.membership = new Membership(current().configuration(), 0, change);
            return new Outcome.Configured();
        }
        byte[] node = state.znodes.node(configZnode());
        Outcome result =
                new Outcome.Reconfigured(Bytes.utf8(ConfigText.of(current().configuration())), Znode.stat(node));
        return new Outcome.ChangeDone(change.origin(), change.seq(), result);
    }

    Outcome abandon(Command.Abandon abandon) {
        PendingChange change = current().pending();
        if (change == null || change.zxid() != abandon.change()) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        state.membership = new Membership(current().configuration(), current().jointFor(), null);
        return new Outcome.ChangeDone(change.origin(), change.seq(), fail(abandon.error()));
    }

    /** Applies a forced recovery. A pending change fails, because it may involve the lost members. */
    Outcome recover(Command.Recover recover) {
        PendingChange change = current().pending();
        install(recover.configuration(state.lastZxid));
        return change == null
                ? new Outcome.Configured()
                : new Outcome.ChangeDone(change.origin(), change.seq(), fail(ErrorCode.NEW_CONFIG_NO_QUORUM));
    }

    void resetVersion() {
        install(current().configuration().asFirst());
    }

    private Membership current() {
        Membership current = state.membership;
        if (current == null) {
            throw new IllegalStateException("The ensemble is not bootstrapped");
        }
        return current;
    }

    /** Makes a configuration current and publishes it in {@code /zookeeper/config}. */
    private void install(Configuration configuration) {
        state.membership = new Membership(configuration, 0, null);
        publishConfiguration();
    }

    /** Rewrites {@code /zookeeper/config}, which gives it this transaction's zxid. */
    void publishConfiguration() {
        Configuration configuration = current().configuration();
        int id = configZnode();
        byte[] node = state.znodes.node(id);
        state.replace(
                id,
                Znode.withData(
                        node,
                        Bytes.utf8(ConfigText.of(configuration)),
                        state.lastZxid,
                        state.lastTimeMs,
                        Command.ANY_VERSION),
                TreeState.CONFIG_HASH);
        if (watches.hasWatches()) {
            watches.onDataChanged(ZnodePaths.CONFIG, state.acls.acl(Znode.acl(node)));
        }
    }

    private int configZnode() {
        byte[] path = ZnodePaths.CONFIG.getBytes(StandardCharsets.UTF_8);
        return state.znodes.find(path, path.length);
    }

    private static Outcome fail(ErrorCode error) {
        return new Outcome.Failed(error);
    }
}
