package dev.quorate.bench.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Generates a workload from one thread. Each connection keeps a fixed number of requests in flight, and replaces the
 * answered ones in a single write. It must use much less CPU than the members, which share the machine with it.
 */
public final class Generator {
    private static final long SILENCE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long LONGEST_LATENCY_NANOS = TimeUnit.SECONDS.toNanos(120);
    /** The number of significant digits of recorded latencies. */
    static final int LATENCY_DIGITS = 3;

    /** The phases of a run, in their order. */
    private enum Phase {
        WARM_UP,
        WINDOW,
        DRAIN
    }

    private final Load load;
    private final Target target;
    private final Selector selector;
    private final List<Connection> connections = new ArrayList<>();
    private final long warmUpEndNanos;
    /** The latencies of the current phase. {@link #measured} keeps those of the window. */
    private Histogram latencies = newHistogram();

    private Histogram measured = latencies;
    private Phase phase = Phase.WARM_UP;
    private CpuTimes cpuAtStart;
    private CpuTimes cpuUsed = new CpuTimes(0, 0);
    private long startNanos;
    private long endNanos;
    private long lastReplyNanos;
    private int turn;
    /** The start time of the current selector round; valid if {@link #begun} is set. */
    private long now;

    private boolean begun;

    private Generator(Load load, Target target, @Nullable SSLContext tls, Selector selector) throws IOException {
        this.load = load;
        this.target = target;
        this.selector = selector;
        for (int i = 0; i < load.connectionsPerMember(); i++) {
            for (InetSocketAddress member : target.members()) {
                RequestSource source = RequestSource.of(load, connections.size(), member);
                connections.add(
                        tls == null
                                ? Connection.open(member, selector, source)
                                : Connection.openTls(member, tls, selector, source));
            }
        }
        this.cpuAtStart = CpuTimes.read(target.cpuNanos());
        this.startNanos = System.nanoTime();
        this.lastReplyNanos = startNanos;
        this.warmUpEndNanos = startNanos + target.warmUp().toNanos();
    }

    private static Histogram newHistogram() {
        return new Histogram(LONGEST_LATENCY_NANOS, LATENCY_DIGITS);
    }

    /**
     * Runs the warm-up and the measurement window, and returns when every request is answered.
     *
     * @throws IOException if a connection breaks, a request fails, or no reply arrives for 20 s
     */
    public static Measurement run(Load load, Target target) throws IOException {
        return run(load, target, null);
    }

    /** Like {@link #run(Load, Target)}, over TLS unless {@code tls} is null. */
    public static Measurement run(Load load, Target target, @Nullable SSLContext tls) throws IOException {
        try (Selector selector = Selector.open()) {
            var generator = new Generator(load, target, tls, selector);
            generator.begin();
            while (generator.turn()) {}
            return generator.finish();
        }
    }

    private void begin() throws IOException {
        for (Connection connection : load.alternating() ? connections.subList(0, 1) : connections) {
            connection.send(load.inFlight(), startNanos);
            connection.flush();
        }
    }

    /** Serves the ready connections once. Returns false when the run is over. */
    private boolean turn() throws IOException {
        begun = false;
        try {
            selector.select(this::serve, 100); // the callback form avoids the cost of the selected-key set
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
        beginTurn();
        if (now - lastReplyNanos > SILENCE_LIMIT_NANOS) {
            throw new IOException("The members have not answered for 20 s.");
        }
        return phase != Phase.DRAIN || connections.stream().anyMatch(connection -> connection.inFlight() > 0);
    }

    private void serve(SelectionKey key) {
        beginTurn();
        try {
            serve((Connection) key.attachment());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Reads the clock once per round, so all replies of a round get the same timestamp. */
    private void beginTurn() {
        if (!begun) {
            begun = true;
            now = System.nanoTime();
            advance();
        }
    }

    private void advance() {
        if (phase == Phase.WARM_UP && now >= warmUpEndNanos) {
            phase = Phase.WINDOW;
            latencies = newHistogram();
            cpuAtStart = CpuTimes.read(target.cpuNanos());
            startNanos = now;
        } else if (phase == Phase.WINDOW && now - startNanos >= target.window().toNanos()) {
            phase = Phase.DRAIN;
            measured = latencies;
            latencies = newHistogram();
            endNanos = now;
            cpuUsed = CpuTimes.read(target.cpuNanos()).minus(cpuAtStart);
        }
    }

    private void serve(Connection connection) throws IOException {
        int received = connection.receive(latencies, now);
        if (received > 0) {
            lastReplyNanos = now;
        }
        if (phase != Phase.DRAIN) {
            Connection next = load.alternating() ? following(received) : connection;
            next.send(received, now);
            next.flush();
        }
        connection.flush();
    }

    private Connection following(int received) {
        turn += received;
        return connections.get(turn % connections.size());
    }

    private Measurement finish() throws IOException {
        for (Connection connection : connections) {
            connection.close();
        }
        return new Measurement(
                measured.getTotalCount(),
                endNanos - startNanos,
                measured,
                cpuUsed.generatorNanos(),
                cpuUsed.membersNanos());
    }
}
