package dev.quorate.cli.backup.changes;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change that took effect: on one znode, or as several deletes that belong together.
 *
 * @param zxid that of the change, or of its last delete
 * @param previousZxid the transaction before {@code zxid}
 * @param undoZxid the transaction before the change, or before its first delete
 * @param operation as {@code inspect --log} names it
 * @param znodes the number of znodes that changed
 * @param before null for a create, and for a change of several znodes
 * @param after null for a delete
 */
public record ZnodeChange(
        long zxid,
        long previousZxid,
        long undoZxid,
        long timeMs,
        Author author,
        Kind kind,
        String operation,
        String path,
        long znodes,
        @Nullable Content before,
        @Nullable Content after) {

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
    public record Author(String session, String client, List<String> identities) {}

    /**
     * A znode's data and ACL.
     *
     * @param data the start of the data, which has {@code dataBytes} in all; null if the znode has none
     * @param acl the entries as {@code scheme:id:permissions}, without the hashes of passwords
     */
    public record Content(byte @Nullable [] data, int dataBytes, List<String> acl) {}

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

    /** Returns this delete as the last of several. */
    ZnodeChange summarizing(Kind newKind, String top, long count, long firstUndoZxid) {
        return new ZnodeChange(
                zxid, previousZxid, firstUndoZxid, timeMs, author, newKind, operation, top, count, null, null);
    }
}
