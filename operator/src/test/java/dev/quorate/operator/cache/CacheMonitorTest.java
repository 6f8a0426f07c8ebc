package dev.quorate.operator.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.operator.client.ApiGuard;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs real informers for the namespaces "a" and "b" in virtual time. The API server has one ConfigMap, in "a", which the label selector selects. Its
 * watches stay open, and send only what a test sends.
 */
@Tag("integration")
class CacheMonitorTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @ControllerConfiguration(informer = @Informer(labelSelector = "app=zk"))
    static final class Idle implements Reconciler<ConfigMap> {
        @Override
        public UpdateControl<ConfigMap> reconcile(ConfigMap resource, Context<ConfigMap> context) {
            return UpdateControl.noUpdate();
        }
    }

    private final AtomicLong nowMs = new AtomicLong();
    private final AtomicLong throttled = new AtomicLong();
    private final List<String> lists = new CopyOnWriteArrayList<>();
    private final List<String> stale = new CopyOnWriteArrayList<>();
    private final List<Throwable> restarts = new CopyOnWriteArrayList<>();
    private final Map<String, OutputStream> watches = new ConcurrentHashMap<>();
    private final Set<SharedIndexInformer<?>> informers = ConcurrentHashMap.newKeySet();
    private volatile long revision = 100;

    /** The ConfigMap's resource version, or 0 once it is deleted. */
    private volatile long stored = 100;

    private volatile boolean overloaded;
    private HttpServer server;
    private KubernetesClient connection;
    private KubernetesClient client;
    private Operator framework;
    private RegisteredController<ConfigMap> controller;
    private CacheMonitor monitor;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        connection = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
                        .withOnlyHttpWatches(true)
                        .build())
                .build();
        var discrepancies = new Discrepancies(nowMs::get);
        client = ApiGuard.guard(connection, Optional.empty(), discrepancies::onResponse, informers);
        framework = new Operator(overrider -> overrider.withKubernetesClient(client));
        controller = framework.register(new Idle(), overrider -> overrider.settingNamespaces(Set.of("a", "b")));
        framework.start();
        monitor = new CacheMonitor(framework, informers, client, discrepancies, stale::add, restarts::add);
        await().atMost(LIMIT).until(() -> watches.size() == 2 && informers.size() == 2);
        monitor.confirmDiscrepancies();
        monitor.checkRevisions();
        lists.clear();
    }

    @AfterEach
    void close() {
        monitor.close();
        framework.stop();
        connection.close();
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        String namespace = path.contains("/namespaces/a/") ? "a" : "b";
        if (query.contains("watch=true")) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            watches.put(namespace, exchange.getResponseBody());
        } else if (overloaded) {
            throttled.incrementAndGet();
            send(exchange, 429, "{}");
        } else if (path.endsWith("/one")) {
            send(exchange, stored == 0 ? 404 : 200, stored == 0 ? "{}" : configMap(stored));
        } else {
            boolean all = !query.contains("fieldSelector");
            if (all) {
                lists.add(namespace);
            }
            boolean found = (all || query.contains("metadata.name=one")) && namespace.equals("a") && stored != 0;
            send(exchange, 200, """
                    {"apiVersion": "v1", "kind": "ConfigMapList", "metadata": {"resourceVersion": "%d"}, "items": [%s]}\
                    """.formatted(revision, found ? configMap(stored) : ""));
        }
    }

    private static String configMap(long version) {
        return """
                {"apiVersion": "v1", "kind": "ConfigMap", \
                "metadata": {"namespace": "a", "name": "one", "uid": "u", "labels": {"app": "zk"}, \
                "resourceVersion": "%d"}}""".formatted(version);
    }

    private static void send(HttpExchange exchange, int code, String json) throws IOException {
        try (exchange) {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private void sendEvent(String namespace, String type) throws IOException {
        OutputStream watch = Objects.requireNonNull(watches.get(namespace));
        watch.write("{\"type\": \"%s\", \"object\": %s}\n"
                .formatted(type, configMap(revision))
                .getBytes(StandardCharsets.UTF_8));
        watch.flush();
        await().atMost(LIMIT).until(() -> cache(namespace).revision() == revision);
    }

    private WatchedCache cache(String namespace) {
        return WatchedCache.of(framework, informers).stream()
                .filter(cache -> cache.covers(namespace))
                .findFirst()
                .orElseThrow();
    }

    private void readLive() {
        client.configMaps().inNamespace("a").withName("one").get();
    }

    /** Runs both checks at their periods, until one asks for a restart. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds && restarts.isEmpty(); i += 5) {
            if (nowMs.addAndGet(5_000) % CacheMonitor.REVISION_PERIOD_MS == 0) {
                monitor.checkRevisions();
            }
            monitor.confirmDiscrepancies();
        }
    }

    @Test
    void cacheThatALiveReadContradictsRestartsTheOperator() {
        stored = 0;
        readLive();
        pass(20);
        assertThat(stale).isEmpty();
        pass(5);
        assertThat(stale).containsExactly("ConfigMap");
        assertThat(restarts).singleElement().asString().contains("ConfigMaps in a", "a/one");
    }

    @Test
    void readOfAnObjectThatASelectorWithAValueSelectsCausesNoRestart() {
        readLive();
        pass(600);
        assertThat(restarts).isEmpty();
        assertThat(lists).isEmpty();
    }

    @Test
    void cachesFollowTheWatchedNamespaces() {
        controller.changeNamespaces(Set.of("b"));
        assertThat(WatchedCache.of(framework, informers))
                .extracting(WatchedCache::namespace)
                .containsExactly("b");
        controller.changeNamespaces(Set.of(Constants.WATCH_ALL_NAMESPACES));
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(WatchedCache.of(framework, informers))
                        .extracting(WatchedCache::namespace)
                        .containsExactly(""));
    }

    @Test
    void lateEventCausesNoList() throws IOException {
        revision = 101;
        stored = 101;
        readLive();
        pass(20);
        sendEvent("a", "MODIFIED");
        sendEvent("b", "BOOKMARK");
        pass(600);
        assertThat(stale).isEmpty();
        assertThat(lists).isEmpty();
    }

    /** fabric8 reopens a watch every few minutes, and the API server's minute until the next bookmark then starts again. */
    @Test
    void bookmarkThatAReopenedWatchDelaysCausesNoList() throws IOException {
        revision = 101;
        pass((int) (CacheMonitor.REVISION_PERIOD_MS / 1000) + 115);
        sendEvent("a", "BOOKMARK");
        sendEvent("b", "BOOKMARK");
        pass(600);
        assertThat(lists).isEmpty();
    }

    @Test
    void missedChangeThatNoReadShowsIsFoundWithinThreeMinutes() {
        revision = 101;
        stored = 101;
        pass(170);
        assertThat(stale).containsExactly("ConfigMap");
        assertThat(restarts).hasSize(1);
    }

    @Test
    void correctCacheIsKeptAlthoughItsWatchHasNoBookmarks() {
        revision = 200;
        pass(600);
        assertThat(stale).isEmpty();
        assertThat(lists).as("comparisons of two caches").hasSizeBetween(2, 12);
    }

    @Test
    void overloadedApiServerCausesNoListAndNoRestart() {
        stored = 0;
        readLive();
        overloaded = true;
        pass(600);
        assertThat(stale).isEmpty();
        assertThat(restarts).isEmpty();
    }

    @Test
    void throttledCheckWaitsForTheNextRound() {
        overloaded = true;
        monitor.checkRevisions();
        assertThat(throttled).hasValue(1);
    }

    @Test
    void restoredEtcdRestartsTheOperator() {
        revision = 50;
        pass(30);
        assertThat(restarts).singleElement().asString().contains("restored", "revision 50");
    }

    @Test
    void changeJustAfterTheReadOfTheRevisionIsNoRestore() throws IOException {
        revision = 101;
        sendEvent("a", "BOOKMARK");
        revision = 100;
        pass(30);
        assertThat(restarts).isEmpty();
    }
}
