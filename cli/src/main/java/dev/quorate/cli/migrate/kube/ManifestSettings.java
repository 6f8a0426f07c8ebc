package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.ServerReport;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads from a StatefulSet's manifests what ZooKeeper's servers may not tell: their TLS and SASL, their JVM flags, and
 * the members of ZooKeeper 3.4 or of an ensemble that requires authentication.
 */
final class ManifestSettings {
    /** A setting that applications depend on, wherever a script or a variable assigns it. */
    private static final Pattern ASSIGNMENT = Pattern.compile("(?<![\\w.])(?:-D)?(?:zookeeper\\.)?(?<key>"
            + Stream.concat(RequiredSettings.KEYS.stream(), ClientAuthentication.REQUIRING_KEYS.stream())
                    .map(Pattern::quote)
                    .collect(Collectors.joining("|"))
            + ") *= *(?<value>[\\w-]+(?:,(?:sasl|x509|digest|ip)\\b)*)");

    private static final Pattern AUTH_PROVIDER = Pattern.compile("(?<key>authProvider\\.\\w+) *= *(?<value>[\\w.]+)");

    /** A {@code server.N} line, or its value with the id after two colons, or with no id. */
    private static final Pattern SERVER =
            Pattern.compile("(?:server\\.(?<id>[^=]*)=)?(?<value>.*?)(?:::(?<lastId>\\d+))?$", Pattern.DOTALL);

    private ManifestSettings() {}

    /**
     * Returns the settings by their keys in zoo.cfg.
     *
     * @param configMaps returns the data of a ConfigMap, which is empty if there is none
     */
    static Map<String, String> read(
            PodSpec pod, Container container, Function<String, Map<String, String>> configMaps) {
        var environment = new TreeMap<String, String>();
        container.getEnvFrom().stream()
                .filter(from -> from.getConfigMapRef() != null && from.getPrefix() == null)
                .forEach(from -> environment.putAll(
                        configMaps.apply(from.getConfigMapRef().getName())));
        container.getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
        var texts = new ArrayList<String>();
        var zooCfg = new TreeMap<String, String>();
        for (Volume volume : pod.getVolumes()) {
            if (volume.getConfigMap() != null) {
                Map<String, String> files =
                        configMaps.apply(volume.getConfigMap().getName());
                texts.addAll(files.values());
                zooCfg.putAll(ServerReport.assignments(files.getOrDefault("zoo.cfg", "")));
            }
        }
        texts.addAll(container.getCommand());
        texts.addAll(container.getArgs());
        environment.forEach((name, value) -> texts.add(name + "=" + value));

        var settings = new TreeMap<String, String>();
        texts.stream()
                .flatMap(String::lines)
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> Stream.of(ASSIGNMENT, AUTH_PROVIDER)
                        .flatMap(each -> each.matcher(line).results()))
                .forEach(match -> settings.put(match.group("key"), match.group("value")));
        if (!ServerReport.listsServers(zooCfg)) {
            addServers(environment.getOrDefault("ZOO_SERVERS", "").strip(), settings);
        }
        addVariables(environment, settings);
        settings.putAll(zooCfg);
        if (isOn(environment, "ZOO_TLS_QUORUM_ENABLE")) {
            settings.put("sslQuorum", "true");
        }
        if (isOn(environment, "ZOO_ENABLE_QUORUM_AUTH")) {
            settings.put("quorum.auth.serverRequireSasl", "true");
        }
        return settings;
    }

    private static void addServers(String listed, Map<String, String> settings) {
        List<String> lines = listed.isEmpty() ? List.of() : List.of(listed.split("[\\s,]+"));
        for (int i = 0; i < lines.size(); i++) {
            MatchResult parts =
                    SERVER.matcher(lines.get(i)).results().findFirst().orElseThrow();
            String id = parts.group("id") != null ? parts.group("id") : parts.group("lastId");
            settings.put("server." + (id != null ? id : Integer.toString(i + 1)), parts.group("value"));
        }
    }

    /** The variables of the official image and of Bitnami's. */
    private static void addVariables(Map<String, String> environment, Map<String, String> settings) {
        Map.of("ZOO_PORT_NUMBER", "clientPort", "ZOO_MAX_CLIENT_CNXNS", "maxClientCnxns")
                .forEach((variable, key) -> {
                    if (environment.containsKey(variable)) {
                        settings.put(key, environment.get(variable));
                    }
                });
        if (isOn(environment, ClientAuthentication.BITNAMI_SWITCH)) {
            settings.put(ClientAuthentication.BITNAMI_SWITCH, "yes");
        }
        if (isOn(environment, "ZOO_TLS_CLIENT_ENABLE")) {
            settings.put("secureClientPort", environment.getOrDefault("ZOO_TLS_PORT_NUMBER", "3181"));
        }
    }

    private static boolean isOn(Map<String, String> environment, String variable) {
        return environment.getOrDefault(variable, "").matches("(?i)yes|true|1");
    }
}
