package dev.quorate.cli.backup.restore;

/** What an undo does with a znode. Each selected znode, and each missing ancestor that returns, has exactly one. */
public enum UndoOutcome {
    /** In a preview, it is yet to be written. */
    RESTORED,
    ALREADY_RIGHT,
    EPHEMERAL,
    /** A change outside the selection has written or deleted it since. The user can include it. */
    CHANGED_SINCE,
    /** The selection has created it, and it still exists. */
    CREATED,
    /** The session may not read it, so it may be missing or changed. */
    UNREADABLE,
    /** An ephemeral znode has its path, or that of an ancestor. */
    BLOCKED,
    /** A client has written it after the preview, or has deleted its parent. */
    CHANGED_AFTER_PREVIEW,
    /** The undo has stopped before it was written. */
    NOT_REACHED,
    /** The connection was lost, so it may or may not be written. */
    UNKNOWN;

    /** Returns whether a persistent znode may differ from its state before the selection. */
    public boolean isLeft() {
        return this != RESTORED && this != ALREADY_RIGHT && this != EPHEMERAL;
    }
}
