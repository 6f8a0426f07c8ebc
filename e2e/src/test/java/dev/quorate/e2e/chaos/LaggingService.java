package dev.quorate.e2e.chaos;

import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A NodePort that leads to the Pods that a client Service had 10 s ago. That is the worst case of a kube-proxy with
 * {@code --iptables-min-sync-period=10s}, and it needs no access to the nodes.
 */
final class LaggingService implements AutoCloseable {
    static final Duration LAG = Duration.ofSeconds(10);

    private static final String NAME = "lagging";
    private static final String SERVICE_LABEL = "kubernetes.io/service-name";
    private static final int CLIENT_PORT = 2181;
    private static final long POLL_MS = 250;

    private final KubernetesClient client;
    private final String namespace;
    private final String original;
    private final int nodePort;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> following;
    private List<Endpoint> seen;
    private volatile Future<?> lastWrite;

    LaggingService(Cluster cluster, String original) {
        this.client = cluster.client();
        this.namespace = cluster.namespace();
        this.original = original;
        var service = new ServiceBuilder()
                .withNewMetadata()
                .withName(NAME)
                .withNamespace(namespace)
                .endMetadata()
                .withNewSpec()
                .withType("NodePort")
                .addNewPort()
                .withName("client")
                .withPort(CLIENT_PORT)
                .endPort()
                .endSpec()
                .build();
        nodePort = client.resource(service)
                .create()
                .getSpec()
                .getPorts()
                .getFirst()
                .getNodePort();
        List<Endpoint> first = readyEndpoints();
        seen = first;
        lastWrite = timer.submit(() -> write(first));
        following = timer.scheduleWithFixedDelay(this::follow, POLL_MS, POLL_MS, TimeUnit.MILLISECONDS);
    }

    int nodePort() {
        return nodePort;
    }

    /** Whether the last change that was seen has been applied. */
    boolean hasCaughtUp() {
        if (following.isDone()) {
            throw new IllegalStateException("The Service no longer follows", following.exceptionNow());
        }
        return lastWrite.state() == Future.State.SUCCESS;
    }

    private void follow() {
        List<Endpoint> now = readyEndpoints();
        if (!now.equals(seen)) {
            seen = now;
            lastWrite = timer.schedule(() -> write(now), LAG.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private List<Endpoint> readyEndpoints() {
        var slices = client.discovery().v1().endpointSlices().inNamespace(namespace);
        return slices.withLabel(SERVICE_LABEL, original).list().getItems().stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> Boolean.TRUE.equals(endpoint.getConditions().getReady()))
                .map(endpoint -> endpoint.getAddresses().getFirst())
                .sorted()
                .map(address -> new EndpointBuilder().withAddresses(address).build())
                .toList();
    }

    private void write(List<Endpoint> endpoints) {
        client.resource(new EndpointSliceBuilder()
                        .withNewMetadata()
                        .withName(NAME)
                        .withNamespace(namespace)
                        .addToLabels(SERVICE_LABEL, NAME)
                        .endMetadata()
                        .withAddressType("IPv4")
                        .addNewPort()
                        .withName("client")
                        .withPort(CLIENT_PORT)
                        .endPort()
                        .withEndpoints(endpoints)
                        .build())
                .serverSideApply();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
