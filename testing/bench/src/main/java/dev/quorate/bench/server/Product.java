package dev.quorate.bench.server;

/** The kind of server that a {@link Side} of the benchmark runs. */
public enum Product {
    QUORATE,
    ZOOKEEPER,
    ETCD
}
