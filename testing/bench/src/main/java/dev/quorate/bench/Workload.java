package dev.quorate.bench;

import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.PairedWrites;
import dev.quorate.bench.server.Product;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a benchmark row measures, such as a request load, a leader change or a restart. Rows of one stage with equal
 * workloads share a measurement.
 */
sealed interface Workload {
    /** The data size of most workloads, in bytes. */
    int SMALL = 100;
    /** The data size of larger writes, in bytes. */
    int LARGE = 1024;

    /** Whether the workload has a meaning for the product. */
    default boolean appliesTo(Product product) {
        return product == Product.QUORATE || product == Product.ZOOKEEPER;
    }

    /** The members that get the requests. */
    enum Through {
        ALL,
        LEADER,
        ONE_FOLLOWER
    }

    /** Requests from the benchmark's own generator. */
    record Requests(Load load, Through through) implements Workload {
        @Override
        public boolean appliesTo(Product product) {
            return product != Product.ETCD || load.mix() != Load.Mix.CREATES; // a put does not differ from a create
        }
    }

    /**
     * One write at a time, measured on all sides at once by a {@link PairedTurn}.
     *
     * @param writesPerSecond the rate, or {@link PairedWrites#UNPACED}
     * @param ages when to measure, or null for now. The writes also go on until then.
     */
    record SingleWrites(
            Through through, int writesPerSecond, @Nullable Ages ages) implements Workload {
        SingleWrites(Through through, int writesPerSecond) {
            this(through, writesPerSecond, null);
        }

        boolean isPaced() {
            return writesPerSecond != PairedWrites.UNPACED;
        }

        @Override
        public boolean appliesTo(Product product) {
            return true;
        }
    }

    /** A span of an ensemble's life, counted from the first measurement. */
    record Ages(Duration from, Duration to) {}

    /** A load that saturates the members, and one other client whose latency is measured. */
    record Flooded(Load load) implements Workload {}

    /** Reads of one znode that other clients write at a fixed rate. */
    record HotZnode(int writesPerSecond) implements Workload {}

    /** Reads through one session of what another session has just written. */
    record ReadAfterWrite() implements Workload {}

    /** Requests through ZooKeeper's Java client. */
    record LibraryRequests(Load load) implements Workload {}

    /** Writes to a znode that many clients watch. */
    record Watchers(int count) implements Workload {
        @Override
        public boolean appliesTo(Product product) {
            return true;
        }
    }

    /** Clients that compete for a Curator lock. */
    record Lock(int contenders) implements Workload {}

    /** Sessions that connect at once, and then expire at once. */
    record Storm(int sessions) implements Workload {}

    /** Sessions with mutual TLS that connect to one member, a few at a time. */
    record TlsSessions(int count) implements Workload {}

    /** Writes at a fixed rate. */
    record Paced(int writesPerSecond) implements Workload {}

    /** The phases of a {@link QuietContender}, in their order. */
    enum Quiet implements Workload {
        /** No client at all. */
        IDLE,
        /** One write a second. */
        WRITING,
        /** No client, some time after a flood of writes. */
        AFTER_LOAD
    }

    /** Pods that have had no client for half an hour. */
    record OldPods() implements Workload {
        @Override
        public boolean appliesTo(Product product) {
            return true;
        }
    }

    /** The removal of the leader while clients of the followers write. */
    enum LeaderChange implements Workload {
        /** {@code kill -9}. */
        KILL,
        /** SIGTERM. */
        TERMINATE,
        /** The admin command to hand over. The process keeps running. */
        COMMAND;

        @Override
        public boolean appliesTo(Product product) {
            return product == Product.QUORATE || (product == Product.ZOOKEEPER && this != COMMAND);
        }
    }

    /** What is measured on one member. */
    enum OnMember implements Workload {
        START,
        RESTART,
        CATCH_UP,
        HEAP,
        CAPACITY
    }
}
