package dev.quorate.e2e.migrate;

import dev.quorate.testkit.BackgroundLoad;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * Sends random writes to ZooKeeper from a background thread, as load during a migration. It covers creates, deletes,
 * data and ACL changes, multis, failed writes, and sessions that open and close.
 */
final class RandomWriter implements AutoCloseable {
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
    private static final long TTL_MS = Duration.ofDays(1).toMillis();
    private static final int SESSION_TIMEOUT_MS = 40_000;

    private final HostMigration hosts;
    private final boolean hasContainersAndTtls;
    private final Random random = new Random(1);
    private final AtomicLong writes = new AtomicLong();
    private final BackgroundLoad load = new BackgroundLoad("random writes");

    RandomWriter(HostMigration hosts, boolean hasContainersAndTtls) {
        this.hosts = hosts;
        this.hasContainersAndTtls = hasContainersAndTtls;
        load.repeat(this::runSession);
    }

    void awaitWrites(int count) throws InterruptedException {
        long target = writes.get() + count;
        load.await(HostMigration.LIMIT, () -> writes.get() >= target);
    }

    private void runSession() throws Exception {
        try (ZooKeeper client = hosts.newClient(SESSION_TIMEOUT_MS, event -> {})) {
            for (int i = 0; i < 100 && !load.isStopped(); i++) {
                try {
                    write(client);
                    writes.incrementAndGet();
                } catch (KeeperException refused) {
                    // A refused write is a transaction too.
                }
            }
        }
    }

    private void write(ZooKeeper client) throws Exception {
        String path = path();
        byte[] data = random.nextInt(10) == 0 ? null : new byte[random.nextInt(200)];
        switch (random.nextInt(hasContainersAndTtls ? 12 : 10)) {
            case 0, 1 -> client.create(path, data, OPEN, CreateMode.PERSISTENT);
            case 2 -> client.create(path + "/e", data, OPEN, CreateMode.EPHEMERAL_SEQUENTIAL);
            case 3 -> client.create(path, data, OPEN, CreateMode.EPHEMERAL);
            case 4 -> client.delete(path, -1);
            case 5, 6 -> client.setData(path, data, -1);
            case 7 -> client.setACL(path, Arrays.asList(OPEN.getFirst(), someUser()), -1);
            case 8 ->
                client.multi(List.of(
                        Op.create(path + "/m", data, OPEN, CreateMode.PERSISTENT),
                        Op.create(path + "/m/n", data, OPEN, CreateMode.PERSISTENT),
                        Op.setData(path + "/m", data, -1),
                        Op.check(path, -1),
                        Op.delete(path + "/m/n", -1),
                        Op.delete(path + "/m", -1)));
            case 9 -> client.multi(List.of(Op.delete(path, -1), Op.create(path, data, OPEN, CreateMode.EPHEMERAL)));
            case 10 -> client.create(path + "/c" + writes.get(), data, OPEN, CreateMode.CONTAINER);
            default -> client.create(path + "/t", data, OPEN, CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL, null, TTL_MS);
        }
    }

    private ACL someUser() {
        return new ACL(ZooDefs.Perms.READ, new Id("digest", "user" + random.nextInt(1000) + ":hash"));
    }

    private String path() {
        return "/random/" + random.nextInt(8) + (random.nextBoolean() ? "/" + random.nextInt(8) : "");
    }

    @Override
    public void close() throws Exception {
        load.close();
    }
}
