package dev.quorate.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import org.HdrHistogram.Histogram;

/**
 * Generates a workload from one thread. Each connection keeps a fixed number of requests in flight, and replaces the
 * answered ones in a single write. It must use much less CPU than the members, which share the machine with it.
 */
public final class Generator {
    static final long SILENCE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long LONGEST_LATENCY_NANOS = TimeUnit.SECONDS.toNanos(120);

    private final Load load;
    private final Target target;
    private final Selector selector;
    private final List<Connection> connections = new ArrayList<>();
    private Histogram latencies = newHistogram();
    private boolean draining;
    private long lastReplyNanos;
    private int turn;
    /** The clock is read once per selector round, so all replies of a round get the same timestamp. */
    private long roundNanos;

    private boolean roundHasTime;

    private Generator(Load load, Target target, Selector selector) {
        this.load = load;
        this.target = target;
        this.selector = selector;
    }

    static Histogram newHistogram() {
        return new Histogram(LONGEST_LATENCY_NANOS, Measurement.LATENCY_DIGITS);
    }

    /**
     * Runs the warm-up and the measurement window, and returns when every request is answered.
     *
     * @throws IOException if a connection breaks, a request fails, or no reply arrives for 20 s
     */
    public static Measurement run(Load load, Target target) throws IOException {
        try (Selector selector = Selector.open()) {
            var generator = new Generator(load, target, selector);
            try {
                return generator.measure();
            } finally {
                for (Connection connection : generator.connections) {
                    connection.close();
                }
            }
        }
    }

    private Measurement measure() throws IOException {
        for (int i = 0; i < load.connectionsPerMember() * target.members().size(); i++) {
            connections.add(connect(load, target, selector, i));
        }
        long startNanos = System.nanoTime();
        lastReplyNanos = startNanos;
        for (Connection connection : load.alternating() ? connections.subList(0, 1) : connections) {
            connection.send(load.inFlight(), startNanos);
            connection.flush();
        }
        serveUntil(() -> roundNanos - startNanos >= target.warmUp().toNanos());

        Histogram measured = newHistogram();
        latencies = measured;
        Window window = Window.open(target);
        serveUntil(() -> roundNanos - window.startNanos() >= target.window().toNanos()
                && measured.getTotalCount() >= load.minRequests());
        Measurement measurement = window.close(measured);

        latencies = newHistogram();
        draining = true;
        serveUntil(() -> connections.stream().allMatch(connection -> connection.inFlight() == 0));
        for (Connection connection : connections) {
            connection.cleanUp();
        }
        return measurement;
    }

    static Connection connect(Load load, Target target, Selector selector, int number) throws IOException {
        InetSocketAddress member = target.member(number);
        if (target.protocol() == Target.Protocol.ETCD) {
            return new EtcdConnection(member, selector, load, number);
        }
        var source = new RequestSource(load, number, member);
        SSLContext tls = target.tls();
        return tls == null
                ? ZooKeeperConnection.open(member, selector, source)
                : ZooKeeperConnection.openTls(member, tls, selector, source);
    }

    private void serveUntil(BooleanSupplier done) throws IOException {
        do {
            roundHasTime = false;
            Polling.once(selector, this::serve);
            readClockOnce();
            if (roundNanos - lastReplyNanos > SILENCE_LIMIT_NANOS) {
                throw new IOException("The members have not answered for 20 s.");
            }
        } while (!done.getAsBoolean());
    }

    private void readClockOnce() {
        if (!roundHasTime) {
            roundHasTime = true;
            roundNanos = System.nanoTime();
        }
    }

    private void serve(SelectionKey key) throws IOException {
        readClockOnce();
        var connection = (Connection) key.attachment();
        int received = connection.receive(latencies, roundNanos);
        if (received > 0) {
            lastReplyNanos = roundNanos;
        }
        if (!draining) {
            Connection next = load.alternating() ? following(received) : connection;
            next.send(received, roundNanos);
            next.flush();
        }
        connection.flush();
    }

    private Connection following(int received) {
        turn += received;
        return connections.get(turn % connections.size());
    }
}
