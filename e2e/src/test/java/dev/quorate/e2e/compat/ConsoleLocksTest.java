package dev.quorate.e2e.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.Main;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.e2e.RunningConsole;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes of Curator and kazoo, and checks the locks that the console finds. */
@Tag("full")
class ConsoleLocksTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** Each client starts its recipe once the previous one has created its znode, or waits for that znode. */
    private static final String KAZOO = """
            import sys, threading, time
            from kazoo.client import KazooClient

            a, b, c, d = (KazooClient(sys.argv[1], auth_data=[("digest", name + ":p")]) for name in "abcd")
            for client in (a, b, c, d):
                client.start()

            def queue(path, work):
                children = lambda: len(a.get_children(path)) if a.exists(path) else 0
                before = children()
                threading.Thread(target=work, daemon=True).start()
                while children() == before:
                    time.sleep(0.01)

            for client in (a, b, c):
                queue("/mutex", client.Lock("/mutex").acquire)
                queue("/vote", lambda client=client: client.Election("/vote").run(threading.Event().wait))
            for lock in (a.ReadLock("/rw"), b.ReadLock("/rw"), c.WriteLock("/rw"), d.ReadLock("/rw")):
                queue("/rw", lock.acquire)
            for client in (a, b):
                client.Semaphore("/pool", max_leases=2).acquire()
            for client in (c, d):
                queue("/pool-__lock__", client.Semaphore("/pool", max_leases=2).acquire)
            a.Semaphore("/quiet", max_leases=2).acquire()
            a.Lock("/lasting").acquire(ephemeral=False)
            queue("/lasting", b.Lock("/lasting").acquire)

            queue("/leader-barrier", a.DoubleBarrier("/leader-barrier", 2).enter)
            a.Party("/masters").join()
            a.ShallowParty("/controllers", "lock").join()
            for path in ("/services/clock-service", "/cluster/masters", "/brokers/ids/webmaster-01"):
                a.create(path, ephemeral=True, makepath=True)
                a.create(path + "s/n_", ephemeral=True, sequence=True, makepath=True)
            print("Ready", flush=True)
            sys.stdin.read()
            """;

    private final Path folder;
    private final EnsembleProcesses ensemble;
    private final RunningConsole console;
    private final List<CuratorFramework> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private interface Work {
        void run() throws Exception;
    }

    ConsoleLocksTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        ensemble = EnsembleProcesses.start(
                new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 1).withAdminToken("the-admin-token"));
        var pipes = new Terminal.Devices(Terminal.Device.PIPE, Terminal.Device.PIPE, Terminal.Device.PIPE);
        var variables = Map.of(
                "QUORATE_SERVER", ensemble.connectString(),
                "QUORATE_ENDPOINTS", ensemble.member(1).adminAddress().getAuthority(),
                "QUORATE_TOKEN", "the-admin-token");
        console = new RunningConsole(out -> Main.run(
                new Terminal(InputStream.nullInputStream(), out, OutputStream.nullOutputStream(), pipes, variables),
                false,
                "ui"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        clients.forEach(CuratorFramework::close);
        console.close();
        ensemble.close();
    }

    @Test
    void kazoosLocksHaveTheirHoldersAndItsOtherRecipesAreNoLocks() throws Exception {
        Path log = folder.resolve("kazoo.log");
        try (var kazoo = new ChildProcess(
                new ProcessBuilder(Kazoo.python().toString(), "-c", KAZOO, ensemble.connectString()), log)) {
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(Files.readString(log)).contains("Ready"));
            kazoo.checkAlive("kazoo");
            awaitLocks(
                    "/mutex [a] [b, c]",
                    "/vote [a] [b, c]",
                    "/rw [a, b] [c, d]",
                    "/pool [a, b] [c, d]",
                    "/quiet [a] []",
                    "/lasting [no session] [b]");
        }
    }

    @Test
    void curatorsLocksHaveTheirHoldersAndItsOtherRecipesAreNoLocks() throws Exception {
        CuratorFramework a = connect("a");
        CuratorFramework b = connect("b");
        CuratorFramework c = connect("c");
        CuratorFramework d = connect("d");
        for (CuratorFramework client : List.of(a, b)) {
            queue("/mutex", new InterProcessMutex(client, "/mutex")::acquire);
            queue("/latch", new LeaderLatch(client, "/latch")::start);
            queue("/selector", new LeaderSelector(client, "/selector", new LeaderSelectorListenerAdapter() {
                @Override
                public void takeLeadership(CuratorFramework leader) throws InterruptedException {
                    new CountDownLatch(1).await();
                }
            })::start);
            queue("/rw", new InterProcessReadWriteLock(client, "/rw").readLock()::acquire);
            new InterProcessSemaphoreV2(client, "/pool", 2).acquire();
        }
        queue("/rw", new InterProcessReadWriteLock(c, "/rw").writeLock()::acquire);
        queue("/rw", new InterProcessReadWriteLock(d, "/rw").readLock()::acquire);
        queue("/pool/leases", new InterProcessSemaphoreV2(c, "/pool", 2)::acquire);
        queue("/pool/locks", new InterProcessSemaphoreV2(d, "/pool", 2)::acquire);
        new InterProcessSemaphoreV2(a, "/quiet", 3).acquire(2);
        new InterProcessSemaphoreMutex(a, "/single").acquire();
        queue("/single/leases", new InterProcessSemaphoreMutex(b, "/single")::acquire);
        var both = new InterProcessReadWriteLock(a, "/both");
        both.writeLock().acquire();
        queue("/both", new InterProcessReadWriteLock(b, "/both").writeLock()::acquire);
        both.readLock().acquire();

        queue("/leader-barrier", new DistributedDoubleBarrier(a, "/leader-barrier", 2)::enter);
        queue("/masters", new GroupMember(a, "/masters", "master")::start);

        awaitLocks(
                "/mutex [a] [b]",
                "/latch [a] [b]",
                "/selector [a] [b]",
                "/rw [a, b] [c, d]",
                "/pool [a, b] [c, d]",
                "/quiet [a, a] []",
                "/single [a] [b]",
                "/both [a] [b]");
    }

    private CuratorFramework connect(String user) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(ensemble.connectString())
                .retryPolicy(new RetryNTimes(10, 500))
                .authorization("digest", (user + ":p").getBytes(UTF_8))
                .build();
        clients.add(client);
        client.start();
        return client;
    }

    /** Starts work that may block, and waits until it has added a child to the path. */
    private void queue(String path, Work work) throws Exception {
        int before = children(path);
        var unused = threads.submit(() -> {
            work.run();
            return null;
        });
        await().atMost(LIMIT).until(() -> children(path) > before);
    }

    private int children(String path) throws Exception {
        var stat = clients.getFirst().checkExists().forPath(path);
        return stat == null ? 0 : stat.getNumChildren();
    }

    private void awaitLocks(String... expected) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(console.locks())
                        .map(lock -> lock.get("path").asText() + " "
                                + users(lock.get("holders")).stream().sorted().toList() + " "
                                + users(lock.get("waiters")))
                        .containsExactlyInAnyOrder(expected));
    }

    private static List<String> users(JsonNode contenders) {
        return contenders
                .valueStream()
                .map(each ->
                        each.at("/client/identities/0").asText("no session").replace("digest:", ""))
                .toList();
    }
}
