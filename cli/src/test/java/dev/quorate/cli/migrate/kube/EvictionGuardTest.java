package dev.quorate.cli.migrate.kube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which of ZooKeeper's Pods get Karpenter's annotation, and lose it after an abort. */
class EvictionGuardTest {
    private static final String KARPENTER = "karpenter.sh/do-not-disrupt";

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Map<String, String> patches = new ConcurrentHashMap<>();
    private final StubHttpServer api = new StubHttpServer();
    private final KubernetesClient client;
    private final EvictionGuard guard;

    EvictionGuardTest() throws IOException {
        Config config = Config.empty();
        config.setMasterUrl(api.url());
        config.setNamespace("ns");
        client = new KubernetesClientBuilder().withConfig(config).build();
        guard = new EvictionGuard(
                client,
                IntStream.range(0, 4)
                        .mapToObj(id -> new SourceServer(id, "zookeeper-" + id + ".headless", 2888, 3888, 2181, true))
                        .map(ZooKeeperPod::new)
                        .toList(),
                Cli.pipedTo(output));
    }

    @AfterEach
    void close() {
        client.close();
        api.close();
    }

    @Test
    void ownersAnnotationAndMissingPodsAreLeftAlone() {
        serve("zookeeper-0", Map.of(), 200);
        serve("zookeeper-1", Map.of(KARPENTER, "true"), 200);
        serve("zookeeper-2", Map.of(KARPENTER, "true", "quorate.dev/added-do-not-disrupt", "true"), 200);
        guard.add();
        assertThat(patches).containsOnlyKeys("zookeeper-0");
        assertThat(patches.remove("zookeeper-0")).contains('"' + KARPENTER + "\":\"true\"");
        guard.remove();
        assertThat(patches).containsOnlyKeys("zookeeper-2");
        assertThat(patches.get("zookeeper-2")).contains('"' + KARPENTER + "\":null");
        assertThat(output.toString(UTF_8)).isEmpty();
    }

    @Test
    void refusalIsOnlyAWarning() {
        serve("zookeeper-0", Map.of(), 403);
        serve("zookeeper-1", Map.of(), 200);
        guard.add();
        assertThat(output.toString(UTF_8)).contains("Warning: cannot set", "zookeeper-0");
        assertThat(patches).containsKey("zookeeper-1");
    }

    private void serve(String name, Map<String, String> annotations, int patchStatus) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withAnnotations(annotations)
                .endMetadata()
                .build();
        byte[] body = client.getKubernetesSerialization().asJson(pod).getBytes(UTF_8);
        api.on("/api/v1/namespaces/ns/pods/" + name, exchange -> {
            boolean isPatch = exchange.getRequestMethod().equals("PATCH");
            if (isPatch) {
                patches.put(name, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            }
            StubHttpServer.respond(exchange, isPatch ? patchStatus : 200, body);
        });
    }
}
