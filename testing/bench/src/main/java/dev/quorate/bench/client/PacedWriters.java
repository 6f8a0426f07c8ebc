package dev.quorate.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * A background load of writes from six clients. The rate is fixed, so that a faster product does
 * not get more load. The latencies are corrected for coordinated omission: a slow write also counts for the writes that
 * it has delayed.
 */
public final class PacedWriters implements AutoCloseable {
    private static final int CLIENTS = 6;
    private static final int DEFAULT_WRITES_PER_SECOND = 1_000;

    private final long intervalNanos;
    private final List<Thread> threads = new ArrayList<>();
    private final Recorder latencies = new Recorder(Measurement.LATENCY_DIGITS);
    private volatile @Nullable IOException failure;
    private volatile boolean stopped;

    private PacedWriters(int writesPerSecond) {
        intervalNanos = TimeUnit.SECONDS.toNanos(CLIENTS) / writesPerSecond;
    }

    /** Starts at most 1,000 writes a second. */
    public static PacedWriters start(List<InetSocketAddress> members, int dataBytes) throws IOException {
        return start(members, dataBytes, DEFAULT_WRITES_PER_SECOND);
    }

    /** Returns when all clients are connected. Each sends at least one write. */
    public static PacedWriters start(List<InetSocketAddress> members, int dataBytes, int writesPerSecond)
            throws IOException {
        return start(members, dataBytes, writesPerSecond, CLIENTS);
    }

    /** Starts clients that all write the znode of {@link Load.Mix#HOT_READS}. */
    static PacedWriters startOnHotZnode(List<InetSocketAddress> members, int dataBytes, int writesPerSecond)
            throws IOException {
        return start(members, dataBytes, writesPerSecond, 1);
    }

    private static PacedWriters start(List<InetSocketAddress> members, int dataBytes, int writesPerSecond, int znodes)
            throws IOException {
        var writers = new PacedWriters(writesPerSecond);
        try {
            for (int i = 0; i < CLIENTS; i++) {
                BlockingClient client = BlockingClient.open(members.get(i % members.size()));
                String path = Znodes.path(dataBytes, i % znodes);
                writers.threads.add(
                        Thread.ofPlatform().start(() -> writers.write(client, path, Znodes.data(dataBytes))));
            }
            return writers;
        } catch (IOException e) {
            writers.close();
            throw e;
        }
    }

    private void write(BlockingClient client, String path, byte[] data) {
        try (client) {
            do {
                long sentNanos = System.nanoTime();
                client.setData(path, data);
                long latencyNanos = System.nanoTime() - sentNanos;
                latencies.recordValueWithExpectedInterval(latencyNanos, intervalNanos);
                LockSupport.parkNanos(intervalNanos - latencyNanos);
            } while (!stopped);
        } catch (IOException e) {
            failure = e;
        }
    }

    /** Waits for the writes in flight, and returns all latencies in ns. */
    public Histogram finish() throws IOException, InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        if (failure != null) {
            throw new IOException("A background write failed: " + failure, failure);
        }
        return latencies.getIntervalHistogram();
    }

    @Override
    public void close() {
        stopped = true;
    }
}
