package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.Cli;
import dev.quorate.ensemble.config.Config;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Runs an ensemble with admin ports in this JVM, for the CLI's tests. It is in the server's package, because only code
 * in that package can start a member.
 */
public final class InProcessEnsemble implements AutoCloseable {
    public static final String TOKEN = "token-of-the-test-ensemble";

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;
    private final String sharedLines;
    private final Map<Integer, Ports> ports = new TreeMap<>();
    private final Map<Integer, Server> servers = new ConcurrentSkipListMap<>();
    private final List<String> fatalFailures = new CopyOnWriteArrayList<>();
    private final AdminClient admin = new AdminClient();

    private record Ports(int client, int admin, int peer, int election) {}

    /** Starts members 1 to {@code size}, and waits until they serve. */
    public InProcessEnsemble(Path folder, int size, String... settings) throws Exception {
        this.folder = Files.createDirectories(folder);
        var lines = new StringBuilder("quorate.adminTokenFile=" + Files.writeString(folder.resolve("token"), TOKEN));
        lines.append("\nquorate.drainMs=0\n")
                .append(String.join("\n", settings))
                .append('\n');
        for (int id = 1; id <= size; id++) {
            lines.append(serverLine(id)).append('\n');
        }
        sharedLines = lines.toString();
        for (int id = 1; id <= size; id++) {
            start(id);
        }
        awaitServing();
    }

    private Ports ports(int id) {
        return ports.computeIfAbsent(
                id, unused -> new Ports(FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next()));
    }

    public String serverLine(int id) {
        Ports own = ports(id);
        return "server.%d=127.0.0.1:%d:%d;127.0.0.1:%d".formatted(id, own.peer(), own.election(), own.client());
    }

    /** Starts a member. One with a new id becomes a learner. */
    public void start(int id) throws Exception {
        start(id, "volume-" + id);
    }

    /** Starts a member. With another volume id than before, it takes its data for a copy. */
    public void start(int id, String volumeId) throws Exception {
        Path file = Files.writeString(
                folder.resolve("zoo-" + id + ".cfg"),
                sharedLines
                        + "dataDir=%s\nclientPort=%d\nadmin.serverPort=%d\n"
                                .formatted(
                                        dataDir(id),
                                        ports(id).client(),
                                        ports(id).admin()));
        var environment = Map.of("QUORATE_ID", Integer.toString(id), "QUORATE_CLAIM_UID", volumeId);
        run(id, Config.load(file, environment, "127.0.0.1"));
    }

    private void run(int id, Config config) throws IOException, Server.BindFailedException {
        Server server = Server.start(config, (code, what, cause) -> fatalFailures.add(what + ": " + cause));
        servers.put(id, server);
        server.onRestartRequired(restart -> {
            try {
                restart.prepare(config);
                run(id, config);
            } catch (IOException | Server.BindFailedException e) {
                fatalFailures.add("restart: " + e);
            }
        });
    }

    public void stop(int id) {
        Objects.requireNonNull(servers.remove(id)).close();
    }

    public void awaitServing() {
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> servers.keySet().stream().allMatch(id -> status(id).isServing()));
    }

    public Path dataDir(int id) {
        return folder.resolve("data-" + id);
    }

    public String clientAddress(int id) {
        return "127.0.0.1:" + ports(id).client();
    }

    public String adminAddress(int id) {
        return "127.0.0.1:" + ports(id).admin();
    }

    public MemberStatus status(int id) {
        return admin.status(URI.create("http://" + adminAddress(id))).join();
    }

    /** Returns the tool, with the addresses of the running members and the token in its environment. */
    public Cli cli() {
        return new Cli()
                .env("QUORATE_SERVER", join(this::clientAddress))
                .env("QUORATE_ENDPOINTS", join(this::adminAddress))
                .env("QUORATE_TIMEOUT", "60s")
                .env("QUORATE_TOKEN", TOKEN);
    }

    private String join(Function<Integer, String> address) {
        return servers.keySet().stream().map(address).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        servers.values().forEach(Server::close);
        admin.close();
        assertThat(fatalFailures).isEmpty();
    }
}
