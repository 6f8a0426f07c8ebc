package dev.quorate.ensemble.tree.model;

/** Why a step of a migration was refused. The admin API derives its error codes from these names. */
public enum MigrationRefusal {
    /** The tree has data that an import would overwrite, or a copy that must not be served. */
    NOT_EMPTY,
    /** An import was adopted, and cannot be begun again or aborted. */
    ALREADY_IMPORTED,
    /** The attempt is not the import in progress. */
    SUPERSEDED,
    /** A batch is missing, or the copy does not end where the sender expects. */
    COPY_MISMATCH,
    /** A change would break an invariant of the tree. */
    INVALID_CHANGE,
    TREE_FULL,
    /** The leader has not moved above the source's epoch yet. It does so by itself. */
    EPOCH_TOO_LOW,
    /** The source's epoch belongs to a later recovery generation. */
    SOURCE_EPOCH_TOO_HIGH,
    WRONG_PHASE
}
