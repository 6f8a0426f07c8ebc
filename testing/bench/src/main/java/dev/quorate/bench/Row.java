package dev.quorate.bench;

import static dev.quorate.bench.Workload.LARGE;
import static dev.quorate.bench.Workload.SMALL;

import dev.quorate.bench.Workload.LeaderChange;
import dev.quorate.bench.Workload.OnMember;
import dev.quorate.bench.Workload.Through;
import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.Load.Mix;
import dev.quorate.bench.client.PairedWrites;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One row of the benchmark's results table: a workload, the stage in which it runs, and the figure to report.
 * {@link #all} defines every row.
 *
 * @param name its name on the command line
 * @param figure the part of the workload's result that the row shows
 */
record Row(String name, String title, Stage stage, Workload workload, Figure figure) {
    /** How many times more znodes the large tree has. */
    static final int LARGE_TREE_FACTOR = 10;

    /** More than {@code snapCount}, so that every member takes a snapshot. */
    private static final int CREATES_WITH_SNAPSHOT = 120_000;

    /** The delay that {@code slow-fsync.c} adds. */
    private static final double SLOW_FSYNC_MS = 2;

    boolean appliesTo(Product product) {
        boolean withoutEtcd = stage == Stage.TLS || (stage.inPod() && stage != Stage.OLD_PODS);
        return workload.appliesTo(product) && !(withoutEtcd && product == Product.ETCD);
    }

    boolean appliesTo(Side side) {
        return appliesTo(side.product()) && side.runs(stage.inPod()) && (!side.peerTls() || stage == Stage.OLD_PODS);
    }

    /** Throws if a write was faster than the delays of the stage allow. */
    void checkDelays(double value) throws IOException {
        if (stage.hasSlowFsync() && figure == Figure.P50 && value < SLOW_FSYNC_MS) {
            throw new IOException("A write took only " + Results.number(value) + " ms, so it waited for no fsync.");
        }
        double roundTripMs = 2.0 * Contenders.ZONE_DELAY.toMillis();
        if (stage == Stage.ZONES && figure == Figure.P50 && value < SLOW_FSYNC_MS + roundTripMs) {
            throw new IOException(
                    "A write took only " + Results.number(value) + " ms, less than a round trip and an fsync.");
        }
    }

    /** Returns all rows in the order of the table, for a tree of this many znodes. */
    static List<Row> all(int znodes) {
        return Stream.of(
                        ordinaryRates(),
                        Stream.of(atAge("young-cpu", 0), atAge("old-cpu", 56)),
                        others(znodes).stream())
                .flatMap(rows -> rows)
                .toList();
    }

    private static Row atAge(String name, int fromMinute) {
        int toMinute = fromMinute + 4;
        var ages = new Workload.Ages(Duration.ofMinutes(fromMinute), Duration.ofMinutes(toMinute));
        String title = "1 write a second, CPU of a member in minutes " + fromMinute + " to " + toMinute;
        return new Row(name, title, Stage.AGING, new Workload.SingleWrites(Through.ONE_FOLLOWER, 1, ages), Figure.CPU);
    }

    private static Stream<Row> ordinaryRates() {
        return Stream.of(1, 10, 100).flatMap(rate -> {
            Workload writes = new Workload.SingleWrites(Through.ONE_FOLLOWER, rate);
            String name = "rate-" + rate;
            String title = rate + (rate == 1 ? " write" : " writes") + " a second";
            Stage slow = Stage.SLOW_ORDINARY;
            return Stream.of(
                    new Row(name, title + ", p50", Stage.ORDINARY, writes, Figure.P50),
                    new Row(name + "-cpu", title + ", CPU per write", Stage.ORDINARY, writes, Figure.CPU_PER_WRITE),
                    new Row("slow-" + name, "slow fsync: " + title + ", p50", slow, writes, Figure.P50),
                    new Row(name + "-fsyncs", title + ", fsyncs per write", slow, writes, Figure.FSYNCS_PER_WRITE));
        });
    }

    private static List<Row> others(int znodes) {
        Workload oneWrite = new Workload.SingleWrites(Through.ALL, PairedWrites.UNPACED);
        Workload leaderWrite = new Workload.SingleWrites(Through.LEADER, PairedWrites.UNPACED);
        Workload followerWrite = new Workload.SingleWrites(Through.ONE_FOLLOWER, PairedWrites.UNPACED);
        Workload coldWrite = requests(Load.oneInFlight(Mix.WRITES, SMALL));
        Workload lock = new Workload.Lock(50);
        Workload connections = requests(Load.manyConnections(Mix.TWO_READS_ONE_WRITE, SMALL));
        Workload creates =
                requests(Load.pipelined(Mix.CREATES, SMALL).withMinRequests(Math.min(znodes, CREATES_WITH_SNAPSHOT)));
        Workload mixed = requests(Load.pipelined(Mix.MIXED, SMALL));
        Workload writes = requests(Load.pipelined(Mix.WRITES, SMALL));
        Workload watchers = new Workload.Watchers(1_000);
        Workload writeFlood = new Workload.Flooded(Load.flood(Mix.WRITES, SMALL, 1_000));
        Workload listFlood = new Workload.Flooded(Load.flood(Mix.LISTS, SMALL, 100));
        Workload multiFlood = new Workload.Flooded(Load.flood(Mix.MULTIS, SMALL, 2));
        Workload storm = new Workload.Storm(10_000);
        Workload readAfterWrite = new Workload.ReadAfterWrite();
        String tree = String.format(Locale.ROOT, "%,d znodes", znodes);
        String largeTree = String.format(Locale.ROOT, "%,d znodes", (long) znodes * LARGE_TREE_FACTOR);
        return List.of(
                plain("one-write", "one write in flight, p50", oneWrite, Figure.P50),
                plain("leader-write", "one write in flight to the leader, p50", leaderWrite, Figure.P50),
                new Row(
                        "slow-one-write",
                        "slow fsync: one write in flight, p50",
                        Stage.SLOW_FSYNC,
                        oneWrite,
                        Figure.P50),
                plain("connections", "600 connections", connections, Figure.RATE),
                new Row("slow-connections", "slow fsync: 600 connections", Stage.SLOW_FSYNC, connections, Figure.RATE),
                plain("watchers", "1,000 watchers notified, p50", watchers, Figure.P50),
                plain("lock", "Curator lock, 50 contenders", lock, Figure.RATE),
                zones("zones-follower-write", "one write in flight to a follower, p50", followerWrite, Figure.P50),
                zones("zones-leader-write", "one write in flight to the leader, p50", leaderWrite, Figure.P50),
                zones("zones-lock", "Curator lock, 50 contenders", lock, Figure.RATE),
                zones("stale-reads", "stale reads, all pairs of members", readAfterWrite, Figure.STALE),
                zones("stale-leader", "stale reads on the leader", readAfterWrite, Figure.STALE_ON_LEADER),
                zones("stale-worst-pair", "stale reads, worst pair", readAfterWrite, Figure.STALE_IN_WORST_PAIR),
                plain("sessions-connect", "10,000 sessions connect", storm, Figure.TIME),
                plain("sessions", "10,000 sessions connect and expire: longest write", storm, Figure.MAX),
                plain("writes", "writes, 100 B", writes, Figure.RATE),
                plain("writes-1k", "writes, 1 KiB", requests(Load.pipelined(Mix.WRITES, LARGE)), Figure.RATE),
                plain("reads", "reads", requests(Load.pipelined(Mix.READS, SMALL)), Figure.RATE),
                plain(
                        "hot-reads",
                        "reads of a znode with 100 writes a second",
                        new Workload.HotZnode(100),
                        Figure.RATE),
                plain(
                        "hot-reads-1k",
                        "reads of a znode with 1,000 writes a second",
                        new Workload.HotZnode(1_000),
                        Figure.RATE),
                plain("mixed", "70 % reads, 30 % writes", mixed, Figure.RATE),
                new Row("tls", "TLS: 70 % reads, 30 % writes", Stage.TLS, mixed, Figure.RATE),
                plain("creates", "creates", creates, Figure.RATE),
                plain("snapshot-tail", "creates during snapshots, p99.9", creates, Figure.P999),
                plain(
                        "one-client",
                        "one connection, 1,000 writes in flight",
                        new Workload.Requests(Load.oneConnection(Mix.WRITES, SMALL), Through.LEADER),
                        Figure.RATE),
                plain("flood-none", "one write without a flood, p99", oneWrite, Figure.P99),
                plain("flood-writes", "one write beside a flood of writes, p99", writeFlood, Figure.P99),
                plain("flood-writes-rate", "the flood of writes", writeFlood, Figure.RATE),
                new Row(
                        "slow-flood-writes-rate",
                        "slow fsync: the flood of writes",
                        Stage.SLOW_FSYNC,
                        writeFlood,
                        Figure.RATE),
                plain("flood-lists", "one write beside a flood of child lists, p99", listFlood, Figure.P99),
                plain("flood-lists-rate", "the flood of child lists", listFlood, Figure.RATE),
                plain("flood-multis", "one write beside a flood of large multis, p50", multiFlood, Figure.P50),
                plain("flood-multis-rate", "the flood of large multis", multiFlood, Figure.RATE),
                plain(
                        "java-mixed",
                        "Java client: 70 % reads, 30 % writes",
                        new Workload.LibraryRequests(Load.pipelined(Mix.MIXED, SMALL)),
                        Figure.RATE),
                gap("hand-over", "leader hands over by command", LeaderChange.COMMAND),
                gap("leader-kill", "leader killed", LeaderChange.KILL),
                gap("leader-end", "leader gets SIGTERM", LeaderChange.TERMINATE),
                new Row(
                        "tarball-first",
                        "tarball: first start to first read",
                        Stage.NEW_TARBALL,
                        OnMember.START,
                        Figure.TIME),
                new Row(
                        "tarball-start",
                        "tarball: later start to first read",
                        Stage.USED_TARBALL,
                        OnMember.START,
                        Figure.TIME),
                new Row(
                        "restart-all",
                        "all members restart, without a start cache",
                        Stage.FULL_RESTART,
                        OnMember.RESTART,
                        Figure.TIME),
                new Row(
                        "runtime-first",
                        "tarball with a runtime: first start to first read",
                        Stage.RUNTIME_START,
                        OnMember.START,
                        Figure.TIME),
                new Row(
                        "runtime-restart-all",
                        "tarball with a runtime: all members restart",
                        Stage.RUNTIME_RESTART,
                        OnMember.RESTART,
                        Figure.TIME),
                new Row("start", "Pod: process start to first read", Stage.START, OnMember.START, Figure.TIME),
                cold("cold-writes", "writes after a start", writes, Figure.RATE),
                cold("cold-one-write", "one write in flight after a start, p50", coldWrite, Figure.P50),
                cold("cold-watchers", "1,000 watchers after a start, p50", watchers, Figure.P50),
                cold("cold-tail", "100 writes a second after a start, p99", new Workload.Paced(100), Figure.P99),
                cold("cold-tls", "new TLS sessions after a start", new Workload.TlsSessions(400), Figure.RATE),
                quiet("idle-cpu", "idle member, CPU", Workload.Quiet.IDLE, Figure.CPU),
                quiet("idle-memory", "idle member, resident memory", Workload.Quiet.IDLE, Figure.MEMORY),
                quiet("quiet-cpu", "1 write a second, CPU of a member", Workload.Quiet.WRITING, Figure.CPU),
                quiet(
                        "quiet-memory",
                        "resident memory with 50,000 znodes, after a load",
                        Workload.Quiet.AFTER_LOAD,
                        Figure.MEMORY),
                old("old-idle-cpu", "CPU", Figure.CPU),
                old("old-idle-memory", "resident memory", Figure.MEMORY),
                new Row("capacity", "Pod: znodes that fit", Stage.CAPACITY, OnMember.CAPACITY, Figure.ZNODES),
                new Row("restart", "restart, " + tree, Stage.TREE, OnMember.RESTART, Figure.TIME),
                new Row("restart-large", "restart, " + largeTree, Stage.LARGE_TREE, OnMember.RESTART, Figure.TIME),
                new Row("heap", "heap per znode, " + tree, Stage.TREE, OnMember.HEAP, Figure.SIZE),
                new Row("heap-large", "heap per znode, " + largeTree, Stage.LARGE_TREE, OnMember.HEAP, Figure.SIZE),
                new Row("catch-up", "empty member catches up, " + tree, Stage.TREE, OnMember.CATCH_UP, Figure.TIME));
    }

    private static Workload requests(Load load) {
        return new Workload.Requests(load, Through.ALL);
    }

    private static Row plain(String name, String title, Workload workload, Figure figure) {
        return new Row(name, title, Stage.PLAIN, workload, figure);
    }

    private static Row zones(String name, String title, Workload workload, Figure figure) {
        return new Row(name, "three zones: " + title, Stage.ZONES, workload, figure);
    }

    private static Row cold(String name, String title, Workload workload, Figure figure) {
        return new Row(name, "Pod: " + title, Stage.COLD, workload, figure);
    }

    private static Row quiet(String name, String title, Workload workload, Figure figure) {
        return new Row(name, "Pod: " + title, Stage.QUIET, workload, figure);
    }

    private static Row old(String name, String title, Figure figure) {
        return new Row(name, "Pod: idle member at minute 30, " + title, Stage.OLD_PODS, new Workload.OldPods(), figure);
    }

    private static Row gap(String name, String title, LeaderChange change) {
        return new Row(name, title + ": write gap", Stage.LEADER_CHANGES, change, Figure.TIME);
    }
}
