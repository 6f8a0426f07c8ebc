package dev.quorate.operator.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Detects that the HTTP/2 connection which all calls of a client share has died silently. The JDK neither pings it nor
 * closes it after a timeout. It counts as dead only while a new connection works, so a slow or absent API server does
 * not make it so.
 */
public final class ConnectionProbe {
    /** The API server's flow control never queues or rejects this path. */
    private static final String PATH = "livez?exclude=etcd";

    private final Supplier<KubernetesClient> newClients;
    private final Duration wait;

    /** @param wait how long the old connection gets to respond. The comparison with a new one takes less time again */
    public ConnectionProbe(Supplier<KubernetesClient> newClients, Duration wait) {
        this.newClients = newClients;
        this.wait = wait;
    }

    public boolean isDead(KubernetesClient client) throws InterruptedException {
        var oldResponded = new CountDownLatch(1);
        send(client, oldResponded);
        if (oldResponded.await(wait.toMillis(), TimeUnit.MILLISECONDS)
                || client.getHttpClient().isClosed()) {
            return false;
        }
        long shortWaitMs = wait.toMillis() / 3;
        try (KubernetesClient fresh = newClients.get()) {
            var newResponded = new CountDownLatch(1);
            send(fresh, newResponded);
            if (!newResponded.await(shortWaitMs, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        send(client, oldResponded); // The API server may have returned only just now.
        return !oldResponded.await(shortWaitMs, TimeUnit.MILLISECONDS);
    }

    /** Any status counts as a response. */
    private void send(KubernetesClient client, CountDownLatch responded) {
        HttpClient noRetries = client.getHttpClient()
                .newBuilder()
                .tag(new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build();
        var request = noRetries
                .newHttpRequestBuilder()
                .uri(URLUtils.pathJoin(client.getMasterUrl().toString(), PATH))
                .timeout(2 * wait.toMillis(), TimeUnit.MILLISECONDS)
                .build();
        var unused = noRetries.sendAsync(request, byte[].class).thenRun(responded::countDown);
    }
}
