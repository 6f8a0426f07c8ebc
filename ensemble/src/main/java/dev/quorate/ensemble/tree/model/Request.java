package dev.quorate.ensemble.tree.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A decoded client request. */
public sealed interface Request {
    /** Answered from the local tree of the member that the client is connected to, in session order. */
    sealed interface Read extends Request {}

    /** A read that is allowed in a {@link MultiRead}. */
    sealed interface ReadOp extends Read {
        String path();

        boolean watch();
    }

    record Exists(String path, boolean watch) implements ReadOp {}

    record GetData(String path, boolean watch) implements ReadOp {}

    /** @param withStat true if the reply includes the znode's stat (getChildren2 and FilteredList) */
    record GetChildren(String path, boolean watch, boolean withStat, ChildFilter filter) implements ReadOp {
        public GetChildren(String path, boolean watch, boolean withStat) {
            this(path, watch, withStat, ChildFilter.ALL);
        }
    }

    record GetAcl(String path) implements Read {}

    /** Lists the session's ephemerals whose paths start with the prefix. */
    record GetEphemerals(String prefix) implements Read {}

    /** Counts all descendants of a znode. */
    record GetAllChildrenNumber(String path) implements Read {}

    record WhoAmI() implements Read {}

    /**
     * Several reads of one state.
     *
     * @param keeperDialect true for ClickHouse Keeper's form, in which the operations may set watches, and a failed
     *     operation is answered with its own opcode
     */
    record MultiRead(List<ReadOp> ops, boolean keeperDialect) implements Read {
        /** The event loop goes through at most this many operations of a multiRead in one step. */
        public static final int MAX_UNSLICED_OPS = 8_192;

        public MultiRead(List<ReadOp> ops) {
            this(ops, false);
        }

        public boolean isLarge() {
            return ops.size() > MAX_UNSLICED_OPS;
        }
    }

    record AddWatch(String path, AddWatchMode mode) implements Read {}

    record RemoveWatches(String path, WatcherType type) implements Read {}

    record CheckWatches(String path, WatcherType type) implements Read {}

    /**
     * Restores a client's watches after a reconnect, and fires those that were triggered after {@code relativeZxid}.
     *
     * @param persistent the paths of persistent watches; empty in the older form of the request
     */
    record SetWatches(
            long relativeZxid,
            List<String> data,
            List<String> exist,
            List<String> child,
            List<String> persistent,
            List<String> recursive)
            implements Read {}

    /**
     * A write, which the leader orders.
     *
     * @param shape the form of the reply
     */
    record Write(Command command, ReplyShape shape) implements Request {}

    /** A multi; {@code shapes} holds one for each operation. */
    record WriteMulti(Command.Multi multi, List<ReplyShape> shapes) implements Request {}

    /** Whether the reply to a create carries the stat besides the path (create2, createContainer, createTTL). */
    enum ReplyShape {
        PLAIN,
        WITH_STAT
    }

    record Sync(String path) implements Request {}

    record Ping() implements Request {}

    /** @param credentials for the digest scheme, {@code user:password} */
    record Auth(int type, String scheme, @Nullable Bytes credentials) implements Request {}

    /** The client's next token in a SASL negotiation. */
    record Sasl(Bytes token) implements Request {}

    record CloseSession() implements Request {}

    /** An unsupported operation, including {@code check} outside a multi. It is answered with UNIMPLEMENTED. */
    record Unknown(int opcode) implements Request {}

    /**
     * A request with a valid header whose body is invalid or rejected. It is answered with an error, in session order.
     */
    record Malformed(ErrorCode error, String reason) implements Request {}
}
