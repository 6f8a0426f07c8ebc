package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.DeleteGrouper.Fold;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.AclText;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change that took effect: on one znode, or as several deletes that belong together.
 *
 * @param position that of the change, or of its last delete; likewise {@code timeMs}
 * @param first that of the change, or of its first delete; likewise {@code firstTimeMs}
 * @param undoZxid the transaction before the change, or before its first delete
 * @param operation as {@code inspect --log} names it
 * @param znodes the number of znodes that changed
 * @param restorable false for a create, and if all znodes are ephemeral
 * @param before null for a create, and for a change of several znodes
 * @param after null for a delete
 * @param cut whether it may have begun before the log that was read
 * @param earlier null if there are none
 * @param otherSession one that was deleting below the path just before, or at the same time; otherwise null
 */
public record ZnodeChange(
        Position position,
        Position first,
        long undoZxid,
        long firstTimeMs,
        long timeMs,
        Author author,
        Kind kind,
        String operation,
        String path,
        long znodes,
        boolean restorable,
        @Nullable Content before,
        @Nullable Content after,
        boolean cut,
        @Nullable Earlier earlier,
        @Nullable String otherSession) {

    /** Bounds the memory of a page of changes. */
    private static final int MAX_DATA_BYTES = 32 << 10;

    /** A recursive delete is quicker, unless it is large or its link is slow. */
    private static final long SLOW_MS = 500;

    private static final long SLOW_MS_PER_ZNODE = 20;

    /** What happened to the znode. */
    public enum Kind {
        CREATE,
        SET_DATA,
        SET_ACL,
        DELETE,
        /** Many znodes below the path were deleted, but not the path itself. */
        DELETE_CHILDREN
    }

    /** @param client the IP address; empty if the ensemble itself made the change */
    public record Author(String session, String client, List<String> identities) {
        static Author of(LoggedTxn logged) {
            String client = Change.client(logged.txn());
            return new Author(
                    Units.hex(Change.sessionId(logged)),
                    client,
                    client.isEmpty() ? List.of() : logged.txn().caller().userLabels());
        }
    }

    /**
     * The same session's earlier deletes in the subtree at {@code path}. They are in other changes, but may belong to
     * the same recursive delete.
     *
     * @param undoZxid the transaction before both them and the change, whose first delete was at {@code timeMs}
     */
    public record Earlier(String path, long znodes, long undoZxid, long timeMs, boolean cut) {}

    /**
     * A znode's data and ACL.
     *
     * @param data the start of the data, which has {@code dataBytes} in all; null if the znode has none
     * @param acl the entries as {@code scheme:id:permissions}, without the hashes of passwords
     */
    public record Content(byte @Nullable [] data, int dataBytes, List<String> acl) {
        public static Content of(@Nullable Bytes data, List<Acl> acl) {
            List<String> lines = acl.stream()
                    .map(entry -> entry.identity().label() + ":" + AclText.permissions(entry.perms()))
                    .toList();
            if (data == null) {
                return new Content(null, 0, lines);
            }
            int end = data.offset() + Math.min(data.length(), MAX_DATA_BYTES);
            return new Content(Arrays.copyOfRange(data.array(), data.offset(), end), data.length(), lines);
        }
    }

    /** Takes anything but a delete. */
    static ZnodeChange of(Operation write) {
        return new ZnodeChange(
                write.position(),
                write.position(),
                write.logged().previousZxid(),
                write.timeMs(),
                write.timeMs(),
                Author.of(write.logged()),
                write.kind(),
                Change.operation(write.command()),
                write.path(),
                1,
                write.kind() != Kind.CREATE && !write.isEphemeral(),
                content(write.before()),
                content(write.after()),
                false,
                null,
                null);
    }

    static ZnodeChange of(Fold fold) {
        Operation last = fold.last();
        Deletes own = fold.own();
        Deletes earlier = fold.earlier().deletes();
        Deletes both = own.plus(earlier);
        return new ZnodeChange(
                last.position(),
                own.first(),
                own.undoZxid(),
                own.firstMs(),
                last.timeMs(),
                Author.of(last.logged()),
                fold.kind(),
                Change.operation(last.command()),
                fold.path(),
                own.znodes(),
                own.persistent() > 0,
                own.znodes() == 1 ? content(last.before()) : null,
                null,
                fold.isCut(own),
                earlier.persistent() == 0
                        ? null
                        : new Earlier(
                                fold.earlier().top(),
                                earlier.persistent(),
                                both.undoZxid(),
                                both.firstMs(),
                                fold.isCut(both)),
                own.otherSession() == 0 ? null : Units.hex(own.otherSession()));
    }

    private static @Nullable Content content(@Nullable ZnodeState state) {
        return state == null ? null : Content.of(state.data(), state.acl());
    }

    /** Returns whether its deletes took so long that they may include routine ones, such as those of finished jobs. */
    public boolean isSlow() {
        return restorable && timeMs - firstTimeMs > Math.max(SLOW_MS, SLOW_MS_PER_ZNODE * znodes);
    }

    /** Estimates the memory that it holds. */
    long heapBytes() {
        return 300 + path.length() + heapBytes(author.identities()) + heapBytes(before) + heapBytes(after);
    }

    private static long heapBytes(@Nullable Content content) {
        return content == null ? 0 : (content.data() == null ? 0 : content.data().length) + heapBytes(content.acl());
    }

    private static long heapBytes(List<String> texts) {
        long bytes = 64;
        for (String text : texts) {
            bytes += 64 + text.length();
        }
        return bytes;
    }
}
