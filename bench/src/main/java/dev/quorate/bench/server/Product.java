package dev.quorate.bench.server;

/** What a side of the comparison runs. */
public enum Product {
    QUORATE,
    ZOOKEEPER,
    ETCD,
    /** The program {@code floor.c}, which has no members. */
    FLOOR
}
