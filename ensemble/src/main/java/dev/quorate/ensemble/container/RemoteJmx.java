package dev.quorate.ensemble.container;

import dev.quorate.ensemble.config.ScriptFlags;
import dev.quorate.ensemble.config.TextFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives the JVM flags for remote JMX from the variables of ZooKeeper's images, with the defaults of their scripts. */
final class RemoteJmx {
    static final String PORT = "JMXPORT";
    static final String AUTH = "JMXAUTH";
    static final String TLS = "JMXSSL";
    static final String HOST = "JMXHOSTNAME";
    static final String DEBEZIUM_HOST = "JMXHOST";
    static final String KAFKA_PORT = "KAFKA_JMX_PORT";
    static final String KAFKA_HOST = "KAFKA_JMX_HOSTNAME";

    private static final String PREFIX = "com.sun.management.jmxremote.";
    private static final String HOST_PROPERTY = "java.rmi.server.hostname";

    private RemoteJmx() {}

    /** Returns no flag unless a port is chosen. */
    static List<String> flags(Map<String, String> environment) {
        var properties = new TreeMap<String, String>();
        first(environment, PORT, KAFKA_PORT).ifPresent(port -> {
            properties.put(PREFIX + "port", port);
            properties.put(PREFIX + "rmi.port", port);
            properties.put(PREFIX + "authenticate", first(environment, AUTH).orElse("false"));
            properties.put(PREFIX + "ssl", first(environment, TLS).orElse("false"));
        });
        first(environment, HOST, DEBEZIUM_HOST, KAFKA_HOST).ifPresent(host -> properties.put(HOST_PROPERTY, host));
        var given = new Properties();
        ScriptFlags.addTo(given, environment);
        given.stringPropertyNames().stream()
                .filter(name -> name.startsWith(PREFIX) || name.equals(HOST_PROPERTY))
                .filter(name -> !given.getProperty(name).isEmpty())
                .forEach(name -> properties.put(name, given.getProperty(name)));
        if (!properties.containsKey(PREFIX + "port")
                || !first(environment, "JMXDISABLE").orElse("false").equals("false")) {
            return List.of();
        }
        return properties.entrySet().stream()
                .map(property -> "-D" + property.getKey() + "=" + property.getValue())
                .toList();
    }

    private static Optional<String> first(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name ->
                        TextFiles.unquote(environment.getOrDefault(name, "").strip()))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
