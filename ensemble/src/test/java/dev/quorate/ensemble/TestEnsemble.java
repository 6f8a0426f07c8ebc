package dev.quorate.ensemble;

import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.testkit.FreePorts;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs an ensemble of real members in this process, on real sockets and files. */
public final class TestEnsemble implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    final CopyOnWriteArrayList<String> fatalFailures = new CopyOnWriteArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Map<Integer, Config> configs = new TreeMap<>();
    private final Map<Integer, GatedDisk> disks = new TreeMap<>();
    private final Map<Integer, Server> servers = new TreeMap<>();

    /** @param settings additional lines for every zoo.cfg */
    public TestEnsemble(Path folder, int size, String... settings) throws Exception {
        var lines = new StringBuilder("admin.enableServer=false\n" + String.join("\n", settings) + "\n");
        var clientPorts = new TreeMap<Integer, Integer>();
        for (int id = 1; id <= size; id++) {
            clientPorts.put(id, FreePorts.next());
            if (size > 1) {
                lines.append("server.%d=127.0.0.1:%d:%d;127.0.0.1:%d\n"
                        .formatted(id, FreePorts.next(), FreePorts.next(), clientPorts.get(id)));
            }
        }
        for (int id = 1; id <= size; id++) {
            var home = Files.createDirectories(folder.resolve(Integer.toString(id)));
            var file = Files.writeString(
                    home.resolve("zoo.cfg"),
                    lines + "dataDir=" + home.resolve("data") + "\nclientPort=" + clientPorts.get(id) + "\n");
            configs.put(id, Config.load(file, Map.of("QUORATE_ID", Integer.toString(id)), null));
            disks.put(id, new GatedDisk(new NioDisk()));
        }
        for (int id = 1; id <= size; id++) {
            start(id);
        }
        await().atMost(LIMIT).until(() -> servers.keySet().stream().allMatch(this::isInSync));
    }

    void start(int id) throws Exception {
        servers.put(id, Server.start(config(id), forceNs -> disk(id), (code, what, cause) -> {
            fatalFailures.add("member " + id + ": " + what + ": " + cause);
            blockUntilClosed();
        }));
    }

    /** Blocks the calling thread, in place of the exit of a real process. */
    private void blockUntilClosed() {
        try {
            closing.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    void stop(int id) {
        server(id).close();
        servers.remove(id);
    }

    private Config config(int id) {
        return Objects.requireNonNull(configs.get(id));
    }

    GatedDisk disk(int id) {
        return Objects.requireNonNull(disks.get(id));
    }

    public Server server(int id) {
        var server = servers.get(id);
        if (server == null) {
            throw new IllegalStateException("Member " + id + " is not running");
        }
        return server;
    }

    /** Returns the {@code host:port} for clients of a member. */
    public String address(int id) {
        return config(id).clientAddress();
    }

    public InetSocketAddress socketAddress(int id) {
        return config(id).ports().client();
    }

    /** Fetches the member's state from its loop. */
    public MemberView observe(int id) {
        var server = server(id);
        var view = new CompletableFuture<MemberView>();
        server.loop().post(() -> view.complete(server.observe()));
        return view.orTimeout(20, TimeUnit.SECONDS).join();
    }

    PeerView peer(int id) {
        return observe(id).status().peer();
    }

    boolean isInSync(int id) {
        return peer(id).inSync();
    }

    int leader() {
        await().atMost(LIMIT).until(() -> servers.keySet().stream().anyMatch(this::leads));
        return servers.keySet().stream().filter(this::leads).findFirst().orElseThrow();
    }

    private boolean leads(int id) {
        var peer = peer(id);
        return peer.role() == RoleName.LEADING && peer.inSync();
    }

    /** Returns a member that is neither the leader nor {@code except}. */
    int follower(int except) {
        int leader = leader();
        return servers.keySet().stream()
                .filter(id -> id != leader && id != except)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        closing.countDown();
        disks.values().forEach(disk -> disk.setStalled(false));
        servers.values().forEach(Server::close);
    }
}
