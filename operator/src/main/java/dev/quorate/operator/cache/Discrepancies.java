package dev.quorate.operator.cache;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the objects for which a response of the API server differed from a cache. That is normal after each write,
 * so a discrepancy is forgotten as soon as the cache's copy changes. Thread-safe.
 */
public final class Discrepancies {
    /** The groups are the namespace, the plural, and the name unless it is a collection. */
    private static final Pattern PATH = Pattern.compile("/namespaces/([^/]+)/([a-z]+)(?:/([^/]+)(?:/status)?)?$");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Logger LOG = LoggerFactory.getLogger(Discrepancies.class);

    /** @param key the object's {@code namespace/name} */
    record Entry(WatchedCache cache, String key) {}

    private record Since(String cachedVersion, long timeMs) {}

    private final LongSupplier clockMs;
    private final Map<Entry, Since> entries = new ConcurrentHashMap<>();
    private volatile Map<String, List<WatchedCache>> cachesByPlural = Map.of();

    /** @param clockMs a monotonic clock */
    public Discrepancies(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    long nowMs() {
        return clockMs.getAsLong();
    }

    void setCaches(List<WatchedCache> caches) {
        cachesByPlural = caches.stream().collect(Collectors.groupingBy(cache -> HasMetadata.getPlural(cache.kind())));
    }

    /** Compares the response to any call with the caches. It skips paged lists, which fill the caches or are partial. */
    public void onResponse(HttpRequest request, HttpResponse<?> response) {
        Matcher path = PATH.matcher(request.uri().getPath());
        String query = Objects.toString(request.uri().getQuery(), "");
        if (!path.find() || query.contains("limit=") || query.contains("dryRun=")) {
            return;
        }
        List<WatchedCache> caches = cachesByPlural.getOrDefault(path.group(2), List.of()).stream()
                .filter(cache -> cache.covers(path.group(1)))
                .toList();
        if (response.code() == HttpURLConnection.HTTP_NOT_FOUND && path.group(3) != null) {
            compare(caches, path.group(1) + "/" + path.group(3), MissingNode.getInstance());
        } else if (!caches.isEmpty() && response.isSuccessful() && response.body() instanceof byte[] body) {
            try {
                JsonNode json = JSON.readTree(body);
                for (JsonNode object : json.has("items") ? json.path("items") : List.of(json)) {
                    JsonNode metadata = object.path("metadata");
                    if (metadata.has("name")) {
                        // The watch often delivers a write, and a later one, before the response arrives.
                        long written = request.method().equals("GET")
                                ? Long.MAX_VALUE
                                : metadata.path("resourceVersion").asLong();
                        compare(
                                caches.stream()
                                        .filter(cache -> cache.revision() < written)
                                        .toList(),
                                WatchedCache.key(metadata),
                                metadata);
                    }
                }
            } catch (IOException | NumberFormatException e) {
                LOG.debug("Cannot compare the response to {} with the caches", request.uri(), e);
            }
        }
    }

    private void compare(List<WatchedCache> caches, String key, JsonNode metadata) {
        caches.forEach(cache -> compare(cache, key, cache.likelyVersion(metadata)));
    }

    void compare(WatchedCache cache, String key, String expectedVersion) {
        String cached = cache.cachedVersion(key);
        entries.compute(new Entry(cache, key), (entry, since) -> {
            if (cached.equals(expectedVersion)) {
                return null;
            }
            return since != null && since.cachedVersion().equals(cached) ? since : new Since(cached, nowMs());
        });
    }

    /** Returns the objects whose cached copy has not changed in this time since a response differed from it. */
    List<Entry> olderThan(long ageMs) {
        entries.keySet().forEach(this::persists);
        return entries.entrySet().stream()
                .filter(entry -> nowMs() - entry.getValue().timeMs() >= ageMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Forgets a discrepancy if the cached copy has changed, and returns whether it remains. */
    boolean persists(Entry entry) {
        return entries.computeIfPresent(
                        entry,
                        (same, since) ->
                                since.cachedVersion().equals(entry.cache().cachedVersion(entry.key())) ? since : null)
                != null;
    }
}
