package dev.quorate.operator;

import dev.quorate.operator.client.ConnectionProbe;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.prometheus.client.CollectorRegistry;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an {@link Operator} running in this process. One that loses its Lease, a watch or its connection, or has a stale
 * cache, is replaced by a new one, which stands by. A new JVM would add load to a cluster that is already slow, and
 * the kubelet would delay it for minutes. The health checks answer throughout.
 */
final class Supervisor implements AutoCloseable {
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_DELAY = Duration.ofSeconds(16);

    /** Together they replace a dead connection within 35 seconds. */
    private static final Duration PROBE_PERIOD = Duration.ofSeconds(10);

    private static final Duration PROBE_WAIT = Duration.ofSeconds(15);

    /** The answers of an API server to an operator that is installed wrongly. */
    private static final Set<Integer> REFUSALS = Set.of(
            HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN, HttpURLConnection.HTTP_NOT_FOUND);

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

    private final Supplier<KubernetesClient> clients;
    private final Settings settings;
    private final Optional<OperatorHttp> http;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Term term;

    /** One operator, with its own client so that none of its calls outlives it, and the first cause to replace it. */
    private record Term(Operator operator, KubernetesClient client, ArrayBlockingQueue<Throwable> failure) {}

    Supervisor(Supplier<KubernetesClient> clients, Settings settings) {
        this.clients = clients;
        this.settings = settings.withoutHttp();
        this.http = settings.http().map(address -> OperatorHttp.start(address, this::registry, this::isWatching));
    }

    private CollectorRegistry registry() {
        Term current = term;
        return current == null ? new CollectorRegistry() : current.operator().registry();
    }

    private boolean isWatching() {
        Term current = term;
        return current != null && current.operator().isWatching();
    }

    Optional<Integer> httpPort() {
        return http.map(OperatorHttp::port);
    }

    /**
     * Runs operators until {@link #close}.
     *
     * @throws RuntimeException if the first operator cannot start, unless the API server is only slow or unreachable
     */
    void run() throws InterruptedException {
        boolean hasStarted = false;
        Duration delay = Duration.ZERO;
        while (!closed.await(delay.toMillis(), TimeUnit.MILLISECONDS)) {
            Term started;
            try {
                started = start();
            } catch (RuntimeException e) {
                if (!hasStarted && !isOutage(e)) {
                    throw e;
                }
                delay = Duration.ofSeconds(
                        Math.clamp(2 * delay.toSeconds(), FIRST_DELAY.toSeconds(), MAX_DELAY.toSeconds()));
                LOG.warn("Failed to start watching, trying again in {} s: {}", delay.toSeconds(), e.getMessage(), e);
                continue;
            }
            hasStarted = true;
            term = started;
            if (closed.getCount() > 0) {
                LOG.info(
                        "Watching Ensembles in {}",
                        settings.namespaces().isEmpty() ? "all namespaces" : settings.namespaces());
                Thread probe = Thread.ofVirtual().name("connection-probe").start(() -> probeConnection(started));
                Throwable cause;
                try {
                    cause = started.failure().take();
                } finally {
                    probe.interrupt();
                }
                if (closed.getCount() > 0) {
                    LOG.warn("Standing by again: {}", cause.getMessage());
                }
            }
            stop();
            delay = FIRST_DELAY;
        }
    }

    /** A holder would lose its Lease on a dead connection, but nothing else would tell a standby. */
    private void probeConnection(Term probed) {
        var probe = new ConnectionProbe(clients, PROBE_WAIT);
        try {
            do {
                Thread.sleep(PROBE_PERIOD);
            } while (!probe.isDead(probed.client()));
            probed.failure()
                    .offer(new IllegalStateException(
                            "The API server responds on a new connection, but not on the old one"));
        } catch (InterruptedException termEnded) {
            Thread.currentThread().interrupt();
        }
    }

    private Term start() {
        KubernetesClient client = clients.get();
        var failure = new ArrayBlockingQueue<Throwable>(1);
        try {
            return new Term(Operator.start(client, settings, failure::offer), client, failure);
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    private static boolean isOutage(Throwable failure) {
        boolean outage = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof KubernetesClientException call && REFUSALS.contains(call.getCode())) {
                return false;
            }
            outage |= cause instanceof KubernetesClientException || cause instanceof TimeoutException;
        }
        return outage;
    }

    private synchronized void stop() {
        Term current = term;
        term = null;
        if (current != null) {
            try {
                current.operator().close();
            } finally {
                current.client().close();
                current.failure().offer(new IllegalStateException("The operator was stopped"));
            }
        }
    }

    @Override
    public void close() {
        closed.countDown();
        http.ifPresent(OperatorHttp::close);
        stop();
    }
}
