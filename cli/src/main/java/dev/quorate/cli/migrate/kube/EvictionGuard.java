package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.terminal.Terminal;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Karpenter from evicting ZooKeeper's Pods during a migration. Unlike the cluster autoscaler, it also evicts Pods
 * that have no owner. The annotation is on the Pods and not on their template, so no Pod restarts. The plugin sets it,
 * so that the Job needs no right to patch Pods.
 */
record EvictionGuard(KubernetesClient client, List<ZooKeeperPod> pods, Terminal terminal) {
    static final String DO_NOT_DISRUPT = "karpenter.sh/do-not-disrupt";

    /** Marks a Pod whose annotation is the migration's, and not its owner's. */
    private static final String ADDED = "quorate.dev/added-do-not-disrupt";

    void add() {
        annotate(annotations -> !annotations.containsKey(DO_NOT_DISRUPT), "true");
    }

    void remove() {
        annotate(annotations -> annotations.containsKey(ADDED), null);
    }

    /** A refusal does not stop the command, because most clusters have no Karpenter. */
    private void annotate(Predicate<Map<String, String>> applies, @Nullable String value) {
        var changes = new HashMap<String, @Nullable String>();
        changes.put(DO_NOT_DISRUPT, value);
        changes.put(ADDED, value);
        for (ZooKeeperPod pod : pods) {
            try {
                Pod current = client.pods().withName(pod.name()).get();
                if (current != null && applies.test(current.getMetadata().getAnnotations())) {
                    Patches.merge(client.resource(current), Map.of("metadata", Map.of("annotations", changes)));
                }
            } catch (KubernetesClientException e) {
                terminal.note("Warning: cannot " + (value == null ? "remove" : "set") + " the annotation "
                        + DO_NOT_DISRUPT + " of the Pod " + pod.name() + ": "
                        + KubernetesErrors.explain(e).getMessage());
            }
        }
    }
}
