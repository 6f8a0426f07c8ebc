package dev.quorate.ensemble;

import dev.quorate.testkit.BackgroundLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Runs ZooKeeper clients for a test. Load clients write as fast as they can, and probe clients measure latency. */
public final class TestClients implements AutoCloseable {
    static final int SESSION_TIMEOUT_MS = 40_000;
    private static final int IN_FLIGHT = 16;

    private final BackgroundLoad load = new BackgroundLoad("clients");
    private final List<ZooKeeper> handles = Collections.synchronizedList(new ArrayList<>());
    private final List<Long> latenciesNs = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger losses = new AtomicInteger();
    private final AtomicLong loadedBytes = new AtomicLong();

    /** Opens a session. A disconnect before {@link #close} counts as a loss. */
    public ZooKeeper connect(String address) throws IOException, InterruptedException {
        var connected = new CountDownLatch(1);
        var handle = new ZooKeeper(address, SESSION_TIMEOUT_MS, event -> onEvent(event, connected));
        handles.add(handle);
        if (!connected.await(20, TimeUnit.SECONDS)) {
            throw new IOException("No session with " + address);
        }
        return handle;
    }

    private void onEvent(WatchedEvent event, CountDownLatch connected) {
        if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
            connected.countDown();
        } else if (!load.isStopped()) {
            losses.incrementAndGet();
        }
    }

    /** Starts a client that sends small requests one at a time and records their latencies. */
    void probe(String address, String path, boolean writes) throws Exception {
        var handle = connect(address);
        if (handle.exists(path, false) == null) {
            handle.create(path, new byte[8], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        repeat(() -> {
            long startNs = System.nanoTime();
            handle.getData(path, false, null);
            latenciesNs.add(System.nanoTime() - startNs);
            startNs = System.nanoTime();
            if (writes) {
                handle.setData(path, new byte[8], -1);
                latenciesNs.add(System.nanoTime() - startNs);
            }
            TimeUnit.MILLISECONDS.sleep(2);
        });
    }

    /** Starts a client that keeps several writes in flight. */
    void load(String address, String path, int valueBytes) throws Exception {
        var handle = connect(address);
        byte[] value = new byte[valueBytes];
        handle.create(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        var inFlight = new Semaphore(IN_FLIGHT);
        repeat(() -> {
            if (inFlight.tryAcquire(100, TimeUnit.MILLISECONDS)) {
                handle.setData(
                        path,
                        value,
                        -1,
                        (code, of, context, stat) -> {
                            loadedBytes.addAndGet(code == KeeperException.Code.OK.intValue() ? valueBytes : 0);
                            inFlight.release();
                        },
                        null);
            }
        });
    }

    private void repeat(BackgroundLoad.Work step) {
        load.repeat(() -> {
            try {
                step.run();
            } catch (KeeperException failed) {
                losses.incrementAndGet();
            }
        });
    }

    /** Returns the bytes of acknowledged {@link #load} writes. */
    long loadedBytes() {
        return loadedBytes.get();
    }

    /** Returns the number of disconnects and failed probes. */
    public int losses() {
        return losses.get();
    }

    int probes() {
        return latenciesNs.size();
    }

    /** Returns the latencies of the probes, slowest first. */
    List<Duration> latencies() {
        return List.copyOf(latenciesNs).stream()
                .sorted(Comparator.reverseOrder())
                .map(Duration::ofNanos)
                .toList();
    }

    @Override
    public void close() throws InterruptedException {
        load.interrupt();
        load.stop();
        for (var handle : handles) {
            handle.close(1_000);
        }
        load.check();
    }
}
