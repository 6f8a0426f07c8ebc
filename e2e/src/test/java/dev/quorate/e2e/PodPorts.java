package dev.quorate.e2e;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Addresses at which a client in this JVM reaches the client port of a Pod. A NodePort is preferred because it works
 * without the API server; the fallback is a port-forward. The default NetworkPolicy refuses a NodePort's clients, so from
 * the first one on, each Ensemble without {@code quorate.dev/client-namespaces} admits all.
 */
final class PodPorts implements AutoCloseable {
    private static final int CLIENT_PORT = 2181;
    private static final List<String> LABELS = List.of("quorate.dev/ensemble", "quorate.dev/member-id");

    private final KubernetesClient client;
    private final String namespace;
    private final Optional<String> node;
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, LocalPortForward> forwards = new HashMap<>();

    private @Nullable SharedIndexInformer<NetworkPolicy> policies;

    PodPorts(KubernetesClient client, String namespace, Optional<String> node) {
        this.client = client;
        this.namespace = namespace;
        this.node = node;
    }

    /** The address stays valid when the Pod is recreated. */
    synchronized String address(String pod) {
        return node.map(host -> addresses.computeIfAbsent(pod, name -> host + ":" + nodePort(name)))
                .orElseGet(() ->
                        "127.0.0.1:" + forwards.compute(pod, this::forward).getLocalPort());
    }

    private void admitAllClients() {
        policies =
                client.network().v1().networkPolicies().inNamespace(namespace).inform();
        policies.getStore().list().forEach(this::lift);
        // An Ensemble that is created again keeps its NodePorts.
        policies.addEventHandler(new ResourceEventHandler<>() {
            @Override
            public void onAdd(NetworkPolicy policy) {
                lift(policy);
            }

            @Override
            public void onUpdate(NetworkPolicy before, NetworkPolicy policy) {
                lift(policy);
            }

            @Override
            public void onDelete(NetworkPolicy policy, boolean finalStateUnknown) {}
        });
    }

    private synchronized void lift(NetworkPolicy policy) {
        String name = policy.getMetadata().getLabels().getOrDefault(Labels.ENSEMBLE, "");
        if (!policy.getMetadata().getName().equals(EnsembleNames.defaultNetworkPolicy(name))) {
            return;
        }
        var resource = client.resources(Ensemble.class).inNamespace(namespace).withName(name);
        Ensemble ensemble = resource.get();
        if (ensemble != null
                && Labels.annotation(ensemble, Labels.CLIENT_NAMESPACES).isEmpty()) {
            resource.patch(
                    PatchContext.of(PatchType.JSON_MERGE),
                    "{\"metadata\": {\"annotations\": {\"" + Labels.CLIENT_NAMESPACES + "\": \"*\"}}}");
            client.resource(policy).delete(); // The test may have stopped the operator.
        }
    }

    private int nodePort(String pod) {
        if (policies == null) {
            admitAllClients();
        }
        var labels = client.pods()
                .inNamespace(namespace)
                .withName(pod)
                .require()
                .getMetadata()
                .getLabels();
        var service = new ServiceBuilder()
                .withNewMetadata()
                .withName("e2e-" + pod)
                .withNamespace(namespace)
                .endMetadata()
                .withNewSpec()
                .withType("NodePort")
                .withPublishNotReadyAddresses(true)
                .withSelector(LABELS.stream().collect(Collectors.toMap(label -> label, labels::get)))
                .addNewPort()
                .withPort(CLIENT_PORT)
                .withTargetPort(new IntOrString(CLIENT_PORT))
                .endPort()
                .endSpec()
                .build();
        return client.resource(service).create().getSpec().getPorts().getFirst().getNodePort();
    }

    private LocalPortForward forward(String pod, @Nullable LocalPortForward before) {
        if (before != null && before.isAlive() && !before.errorOccurred()) {
            return before;
        }
        close(before);
        return client.pods().inNamespace(namespace).withName(pod).portForward(CLIENT_PORT);
    }

    private static void close(@Nullable LocalPortForward forward) {
        try {
            if (forward != null) {
                forward.close();
            }
        } catch (IOException gone) {
            // The Pod is already deleted.
        }
    }

    @Override
    public synchronized void close() {
        if (policies != null) {
            policies.close();
        }
        forwards.values().forEach(PodPorts::close);
    }
}
