package dev.quorate.operator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.operator.act.ApiFailures;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the Kubernetes client that {@link ApiGuard} wraps: calls time out, retries are limited, and writes are sent
 * only while the operator holds its leader election Lease.
 */
@Timeout(60)
class ApiGuardTest {
    private final LeaseFence fence = new LeaseFence(LeaseTimes.DEFAULT, InstantSource.fixed(Instant.EPOCH), () -> 0);
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<Long> timeoutsSeconds = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private KubernetesClient connection;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        connection = new KubernetesClientBuilder()
                .withHttpClientBuilderConsumer(http -> http.addOrReplaceInterceptor("timeouts", new Interceptor() {
                    @Override
                    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
                        timeoutsSeconds.add(
                                ((StandardHttpRequest) request).getTimeout().toSeconds());
                    }
                }))
                .withConfig(new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
                        .withNamespace("default")
                        .build())
                .build();
    }

    @AfterEach
    void close() {
        connection.close();
        server.stop(0);
    }

    /** The name of the Pod selects the behavior. */
    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        received.add(exchange.getRequestMethod());
        if (path.endsWith("/losing")) {
            fence.close();
        }
        exchange.sendResponseHeaders(path.endsWith("/losing") || path.endsWith("/failing") ? 503 : 200, 0);
        exchange.getResponseBody().write("{\"apiVersion\": \"v1\", \"kind\": \"Pod\"".getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
        if (!path.endsWith("/stalling")) {
            exchange.getResponseBody().write('}');
            exchange.close();
        }
    }

    @Test
    void callWhoseResponseStopsHalfwayEnds() {
        var client = ApiGuard.guard(
                connection, Optional.empty(), (request, response) -> {}, new HashSet<>(), Duration.ofMillis(200));
        assertThatThrownBy(() -> client.pods().withName("stalling").get())
                .isInstanceOf(KubernetesClientException.class)
                .hasStackTraceContaining("pods/stalling within 200 ms");
    }

    @Test
    void timeoutIsReportedAsOne() {
        var client = ApiGuard.guard(
                connection, Optional.empty(), (request, response) -> {}, new HashSet<>(), Duration.ofMillis(200));
        assertThatThrownBy(() -> client.pods().withName("stalling").get())
                .isInstanceOfSatisfying(
                        KubernetesClientException.class,
                        e -> assertThat(ApiFailures.describe(e, "a step")).contains("timed out", "within 200 ms"));
    }

    @Test
    void onlyCreationsWaitAsLongAsAdmissionMayTake() {
        var client = ApiGuard.guard(connection, Optional.empty());
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("zk-1")
                .endMetadata()
                .build();
        client.resource(pod).create();
        client.resource(pod).dryRun().create();
        client.resource(pod).serverSideApply();
        assertThat(timeoutsSeconds).containsExactly(35L, 35L, 35L);
        timeoutsSeconds.clear();
        client.resource(pod).delete();
        client.raw("/api/v1/namespaces/default/pods/zk-1/eviction", "POST", "{}");
        client.raw("/apis/coordination.k8s.io/v1/namespaces/default/leases", "POST", "{}");
        assertThat(timeoutsSeconds).containsExactly(10L, 10L, 10L);
    }

    @Test
    void failingCallIsRetriedTwice() {
        var client = ApiGuard.guard(connection, Optional.empty());
        assertThatThrownBy(() -> client.pods().withName("failing").get()).isInstanceOf(KubernetesClientException.class);
        assertThat(received).hasSize(3);
    }

    @Test
    void callCanHaveItsOwnRequestConfig() {
        var once = ApiGuard.guard(connection, Optional.empty())
                .adapt(NamespacedKubernetesClient.class)
                .withRequestConfig(new RequestConfigBuilder()
                        .withRequestRetryBackoffLimit(0)
                        .build());
        assertThatThrownBy(() ->
                        once.call(client -> client.pods().withName("failing").get()))
                .isInstanceOf(KubernetesClientException.class);
        assertThat(received).hasSize(1);
    }

    @Test
    void onlyTheHolderOfTheLeaseChangesAnything() {
        var client = ApiGuard.guard(connection, Optional.of(fence));
        assertOnlyReads(client);
        fence.onRenewed(Instant.EPOCH);
        client.pods().withName("zk-1").delete();
        ApiGuard.requireLease(client, "a command");
        assertThat(received).containsExactly("GET", "DELETE");
        fence.close();
        assertOnlyReads(client);
        assertOnlyReads(client.newClient(new RequestConfigBuilder().build()).adapt(KubernetesClient.class));
        assertThatThrownBy(() -> client.leases().withName("lease").delete()).isInstanceOf(LeaseNotHeldException.class);
    }

    private void assertOnlyReads(KubernetesClient client) {
        received.clear();
        client.pods().withName("zk-1").get();
        assertThatThrownBy(() -> client.pods().withName("zk-1").delete()).isInstanceOf(LeaseNotHeldException.class);
        assertThatThrownBy(() -> ApiGuard.requireLease(client, "a command")).isInstanceOf(LeaseNotHeldException.class);
        assertThat(received).containsExactly("GET");
    }

    @Test
    void changeIsNotRetriedAfterTheLeaseIsLost() {
        fence.onRenewed(Instant.EPOCH);
        var client = ApiGuard.guard(
                connection, Optional.of(fence), (request, response) -> {}, new HashSet<>(), Duration.ofSeconds(1));
        assertThatThrownBy(() -> client.pods().withName("losing").delete())
                .isInstanceOf(KubernetesClientException.class);
        assertThat(received).hasSizeLessThan(2);
    }
}
