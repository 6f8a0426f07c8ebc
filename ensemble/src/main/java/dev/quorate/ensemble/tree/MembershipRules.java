package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ConfigText;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.PendingChange;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the members change. A request is accepted or refused when it is applied, against what is committed then. Once it
 * is accepted, the leader either orders the joint configuration and, when that is committed, the final one, or abandons
 * the change. What the leader orders is in force on every member as soon as it is in the log; so it is never refused
 * here.
 */
final class MembershipRules {
    private static final int MAX_IDS_SKIPPED = 1_000_000;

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

    /** ZooKeeper looks at what is under way first, then at the version, then at the servers. */
    Outcome reconfig(Command.Reconfig reconfig, Txn txn) {
        Membership current = current();
        if (current.isChanging()) {
            return fail(ErrorCode.RECONFIG_IN_PROGRESS);
        }
        Configuration configuration = current.configuration();
        if (reconfig.fromVersion() != Command.ANY_VERSION && reconfig.fromVersion() != configuration.version()) {
            return fail(ErrorCode.BAD_VERSION);
        }
        List<ConfigMember> requested = requested(reconfig, configuration);
        if (requested == null) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        byte[] node = state.znodes.node(configZnode());
        if (!state.acls.allows(Znode.acl(node), Acl.WRITE, txn.caller().identities())) {
            return fail(ErrorCode.NO_AUTH);
        }
        return accept(txn, configuration.level(), requested);
    }

    /** A level is raised by one, and never goes down again. */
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

    /** Ids are used up by what is above them, so a mistyped one must not use up all. */
    private static boolean isNew(int id, int highestId) {
        return id > highestId && id - highestId <= MAX_IDS_SKIPPED;
    }

    /** The members that are asked for; null when that can't be. A new one has an id above all that were ever given. */
    private static @Nullable List<ConfigMember> requested(Command.Reconfig reconfig, Configuration configuration) {
        List<ConfigMember> requested = new ArrayList<>();
        try {
            for (ServerLine line : lines(reconfig, configuration)) {
                if (configuration.member(line.id()) == null && !isNew(line.id(), configuration.highestId())) {
                    return null;
                }
                requested.add(new ConfigMember(line.id(), 0, !line.observer(), line.text()));
            }
        } catch (InvalidServerLineException e) {
            return null;
        }
        return requested;
    }

    private static List<ServerLine> lines(Command.Reconfig reconfig, Configuration configuration)
            throws InvalidServerLineException {
        String newMembers = reconfig.newMembers();
        if (newMembers != null) {
            return ServerLines.parseAll(newMembers);
        }
        List<ServerLine> current = new ArrayList<>();
        for (ConfigMember member : configuration.members()) {
            current.add(ServerLine.parse(Integer.toString(member.id()), member.address()));
        }
        return ServerLines.applyChanges(current, reconfig.joining(), reconfig.leaving());
    }

    Outcome joint(Command.Joint joint) {
        state.membership = new Membership(joint.configuration(), joint.change(), current().pending());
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
        Outcome result = new Outcome.Reconfigured(Bytes.utf8(ConfigText.of(current().configuration())), Znode.stat(node));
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

    /** A change that was under way may name members that are lost: it is made by nobody any more. */
    Outcome recover(Command.Recover recover) {
        PendingChange change = current().pending();
        install(recover.configuration(state.lastZxid));
        return change == null
                ? new Outcome.Configured()
                : new Outcome.ChangeDone(change.origin(), change.seq(), fail(ErrorCode.NEW_CONFIG_NO_QUORUM));
    }

    private Membership current() {
        Membership current = state.membership;
        if (current == null) {
            throw new IllegalStateException("nothing is applied before the founding entry");
        }
        return current;
    }

    /** Puts a configuration in force, and to where clients read it. */
    private void install(Configuration configuration) {
        state.membership = new Membership(configuration, 0, null);
        int id = configZnode();
        long pathHash = state.znodes.foundHash();
        byte[] node = state.znodes.node(id);
        state.replace(id, Znode.withData(node, Bytes.utf8(ConfigText.of(configuration)), state.lastZxid,
                state.lastTimeMs, Command.ANY_VERSION), pathHash);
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
