package dev.quorate.ensemble.tree;

/** The kinds of znodes that the leader deletes without a request. None has children. */
public enum Reapable {
    /** A container that has lost its last child. */
    EMPTIED_CONTAINER,
    /** A container that never had a child, and was last modified before the given time. */
    UNUSED_CONTAINER,
    /** A TTL znode that has expired at the given time. */
    EXPIRED_TTL
}
