package dev.quorate.ensemble.tree.model;

import org.jspecify.annotations.Nullable;

/** Selects the watches of a path for checkWatches and removeWatches, with ZooKeeper's wire codes. */
public enum WatcherType {
    CHILDREN(1),
    DATA(2),
    ANY(3),
    PERSISTENT(4),
    PERSISTENT_RECURSIVE(5);

    private static final WatcherType[] BY_CODE = values();

    private final int code;

    WatcherType(int code) {
        this.code = code;
    }

    /** Returns the type for a wire code, or null if it is unknown. */
    public static @Nullable WatcherType of(int code) {
        return code >= 1 && code <= BY_CODE.length ? BY_CODE[code - 1] : null;
    }

    public int code() {
        return code;
    }
}
