package dev.quorate.operator.cache;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.internal.AbstractWatchManager;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.source.informer.ManagedInformerEventSource;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One informer of the framework. Neither the framework nor fabric8 lets its user read an informer's resource version or
 * make it list again, so this class reaches into both. {@code CacheMonitorTest} fails if a release changes them.
 *
 * @param namespace empty for all namespaces
 * @param label the label that its objects have, or null if it holds all objects of its kind
 */
record WatchedCache(
        SharedIndexInformer<?> informer,
        String namespace,
        @Nullable String label) {
    /** Stands for the resource version of an object that does not exist, or lacks the label. */
    static final String ABSENT = "";

    /** Returns the caches that have finished their first list. */
    static List<WatchedCache> of(Operator framework) {
        var caches = new ArrayList<WatchedCache>();
        for (Object controller : framework.getRegisteredControllers()) {
            for (Object source :
                    ((Controller<?>) controller).getEventSourceManager().allEventSources()) {
                if (source instanceof ManagedInformerEventSource<?, ?, ?> informers) {
                    String label = informers.configuration().getInformerConfig().getLabelSelector();
                    informers
                            .informerHealthIndicators()
                            .forEach((namespace, wrapper) -> caches.add(new WatchedCache(
                                    (SharedIndexInformer<?>) Objects.requireNonNull(field(wrapper, "informer")),
                                    namespace.equals(Constants.WATCH_ALL_NAMESPACES) ? "" : namespace,
                                    label == null || label.isEmpty() ? null : label)));
                }
            }
        }
        caches.removeIf(cache -> !cache.informer.hasSynced());
        return caches;
    }

    Class<? extends HasMetadata> kind() {
        return informer.getApiTypeClass().asSubclass(HasMetadata.class);
    }

    boolean covers(String objectNamespace) {
        return namespace.isEmpty() || namespace.equals(objectNamespace);
    }

    /** Returns the revision of etcd up to which the cache has all changes. Events and bookmarks advance it. */
    long revision() {
        return Long.parseLong(informer.lastSyncResourceVersion());
    }

    /** Returns the keys of the cached objects, as {@code namespace/name}. */
    List<String> keys() {
        return informer.getStore().listKeys();
    }

    static String key(JsonNode metadata) {
        return metadata.path("namespace").asText() + "/" + metadata.path("name").asText();
    }

    String cachedVersion(String key) {
        var object = (HasMetadata) informer.getStore().getByKey(key);
        return object == null ? ABSENT : object.getMetadata().getResourceVersion();
    }

    /** Returns what {@link #cachedVersion} must return for a stored object. Missing metadata means that there is none. */
    String expectedVersion(JsonNode metadata) {
        return label == null || metadata.path("labels").has(label)
                ? metadata.path("resourceVersion").asText(ABSENT)
                : ABSENT;
    }

    /**
     * Ends the watch as if its resource version had expired. The informer then lists again, and reports each difference
     * as an event. This has no effect while the informer is listing.
     */
    void listAgain() {
        if (field(Objects.requireNonNull(field(informer, "reflector")), "watchFuture")
                        instanceof CompletableFuture<?> watch
                && watch.state() == CompletableFuture.State.SUCCESS) {
            var expired = new KubernetesClientException("The cache is stale", HttpURLConnection.HTTP_GONE, null);
            try {
                Method close = AbstractWatchManager.class.getDeclaredMethod("close", WatcherException.class);
                close.setAccessible(true);
                close.invoke(watch.resultNow(), new WatcherException(expired.getMessage(), expired));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot close a watch", e);
            }
        }
    }

    private static @Nullable Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot read " + name + " of " + owner.getClass(), e);
        }
    }

    @Override
    public String toString() {
        return HasMetadata.getKind(kind()) + "s in " + (namespace.isEmpty() ? "all namespaces" : namespace);
    }
}
