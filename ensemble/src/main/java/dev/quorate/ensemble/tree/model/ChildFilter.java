package dev.quorate.ensemble.tree.model;

/**
 * Selects all, persistent or ephemeral children in a FilteredList request, ClickHouse Keeper's extension of
 * getChildren.
 */
public enum ChildFilter {
    ALL,
    /** Includes containers and TTL znodes. */
    PERSISTENT,
    EPHEMERAL;

    public boolean includes(boolean ephemeral) {
        return this == ALL || ephemeral == (this == EPHEMERAL);
    }
}
