package dev.quorate.e2e.chaos;

import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.BackgroundLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** The clients between two power cuts: a {@link Writer} on each member, and large writes on request. */
final class PowerCutLoad implements AutoCloseable {
    private static final int WRITES_EACH = 20;
    /** Together they make a snapshot so large that it is flushed before it is complete. */
    private static final int LARGE_ZNODES = 8;

    private static final byte[] LARGE_DATA = new byte[256 << 10];

    private final List<Writer> writers = new ArrayList<>();
    private final BackgroundLoad largeWrites = new BackgroundLoad("large writes");
    private final BackgroundLoad closing = new BackgroundLoad("closing writers");

    /** @param prefix starts the paths of the writers' parents */
    PowerCutLoad(String prefix, List<MemberProcess> members) throws IOException {
        for (MemberProcess member : members) {
            var writer = new Writer(prefix + member.id(), member.id(), member.clientAddress());
            writers.add(writer);
            writer.start();
        }
    }

    List<Writer> writers() {
        return writers;
    }

    /** Waits until each writer has had some writes acknowledged. */
    void awaitWrites() {
        await().atMost(PoweredEnsemble.LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    writers.forEach(Writer::check);
                    return writers.stream()
                            .allMatch(writer -> writer.acknowledged().size() >= WRITES_EACH);
                });
    }

    /** Pauses the writers, and waits for their requests in flight. */
    void pause() {
        writers.forEach(Writer::pause);
        await().atMost(PoweredEnsemble.LIMIT).until(() -> writers.stream().allMatch(Writer::isIdle));
    }

    /** Adds writes that soon cause snapshots, new segments and purges. */
    void addLargeWrites(MemberProcess member) {
        largeWrites.start(() -> {
            try (var client = PoweredEnsemble.connect(member)) {
                for (int i = 0; !largeWrites.isStopped(); i++) {
                    write(client, "/large-" + i % LARGE_ZNODES);
                }
            }
        });
    }

    void stopLargeWrites() throws InterruptedException {
        largeWrites.stop();
    }

    private static void write(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        try {
            if (client.exists(path, false) == null) {
                client.create(path, LARGE_DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } else {
                client.setData(path, LARGE_DATA, -1);
            }
        } catch (KeeperException.ConnectionLossException | KeeperException.NodeExistsException unknownOutcome) {
            // Only the volume of these writes matters.
        }
    }

    /** Stops the clients, and does not wait: without a server, each takes seconds to close. */
    void interrupt() {
        largeWrites.interrupt();
        writers.forEach(writer -> closing.start(writer::close));
    }

    /** Stops the clients, and throws if one has failed. */
    @Override
    public void close() throws InterruptedException {
        interrupt();
        closing.close();
        largeWrites.close();
        writers.forEach(Writer::check);
    }
}
