package dev.quorate.e2e;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An application that already runs while its namespace is restored. It writes to the first ensemble that each of its names leads to. */
final class RestoredApplication {
    private static final String POD = "application";

    private final KubernetesClient client;
    private final String namespace;
    private final List<String> names;

    /** @param names DNS names within the namespace */
    RestoredApplication(KubernetesClient client, String namespace, String... names) throws IOException {
        this.client = client;
        this.namespace = namespace;
        this.names = List.of(names);
        ZooKeeperImage.load(KubernetesNodes.running());
        client.resource(IdlePod.of(namespace, POD, Map.of())
                        .edit()
                        .editSpec()
                        .withSchedulerName(null)
                        .withRestartPolicy("Never")
                        .editFirstContainer()
                        .withImage(ZooKeeperImage.NAME)
                        .withArgs(VisitorContainer.class.getName())
                        .addAllToArgs(hosts())
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
        awaitLog(VisitorContainer.STARTED);
    }

    /** Waits until no DNS cache hides a Service that exists. */
    void awaitServices() {
        names.stream()
                .filter(name ->
                        client.services().inNamespace(namespace).withName(name).get() != null)
                .forEach(name -> awaitLog(VisitorContainer.RESOLVED + name + "." + namespace));
    }

    /** Returns the children of the root that the application has created. */
    List<String> awaitWrites() {
        hosts().forEach(host -> awaitLog(VisitorContainer.WROTE + host));
        return hosts();
    }

    private List<String> hosts() {
        return names.stream().map(name -> name + "." + namespace).toList();
    }

    private void awaitLog(String line) {
        var pod = client.pods().inNamespace(namespace).withName(POD).withReadyWaitTimeout(0);
        await(line)
                .atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(KubernetesClientException.class)
                .until(() -> pod.getLog(), log -> log != null && log.contains(line));
    }
}
