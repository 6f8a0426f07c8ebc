package dev.quorate.e2e.migrate;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Starts Apache ZooKeeper in a Pod, in place of the start scripts of the charts and operators that the tests imitate. */
public final class ZooKeeperContainer {
    private static final Map<String, String> ENVIRONMENT = System.getenv();
    private static final Path PRAVEGA_VARIABLES = Path.of("/conf/env.sh");

    private ZooKeeperContainer() {}

    /** @param args further lines of zoo.cfg */
    public static void main(String[] args) throws IOException {
        Security.setProperty("networkaddress.cache.ttl", "5");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        var lines = new ArrayList<>(List.of(
                "dataDir=/data",
                "clientPort=" + ENVIRONMENT.getOrDefault("ZOO_PORT_NUMBER", "2181"),
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "maxSessionTimeout=120000",
                "preAllocSize=1024",
                "admin.enableServer=false"));
        if (Files.exists(Path.of("/conf/zoo.cfg"))) {
            lines.addAll(Files.readAllLines(Path.of("/conf/zoo.cfg")));
        }
        lines.addAll(List.of(args));
        lines.addAll(servers());
        Path dataDir = Files.createDirectories(
                Path.of(properties(String.join("\n", lines)).getProperty("dataDir")));
        String host = Objects.requireNonNull(ENVIRONMENT.get("HOSTNAME"));
        int ordinal = Integer.parseInt(host.substring(host.lastIndexOf('-') + 1));
        Files.writeString(dataDir.resolve("myid"), Integer.toString(ordinal + 1));
        QuorumPeerMain.main(
                new String[] {Files.write(dataDir.resolve("zoo.cfg"), lines).toString()});
    }

    private static List<String> servers() throws IOException {
        if (ENVIRONMENT.containsKey("ZOO_SERVERS")) {
            return List.of(ENVIRONMENT
                    .get("ZOO_SERVERS")
                    .replaceAll("(\\S*)::(\\d+)", "server.$2=$1")
                    .split(" ", -1));
        } else if (ENVIRONMENT.containsKey("ZOOKEEPER_SERVERS")) {
            return servers(ENVIRONMENT.get("ZOOKEEPER_SERVERS").split(",", -1).length, ownDomain(), "");
        } else if (ENVIRONMENT.containsKey("WEIGHTS")) {
            return weightedServers(ENVIRONMENT.get("WEIGHTS").split(",", -1));
        } else if (Files.exists(PRAVEGA_VARIABLES)) {
            Properties variables = properties(Files.readString(PRAVEGA_VARIABLES));
            return servers(
                    Integer.parseInt(variables.getProperty("CLUSTER_SIZE")),
                    variables.getProperty("DOMAIN"),
                    ":participant;2181");
        }
        return List.of();
    }

    private static List<String> weightedServers(String[] weights) throws IOException {
        var lines = new ArrayList<>(servers(weights.length, ownDomain(), ""));
        lines.add(IntStream.rangeClosed(1, weights.length)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(":", "group.1=", "")));
        IntStream.range(0, weights.length).forEach(i -> lines.add("weight." + (i + 1) + "=" + weights[i]));
        return lines;
    }

    private static List<String> servers(int count, String domain, String suffix) {
        return IntStream.range(0, count)
                .mapToObj(ordinal ->
                        "server.%d=zookeeper-%d.%s:2888:3888%s".formatted(ordinal + 1, ordinal, domain, suffix))
                .toList();
    }

    private static String ownDomain() throws IOException {
        return InetAddress.getLocalHost().getCanonicalHostName().split("\\.", 2)[1];
    }

    private static Properties properties(String text) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(text));
        return properties;
    }
}
