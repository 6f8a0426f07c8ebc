package dev.quorate.cli.backup.changes;

import dev.quorate.cli.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * The changes that an undo takes back: those in a subtree from one boundary to the other, both included.
 *
 * @param session null for all sessions
 */
public record Selection(
        String path,
        Boundary first,
        Boundary last,
        @Nullable Long session) {
    /** The preview counts the changes up to this far beyond each boundary. */
    static final long MARGIN_MS = 60_000;

    /**
     * A change and its time, or only a time.
     *
     * @param position null if the time alone decides
     */
    public record Boundary(@Nullable Position position, long timeMs) {
        /** Returns a positive number if the boundary lies after the operation, and a negative one if before. */
        int compareTo(Operation operation) {
            return position == null
                    ? Long.compare(timeMs, operation.timeMs())
                    : position.compareTo(operation.position());
        }
    }

    /** The ensemble's own znodes are in no selection. */
    boolean hasPath(String other) {
        return ZnodePath.contains(path, other) && !ZnodePath.contains("/zookeeper", other);
    }

    boolean hasSession(long other) {
        return session == null || session == other;
    }
}
