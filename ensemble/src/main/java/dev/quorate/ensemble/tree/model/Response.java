package dev.quorate.ensemble.tree.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A reply to a client. It is immutable, so another thread can encode it. */
public sealed interface Response {
    /** An upper bound on the size of the headers, the lengths and a Stat. */
    int FIXED_BYTES = 128;

    /** The approximate overhead of a string. */
    int STRING_BYTES = 32;

    /** Returns the error in the header of the reply. */
    default ErrorCode error() {
        return ErrorCode.OK;
    }

    /** Returns the approximate size of the reply, in memory and on the wire. */
    default long bytes() {
        return switch (this) {
            case Data read ->
                FIXED_BYTES + (read.data() == null ? 0 : read.data().length());
            case Children children -> FIXED_BYTES + children.names().packed().length();
            case ChildrenWithStat children ->
                FIXED_BYTES + children.names().packed().length();
            case Ephemerals all -> FIXED_BYTES + bytes(all.paths());
            case AclResult result ->
                FIXED_BYTES
                        + bytes(result.acl().stream()
                                .map(line -> line.identity().id())
                                .toList());
            case WhoAmI whoAmI ->
                FIXED_BYTES
                        + bytes(whoAmI.identities().stream()
                                .map(AuthIdentity::id)
                                .toList());
            case Created created -> FIXED_BYTES + created.path().length();
            case CreatedWithStat created -> FIXED_BYTES + created.path().length();
            case Synced synced -> FIXED_BYTES + synced.path().length();
            default -> FIXED_BYTES;
        };
    }

    /** Returns the limit that made a read or a part of it fail, or null. It is not sent to the client. */
    default @Nullable Refusal refusal() {
        return null;
    }

    private static long bytes(List<String> texts) {
        long bytes = 0;
        for (String text : texts) {
            bytes += STRING_BYTES + text.length();
        }
        return bytes;
    }

    /** An empty reply: to delete, ping, closeSession, and setting or removing watches. */
    record Done() implements Response {
        public static final Done DONE = new Done();
    }

    record Failed(ErrorCode error, @Nullable Refusal refusal) implements Response {
        public Failed(ErrorCode error) {
            this(error, null);
        }
    }

    record Created(String path) implements Response {}

    record CreatedWithStat(String path, Stat stat) implements Response {}

    /** The reply to exists, setData and setACL. */
    record StatOnly(Stat stat) implements Response {}

    record Data(@Nullable Bytes data, Stat stat) implements Response {}

    record Children(ChildNames names) implements Response {}

    record ChildrenWithStat(ChildNames names, Stat stat) implements Response {}

    record AclResult(List<Acl> acl, Stat stat) implements Response {}

    record Ephemerals(List<String> paths) implements Response {}

    record ChildrenNumber(int count) implements Response {}

    record WhoAmI(List<AuthIdentity> identities) implements Response {}

    /** The server's next SASL token. Unlike other replies, it has a body even if it reports an error. */
    record Sasl(ErrorCode error, @Nullable Bytes token) implements Response {}

    record Synced(String path) implements Response {}

    /** The reply to addWatch, whose body is an error code. */
    record WatchAdded() implements Response {}

    /** One part for each operation: a result, or {@link Failed}. It keeps its totals, because the parts can be many. */
    record Multi(List<Part> parts, long bytes, @Nullable Refusal refusal) implements Response {
        public Multi(List<Part> parts) {
            this(parts, totalBytes(parts), firstRefusal(parts));
        }

        private static long totalBytes(List<Part> parts) {
            long bytes = FIXED_BYTES;
            for (Part part : parts) {
                bytes += part.response().bytes();
            }
            return bytes;
        }

        private static @Nullable Refusal firstRefusal(List<Part> parts) {
            for (Part part : parts) {
                if (part.response().refusal() != null) {
                    return part.response().refusal();
                }
            }
            return null;
        }
    }

    /** @param kind the operation that the part answers */
    record Part(Kind kind, Response response) {}

    enum Kind {
        CREATE,
        CREATE_WITH_STAT,
        DELETE,
        SET_DATA,
        CHECK,
        GET_DATA,
        GET_CHILDREN,
        EXISTS,
        FILTERED_LIST,
        CHECK_NOT_EXISTS,
        CREATE_IF_NOT_EXISTS,
        REMOVE_RECURSIVE,
        ERROR
    }

    /** Returns the reply to a single write. */
    static Response of(Request.Write write, Outcome outcome) {
        return single(outcome, write.shape());
    }

    /** Returns the reply to a multi. */
    static Response of(Request.WriteMulti write, Outcome outcome) {
        return switch (outcome) {
            case Outcome.MultiDone done -> {
                List<Part> parts = new ArrayList<>(done.results().size());
                for (int i = 0; i < done.results().size(); i++) {
                    Outcome result = done.results().get(i);
                    Request.ReplyShape shape = write.shapes().get(i);
                    parts.add(new Part(kind(write.multi().ops().get(i), shape), single(result, shape)));
                }
                yield new Multi(parts);
            }
            case Outcome.MultiFailed failed -> {
                List<Part> parts = new ArrayList<>(failed.results().size());
                for (ErrorCode error : failed.results()) {
                    parts.add(new Part(Kind.ERROR, new Failed(error)));
                }
                yield new Multi(parts);
            }
            case Outcome.Failed failed -> new Failed(failed.error());
            default -> throw new IllegalStateException("Unexpected outcome of a multi: " + outcome);
        };
    }

    private static Response single(Outcome outcome, Request.ReplyShape shape) {
        return switch (outcome) {
            case Outcome.Created created ->
                shape == Request.ReplyShape.WITH_STAT
                        ? new CreatedWithStat(created.path(), created.stat())
                        : new Created(created.path());
            case Outcome.StatResult result -> new StatOnly(result.stat());
            case Outcome.Reconfigured changed -> new Data(changed.text(), changed.stat());
            case Outcome.Failed failed -> new Failed(failed.error());
            case Outcome.Deleted deleted -> Done.DONE;
            case Outcome.Checked checked -> Done.DONE;
            default -> throw new IllegalStateException("Unexpected outcome of a client write: " + outcome);
        };
    }

    private static Kind kind(Command.Op op, Request.ReplyShape shape) {
        return switch (op) {
            case Command.Create create -> shape == Request.ReplyShape.WITH_STAT ? Kind.CREATE_WITH_STAT : Kind.CREATE;
            case Command.Delete delete -> Kind.DELETE;
            case Command.SetData set -> Kind.SET_DATA;
            case Command.Check check -> Kind.CHECK;
            case Command.CheckNotExists check -> Kind.CHECK_NOT_EXISTS;
            case Command.CreateIfNotExists create -> Kind.CREATE_IF_NOT_EXISTS;
            case Command.RemoveRecursive remove -> Kind.REMOVE_RECURSIVE;
        };
    }
}
