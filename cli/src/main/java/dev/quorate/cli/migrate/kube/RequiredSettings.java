package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.ServerReport;
import dev.quorate.ensemble.config.ConfigReview;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the settings of ZooKeeper that its applications can depend on, and that an Ensemble lacks.
 *
 * @param zooKeeper by their keys in zoo.cfg, as far as they are known
 * @param ensemble its {@code spec.config}
 */
record RequiredSettings(Map<String, String> zooKeeper, Map<String, String> ensemble) {
    private static final String MAX_BUFFER = "jute.maxbuffer";
    private static final String MAX_TIMEOUT = "maxSessionTimeout";
    private static final String MIN_TIMEOUT = "minSessionTimeout";
    private static final String CONNECTIONS = "maxClientCnxns";
    private static final String DIGEST_ALGORITHM = "DigestAuthenticationProvider.digestAlg";
    private static final List<String> SWITCHES =
            List.of("extendedTypesEnabled", "enforceQuota", "readonlymode.enabled");

    static final List<String> KEYS = Stream.concat(
                    Stream.of(MAX_BUFFER, MAX_TIMEOUT, MIN_TIMEOUT, CONNECTIONS, DIGEST_ALGORITHM, "skipACL"),
                    SWITCHES.stream())
            .toList();

    private static final long MAX_BUFFER_BYTES = 64 << 20;
    private static final long DEFAULT_TICK_MS = 3000;
    private static final long DEFAULT_CONNECTIONS = 60;

    /** Returns the entries to add to {@code spec.config}. */
    Map<String, String> lacking() {
        var lacking = new LinkedHashMap<String, String>();
        long tickMs = number(ensemble, "tickTime", DEFAULT_TICK_MS);
        addLimit(lacking, MAX_BUFFER, ConfigReview.DEFAULT_MAX_BUFFER_BYTES, MAX_BUFFER_BYTES);
        addLimit(lacking, MAX_TIMEOUT, 20 * tickMs, ServerReport.LONGEST_SESSION_MS);
        addLimit(lacking, MIN_TIMEOUT, 2 * tickMs, ServerReport.LONGEST_SESSION_MS);
        long connections = number(zooKeeper, CONNECTIONS, -1);
        long allowed = number(ensemble, CONNECTIONS, DEFAULT_CONNECTIONS);
        if (allowed != 0 && (connections == 0 || connections > allowed)) { // 0 is no limit
            lacking.put(CONNECTIONS, Long.toString(connections));
        }
        SWITCHES.forEach(key -> addIfSet(lacking, key, "true"));
        addIfSet(lacking, "skipACL", "yes");
        String algorithm = zooKeeper.getOrDefault(DIGEST_ALGORITHM, "SHA1");
        if (zooKeeper.containsKey(DIGEST_ALGORITHM)
                && !algorithm.equals(ensemble.getOrDefault(DIGEST_ALGORITHM, "SHA1"))) {
            lacking.put(DIGEST_ALGORITHM, algorithm);
        }
        return lacking;
    }

    private void addLimit(Map<String, String> lacking, String key, long byDefault, long highest) {
        long needed = Math.min(number(zooKeeper, key, -1), highest);
        if (needed > number(ensemble, key, byDefault)) {
            lacking.put(key, Long.toString(needed));
        }
    }

    private void addIfSet(Map<String, String> lacking, String key, String on) {
        if (on.equalsIgnoreCase(zooKeeper.get(key)) && !on.equalsIgnoreCase(ensemble.get(key))) {
            lacking.put(key, on);
        }
    }

    /** As in ZooKeeper, -1 selects the default, and a JVM flag may be hexadecimal. */
    private static long number(Map<String, String> settings, String key, long otherwise) {
        String value = settings.getOrDefault(key, "");
        if (value.matches("0x\\p{XDigit}{1,15}")) {
            return Long.decode(value);
        }
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : otherwise;
    }

    /** Returns lines for the plan. */
    List<String> describe() {
        var lines = new ArrayList<String>();
        if (!lacking().isEmpty()) {
            lines.add("Settings of ZooKeeper that applications may depend on, and that the Ensemble lacks:");
            lacking().forEach((key, value) -> lines.add("  " + key + "=" + value));
        }
        if (!zooKeeper.containsKey(MAX_BUFFER) && !ensemble.containsKey(MAX_BUFFER)) {
            lines.add("No server tells its " + MAX_BUFFER + ", and the manifests set none. If the image does, add"
                    + " --zookeeper-setting " + MAX_BUFFER + "=BYTES");
        }
        return lines;
    }

    /** Returns the lines of a manifest for a new Ensemble. */
    List<String> manifest(MigrationNames names, SourceStatefulSet source, StatefulSet statefulSet) {
        var lines = new ArrayList<>(List.of(
                "apiVersion: quorate.dev/v1alpha1",
                "kind: Ensemble",
                "metadata:",
                "  name: " + names.ensemble(),
                "  namespace: " + names.namespace(),
                "spec:",
                "  replicas: " + Math.max(3, source.servers().size())));
        statefulSet.getSpec().getVolumeClaimTemplates().stream()
                .flatMap(template -> Stream.ofNullable(
                        template.getSpec().getResources().getRequests().get("storage")))
                .max(Comparator.comparing(Quantity::getNumericalAmount))
                .ifPresent(size -> lines.addAll(List.of("  storage:", "    size: " + size)));
        if (source.securePort() != 0) {
            lines.addAll(List.of("  tls:", "    clients: Optional"));
        }
        lines.addAll(new ClientAuthentication(zooKeeper).manifest(names.ensemble()));
        if (!lacking().isEmpty()) {
            lines.add("  config:");
            lacking().forEach((key, value) -> lines.add("    " + key + ": \"" + value + "\""));
        }
        return lines;
    }
}
