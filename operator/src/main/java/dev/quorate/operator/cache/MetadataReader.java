package dev.quorate.operator.cache;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Reads the metadata of the objects that a cache should hold. No read names a resource version, so each is consistent. */
record MetadataReader(KubernetesClient client) {
    private static final String METADATA_LIST =
            "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
    private static final int PAGE_SIZE = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns etcd's current revision. A list that selects one name reads one key, however many objects there are. */
    long revision(WatchedCache cache) throws IOException, InterruptedException {
        String namespace = cache.namespace().isEmpty() ? "default" : cache.namespace();
        JsonNode list = list(path(cache.kind(), namespace) + "?limit=1&fieldSelector=metadata.name%3Dquorate-revision");
        return Long.parseLong(list.at("/metadata/resourceVersion").asText());
    }

    /** Returns the resource version that the cache should have for each key. */
    Map<String, String> expectedVersions(WatchedCache cache) throws IOException, InterruptedException {
        return read(
                cache.kind(), cache.namespace(), cache.labelSelector(), "limit=" + PAGE_SIZE, MetadataReader::version);
    }

    String expectedVersion(WatchedCache cache, String key) throws IOException, InterruptedException {
        int slash = key.indexOf('/');
        return read(
                        cache.kind(),
                        key.substring(0, slash),
                        cache.labelSelector(),
                        "limit=1&fieldSelector=" + encode("metadata.name=" + key.substring(slash + 1)),
                        MetadataReader::version)
                .getOrDefault(key, WatchedCache.ABSENT);
    }

    private static String version(JsonNode metadata) {
        return metadata.path("resourceVersion").asText();
    }

    /** Returns a part of each object's metadata, by {@code namespace/name}. An empty namespace selects all. */
    <T> Map<String, T> read(Class<? extends HasMetadata> kind, String namespace, Function<JsonNode, T> part)
            throws IOException, InterruptedException {
        return read(kind, namespace, "", "limit=" + PAGE_SIZE, part);
    }

    private <T> Map<String, T> read(
            Class<? extends HasMetadata> kind,
            String namespace,
            String labelSelector,
            String query,
            Function<JsonNode, T> part)
            throws IOException, InterruptedException {
        var parts = new HashMap<String, T>();
        String firstPage = path(kind, namespace) + "?" + query
                + (labelSelector.isEmpty() ? "" : "&labelSelector=" + encode(labelSelector));
        String next = "";
        do {
            JsonNode page = list(next.isEmpty() ? firstPage : firstPage + "&continue=" + encode(next));
            for (JsonNode item : page.path("items")) {
                parts.put(WatchedCache.key(item.path("metadata")), part.apply(item.path("metadata")));
            }
            next = page.at("/metadata/continue").asText();
        } while (!next.isEmpty());
        return parts;
    }

    private static String path(Class<? extends HasMetadata> kind, String namespace) {
        String version = HasMetadata.getApiVersion(kind);
        return (version.contains("/") ? "apis/" : "api/") + version
                + (namespace.isEmpty() ? "" : "/namespaces/" + namespace) + "/" + HasMetadata.getPlural(kind);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private JsonNode list(String pathAndQuery) throws IOException, InterruptedException {
        // The library's retries ignore Retry-After, and the monitor's next round follows anyway.
        HttpClient http = client.getHttpClient()
                .newBuilder()
                .tag(new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build();
        var request = http.newHttpRequestBuilder()
                .uri(URLUtils.pathJoin(client.getMasterUrl().toString(), pathAndQuery))
                .header("Accept", METADATA_LIST)
                .timeout(client.getConfiguration().getRequestTimeout(), TimeUnit.MILLISECONDS)
                .build();
        try {
            HttpResponse<byte[]> response =
                    http.sendAsync(request, byte[].class).get();
            if (!response.isSuccessful()) {
                throw new IOException("HTTP " + response.code() + " for " + pathAndQuery);
            }
            return JSON.readTree(response.body());
        } catch (ExecutionException e) {
            throw new IOException("Failed to read " + pathAndQuery, e);
        }
    }
}
