package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.zjsonpatch.JsonPatch;
import io.javaoperatorsdk.operator.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests start, shutdown and leader election. An operator that is closed or fails to start must leave no thread, so that
 * a program can start it repeatedly.
 */
@Tag("integration")
class OperatorStartTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration PROCESS_LIMIT = Duration.ofMinutes(2);
    private static final Settings SETTINGS = Settings.forNamespaces("default");
    private static final Settings WITH_LEASE = new Settings(
            SETTINGS.namespaces(),
            Optional.of(new Settings.Lease("default", "one-at-work", "me")),
            SETTINGS.http(),
            SETTINGS.busyPoll(),
            SETTINGS.settledPoll());
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String VERSION = "/metadata/resourceVersion";

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private HttpServer api;
    private KubernetesClient client;
    private String allowed = "";
    private volatile String forbidden = "nothing";
    private volatile boolean overloaded;
    private final AtomicInteger refusedCalls = new AtomicInteger();
    private final Set<String> watches = ConcurrentHashMap.newKeySet();
    private final ObjectNode lease = JSON.createObjectNode();

    /** Starts an API server that has no objects and denies access to some paths. */
    @BeforeEach
    void serve() throws IOException {
        api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.setExecutor(threads);
        api.createContext("/", this::respond);
        api.start();
        client = newClient();
    }

    /** The client runs on the test's threads, so they do not count as the operator's. */
    private KubernetesClient newClient() {
        return new KubernetesClientBuilder()
                .withTaskExecutor(threads)
                .withConfig(new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withMasterUrl("http://127.0.0.1:" + api.getAddress().getPort())
                        .withNamespace("default")
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build();
    }

    @AfterEach
    void close() {
        client.close();
        api.stop(0);
        threads.shutdownNow();
    }

    /** Kubernetes shows a Pod as failed if its container exits with another code. */
    @Test
    void processExitsWithZeroOnlyWhenItIsStopped() throws Exception {
        overloaded = true;
        Process stopped = startProcess();
        try {
            await().atMost(PROCESS_LIMIT).until(() -> refusedCalls.get() > 0);
            stopped.destroy();
            assertThat(stopped.onExit()).succeedsWithin(PROCESS_LIMIT);
            assertThat(stopped.exitValue()).isZero();
        } finally {
            stopped.destroyForcibly();
        }

        overloaded = false;
        forbidden = "/";
        Process refused = startProcess();
        try {
            assertThat(refused.onExit()).succeedsWithin(PROCESS_LIMIT);
            assertThat(refused.exitValue()).isEqualTo(12);
        } finally {
            refused.destroyForcibly();
        }
    }

    private Process startProcess() throws IOException {
        var command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dkubernetes.master=" + client.getMasterUrl(),
                        "-Dkubernetes.auth.tryKubeConfig=false",
                        "-Dkubernetes.auth.tryServiceAccount=false",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        command.environment().clear();
        command.environment().put("QUORATE_HTTP", "127.0.0.1:0");
        return command.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        if ("websocket".equalsIgnoreCase(exchange.getRequestHeaders().getFirst("Upgrade"))) {
            exchange.sendResponseHeaders(200, -1); // Makes the client fall back to a watch over plain HTTP.
            exchange.close();
            return;
        }
        if (overloaded) {
            refusedCalls.incrementAndGet();
            send(exchange, 503, "{\"kind\":\"Status\",\"status\":\"Failure\",\"code\":503}");
            return;
        }
        String path = exchange.getRequestURI().getPath();
        if (path.contains("/leases") || path.endsWith("/selfsubjectrulesreviews")) {
            respondToLeaseRequest(exchange);
            return;
        }
        boolean mayRead = path.endsWith(allowed) && !path.contains(forbidden);
        if (mayRead && String.valueOf(exchange.getRequestURI().getQuery()).contains("watch=true")) {
            watches.add(path);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush(); // The watch stays open and sends no event.
            return;
        }
        send(
                exchange,
                mayRead ? 200 : 403,
                mayRead
                        ? "{\"kind\":\"List\",\"metadata\":{\"resourceVersion\":\"1\"},\"items\":[]}"
                        : "{\"kind\":\"Status\",\"status\":\"Failure\",\"reason\":\"Forbidden\",\"code\":403}");
    }

    private static void send(HttpExchange exchange, int code, String json) throws IOException {
        try (exchange) {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private synchronized void respondToLeaseRequest(HttpExchange exchange) throws IOException {
        if (exchange.getRequestURI().getPath().endsWith("/selfsubjectrulesreviews")) {
            send(
                    exchange,
                    201,
                    "{\"status\":{\"resourceRules\":[{\"apiGroups\":[\"*\"],\"resources\":[\"*\"],"
                            + "\"verbs\":[\"*\"]}]}}");
            return;
        }
        if (!exchange.getRequestMethod().equals("GET")) {
            JsonNode change = JSON.readTree(exchange.getRequestBody());
            if (change.isArray()) {
                lease.setAll((ObjectNode) JsonPatch.apply(change, lease));
            } else if (change.at(VERSION).asText().equals(lease.at(VERSION).asText())) {
                JSON.readerForUpdating(lease).readValue(change);
            } else {
                send(exchange, 409, "{\"kind\":\"Status\",\"status\":\"Failure\",\"code\":409}");
                return;
            }
            incrementLeaseVersion();
        }
        send(exchange, lease.isEmpty() ? 404 : 200, lease.toString());
    }

    private synchronized String lease(String field) {
        return lease.path("spec").path(field).asText();
    }

    private synchronized void giveLeaseToAnotherOperator() {
        lease.withObjectProperty("spec").put("holderIdentity", "another");
        incrementLeaseVersion();
    }

    private void incrementLeaseVersion() {
        lease.withObjectProperty("metadata")
                .put("resourceVersion", Integer.toString(lease.at(VERSION).asInt() + 1));
    }

    @Test
    void closedOperatorLeavesNoThread() {
        assertNoThreadLeaks(() -> Operator.start(client, SETTINGS, lost -> {}).close());
    }

    @Test
    void startWithoutPermissionToReadPodsLeavesNoThread() {
        allowed = "/ensembles";
        assertNoThreadLeaks(() -> assertThatThrownBy(() -> Operator.start(client, SETTINGS, lost -> {}))
                .isInstanceOf(OperatorException.class));
    }

    @Test
    void forbiddenNamespaceDoesNotBlockTheOthers() {
        forbidden = "/namespaces/gone/";
        Operator.start(client, Settings.forNamespaces("default", "gone"), lost -> {})
                .close();
        assertThatThrownBy(() -> Operator.start(client, Settings.forNamespaces("gone"), lost -> {}))
                .isInstanceOf(OperatorException.class);
    }

    @Test
    void namespaceThatBecomesReadableIsWatchedWithoutARestart() {
        forbidden = "/namespaces/late/";
        var restart = new CompletableFuture<Throwable>();
        try (var operator = Operator.start(client, Settings.forNamespaces("default", "late"), restart::complete)) {
            List<String> expected = watches.stream()
                    .filter(path -> !path.endsWith("/ensemblerollouts"))
                    .map(path -> path.replace("/default/", "/late/"))
                    .toList();
            forbidden = "nothing";

            operator.namespaceAccess().check();

            await().atMost(LIMIT)
                    .untilAsserted(
                            () -> assertThat(watches).hasSizeGreaterThan(7).containsAll(expected));
            assertThat(restart).isNotDone();
        }
    }

    @Test
    void startOnAPortInUseLeavesNoThread() {
        var settings = new Settings(
                SETTINGS.namespaces(),
                SETTINGS.lease(),
                Optional.of(api.getAddress()),
                SETTINGS.busyPoll(),
                SETTINGS.settledPoll());
        assertNoThreadLeaks(() -> assertThatThrownBy(() -> Operator.start(client, settings, lost -> {}))
                .isInstanceOf(UncheckedIOException.class));
    }

    @Test
    void closedOperatorReleasesItsLease() {
        var lost = new CompletableFuture<Throwable>();
        var operator = Operator.start(client, WITH_LEASE, lost::complete);
        await().atMost(LIMIT).until(() -> lease("holderIdentity").equals("me"));
        operator.close();
        assertThat(lease("leaseDurationSeconds")).isEqualTo("1");
        assertThat(lost).as("a requested shutdown is not a loss").isNotDone();
    }

    @Test
    void replicaThatLosesItsLeaseStandsByAndTakesItAgain() {
        try (var supervisor = new Supervisor(this::newClient, WITH_LEASE)) {
            Future<?> running = run(supervisor);
            await().atMost(LIMIT).until(() -> lease("holderIdentity").equals("me"));

            giveLeaseToAnotherOperator();

            // The other operator never renews the Lease.
            await().atMost(LIMIT.multipliedBy(3))
                    .until(() -> lease("holderIdentity").equals("me"));
            assertThat(running).isNotDone();
        }
    }

    @Test
    void overloadedApiServerDelaysTheStartAndTheProcessStaysLive() throws IOException {
        overloaded = true;
        var settings = new Settings(
                SETTINGS.namespaces(),
                SETTINGS.lease(),
                Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                SETTINGS.busyPoll(),
                SETTINGS.settledPoll());
        try (var supervisor = new Supervisor(this::newClient, settings)) {
            Future<?> running = run(supervisor);
            await().atMost(LIMIT).until(() -> refusedCalls.get() >= 2);
            assertThat(probe(supervisor, "/livez")).isEqualTo(200);
            assertThat(probe(supervisor, "/readyz")).isEqualTo(503);

            overloaded = false;

            await().atMost(LIMIT.multipliedBy(3)).until(() -> probe(supervisor, "/readyz") == 200);
            assertThat(running).isNotDone();
        }
    }

    @Test
    void missingPermissionStillEndsTheFirstStart() {
        forbidden = "/pods";
        try (var supervisor = new Supervisor(this::newClient, SETTINGS)) {
            assertThat(run(supervisor))
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(OperatorException.class);
        }
    }

    private Future<?> run(Supervisor supervisor) {
        return threads.submit(() -> {
            supervisor.run();
            return supervisor;
        });
    }

    private static int probe(Supervisor supervisor, String path) throws IOException {
        var call = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + supervisor.httpPort().orElseThrow() + path)
                        .toURL()
                        .openConnection();
        try {
            return call.getResponseCode();
        } finally {
            call.disconnect();
        }
    }

    /** The supervisor closes the operator on another thread than the callback's. */
    @Test
    void operatorThatLosesItsLeaseShutsDown() {
        var running = new CompletableFuture<Operator>();
        var closed = new CompletableFuture<Throwable>();
        running.complete(Operator.start(
                client,
                WITH_LEASE,
                lost -> running.thenAcceptAsync(Operator::close, threads)
                        .thenRun(() -> closed.complete(lost))
                        .join()));
        await().atMost(LIMIT).until(() -> lease("holderIdentity").equals("me"));
        giveLeaseToAnotherOperator();
        assertThat(closed).succeedsWithin(LIMIT).asString().contains("one-at-work");
        assertThat(lease("leaseDurationSeconds"))
                .as("the new holder's Lease is unchanged")
                .isEqualTo("15");
    }

    /** Ignores threads that a JVM starts only once, such as carriers of virtual threads, and the client's threads. */
    private static void assertNoThreadLeaks(Runnable attempt) {
        attempt.run();
        await().until(() -> true);
        Set<Thread> before = new HashSet<>(Thread.getAllStackTraces().keySet());
        attempt.run();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .filteredOn(thread -> !before.contains(thread))
                        .extracting(Thread::getName)
                        .filteredOn(name -> !name.matches("awaitility-thread|JdkHttpClientFactory.*|ForkJoinPool.*"))
                        .isEmpty());
    }
}
