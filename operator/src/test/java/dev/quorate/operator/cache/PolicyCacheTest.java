package dev.quorate.operator.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which copies of policies a list shows to be outdated, and how many lists that takes. */
class PolicyCacheTest {
    private static final byte[] LIST = """
            {"items": [{"metadata": {"namespace": "a", "name": "zk", "resourceVersion": "7"}},
                       {"metadata": {"namespace": "b", "name": "zk", "resourceVersion": "8"}}]}
            """.getBytes(UTF_8);

    private final StubHttpServer server = new StubHttpServer();
    private final KubernetesClient client = new KubernetesClientBuilder()
            .withConfig(new ConfigBuilder(Config.empty())
                    .withMasterUrl(server.url())
                    .build())
            .build();
    private final List<String> paths = new CopyOnWriteArrayList<>();
    private volatile int code = 200;
    private long nowMs;

    PolicyCacheTest() throws IOException {
        server.on("/", exchange -> {
            paths.add(exchange.getRequestURI().getPath());
            StubHttpServer.respond(exchange, code, LIST);
        });
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    @Test
    void oneListShowsTheChangedAndDeletedPoliciesOfAllNamespaces() {
        var versions = new PolicyCache(client, true, () -> nowMs);
        assertThat(versions.isOutdated(policy("c", "9"), 0)).isFalse();

        nowMs = 30_000;
        assertThat(versions.isOutdated(policy("a", "7"), 0)).isFalse();
        assertThat(versions.isOutdated(policy("b", "7"), 0)).as("changed").isTrue();
        assertThat(versions.isOutdated(policy("c", "9"), 0)).as("deleted").isTrue();
        assertThat(versions.isOutdated(policy("c", "10"), nowMs))
                .as("read after the list")
                .isFalse();
        assertThat(paths).containsExactly("/apis/networking.k8s.io/v1/networkpolicies");
    }

    @Test
    void policyOfAUserIsReadOnlyWhenItHasChanged() {
        String list = """
        {"items": [{"metadata": {"namespace": "a", "name": "deny", "resourceVersion": "VERSION"}},
                   {"metadata": {"namespace": "a-2", "name": "deny", "resourceVersion": "3"}},
                   {"metadata": {"namespace": "a", "name": "zk", "resourceVersion": "4", "labels":
                     {"quorate.dev/ensemble": "zk", "app.kubernetes.io/managed-by": "quorate-operator"}}}]}
        """;
        var version = new AtomicInteger(1);
        server.on(
                "/apis/networking.k8s.io/v1/networkpolicies",
                exchange -> StubHttpServer.respond(
                        exchange,
                        200,
                        list.replace("VERSION", version.toString()).getBytes(UTF_8)));
        server.on("/apis/networking.k8s.io/v1/namespaces", exchange -> {
            paths.add(exchange.getRequestURI().getPath());
            StubHttpServer.respond(exchange, 200, "{\"metadata\": {\"name\": \"deny\"}}".getBytes(UTF_8));
        });
        var cache = new PolicyCache(client, true, () -> nowMs);
        assertThat(cache.ofUsers("a")).isEmpty();

        for (int period = 1; period <= 4; period++) {
            nowMs += 30_000;
            version.set(period < 3 ? 1 : 2);
            assertThat(cache.ofUsers("a")).hasSize(1);
        }

        assertThat(paths).hasSize(2).containsOnly("/apis/networking.k8s.io/v1/namespaces/a/networkpolicies/deny");
    }

    @Test
    void refusedListConfirmsNoPolicy() {
        code = 403;
        var versions = new PolicyCache(client, false, () -> nowMs);
        assertThat(versions.isOutdated(policy("a", "7"), 0)).isFalse();

        nowMs = 30_000;
        assertThat(versions.isOutdated(policy("a", "7"), 0)).isTrue();
        assertThat(versions.isOutdated(policy("a", "7"), nowMs)).isFalse();
        assertThat(paths).containsExactly("/apis/networking.k8s.io/v1/namespaces/a/networkpolicies");
    }

    private static ObjectMeta policy(String namespace, String version) {
        return new ObjectMetaBuilder()
                .withNamespace(namespace)
                .withName("zk")
                .withResourceVersion(version)
                .build();
    }
}
