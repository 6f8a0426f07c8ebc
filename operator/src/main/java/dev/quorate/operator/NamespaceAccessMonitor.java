package dev.quorate.operator;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.RegisteredController;
import java.net.HttpURLConnection;
import java.util.List;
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
 * becomes readable, the controllers begin to watch it.
 */
final class NamespaceAccessMonitor implements AutoCloseable {
    private static final long CHECK_PERIOD_SECONDS = 30;
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceAccessMonitor.class);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("namespaces").unstarted(task));

    private final KubernetesClient client;
    private final WatchedNamespaces namespaces;
    private final List<RegisteredController<?>> controllers;
    private final Consumer<Throwable> onRestartNeeded;

    /** @param controllers those that watch the namespaces */
    NamespaceAccessMonitor(
            KubernetesClient client,
            WatchedNamespaces namespaces,
            List<RegisteredController<?>> controllers,
            Consumer<Throwable> onRestartNeeded) {
        this.client = client;
        this.namespaces = namespaces;
        this.controllers = List.copyOf(controllers);
        this.onRestartNeeded = onRestartNeeded;
    }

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

    /** Starts the checks. A single namespace needs none, because the operator cannot start without it. */
    NamespaceAccessMonitor start() {
        if (namespaces.configured().size() > 1) {
            var unused = timer.scheduleWithFixedDelay(
                    this::check, CHECK_PERIOD_SECONDS, CHECK_PERIOD_SECONDS, TimeUnit.SECONDS);
        }
        return this;
    }

    void check() {
        var readable = new TreeSet<>(namespaces.configured());
        try {
            readable.removeIf(namespace -> !isReadable(client, namespace));
        } catch (KubernetesClientException e) {
            LOG.debug("Failed to check the access to the namespaces", e);
            return;
        }
        var watched = new TreeSet<>(namespaces.watched());
        if (watched.addAll(readable)) {
            try {
                controllers.forEach(controller -> controller.changeNamespaces(watched));
            } catch (RuntimeException e) {
                if (!timer.isShutdown()) {
                    onRestartNeeded.accept(e);
                }
                return;
            }
        }
        for (String namespace : namespaces.configured()) {
            if (readable.contains(namespace) && namespaces.hasLostAccess(namespace)) {
                LOG.info("Namespace {} has become readable, and is watched", namespace);
            } else if (!readable.contains(namespace) && !namespaces.hasLostAccess(namespace)) {
                LOG.warn("The operator is no longer allowed to list Ensembles in namespace {}", namespace);
            }
        }
        namespaces.setReadable(readable);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
