package dev.quorate.e2e.membership;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Tether;
import dev.quorate.testkit.ZooKeeperClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/**
 * Plain hosts, each a process on a loopback address of its own. They use the same ports, and a template writes the same
 * server lines on all of them.
 */
public final class Hosts implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path folder;
    private final Path secret;
    private final int clientPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final Map<Integer, ChildProcess> running = new TreeMap<>();
    private final Map<Integer, Integer> moved = new HashMap<>();
    private int peerPort = FreePorts.next();
    private List<Integer> listed = List.of();
    private boolean dropIn;
    private boolean hasPeerKey = true;
    private boolean ownHostIsWildcard;

    public Hosts(Path folder) throws IOException {
        this.folder = folder;
        secret = Files.writeString(folder.resolve("secret"), "the peer key and the admin token");
    }

    /** Sets the inventory for later starts and for {@link #apply}. */
    public void list(Integer... ids) {
        listed = List.of(ids);
    }

    /** Sets the port of later server lines, for data that already has one. */
    void usePeerPort(int port) {
        peerPort = port;
    }

    /** Later starts are those of the drop-in image with a mounted file, without a peer key or an admin token. */
    void useDropIn() {
        dropIn = true;
    }

    /** Later starts have an admin token, but no peer key. */
    public void dropPeerKey() {
        hasPeerKey = false;
    }

    /** In later files each host lists itself as 0.0.0.0, as is common in containers. */
    void useWildcards() {
        ownHostIsWildcard = true;
    }

    /** Gives a member the address of another host. */
    void move(int id, int host) {
        moved.put(id, host);
    }

    private String address(int id) {
        return "127.0.0." + (10 + moved.getOrDefault(id, id));
    }

    String line(int id) {
        return "server." + id + "=" + address(id) + ":" + peerPort + ":3888";
    }

    String endpoint(int id) {
        return address(id) + ":" + adminPort;
    }

    Path data(int id) {
        return folder.resolve("host" + id + "/data");
    }

    Path writeConfig(int id) throws IOException {
        Files.writeString(Files.createDirectories(data(id)).resolve("myid"), id + "\n");
        var lines = new ArrayList<>(List.of(
                "dataDir=" + data(id),
                "clientPort=" + clientPort,
                "admin.serverPort=" + adminPort,
                "quorate.drainMs=0",
                "quorate.peerTimeoutMs=3000"));
        if (!dropIn) {
            lines.add("quorate.adminTokenFile=" + secret);
        }
        if (!dropIn && hasPeerKey) {
            lines.add("quorate.peerKeyFile=" + secret);
        }
        listed.forEach(member ->
                lines.add(ownHostIsWildcard && member == id ? line(id).replace(address(id), "0.0.0.0") : line(member)));
        return Files.write(data(id).resolveSibling("zoo.cfg"), lines);
    }

    /** Starts or restarts these hosts together with the current inventory, and waits until they serve. */
    public void start(int... ids) throws IOException {
        launch(ids);
        for (int id : ids) {
            awaitStatus(id, status -> status.isServing() && status.appliedZxid() != 0);
        }
    }

    public void launch(int... ids) throws IOException {
        stop(ids);
        for (int id : ids) {
            Path config = writeConfig(id);
            var command = new ProcessBuilder(Jvm.command(
                    "-Xmx256m",
                    "-Dquorate.bind=" + address(id),
                    "-Dquorate.dropIn=" + dropIn,
                    "-cp",
                    EnsembleProcesses.ownClassPath(),
                    Tether.class.getName(),
                    ServerKind.QUORATE.mainClass(),
                    dropIn ? "--container" : config.toString()));
            command.environment().put("ZOOCFGDIR", config.resolveSibling("").toString());
            running.put(id, new ChildProcess(command, config.resolveSibling("log")));
        }
    }

    /** Restarts one host at a time, with the manual's check after each. */
    void restartInTurn(int... ids) throws IOException {
        for (int id : ids) {
            start(id);
            await().atMost(LIMIT).untilAsserted(() -> quorate(id, "status").assertExit(ExitCode.OK));
        }
    }

    public void stop(int... ids) {
        for (int id : ids) {
            try (ChildProcess process = running.remove(id)) {
                if (process != null) {
                    process.terminate();
                    assertThat(process.awaitExit(LIMIT)).isTrue();
                }
            }
        }
    }

    /** Stops a host, and deletes its data. */
    public void wipe(int id) throws IOException {
        stop(id);
        Folders.wipeData(data(id));
    }

    public String get(int id, String path) throws IOException, InterruptedException {
        return new HttpEndpoint("http://" + endpoint(id), LIMIT)
                .send("GET", path, "")
                .body();
    }

    MemberStatus status(int id) {
        return awaitStatus(id, _ -> true);
    }

    MemberStatus awaitStatus(int id, Predicate<MemberStatus> condition) {
        return await().atMost(LIMIT)
                .failFast(() -> running.forEach((host, process) -> assertThat(process.isAlive())
                        .as(() -> "host " + host + ": " + process.logTail())
                        .isTrue()))
                .ignoreExceptions()
                .until(() -> AdminJson.readResponse(get(id, "/v1/status"), MemberStatus.class), condition);
    }

    public CliRun quorate(int id, Object... arguments) {
        return CliRun.of(
                Map.of(
                        "QUORATE_ENDPOINTS",
                        endpoint(id),
                        "QUORATE_TOKEN_FILE",
                        secret.toString(),
                        "QUORATE_TIMEOUT",
                        "60s"),
                arguments);
    }

    /** Runs the command on one host, with the current inventory. */
    public CliRun apply(int id, String... options) throws IOException {
        return quorate(
                id,
                Stream.concat(Stream.of("members", "--config=" + writeConfig(id)), Stream.of(options))
                        .toArray());
    }

    public ZooKeeper connect(int... ids) throws IOException {
        return ZooKeeperClients.connect(
                IntStream.of(ids).mapToObj(id -> address(id) + ":" + clientPort).collect(Collectors.joining(",")),
                40_000,
                LIMIT);
    }

    /** Creates a znode through one host. Returns false if it exists. */
    public boolean create(int id, String path) throws Exception {
        try (var client = connect(id)) {
            client.create(path, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            return true;
        } catch (KeeperException.NodeExistsException exists) {
            return false;
        }
    }

    @Override
    public void close() {
        running.values().forEach(ChildProcess::close);
    }
}
