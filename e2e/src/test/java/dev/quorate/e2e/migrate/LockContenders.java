package dev.quorate.e2e.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.BackgroundLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.StandardLockInternalsDriver;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.utils.ZKPaths;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.data.Stat;

/**
 * Checks that Curator locks stay exclusive during a migration. Three clients compete for one lock. Two more clients
 * hold, and wait for, a second lock for the whole time, so that lock and its watch must move with their sessions.
 */
final class LockContenders implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = Integer.getInteger("quorate.test.lockSessionMs", 40_000);
    private static final int CONTENDERS = 3;

    private final List<CuratorFramework> clients = new ArrayList<>();
    private final BackgroundLoad load = new BackgroundLoad("lock contenders");
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicLong acquisitions = new AtomicLong();
    private final InterProcessMutex longHeld;
    private final CompletableFuture<Boolean> waiterAcquired = new CompletableFuture<>();

    /** Curator 5.9 returns no path if a create loses its connection twice, also with Apache ZooKeeper. */
    private static final class RetryingDriver extends StandardLockInternalsDriver {
        @Override
        public String createsTheLock(CuratorFramework client, String path, byte[] data) throws Exception {
            String created = super.createsTheLock(client, path, data);
            if (created != null) {
                return created;
            }
            String parent = ZKPaths.getPathAndNode(path).getPath();
            for (String child : client.getChildren().forPath(parent)) {
                Stat stat = client.checkExists().forPath(parent + "/" + child);
                if (stat != null
                        && stat.getEphemeralOwner()
                                == client.getZookeeperClient().getZooKeeper().getSessionId()) {
                    return parent + "/" + child;
                }
            }
            return createsTheLock(client, path, data);
        }
    }

    LockContenders(HostMigration hosts) throws Exception {
        this(
                hosts.zooKeeper.connectString(),
                (servers, timeoutMs, watcher, readOnly) -> hosts.newClient(timeoutMs, watcher));
    }

    LockContenders(String connectString, ZookeeperFactory factory) throws Exception {
        longHeld = new InterProcessMutex(connect(connectString, factory), "/locks/long");
        longHeld.acquire();
        var waiting = new InterProcessMutex(connect(connectString, factory), "/locks/long");
        load.start(() -> {
            waiting.acquire();
            waiterAcquired.complete(true);
        });
        await().atMost(HostMigration.LIMIT)
                .until(() -> longHeld.getParticipantNodes().size() == 2);
        for (int i = 0; i < CONTENDERS; i++) {
            CuratorFramework client = connect(connectString, factory);
            load.start(() -> contend(client));
        }
    }

    private CuratorFramework connect(String connectString, ZookeeperFactory factory) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(connectString)
                .zookeeperFactory(factory)
                .sessionTimeoutMs(SESSION_TIMEOUT_MS)
                .retryPolicy(new RetryForever(100))
                .build();
        client.getConnectionStateListenable().addListener((source, state) -> {
            if (state == ConnectionState.LOST) {
                violations.add("A Curator session was lost");
            }
        });
        client.start();
        clients.add(client);
        return client;
    }

    private void contend(CuratorFramework client) throws Exception {
        var lock = new InterProcessMutex(client, "/locks/busy", new RetryingDriver());
        while (!load.isStopped()) {
            lock.acquire();
            if (holders.incrementAndGet() != 1) {
                violations.add("The lock was held twice");
            }
            Thread.sleep(20); // the work under the lock
            client.checkExists().forPath("/locks");
            acquisitions.incrementAndGet();
            holders.decrementAndGet();
            lock.release();
        }
    }

    long acquisitions() {
        load.check();
        assertThat(violations).isEmpty();
        return acquisitions.get();
    }

    /** Releases the second lock, and checks that its waiter gets it then, and not before. */
    void finish() throws Exception {
        assertThat(waiterAcquired).isNotDone();
        longHeld.release();
        assertThat(waiterAcquired).succeedsWithin(HostMigration.LIMIT);
        load.stop(HostMigration.LIMIT);
        load.check();
        assertThat(violations).isEmpty();
    }

    @Override
    public void close() {
        load.interrupt();
        clients.forEach(CuratorFramework::close);
    }
}
