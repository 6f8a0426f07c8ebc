package dev.quorate.e2e.migrate;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Starts Apache ZooKeeper in a Pod, from the variables of the Bitnami image or the files of the pravega operator. */
public final class ZooKeeperContainer {
    private ZooKeeperContainer() {}

    public static void main(String[] args) throws IOException {
        Security.setProperty("networkaddress.cache.ttl", "5");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        var lines = new ArrayList<>(List.of(
                "dataDir=/data",
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "maxSessionTimeout=120000",
                "preAllocSize=1024",
                "admin.enableServer=false"));
        if (Files.exists(Path.of("/conf/zoo.cfg"))) {
            lines.addAll(Files.readAllLines(Path.of("/conf/zoo.cfg")));
        }
        lines.addAll(System.getenv("ZOO_SERVERS") == null ? pravegaServers() : bitnamiServers());
        String host = System.getenv("HOSTNAME");
        int ordinal = Integer.parseInt(host.substring(host.lastIndexOf('-') + 1));
        Files.writeString(Path.of("/data/myid"), Integer.toString(ordinal + 1));
        QuorumPeerMain.main(
                new String[] {Files.write(Path.of("/data/zoo.cfg"), lines).toString()});
    }

    private static List<String> bitnamiServers() {
        var lines = new ArrayList<>(List.of("clientPort=" + System.getenv("ZOO_PORT_NUMBER")));
        for (String server : System.getenv("ZOO_SERVERS").split(" ", -1)) {
            lines.add(server.replaceFirst("(.*)::(.*)", "server.$2=$1"));
        }
        return lines;
    }

    private static List<String> pravegaServers() throws IOException {
        var variables = new Properties();
        variables.load(new StringReader(Files.readString(Path.of("/conf/env.sh"))));
        return IntStream.range(0, Integer.parseInt(variables.getProperty("CLUSTER_SIZE")))
                .mapToObj(ordinal -> "server.%d=zookeeper-%d.%s:2888:3888:participant;2181"
                        .formatted(ordinal + 1, ordinal, variables.get("DOMAIN")))
                .toList();
    }
}
