package dev.quorate.ensemble.tree.model;

/** Which children ClickHouse Keeper's FilteredList returns. */
public enum ChildFilter {
    ALL,
    /** Includes containers and TTL znodes. */
    PERSISTENT,
    EPHEMERAL;

    public boolean includes(boolean ephemeral) {
        return this == ALL || ephemeral == (this == EPHEMERAL);
    }
}
