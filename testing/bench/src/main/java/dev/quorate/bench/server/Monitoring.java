package dev.quorate.bench.server;

import dev.quorate.admin.Routes;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * What Kubernetes, Prometheus and the operator ask of a member in a Pod, at their default rates. ZooKeeper gets the
 * probes and the scrapes of its common charts, and etcd those of Quorate. A call that fails is logged, because a Pod under load may miss a probe.
 */
final class Monitoring implements AutoCloseable {
    private static final int READINESS_SECONDS = 2;
    private static final int LIVENESS_SECONDS = 10;
    private static final int POLL_SECONDS = 5;
    private static final int SCRAPE_SECONDS = 30;
    private static final int RUOK_SECONDS = 5;
    private static final int TIMEOUT_MS = 10_000;

    private final ScheduledExecutorService timer =
            Executors.newScheduledThreadPool(4, Thread.ofPlatform().daemon().factory());
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(Pod.CERTIFICATE.context())
            .build();

    private interface Call {
        void run() throws IOException, InterruptedException;
    }

    /** @param https whether the admin port has the TLS of a Pod */
    void add(Product product, MemberProcess member, boolean https) {
        if (product == Product.ZOOKEEPER) {
            every(RUOK_SECONDS, () -> RawClient.ask(member.clientSocket(), "ruok", TIMEOUT_MS));
            every(SCRAPE_SECONDS, () -> RawClient.ask(member.clientSocket(), "mntr", TIMEOUT_MS));
            return;
        }
        InetSocketAddress port = product == Product.ETCD ? member.clientSocket() : member.adminSocket();
        every(READINESS_SECONDS, () -> probe(port, Routes.READINESS));
        every(LIVENESS_SECONDS, () -> probe(port, Routes.LIVENESS));
        if (product == Product.ETCD) {
            every(SCRAPE_SECONDS, () -> probe(port, Routes.METRICS));
            return;
        }
        every(POLL_SECONDS, () -> get((https ? "https://" : "http://") + member.adminAddress() + Routes.STATUS));
        every(SCRAPE_SECONDS, () -> get("http://" + member.adminAddress() + Routes.METRICS));
    }

    /** The kubelet opens a connection for each probe. */
    private static void probe(InetSocketAddress port, String route) throws IOException {
        RawClient.ask(port, "GET " + route + " HTTP/1.1\r\nHost: pod\r\nConnection: close\r\n\r\n", TIMEOUT_MS);
    }

    private void get(String url) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofMillis(TIMEOUT_MS));
        int status = http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
        if (status != HttpURLConnection.HTTP_OK) {
            throw new IOException(url + " has answered with status " + status);
        }
    }

    private void every(int seconds, Call call) {
        Runnable logged = () -> {
            try {
                call.run();
            } catch (IOException | InterruptedException e) {
                if (!timer.isShutdown()) {
                    System.err.println("  A probe, a poll or a scrape has failed: " + e);
                }
            }
        };
        long periodMs = TimeUnit.SECONDS.toMillis(seconds);
        // Calls that coincide would share a wake-up.
        long offsetMs = ThreadLocalRandom.current().nextLong(periodMs);
        var unused = timer.scheduleAtFixedRate(logged, offsetMs, periodMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        http.shutdownNow();
    }
}
