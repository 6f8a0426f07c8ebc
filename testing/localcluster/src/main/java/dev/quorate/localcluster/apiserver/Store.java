package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds all objects, one resource version counter, and the recent changes for watches. Stored objects are immutable. A
 * caller that reads and then writes must hold this object's monitor.
 */
final class Store {
    private static final int HISTORY = 10_000;

    /** Where an object is kept; {@code namespace} is empty for cluster-wide kinds. */
    record Key(String type, String namespace, String name) implements Comparable<Key> {
        static Key of(ResourceType type, String namespace, String name) {
            return new Key(type.qualifiedPlural(), namespace, name);
        }

        @Override
        public int compareTo(Key other) {
            int byType = type.compareTo(other.type);
            int byNamespace = byType != 0 ? byType : namespace.compareTo(other.namespace);
            return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
        }
    }

    /** One write. {@code before} is null for a creation, and {@code after} for a deletion. */
    record Change(
            long version,
            Key key,
            @Nullable ObjectNode before,
            @Nullable ObjectNode after) {}

    private final TreeMap<Key, ObjectNode> objects = new TreeMap<>();
    private final Set<String> uids = new HashSet<>();
    private final ArrayDeque<Change> history = new ArrayDeque<>();
    private final List<BlockingQueue<Change>> watches = new CopyOnWriteArrayList<>();
    private final List<Consumer<Change>> followers = new CopyOnWriteArrayList<>();
    private long version = 1;

    synchronized long version() {
        return version;
    }

    synchronized Optional<ObjectNode> get(Key key) {
        return Optional.ofNullable(objects.get(key));
    }

    /** Objects of one type in the order of their names; all namespaces where the namespace is empty. */
    List<ObjectNode> list(ResourceType type, String namespace) {
        return list(type.qualifiedPlural(), namespace);
    }

    synchronized List<ObjectNode> list(String type, String namespace) {
        var found = new ArrayList<ObjectNode>();
        objects.tailMap(new Key(type, namespace, ""), true).entrySet().stream()
                .takeWhile(entry -> entry.getKey().type().equals(type)
                        && (namespace.isEmpty() || entry.getKey().namespace().equals(namespace)))
                .forEach(entry -> found.add(entry.getValue()));
        return found;
    }

    synchronized boolean hasUid(String uid) {
        return uids.contains(uid);
    }

    private static String uid(ObjectNode object) {
        return object.path("metadata").path("uid").asText();
    }

    /** Every object there is. */
    synchronized List<ObjectNode> all() {
        return List.copyOf(objects.values());
    }

    /** Stores an object under a new resource version, which is set in it. */
    synchronized ObjectNode put(Key key, ObjectNode object) {
        object.withObjectProperty("metadata").put("resourceVersion", Long.toString(++version));
        uids.add(uid(object));
        publish(new Change(version, key, objects.put(key, object), object));
        return object;
    }

    /** Restores a saved object with its resource version. */
    synchronized void restore(Key key, ObjectNode object) {
        objects.put(key, object);
        uids.add(uid(object));
        version = Math.max(
                version, object.path("metadata").path("resourceVersion").asLong());
    }

    /** Removes an object. Watches get its last state under a new resource version. */
    synchronized void remove(Key key) {
        var old = objects.remove(key);
        if (old != null) {
            uids.remove(uid(old));
            publish(new Change(++version, key, old, null));
        }
    }

    /**
     * Changes after a version, the past ones first, then each as it happens.
     *
     * @throws ApiException 410 when the history does not reach back to that version
     */
    synchronized BlockingQueue<Change> watch(long after) {
        var queue = new LinkedBlockingQueue<Change>();
        if (after < version && (history.isEmpty() || history.getFirst().version() > after + 1)) {
            throw new ApiException(410, "Expired", "too old resource version: " + after);
        }
        history.stream().filter(change -> change.version() > after).forEach(queue::add);
        watches.add(queue);
        return queue;
    }

    void unwatch(BlockingQueue<Change> queue) {
        watches.remove(queue);
    }

    /** Calls the listener with every change, in order. It runs under the store's lock and must not block. */
    void addListener(Consumer<Change> listener) {
        followers.add(listener);
    }

    /** The present time as Kubernetes writes it, in whole seconds. */
    static String now() {
        return inSeconds(0);
    }

    /** The time after some seconds. */
    static String inSeconds(long seconds) {
        return Instant.now()
                .plusSeconds(seconds)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private void publish(Change change) {
        history.add(change);
        if (history.size() > HISTORY) {
            history.removeFirst();
        }
        watches.forEach(queue -> queue.add(change));
        followers.forEach(listener -> listener.accept(change));
    }
}
