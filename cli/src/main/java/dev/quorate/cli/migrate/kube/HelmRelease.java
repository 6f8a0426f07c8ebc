package dev.quorate.cli.migrate.kube;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * What Helm's record of a release says about the ZooKeeper in it.
 *
 * @param holdsOnlyZooKeeper whether its chart is ZooKeeper's own, and made no other workload or custom resource
 * @param switchValue the value that turns ZooKeeper off, or null if none was found
 */
record HelmRelease(
        String chart,
        String version,
        boolean holdsOnlyZooKeeper,
        @Nullable String switchValue) {
    private static final int MAX_RECORD_BYTES = 64 << 20;
    private static final Pattern KIND = Pattern.compile("(?m)^kind: *[\"']?(\\w+)");
    private static final Pattern SOURCE = Pattern.compile("(?m)^# Source: [^/]+((?:/charts/[^/]+)*)/templates/");

    /** The kinds that a chart of ZooKeeper has besides the StatefulSet. */
    private static final Set<String> ACCESSORIES = Set.of(
            "ConfigMap",
            "NetworkPolicy",
            "PersistentVolumeClaim",
            "PodDisruptionBudget",
            "PodMonitor",
            "PrometheusRule",
            "Role",
            "RoleBinding",
            "Secret",
            "Service",
            "ServiceAccount",
            "ServiceMonitor");

    /** Returns nothing unless the Secret is a readable record with this StatefulSet. */
    static Optional<HelmRelease> read(Secret secret, String statefulSet) {
        JsonNode release;
        try {
            // Helm compresses and encodes the record, and Kubernetes encodes it again.
            byte[] stored = Base64.getDecoder().decode(secret.getData().getOrDefault("release", ""));
            try (InputStream json = new GZIPInputStream(
                    new ByteArrayInputStream(Base64.getDecoder().decode(stored)))) {
                release = new ObjectMapper().readTree(json.readNBytes(MAX_RECORD_BYTES));
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
        List<String> documents = List.of(release.path("manifest").asText().split("(?m)^---\\s*$"));
        var name = Pattern.compile("(?m)^ +name: *[\"']?" + Pattern.quote(statefulSet) + "[\"']?\\s*$");
        return documents.stream()
                .filter(document -> kinds(document).anyMatch("StatefulSet"::equals))
                .filter(document ->
                        name.matcher(document.split("(?m)^spec:", 2)[0]).find())
                .findFirst()
                .map(document -> describe(release.path("chart"), document, documents));
    }

    private static Stream<String> kinds(String document) {
        return KIND.matcher(document).results().map(match -> match.group(1));
    }

    private static HelmRelease describe(JsonNode chart, String own, List<String> documents) {
        Matcher source = SOURCE.matcher(own);
        String subChart =
                source.find() ? source.group(1).replace("/charts/", ".").replaceFirst("^\\.", "") : "";
        String name = chart.at("/metadata/name").asText();
        long workloads = documents.stream()
                .flatMap(HelmRelease::kinds)
                .filter(kind -> !ACCESSORIES.contains(kind))
                .count();
        return new HelmRelease(
                name,
                chart.at("/metadata/version").asText(),
                subChart.isEmpty() && workloads == 1 && name.contains("zookeeper"),
                subChart.isEmpty() ? ownSwitch(chart.path("values")) : condition(chart, subChart));
    }

    private static @Nullable String ownSwitch(JsonNode values) {
        return Stream.of("zookeeper.enabled", "components.zookeeper")
                .filter(value -> values.at("/" + value.replace('.', '/')).isBoolean())
                .findFirst()
                .orElse(null);
    }

    /** The record has only the conditions of the top chart's own dependencies. Deeper ones follow the convention. */
    private static @Nullable String condition(JsonNode chart, String subChart) {
        if (subChart.contains(".")) {
            return subChart + ".enabled";
        }
        for (JsonNode dependency : chart.at("/metadata/dependencies")) {
            String condition =
                    dependency.path("condition").asText().split(",", 2)[0].strip();
            if (!condition.isEmpty()
                    && Stream.of("name", "alias")
                            .anyMatch(key -> dependency.path(key).asText().equals(subChart))) {
                return condition;
            }
        }
        return null;
    }
}
