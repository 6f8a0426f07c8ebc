package dev.quorate.sim.history;

/** The ZooKeeper error codes that the history checker interprets. */
public final class Errors {
    public static final int OK = 0;
    /** No quorum has free disk space, so the write was never assigned a zxid. */
    public static final int SYSTEM_ERROR = -1;
    /** The write needs a higher feature level, or a setting that its member lacks. */
    public static final int UNIMPLEMENTED = -6;

    public static final int NO_NODE = -101;
    public static final int NO_AUTH = -102;
    public static final int BAD_VERSION = -103;
    public static final int NO_CHILDREN_FOR_EPHEMERALS = -108;
    public static final int NODE_EXISTS = -110;
    public static final int NOT_EMPTY = -111;
    public static final int INVALID_ACL = -114;
    public static final int QUOTA_EXCEEDED = -125;

    private Errors() {}

    /** Whether the model can predict this code. Any other error means that the call had no effect. */
    static boolean decidedByTree(int error) {
        return switch (error) {
            case OK,
                    NO_NODE,
                    NO_AUTH,
                    BAD_VERSION,
                    NO_CHILDREN_FOR_EPHEMERALS,
                    NODE_EXISTS,
                    NOT_EMPTY,
                    INVALID_ACL,
                    QUOTA_EXCEEDED -> true;
            default -> false;
        };
    }
}
