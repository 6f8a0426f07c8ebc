package dev.quorate.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.HdrHistogram.Recorder;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.jspecify.annotations.Nullable;

/**
 * Clients with a session and a thread each compete for one Curator {@link InterProcessMutex}, and release it at once.
 * An operation is one hand-over, and its latency is the time between two acquisitions.
 */
public final class LockContention {
    private static final int TIMEOUT_SECONDS = 30;

    private final Recorder latencies = new Recorder(Measurement.LATENCY_DIGITS);
    private final AtomicBoolean held = new AtomicBoolean();
    private volatile long lastAcquiredNanos = System.nanoTime();
    private volatile @Nullable Exception failure;
    private volatile boolean stopped;

    private LockContention() {}

    /** @throws IOException if a request fails, or if two clients hold the lock at the same time */
    public static Measurement run(int contenders, Target target) throws IOException, InterruptedException {
        return new LockContention().measure(contenders, target);
    }

    private Measurement measure(int contenders, Target target) throws IOException, InterruptedException {
        String path = Znodes.newParent(target.member(0));
        var clients = new ArrayList<CuratorFramework>();
        var threads = new ArrayList<Thread>();
        Measurement measurement;
        try {
            for (int i = 0; i < contenders; i++) {
                connect(target.member(i), clients);
            }
            for (CuratorFramework client : clients) {
                threads.add(Thread.ofPlatform().start(() -> contend(new InterProcessMutex(client, path))));
            }
            Thread.sleep(target.warmUp());
            Window window = Window.open(target);
            latencies.reset();
            Thread.sleep(target.window());
            measurement = window.close(latencies.getIntervalHistogram());
        } finally {
            stopped = true;
            join(threads);
            // The library is slow to close a client, so they close in parallel.
            join(clients.stream()
                    .map(client -> Thread.startVirtualThread(client::close))
                    .toList());
        }
        if (failure != null) {
            throw new IOException("A contender for the lock failed: " + failure, failure);
        }
        return measurement;
    }

    private static void connect(InetSocketAddress member, List<CuratorFramework> clients)
            throws IOException, InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(member.getAddress().getHostAddress() + ":" + member.getPort())
                .ensembleTracker(false) // stay on this member
                .retryPolicy(new RetryNTimes(0, 0))
                .build();
        clients.add(client);
        client.start();
        if (!client.blockUntilConnected(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("Curator could not connect to " + member + " in 30 s.");
        }
    }

    private void contend(InterProcessMutex lock) {
        try {
            while (!stopped) {
                if (!lock.acquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    throw new IOException("The lock was not acquired in 30 s.");
                }
                if (!held.compareAndSet(false, true)) {
                    throw new IOException("Two clients hold the lock.");
                }
                long nowNanos = System.nanoTime();
                latencies.recordValue(nowNanos - lastAcquiredNanos);
                lastAcquiredNanos = nowNanos;
                held.set(false);
                lock.release();
            }
        } catch (Exception e) { // Curator declares no narrower type
            failure = e;
            stopped = true;
        }
    }

    private static void join(List<Thread> threads) throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
