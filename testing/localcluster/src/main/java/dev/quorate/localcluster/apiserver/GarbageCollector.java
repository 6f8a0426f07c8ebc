package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.localcluster.apiserver.Resources.Target;
import dev.quorate.localcluster.apiserver.Store.Change;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Deletes, on its own thread, every object whose owners no longer exist. The others lose only the reference. */
final class GarbageCollector implements AutoCloseable {
    private final Store store;
    private final ResourceTypes types;
    private final Resources resources;
    private final LinkedBlockingQueue<Change> changes = new LinkedBlockingQueue<>();
    private final Thread thread;

    GarbageCollector(Store store, ResourceTypes types, Resources resources) {
        this.store = store;
        this.types = types;
        this.resources = resources;
        store.addListener(changes::add);
        this.thread = Thread.ofVirtual().name("garbage-collector").start(this::run);
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (true) {
                if (mayOrphan(changes.take())) {
                    collect();
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** A collection reads all objects, which a large fleet cannot afford at each creation. */
    private boolean mayOrphan(Change change) {
        return change.after() == null || !owners(change.after()).valueStream().allMatch(this::exists);
    }

    private boolean exists(JsonNode owner) {
        return store.hasUid(owner.path("uid").asText());
    }

    private static JsonNode owners(@Nullable JsonNode object) {
        return object == null
                ? MissingNode.getInstance()
                : object.path("metadata").path("ownerReferences");
    }

    private void collect() {
        synchronized (store) {
            for (var object : store.all()) {
                var owners = owners(object);
                var remaining = owners.valueStream().filter(this::exists).toList();
                if (remaining.size() < owners.size()) {
                    target(object).ifPresent(target -> {
                        if (remaining.isEmpty()) {
                            resources.delete(target, JsonNodeFactory.instance.objectNode(), false);
                        } else {
                            var released = object.deepCopy();
                            released.withObjectProperty("metadata")
                                    .putArray("ownerReferences")
                                    .addAll(remaining);
                            store.put(target.key(), released);
                        }
                    });
                }
            }
        }
    }

    private Optional<Target> target(ObjectNode object) {
        var metadata = object.path("metadata");
        return types.ofObject(object)
                .map(type -> new Target(
                        type,
                        metadata.path("namespace").asText(""),
                        metadata.path("name").asText(),
                        ""))
                .filter(target -> Objects.equals(
                        uid(store.get(target.key()).orElse(null)),
                        metadata.path("uid").asText()));
    }

    private static String uid(@Nullable JsonNode object) {
        return object == null ? "" : object.path("metadata").path("uid").asText();
    }
}
