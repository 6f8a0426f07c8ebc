package dev.quorate.operator.client;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the watches that stream over plain HTTP, as they do behind a proxy without WebSockets. They have no pings, so a
 * silent one is cancelled. It then resumes at its last resource version, and misses no event.
 */
record WatchStreams(Duration maxSilence) {
    static final WatchStreams DEFAULT = new WatchStreams(Duration.ofSeconds(35));

    /** A quiet watch gets a bookmark only every minute, but also just before it times out. */
    private static final String SHORT_TIMEOUT = "timeoutSeconds=25";

    private static final Logger LOG = LoggerFactory.getLogger(WatchStreams.class);

    CompletableFuture<HttpResponse<AsyncBody>> open(
            HttpClient http, HttpRequest request, AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        var heardNs = new AtomicLong(System.nanoTime());
        var response = http.consumeBytes(withShortTimeout(request), (bytes, body) -> {
            heardNs.set(System.nanoTime());
            consumer.consume(bytes, body);
        });
        var ended = new CountDownLatch(1);
        var unused = response.thenCompose(opened ->
                        opened.isSuccessful() ? opened.body().done() : CompletableFuture.<Void>completedFuture(null))
                .whenComplete((nothing, failure) -> ended.countDown());
        Thread.ofVirtual().name("watch-silence").start(() -> {
            if (awaitSilence(ended, heardNs) && !http.isClosed()) {
                LOG.info("Reconnecting the silent watch of {}", request.uri().getPath());
                response.cancel(true);
                var unusedCancel = response.thenAccept(opened -> opened.body().cancel());
            }
        });
        return response;
    }

    /** Returns false if the watch ends first. */
    private boolean awaitSilence(CountDownLatch ended, AtomicLong heardNs) {
        try {
            long leftNs = maxSilence.toNanos();
            while (leftNs > 0) {
                if (ended.await(leftNs, TimeUnit.NANOSECONDS)) {
                    return false;
                }
                leftNs = heardNs.get() + maxSilence.toNanos() - System.nanoTime();
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static HttpRequest withShortTimeout(HttpRequest request) {
        return ((StandardHttpRequest) request)
                .newBuilder()
                .uri(request.uri().toString().replaceFirst("timeoutSeconds=\\d+", SHORT_TIMEOUT))
                .build();
    }
}
