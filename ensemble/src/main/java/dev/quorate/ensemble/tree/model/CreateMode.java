package dev.quorate.ensemble.tree.model;

import org.jspecify.annotations.Nullable;

/** The znode types, with ZooKeeper's wire flags. */
public enum CreateMode {
    PERSISTENT(0, false, false),
    EPHEMERAL(1, true, false),
    PERSISTENT_SEQUENTIAL(2, false, true),
    EPHEMERAL_SEQUENTIAL(3, true, true),
    CONTAINER(4, false, false),
    PERSISTENT_WITH_TTL(5, false, false),
    PERSISTENT_SEQUENTIAL_WITH_TTL(6, false, true);

    private static final CreateMode[] BY_FLAG = values();

    private final int flag;
    private final boolean ephemeral;
    private final boolean sequential;

    CreateMode(int flag, boolean ephemeral, boolean sequential) {
        this.flag = flag;
        this.ephemeral = ephemeral;
        this.sequential = sequential;
    }

    /** Returns the mode for a wire flag, or null if it is unknown. */
    public static @Nullable CreateMode ofFlag(int flag) {
        return flag >= 0 && flag < BY_FLAG.length ? BY_FLAG[flag] : null;
    }

    public int flag() {
        return flag;
    }

    /** Returns true if the znode is deleted when its session closes. */
    public boolean isEphemeral() {
        return ephemeral;
    }

    /** Returns true if the parent's counter is appended to the name. */
    public boolean isSequential() {
        return sequential;
    }

    /** Returns true for the TTL modes, which feature level 1 does not support. */
    public boolean hasTtl() {
        return this == PERSISTENT_WITH_TTL || this == PERSISTENT_SEQUENTIAL_WITH_TTL;
    }
}
