package dev.quorate.operator;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the configured namespaces in which the operator may not list Ensembles, so that it starts without them, and
 * checks them again periodically. A namespace that was deleted, or has no Role yet, must not block the others. When one
 * becomes readable, the operator must restart to watch it.
 */
final class NamespaceAccessMonitor implements AutoCloseable {
    private static final long CHECK_PERIOD_SECONDS = 30;
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceAccessMonitor.class);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("namespaces").unstarted(task));

    private NamespaceAccessMonitor() {}

    /**
     * Returns the readable namespaces. If none is readable, returns all of them, so that the start fails with the API
     * server's error.
     */
    static Set<String> readable(KubernetesClient client, Set<String> configured) {
        var readable = new TreeSet<>(configured);
        readable.removeIf(namespace -> configured.size() > 1 && !isReadable(client, namespace));
        if (readable.isEmpty()) {
            return configured;
        }
        configured.stream()
                .filter(namespace -> !readable.contains(namespace))
                .forEach(namespace -> LOG.warn(
                        "Skipping namespace {}: the operator is not allowed to list Ensembles there", namespace));
        return readable;
    }

    private static boolean isReadable(KubernetesClient client, String namespace) {
        try {
            client.resources(Ensemble.class)
                    .inNamespace(namespace)
                    .list(new ListOptionsBuilder().withLimit(1L).build());
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            return false;
        }
    }

    /** @param onReadable called once, when one of the namespaces becomes readable */
    static NamespaceAccessMonitor watch(
            KubernetesClient client, Set<String> unreadable, Consumer<Throwable> onReadable) {
        var namespaces = new NamespaceAccessMonitor();
        if (!unreadable.isEmpty()) {
            var unused = namespaces.timer.scheduleWithFixedDelay(
                    () -> namespaces.check(client, unreadable, onReadable),
                    CHECK_PERIOD_SECONDS,
                    CHECK_PERIOD_SECONDS,
                    TimeUnit.SECONDS);
        }
        return namespaces;
    }

    private void check(KubernetesClient client, Set<String> unreadable, Consumer<Throwable> onReadable) {
        try {
            unreadable.stream()
                    .filter(namespace -> isReadable(client, namespace))
                    .findFirst()
                    .ifPresent(namespace -> {
                        timer.shutdown();
                        onReadable.accept(new IllegalStateException("Namespace " + namespace + " has become readable"));
                    });
        } catch (KubernetesClientException e) {
            LOG.debug("Failed to check access to the skipped namespaces", e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
