package dev.quorate.bench.server;

/** The kind of server that a {@link Side} of the benchmark runs. */
public enum Product {
    QUORATE,
    ZOOKEEPER,
    ETCD,
    /** The program {@code floor.c}, which measures the least time of a replicated write. It has no members. */
    FLOOR
}
