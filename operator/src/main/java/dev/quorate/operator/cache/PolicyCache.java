package dev.quorate.operator.cache;

import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the NetworkPolicies, which the operator's Role does not let it watch. One list of metadata serves all ensembles
 * of a namespace, or of the cluster if the operator watches all namespaces. A policy is read only when it has changed.
 * Thread-safe.
 */
public final class PolicyCache {
    /** Shorter than the delay between two reconciliations of an idle ensemble. */
    private static final long PERIOD_MS = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(PolicyCache.class);

    /** @param byOperator whether an operator has created it for an ensemble */
    private record Entry(String version, boolean byOperator) {}

    /** @param entries by {@code namespace/name}; empty if the list has failed */
    private record Listed(long startedMs, SortedMap<String, Entry> entries) {}

    /** @param policy null if it is gone */
    private record Read(String listedVersion, @Nullable NetworkPolicy policy) {}

    private final KubernetesClient client;
    private final MetadataReader reader;
    private final boolean allNamespaces;
    private final LongSupplier clockMs;
    private final Map<String, Long> dueMsByScope = new ConcurrentHashMap<>();
    private final Map<String, Listed> byScope = new ConcurrentHashMap<>();

    private final Map<String, Read> reads = new ConcurrentHashMap<>();

    public PolicyCache(KubernetesClient client, boolean allNamespaces, LongSupplier clockMs) {
        this.client = client;
        this.reader = new MetadataReader(client);
        this.allNamespaces = allNamespaces;
        this.clockMs = clockMs;
    }

    /** Returns whether a list that is newer than this copy of a policy fails to confirm it. */
    public boolean isOutdated(ObjectMeta policy, long readMs) {
        return latest(policy.getNamespace())
                .filter(listed -> listed.startedMs() > readMs)
                .map(listed -> listed.entries()
                        .getOrDefault(policy.getNamespace() + "/" + policy.getName(), new Entry("", true)))
                .filter(entry -> !entry.version().equals(policy.getResourceVersion()))
                .isPresent();
    }

    /** Returns the policies of a namespace that no operator has created, as of the last list. Before one, there are none. */
    public List<NetworkPolicy> ofUsers(String namespace) {
        var policies = new ArrayList<NetworkPolicy>();
        // The character 0 follows the slash.
        latest(namespace)
                .ifPresent(listed -> listed.entries()
                        .subMap(namespace + "/", namespace + "0")
                        .forEach((key, entry) -> {
                            if (!entry.byOperator()) {
                                Read read = reads.get(key);
                                if (read == null || !read.listedVersion().equals(entry.version())) {
                                    read = new Read(
                                            entry.version(), read(namespace, key.substring(namespace.length() + 1)));
                                    reads.put(key, read);
                                }
                                Optional.ofNullable(read.policy()).ifPresent(policies::add);
                            }
                        }));
        return policies;
    }

    private @Nullable NetworkPolicy read(String namespace, String name) {
        NetworkPolicy policy = client.resources(NetworkPolicy.class)
                .inNamespace(namespace)
                .withName(name)
                .get();
        if (policy != null) {
            policy.getMetadata().setManagedFields(new ArrayList<>()); // They are larger than the rest.
        }
        return policy;
    }

    private Optional<Listed> latest(String namespace) {
        String scope = allNamespaces ? "" : namespace;
        long nowMs = clockMs.getAsLong();
        // Only one caller lists. The others do not wait for it.
        Long dueMs = dueMsByScope.computeIfAbsent(scope, _ -> nowMs + PERIOD_MS);
        if (nowMs >= dueMs && dueMsByScope.replace(scope, dueMs, nowMs + PERIOD_MS)) {
            var listed = new Listed(nowMs, list(scope));
            byScope.put(scope, listed);
            reads.keySet()
                    .removeIf(key -> (scope.isEmpty() || key.startsWith(scope + "/"))
                            && !listed.entries().containsKey(key));
        }
        return Optional.ofNullable(byScope.get(scope));
    }

    private SortedMap<String, Entry> list(String scope) {
        try {
            return new TreeMap<>(reader.read(
                    NetworkPolicy.class,
                    scope,
                    metadata -> new Entry(
                            metadata.path("resourceVersion").asText(),
                            metadata.path("labels").has(Labels.ENSEMBLE)
                                    && Labels.managed().entrySet().stream()
                                            .allMatch(label -> label.getValue()
                                                    .equals(metadata.path("labels")
                                                            .path(label.getKey())
                                                            .asText())))));
        } catch (IOException e) {
            LOG.debug("Failed to list NetworkPolicies, so each is read by its name", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new TreeMap<>();
    }
}
