package dev.quorate.localcluster.kubelet;

import io.fabric8.kubernetes.api.model.ConfigMapKeySelector;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Resolves a container's environment variables from literal values, Pod fields and ConfigMaps. */
final class Environment {
    private final KubernetesClient client;

    Environment(KubernetesClient client) {
        this.client = client;
    }

    /** @throws Volumes.MissingDependency if a variable refers to a missing object */
    Map<String, String> of(Pod pod, Container container, String address) throws Volumes.MissingDependency {
        var variables = new TreeMap<String, String>();
        for (EnvVar variable : container.getEnv()) {
            var from = variable.getValueFrom();
            if (from == null) {
                variables.put(variable.getName(), Objects.requireNonNullElse(variable.getValue(), ""));
            } else if (from.getConfigMapKeyRef() != null) {
                variables.put(variable.getName(), value(pod, from.getConfigMapKeyRef()));
            } else {
                variables.put(variable.getName(), field(pod, from.getFieldRef().getFieldPath(), address));
            }
        }
        return variables;
    }

    private String value(Pod pod, ConfigMapKeySelector from) throws Volumes.MissingDependency {
        var map = client.configMaps()
                .inNamespace(pod.getMetadata().getNamespace())
                .withName(from.getName())
                .get();
        if (map == null || map.getData() == null || !map.getData().containsKey(from.getKey())) {
            throw new Volumes.MissingDependency(
                    "CreateContainerConfigError",
                    "couldn't find key " + from.getKey() + " in ConfigMap "
                            + pod.getMetadata().getNamespace() + "/" + from.getName());
        }
        return map.getData().get(from.getKey());
    }

    private static String field(Pod pod, String path, String address) {
        if (path.startsWith("metadata.annotations['")) {
            String annotation = path.substring(path.indexOf('\'') + 1, path.lastIndexOf('\''));
            return Objects.requireNonNullElse(pod.getMetadata().getAnnotations().get(annotation), "");
        }
        return switch (path) {
            case "metadata.name" -> pod.getMetadata().getName();
            case "metadata.namespace" -> pod.getMetadata().getNamespace();
            case "metadata.uid" -> pod.getMetadata().getUid();
            case "status.podIP" -> address;
            default -> throw new IllegalArgumentException("the local cluster can't resolve " + path);
        };
    }
}
