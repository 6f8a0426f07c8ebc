package dev.quorate.bench.client;

import java.io.IOException;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/** Measures the time from sending a write until the last of many watchers has received its notification. */
public final class WatchFanOut {
    /** The writer's member changes with each round, so this gives each of three members two rounds. */
    private static final int MIN_ROUNDS = 6;

    private WatchFanOut() {}

    /** Returns a measurement whose operations are writes. */
    public static Measurement run(int count, int dataBytes, Target target) throws IOException {
        String path = Znodes.path(dataBytes, 0);
        byte[] data = Znodes.data(dataBytes);
        try (Watchers watchers = target.protocol() == Target.Protocol.ETCD
                ? new EtcdWatchers(count, path, data)
                : new ZooKeeperWatchers(count, path, data)) {
            watchers.connect(target);
            rounds(watchers, count, target.warmUp(), 1);
            Window window = Window.open(target);
            Measurement measurement = window.close(rounds(watchers, count, target.window(), MIN_ROUNDS));
            watchers.cleanUp();
            return measurement;
        }
    }

    private static Histogram rounds(Watchers watchers, int count, Duration duration, int minRounds) throws IOException {
        var latencies = new Histogram(Measurement.LATENCY_DIGITS);
        long startNanos = System.nanoTime();
        for (int round = 0; round < minRounds || System.nanoTime() - startNanos < duration.toNanos(); round++) {
            watchers.arm();
            long sentNanos = System.nanoTime();
            watchers.writeAndAwaitNotifications(round % count);
            latencies.recordValue(System.nanoTime() - sentNanos);
        }
        return latencies;
    }
}
