package dev.quorate.e2e.crowd;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.quorate.e2e.process.ServerKind;
import dev.quorate.e2e.rig.Ensemble;
import dev.quorate.e2e.rig.ZooKeeperApiServer;
import dev.quorate.e2e.rig.net.Host;
import dev.quorate.e2e.rig.net.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Runs rows on both servers in turn. It needs a {@link Sandbox}, which {@link CrowdTest} gives it. */
public final class CrowdRun {
    /** One line for each run: the row, the server, and the fields of its {@link Crowd.Outcome}. */
    static final String RESULTS = "results.txt";

    private static final int MAX_REQUEST_BYTES = 11_000_000;

    private final Path folder;
    private final int sessionTimeoutMs;
    private final Network network = new Network();
    private final Host far = network.addHost();

    private CrowdRun(Path folder, int sessionTimeoutMs) throws IOException, InterruptedException {
        this.folder = folder;
        this.sessionTimeoutMs = sessionTimeoutMs;
    }

    /** The arguments are a folder, the session timeout in milliseconds, and the names of rows. */
    public static void main(String[] arguments) throws Exception {
        var run = new CrowdRun(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
        for (Row.Servers servers : Row.Servers.values()) {
            List<Row> rows = List.of(arguments).subList(2, arguments.length).stream()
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
            List<Ensemble> order = List.of(zooKeeper, quorate);
            for (Row row : rows) {
                for (Ensemble server : order) {
                    run(row, server);
                }
                order = order.reversed();
            }
        }
    }

    private void run(Row row, Ensemble server) throws Exception {
        try (var crowd = new Crowd(server, network, far, sessionTimeoutMs)) {
            Crowd.Outcome outcome = crowd.run(row);
            String result = "%s %s %d %d %s%n"
                    .formatted(
                            row,
                            server.product().name().toUpperCase(Locale.ROOT),
                            outcome.disconnects(),
                            outcome.missing(),
                            outcome.time());
            Files.writeString(folder.resolve(RESULTS), result, CREATE, APPEND);
        }
    }

    private Ensemble start(ServerKind kind, Row.Servers servers) throws IOException, InterruptedException {
        int voters = servers == Row.Servers.THREE ? 3 : 1;
        var options =
                new Ensemble.Options(voters, 0, servers == Row.Servers.TLS, MAX_REQUEST_BYTES, List.of(), null, null);
        var ensemble =
                new Ensemble(new ZooKeeperApiServer(kind), options, network, folder.resolve(kind + "-" + servers));
        ensemble.start();
        return ensemble;
    }
}
