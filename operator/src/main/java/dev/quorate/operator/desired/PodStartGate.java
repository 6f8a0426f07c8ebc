package dev.quorate.operator.desired;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ConfigMapKeySelector;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps a Pod from any claim but the one that it was made for. Kubernetes lets a claim go, and another take its name,
 * while the Pod waits for a node; from then on it keeps the claim for the Pod. So a container needs a variable from a
 * ConfigMap that is made once the Pod has a node, if the claim is still the same. It is immutable: a node that has read
 * it starts the container again without the API server.
 */
final class PodStartGate {
    /** Velero restores Pods. Those that find theirs again would take the claims for the old ones. */
    private static final String NOT_IN_BACKUPS = "velero.io/exclude-from-backup";

    private static final String VARIABLE = "QUORATE_ADMITTED";
    private static final String KEY = "admitted";

    private PodStartGate() {}

    static ConfigMap configMap(Names names, String name, String pod, String podUid) {
        var labels = new TreeMap<>(Labels.common(names));
        labels.put(NOT_IN_BACKUPS, "true");
        return new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace(names.namespace())
                .withLabels(labels).addNewOwnerReference().withApiVersion("v1").withKind("Pod").withName(pod)
                .withUid(podUid).endOwnerReference().endMetadata().withData(Map.of(KEY, "true")).withImmutable(true)
                .build();
    }

    /** @param configMap a name that there never was before */
    static Pod asking(Pod pod, String configMap) {
        EnvVar variable = new EnvVarBuilder().withName(VARIABLE).withNewValueFrom()
                .withNewConfigMapKeyRef(KEY, configMap, false).endValueFrom().build();
        return new PodBuilder(pod).editSpec().editFirstContainer()
                .removeMatchingFromEnv(other -> VARIABLE.equals(other.getName())).addToEnv(variable).endContainer()
                .endSpec().build();
    }

    /** Others may add containers of theirs. */
    static Optional<String> configMap(Pod pod) {
        return pod.getSpec().getContainers().stream().flatMap(container -> container.getEnv().stream())
                .filter(env -> env.getName().equals(VARIABLE)).map(EnvVar::getValueFrom).filter(Objects::nonNull)
                .flatMap(source -> Stream.ofNullable(source.getConfigMapKeyRef())).map(ConfigMapKeySelector::getName)
                .findFirst();
    }
}
