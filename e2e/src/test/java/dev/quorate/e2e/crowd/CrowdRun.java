package dev.quorate.e2e.crowd;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.client.ZKClientConfig;

/** Runs rows on both servers in turn. It needs a network namespace of its own, which {@link CrowdTest} gives it. */
public final class CrowdRun {
    /** One line for each run: the row, the server, and the fields of its {@link Crowd.Outcome}. */
    static final String RESULTS = "results.txt";

    private static final long POD_BYTES = 1 << 30;
    private static final String MAX_BUFFER_BYTES = "11000000";
    private static final String PASSWORD = "secret";

    private final Path folder;
    private final Line line;

    private record Server(ServerKind kind, EnsembleProcesses ensemble, int securePort, ZKClientConfig config)
            implements AutoCloseable {
        @Override
        public void close() {
            ensemble.close();
        }
    }

    private CrowdRun(Path folder, Line line) {
        this.folder = folder;
        this.line = line;
    }

    /** The arguments are a folder and the names of rows. */
    public static void main(String[] arguments) throws Throwable {
        var run = new CrowdRun(Path.of(arguments[0]), new Line());
        for (Row.Servers servers : Row.Servers.values()) {
            List<Row> rows = List.of(arguments).subList(1, arguments.length).stream()
                    .map(Row::valueOf)
                    .filter(row -> row.servers == servers)
                    .toList();
            if (!rows.isEmpty()) {
                run.compare(servers, rows);
            }
        }
        System.exit(0);
    }

    private void compare(Row.Servers servers, List<Row> rows) throws Exception {
        try (var zooKeeper = start(ServerKind.ZOOKEEPER, servers);
                var quorate = start(ServerKind.QUORATE, servers)) {
            List<Server> order = List.of(zooKeeper, quorate);
            for (Row row : rows) {
                for (Server server : order) {
                    run(row, server);
                }
                order = order.reversed();
            }
        }
    }

    private void run(Row row, Server server) throws Exception {
        try (var crowd = new Crowd(server.ensemble(), server.securePort(), server.config(), line)) {
            Crowd.Outcome outcome = crowd.run(row);
            String result = "%s %s %d %d %s%n"
                    .formatted(row, server.kind(), outcome.disconnects(), outcome.missing(), outcome.time());
            Files.writeString(folder.resolve(RESULTS), result, CREATE, APPEND);
        }
    }

    /** Both servers get the heap of Quorate's default Pod. */
    private Server start(ServerKind kind, Row.Servers servers) throws IOException, InterruptedException {
        Path home = Files.createDirectory(folder.resolve(kind + "-" + servers));
        List<String> flags = new ArrayList<>(List.of(
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx" + (MemoryBudget.ofContainer(POD_BYTES).heapBytes() >> 20) + "m",
                "-D" + MemoryBudget.CONTAINER_PROPERTY + "=" + POD_BYTES,
                "-Djute.maxbuffer=" + MAX_BUFFER_BYTES));
        Map<String, String> settings = new HashMap<>();
        var config = new ZKClientConfig();
        int securePort = 0;
        if (servers == Row.Servers.TLS) {
            securePort = FreePorts.next();
            settings.put("secureClientPort", Integer.toString(securePort));
            settings.put("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory");
            config.setProperty("zookeeper.client.secure", "true");
            config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
            writeStores(home).forEach((key, value) -> {
                settings.put(key, value);
                config.setProperty("zookeeper." + key, value);
            });
        }
        int size = servers == Row.Servers.THREE ? 3 : 1;
        var options =
                new EnsembleProcesses.Options(kind, home, size, settings, flags, EnsembleProcesses.ownClassPath());
        return new Server(kind, EnsembleProcesses.start(options), securePort, config);
    }

    /** Each client loads them for each connection, which takes long with PKCS12. */
    private static Map<String, String> writeStores(Path home) {
        var credential = new TestCa("ca").issue("CN=crowd", "localhost", "127.0.0.1");
        Path keys = credential.writeKeyStore(home.resolve("keys.jks"), "JKS", PASSWORD);
        Path trust = credential.issuer().writeTrustStore(home.resolve("trust.jks"), "JKS", PASSWORD);
        return Map.of(
                "ssl.keyStore.location",
                keys.toString(),
                "ssl.keyStore.password",
                PASSWORD,
                "ssl.trustStore.location",
                trust.toString(),
                "ssl.trustStore.password",
                PASSWORD);
    }
}
