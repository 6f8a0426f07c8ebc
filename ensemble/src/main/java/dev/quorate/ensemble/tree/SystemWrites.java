package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link Submission} for {@code /zookeeper}, which starts read-only, but is open in ZooKeeper. While it has
 * that ACL, a client that administers the root may set its first ACL, and may write back what is already there.
 * {@code /zookeeper/config} is read-only in ZooKeeper too, so it has no such exception.
 *
 * <p>The origin may be stale. Each grant therefore applies only to the version that the origin has seen.
 */
final class SystemWrites {
    private static final String CHILDREN = ZnodePaths.ZOOKEEPER + "/";

    private final TreeState state;
    private final Caller caller;
    private final byte[] node;
    /** Whether the exceptions apply to this caller in this state. */
    private final boolean exempt;

    SystemWrites(TreeState state, Caller caller) {
        this.state = state;
        this.caller = caller;
        node = state.znodes.node(state.znodes.find(ZnodePaths.ZOOKEEPER));
        byte[] root = state.znodes.node(state.znodes.find(ZnodePaths.ROOT));
        exempt = state.acls.acl(Znode.acl(node)).equals(Acl.READ_ONLY)
                && state.confinement(caller).mayAdminister()
                && state.acls.allows(Znode.acl(root), Acl.ADMIN, caller.identities());
    }

    /** Returns whether the command sets {@code /zookeeper}, or creates a child of it. */
    static boolean includes(Command command) {
        return switch (command) {
            case Command.SetData set -> set.path().equals(ZnodePaths.ZOOKEEPER);
            case Command.SetAcl set -> set.path().equals(ZnodePaths.ZOOKEEPER);
            case Command.Create create ->
                create.path().startsWith(CHILDREN) && create.path().indexOf('/', CHILDREN.length()) < 0;
            case Command.Multi multi -> multi.ops().stream().anyMatch(SystemWrites::includes);
            default -> false;
        };
    }

    /** @param command one that this class {@link #includes} */
    Submission submission(Command command) {
        return switch (command) {
            case Command.SetData set
            when writesBack(set) && hasCurrentVersion(set) ->
                granted(new Command.SetData(set.path(), Znode.data(node), Znode.version(node)));
            case Command.SetAcl set
            when (writesBack(set) || (exempt && Znode.aversion(node) == 0)) && hasCurrentVersion(set) ->
                granted(new Command.SetAcl(set.path(), set.acl(), Znode.aversion(node)));
            case Command.Multi multi ->
                new Submission(
                        caller,
                        new Command.Multi(
                                multi.ops().stream().map(this::inMulti).toList()),
                        true);
            default -> new Submission(caller, command, true);
        };
    }

    private Submission granted(Command command) {
        var identities = new ArrayList<>(caller.identities());
        identities.add(AuthIdentity.SUPER);
        return new Submission(new Caller(caller.sessionId(), List.copyOf(identities)), command, true);
    }

    /** A grant would also cover the other operations, so a check stands in for the write. */
    private Command.Op inMulti(Command.Op op) {
        return op instanceof Command.SetData && writesBack(op) && hasCurrentVersion(op)
                ? new Command.Check(op.path(), Znode.version(node))
                : op;
    }

    /** Returns what the client is told. The state must be the one directly after the transaction. */
    Outcome answer(Command requested, Outcome outcome) {
        if (requested instanceof Command.Multi multi) {
            return answerMulti(multi.ops(), outcome);
        }
        if (outcome instanceof Outcome.Failed failed && isOverruled(requested, failed.error())) {
            // Without an error, another write-back has overtaken this one, and has left nothing to write.
            ErrorCode error = zooKeepersError(requested);
            return error == null ? new Outcome.StatResult(Znode.stat(node)) : new Outcome.Failed(error);
        }
        return outcome;
    }

    private Outcome answerMulti(List<Command.Op> ops, Outcome outcome) {
        if (outcome instanceof Outcome.MultiDone done) {
            var results = new ArrayList<>(done.results());
            for (int i = 0; i < ops.size(); i++) {
                if (ops.get(i) instanceof Command.SetData && results.get(i) instanceof Outcome.Checked) {
                    results.set(i, new Outcome.StatResult(Znode.stat(node)));
                }
            }
            return new Outcome.MultiDone(results);
        }
        if (outcome instanceof Outcome.MultiFailed failed) {
            for (int i = 0; i < ops.size(); i++) {
                ErrorCode error = isOverruled(ops.get(i), failed.results().get(i)) ? zooKeepersError(ops.get(i)) : null;
                if (error != null) {
                    return TxnApplier.multiFailed(ops.size(), i, new Outcome.Failed(error));
                }
            }
        }
        return outcome;
    }

    /** Returns whether the error comes from the read-only ACL, or from the version of a grant. */
    private boolean isOverruled(Command requested, ErrorCode error) {
        return (error == ErrorCode.NO_AUTH || error == ErrorCode.BAD_VERSION) && writesBack(requested);
    }

    private @Nullable ErrorCode zooKeepersError(Command writeBack) {
        if (writeBack instanceof Command.Create) {
            return ErrorCode.NODE_EXISTS;
        }
        return hasCurrentVersion(writeBack) ? null : ErrorCode.BAD_VERSION;
    }

    private boolean writesBack(Command command) {
        if (!exempt || !includes(command)) {
            return false;
        }
        return switch (command) {
            case Command.SetData set -> orEmpty(set.data()).equals(orEmpty(Znode.data(node)));
            case Command.SetAcl set -> set.acl().equals(Acl.READ_ONLY);
            case Command.Create create ->
                !create.mode().isSequential()
                        && ZnodePaths.isValid(create.path())
                        && state.znodes.find(create.path()) != ZnodeTable.NONE;
            default -> false;
        };
    }

    private boolean hasCurrentVersion(Command command) {
        return switch (command) {
            case Command.SetData set -> set.version() == Command.ANY_VERSION || set.version() == Znode.version(node);
            case Command.SetAcl set -> set.version() == Command.ANY_VERSION || set.version() == Znode.aversion(node);
            default -> false;
        };
    }

    /** Many tools and clients do not tell empty data from none. */
    private static Bytes orEmpty(@Nullable Bytes data) {
        return Objects.requireNonNullElse(data, Bytes.EMPTY);
    }
}
