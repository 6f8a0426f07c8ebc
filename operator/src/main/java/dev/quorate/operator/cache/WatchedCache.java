package dev.quorate.operator.cache;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.source.informer.ManagedInformerEventSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One informer of the framework.
 *
 * @param namespace empty for all namespaces
 * @param labelSelector empty if the cache holds all objects of its kind
 */
record WatchedCache(SharedIndexInformer<?> informer, String namespace, String labelSelector) {
    /** Stands for the resource version of an object that does not exist, or is not selected. */
    static final String ABSENT = "";

    /** An informer describes itself by the path that it watches. */
    private static final Pattern NAMESPACE = Pattern.compile("/namespaces/([^/]+)/");

    /**
     * Returns the caches of the running informers. The framework does not say which informer belongs to which event
     * source, so all sources of a kind must have the same selector.
     */
    static List<WatchedCache> of(Operator framework, Collection<SharedIndexInformer<?>> informers) {
        var selectors = new HashMap<Class<?>, String>();
        for (Object controller : framework.getRegisteredControllers()) {
            for (Object source :
                    ((Controller<?>) controller).getEventSourceManager().allEventSources()) {
                if (source instanceof ManagedInformerEventSource<?, ?, ?> managed) {
                    String selector = Objects.toString(
                            managed.configuration().getInformerConfig().getLabelSelector(), "");
                    if (!selectors
                            .computeIfAbsent(managed.resourceType(), kind -> selector)
                            .equals(selector)) {
                        throw new IllegalStateException(managed.resourceType() + " is watched with two selectors");
                    }
                }
            }
        }
        return informers.stream()
                .map(informer -> {
                    Matcher path = NAMESPACE.matcher(informer.toString());
                    return new WatchedCache(
                            informer,
                            path.find() ? path.group(1) : "",
                            Objects.requireNonNull(selectors.get(informer.getApiTypeClass())));
                })
                .toList();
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

    /**
     * Guesses what {@link #cachedVersion} must return for a stored object, if the selector is the key of a label. A wrong
     * guess only costs a read, in which the API server applies the selector. Missing metadata means that there is no object.
     */
    String likelyVersion(JsonNode metadata) {
        return labelSelector.isEmpty() || metadata.path("labels").has(labelSelector)
                ? metadata.path("resourceVersion").asText(ABSENT)
                : ABSENT;
    }

    @Override
    public String toString() {
        return HasMetadata.getKind(kind()) + "s in " + (namespace.isEmpty() ? "all namespaces" : namespace);
    }
}
