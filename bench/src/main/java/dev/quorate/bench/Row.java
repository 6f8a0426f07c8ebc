package dev.quorate.bench;

import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.Load.Mix;
import java.util.List;

/** One row of the table, with its name on the command line, its title and what it measures. */
sealed interface Row {
    /** The data size of most rows, in bytes. */
    int SMALL = 100;
    /** The data size of the row with larger writes, in bytes. */
    int LARGE = 1024;

    String name();

    String title();

    /** Returns the unit of the main result, which also determines whether higher or lower is better. */
    Unit unit();

    /** A row that is measured on a running three-member ensemble. */
    sealed interface OfEnsemble extends Row {}

    /** A row that is measured on a standalone member started for it. */
    sealed interface OfOneMember extends Row {}

    /**
     * The throughput of a workload on three members.
     *
     * @param library whether the workload uses ZooKeeper's Java client library
     */
    record Throughput(String name, String title, Load load, boolean library) implements OfEnsemble {
        @Override
        public Unit unit() {
            return Unit.OPERATIONS_PER_SECOND;
        }
    }

    /** The throughput of a workload on three members, with mutual TLS to the clients and between the members. */
    record TlsThroughput(String name, String title, Load load) implements OfEnsemble {
        @Override
        public Unit unit() {
            return Unit.OPERATIONS_PER_SECOND;
        }
    }

    /** How long writes through the followers pause during a leader change. */
    record LeaderGap(String name, String title, Removal removal) implements OfEnsemble {
        @Override
        public Unit unit() {
            return Unit.MILLISECONDS;
        }
    }

    /** How the leader is removed. */
    enum Removal {
        /** {@code kill -9}. */
        KILL,
        /** SIGTERM. */
        TERMINATE,
        /** The admin command to hand over. The process keeps running. */
        COMMAND
    }

    /** Live heap for each znode of {@value #SMALL} bytes, on a single member. */
    record HeapPerZnode(String name, String title) implements OfOneMember {
        @Override
        public Unit unit() {
            return Unit.BYTES;
        }
    }

    /** The time from process start to the first successful read. */
    record StartToServing(String name, String title) implements OfOneMember {
        @Override
        public Unit unit() {
            return Unit.MILLISECONDS;
        }
    }

    /** The unit of a row's main result. */
    enum Unit {
        OPERATIONS_PER_SECOND("ops/s", true),
        MILLISECONDS("ms", false),
        BYTES("B", false);

        private final String symbol;
        private final boolean moreIsBetter;

        Unit(String symbol, boolean moreIsBetter) {
            this.symbol = symbol;
            this.moreIsBetter = moreIsBetter;
        }

        String symbol() {
            return symbol;
        }

        /** How many times better {@code ours} is than {@code theirs}. */
        double ratio(double ours, double theirs) {
            return moreIsBetter ? ours / theirs : theirs / ours;
        }
    }

    /** Returns all rows in the order of the table. */
    static List<Row> all() {
        return List.of(
                throughput("creates", "creates, 100 B", Load.pipelined(Mix.CREATES, SMALL)),
                throughput("writes", "writes, 100 B", Load.pipelined(Mix.WRITES, SMALL)),
                throughput("writes-1k", "writes, 1 KiB", Load.pipelined(Mix.WRITES, LARGE)),
                throughput("reads", "reads, 100 B", Load.pipelined(Mix.READS, SMALL)),
                throughput("mixed", "70 % reads, 30 % writes, 100 B", Load.pipelined(Mix.MIXED, SMALL)),
                throughput("one-write", "one write in flight, 100 B", Load.oneInFlight(Mix.WRITES, SMALL)),
                new TlsThroughput("tls", "TLS: 70 % reads, 30 % writes, 100 B", Load.pipelined(Mix.MIXED, SMALL)),
                library("java-creates", "Java client: creates, 100 B", Load.pipelined(Mix.CREATES, SMALL)),
                library("java-writes", "Java client: writes, 100 B", Load.pipelined(Mix.WRITES, SMALL)),
                library("java-writes-1k", "Java client: writes, 1 KiB", Load.pipelined(Mix.WRITES, LARGE)),
                library("java-reads", "Java client: reads, 100 B", Load.pipelined(Mix.READS, SMALL)),
                library("java-mixed", "Java client: 70 % reads, 30 % writes", Load.pipelined(Mix.MIXED, SMALL)),
                new LeaderGap("leader-kill", "leader killed: write gap", Removal.KILL),
                new LeaderGap("leader-end", "leader gets SIGTERM: write gap", Removal.TERMINATE),
                new LeaderGap("hand-over", "leader hands over by command: write gap", Removal.COMMAND),
                new HeapPerZnode("heap", "heap per znode of 100 B"),
                new StartToServing("start", "process start to first read"));
    }

    private static Row throughput(String name, String title, Load load) {
        return new Throughput(name, title, load, false);
    }

    private static Row library(String name, String title, Load load) {
        return new Throughput(name, title, load, true);
    }
}
