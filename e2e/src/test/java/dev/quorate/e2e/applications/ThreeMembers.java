package dev.quorate.e2e.applications;

import static dev.quorate.e2e.applications.Application.LIMIT;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** The ensemble of an application, and the faults that the application must survive. */
final class ThreeMembers implements AutoCloseable {
    private final EnsembleProcesses ensemble;

    /** A read by a client of the test. */
    interface Read<T> {
        T with(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    ThreeMembers(Path folder) throws IOException, InterruptedException {
        ensemble = EnsembleProcesses.prepare(new EnsembleProcesses.Options(
                ServerKind.chosen(),
                folder,
                3,
                // The applications' JVMs can keep a member from the CPU for longer than the default timeouts.
                Map.of("maxSessionTimeout", "120000", "quorate.peerTimeoutMs", "10000", "extendedTypesEnabled", "true"),
                List.of(
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx512m",
                        "-Dznode.container.checkIntervalMs=1000"),
                EnsembleProcesses.ownClassPath()));
        try {
            for (var member : ensemble.members()) {
                member.start();
            }
            ensemble.awaitServing(LIMIT);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            ensemble.close();
            throw failed;
        }
    }

    String connectString() {
        return ensemble.connectString();
    }

    /** Kills the leader, and starts it again once another member leads. */
    MemberProcess killLeader() throws IOException, InterruptedException {
        var leader = ensemble.awaitLeader(LIMIT);
        killAndRestart(leader);
        return leader;
    }

    /** Kills the leader and then each other member, one at a time, so that every client has to resume its session. */
    void killEach() throws IOException, InterruptedException {
        var first = killLeader();
        for (var member : ensemble.members()) {
            if (member.id() != first.id()) {
                killAndRestart(member);
            }
        }
    }

    private void killAndRestart(MemberProcess member) throws IOException, InterruptedException {
        member.kill();
        ensemble.awaitLeader(LIMIT);
        member.start();
        ensemble.awaitServing(LIMIT);
    }

    /** Returns the number of watches on all members. */
    long watches() throws IOException {
        long sum = 0;
        for (var member : ensemble.members()) {
            sum += member.fourLetterWord("mntr")
                    .lines()
                    .filter(line -> line.startsWith("zk_watch_count\t"))
                    .mapToLong(line -> Long.parseLong(line.replaceFirst(".*\t", "")))
                    .sum();
        }
        return sum;
    }

    /** Reads the latest state in a new session, and retries if the connection is lost. */
    <T> T read(Read<T> read) {
        return await().atMost(LIMIT)
                .ignoreException(KeeperException.ConnectionLossException.class)
                .until(
                        () -> {
                            var client = new ZooKeeper(connectString(), 120_000, event -> {});
                            try {
                                client.sync("/");
                                return read.with(client);
                            } finally {
                                client.close();
                            }
                        },
                        result -> true);
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
