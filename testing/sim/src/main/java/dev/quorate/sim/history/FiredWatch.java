package dev.quorate.sim.history;

/**
 * A watch event that a client received.
 *
 * @param order its position among the completions of its session
 * @param zxid the zxid of the change; -1 if the event has none
 */
public record FiredWatch(long session, long order, String path, Kind kind, long zxid) {
    /** What changed: the znode was created or updated, its child list changed, or it was deleted. */
    public enum Kind {
        NODE,
        CHILDREN,
        DELETED
    }
}
