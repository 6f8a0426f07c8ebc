package dev.quorate.operator.cache;

import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices changed and deleted NetworkPolicies, which the operator's Role does not let it watch. One list of metadata serves
 * all ensembles of a namespace, or of the cluster if the operator watches all namespaces. Thread-safe.
 */
public final class PolicyVersions {
    /** Shorter than the delay between two reconciliations of an idle ensemble. */
    private static final long PERIOD_MS = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(PolicyVersions.class);

    /** @param versions by {@code namespace/name}; empty if the list has failed */
    private record Listed(long startedMs, Map<String, String> versions) {}

    private final MetadataReader reader;
    private final boolean allNamespaces;
    private final LongSupplier clockMs;
    private final Map<String, Long> dueMsByScope = new ConcurrentHashMap<>();
    private final Map<String, Listed> byScope = new ConcurrentHashMap<>();

    public PolicyVersions(KubernetesClient client, boolean allNamespaces, LongSupplier clockMs) {
        this.reader = new MetadataReader(client);
        this.allNamespaces = allNamespaces;
        this.clockMs = clockMs;
    }

    /** Returns whether a list that is newer than this copy of a policy fails to confirm it. */
    public boolean isOutdated(ObjectMeta policy, long readMs) {
        String scope = allNamespaces ? "" : policy.getNamespace();
        long nowMs = clockMs.getAsLong();
        // Only one caller lists. The others do not wait for it.
        Long dueMs = dueMsByScope.computeIfAbsent(scope, _ -> nowMs + PERIOD_MS);
        if (nowMs >= dueMs && dueMsByScope.replace(scope, dueMs, nowMs + PERIOD_MS)) {
            byScope.put(scope, new Listed(nowMs, list(scope)));
        }
        Listed listed = byScope.get(scope);
        return listed != null
                && listed.startedMs() > readMs
                && !policy.getResourceVersion()
                        .equals(listed.versions().get(policy.getNamespace() + "/" + policy.getName()));
    }

    private Map<String, String> list(String scope) {
        try {
            return reader.versions(NetworkPolicy.class, scope, Labels.ENSEMBLE);
        } catch (IOException e) {
            LOG.debug("Failed to list NetworkPolicies, so each is read by its name", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Map.of();
    }
}
