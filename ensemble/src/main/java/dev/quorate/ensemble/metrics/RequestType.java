package dev.quorate.ensemble.metrics;

/** The types of requests, named as in the {@code op_count_*} metrics of ZooKeeper 3.10. */
public enum RequestType {
    CREATE,
    DELETE,
    SET_DATA,
    SET_ACL,
    CHECK,
    MULTI,
    RECONFIG,
    CLOSE_SESSION,
    SYNC,
    PING,
    EXISTS,
    GET_DATA,
    GET_CHILDREN,
    GET_ACL,
    GET_EPHEMERALS,
    GET_ALL_CHILDREN_NUMBER,
    WHO_AM_I,
    MULTI_READ,
    ADD_WATCH,
    REMOVE_WATCHES,
    CHECK_WATCHES,
    SET_WATCHES,
    /** Counts only toward the total. */
    OTHER
}
