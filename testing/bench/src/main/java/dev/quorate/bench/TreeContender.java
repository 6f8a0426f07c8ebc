package dev.quorate.bench;

import dev.quorate.bench.client.Generator;
import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.PacedWriters;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.client.Usage;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Side;
import dev.quorate.testkit.Jvm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A three-member ensemble with a big tree. It measures the restart, the catch-up and the heap of one follower. */
final class TreeContender implements Contender {
    /** About one and a half times what a znode takes in ZooKeeper. */
    private static final long HEAP_BYTES_PER_ZNODE = 560;

    private static final long HEAP_RESERVE_BYTES = 512L << 20;
    private static final long SNAPSHOT_LIMIT_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** Quorate limits its tree to a part of the heap, which two million znodes exceed. ZooKeeper has no limit. */
    private static final String NO_TREE_LIMIT = "-Dzookeeper.quorate.treeBytesLimit=0";

    private static final int MEMBERS = 3;

    private final Members members;
    private final int znodes;
    private final MemberProcess follower;
    private long emptyHeapBytes;
    private int addedZnodes;

    TreeContender(Side side, ProcessSettings settings, int znodes) throws IOException, InterruptedException {
        this.members = Members.start(side, MEMBERS, settingsFor(settings, znodes));
        this.znodes = znodes;
        this.follower = members.processes().get(members.leader().id() == 1 ? 1 : 0);
    }

    /** Returns the settings with which a member can hold this many znodes. */
    static ProcessSettings settingsFor(ProcessSettings settings, int znodes) {
        return settings.withHeap((heapBytes(znodes) >> 20) + "m").withFlag(NO_TREE_LIMIT);
    }

    /** Returns the sum of the members' heaps. */
    static long ensembleHeapBytes(int znodes) {
        return MEMBERS * heapBytes(znodes);
    }

    private static long heapBytes(int znodes) {
        return HEAP_RESERVE_BYTES + HEAP_BYTES_PER_ZNODE * znodes;
    }

    @Override
    public Optional<Members> members() {
        return Optional.of(members);
    }

    /** Ends with a catch-up, so that the follower has the same files whichever rows are selected. */
    @Override
    public void prepare() throws IOException, InterruptedException {
        Znodes.prepare(members.clients(), Workload.SMALL);
        emptyHeapBytes = Jvm.liveHeapBytes(follower.pid());
        addedZnodes = Znodes.fill(members.leader().clientSocket(), znodes, Znodes.data(Workload.SMALL));
        writeUntilAllHaveNewSnapshots();
        catchUp();
    }

    /** The fill consists of multis, which are too few transactions to trigger a snapshot of the whole tree. */
    private void writeUntilAllHaveNewSnapshots() throws IOException, InterruptedException {
        Map<MemberProcess, Set<String>> old = new HashMap<>();
        members.processes().forEach(member -> old.put(member, member.data().snapshots()));
        var target = new Target(
                members.clients(),
                Target.Protocol.ZOOKEEPER,
                null,
                Usage.Meter.NONE,
                Duration.ZERO,
                Duration.ofSeconds(1));
        long startNanos = System.nanoTime();
        while (old.entrySet().stream()
                .anyMatch(entry ->
                        entry.getValue().containsAll(entry.getKey().data().snapshots()))) {
            if (System.nanoTime() - startNanos > SNAPSHOT_LIMIT_NANOS) {
                throw new IOException("A member has taken no snapshot in 15 minutes of writes.");
            }
            Generator.run(Load.pipelined(Load.Mix.WRITES, Workload.SMALL), target);
        }
        members.awaitIdle();
    }

    @Override
    public Sample measure(Workload workload) throws IOException, InterruptedException {
        if (workload == Workload.OnMember.HEAP) {
            return Sample.of((double) (Jvm.liveHeapBytes(follower.pid()) - emptyHeapBytes) / addedZnodes);
        }
        if (workload == Workload.OnMember.CATCH_UP) {
            return catchUp();
        }
        killFollower();
        return Sample.of(startFollowerMs());
    }

    private Sample catchUp() throws IOException, InterruptedException {
        killFollower();
        follower.data().erase();
        List<InetSocketAddress> others = members.clients().stream()
                .filter(client -> !client.equals(follower.clientSocket()))
                .toList();
        try (var writers = PacedWriters.start(others, Workload.SMALL)) {
            double catchUpMs = startFollowerMs();
            return Sample.of(catchUpMs, Latencies.of(writers.finish()));
        }
    }

    private void killFollower() throws IOException, InterruptedException {
        if (members.leader().id() == follower.id()) {
            throw new IOException("The leader has changed.");
        }
        follower.kill();
    }

    private double startFollowerMs() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        follower.restart();
        return FirstRead.awaitMs(follower, Znodes.filled(znodes - 1), startNanos);
    }
}
