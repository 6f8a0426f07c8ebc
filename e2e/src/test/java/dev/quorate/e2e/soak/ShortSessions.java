package dev.quorate.e2e.soak;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.TenantSpec;
import dev.quorate.testkit.BackgroundLoad;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * Opens one session after another with ZooKeeper's own client, over TLS, as a tenant with a password. A session leaves
 * behind what the members must clean up: watches, ephemeral, container and TTL znodes, and an ACL. All names are new
 * and long, so a member that keeps one of them for each session grows by more than the tolerance.
 */
final class ShortSessions implements AutoCloseable {
    private static final String TENANT = "jobs";
    private static final String PASSWORD = "the password of the soak";
    /** Znodes that are written once, and that every later session samples. */
    private static final int STOCK = 2_000;

    private static final int SESSION_TIMEOUT_MS = 10_000;
    private static final String NAME_PADDING = "-".repeat(2_000);
    private static final int TTL_MS = 3_000;
    private static final int MAX_DATA_BYTES = 64 << 10;
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Set<Code> INTERRUPTED =
            EnumSet.of(Code.CONNECTIONLOSS, Code.SESSIONEXPIRED, Code.SESSIONMOVED, Code.OPERATIONTIMEOUT);

    private final SoakEnsemble ensemble;
    private final Random random;
    private final BackgroundLoad load = new BackgroundLoad("short sessions");
    private final AtomicLong completed = new AtomicLong();

    private static final class Client extends ZooKeeper {
        Client(SoakEnsemble ensemble) throws IOException {
            super(ensemble.connectString(), SESSION_TIMEOUT_MS, event -> {}, config(ensemble));
            addAuthInfo("digest", (TENANT + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        }

        private static ZKClientConfig config(SoakEnsemble ensemble) {
            var config = new ZKClientConfig();
            // A member that loses a reply still answers pings, so the session would wait forever.
            config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, "" + SoakEnsemble.LIMIT.toMillis());
            config.setProperty("zookeeper.client.secure", "true");
            config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty(
                    "zookeeper.ssl.trustStore.location",
                    ensemble.tls().trustFile().toString());
            return config;
        }

        /** Disconnects as a client that crashes does. */
        void abandon() {
            cnxn.disconnect();
        }
    }

    ShortSessions(SoakEnsemble ensemble, long seed) {
        this.ensemble = ensemble;
        this.random = new Random(seed);
    }

    /** Creates the tenant and its stock, which last for the whole soak. */
    static void createTenant(SoakEnsemble ensemble) {
        List<String> hashes = List.of(TenantSpec.passwordHash(TENANT, PASSWORD));
        ensemble.createTenant(new TenantSpec(TENANT, "/jobs", List.of(), hashes, TenantSpec.Limits.NONE));
        var stock = new ArrayList<>(List.of(Op.create("/jobs/stock", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        for (int i = 0; i < STOCK; i++) {
            stock.add(Op.create("/jobs/stock/" + i, stockData(i), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        }
        SoakEnsemble.waitFor("the stock exists")
                .ignoreExceptionsInstanceOf(KeeperException.class)
                .until(() -> {
                    try (var client = new Client(ensemble)) {
                        return client.exists("/jobs/stock", false) != null || client.multi(stock) != null;
                    }
                });
    }

    private static byte[] stockData(int index) {
        return bytes(new Random(index), 200);
    }

    private static byte[] bytes(Random source, int length) {
        byte[] data = new byte[length];
        source.nextBytes(data);
        return data;
    }

    void start() {
        load.repeat(this::runSession);
    }

    /** The sessions that no fault has interrupted. Throws if a session has seen a wrong result. */
    long completed() {
        load.check();
        return completed.get();
    }

    private void runSession() throws IOException, KeeperException, InterruptedException {
        try (var client = new Client(ensemble)) {
            work(client);
            if (random.nextInt(4) == 0) {
                client.abandon();
            }
            completed.incrementAndGet();
        } catch (KeeperException refused) {
            if (!INTERRUPTED.contains(refused.code())) {
                throw refused;
            }
        }
        Thread.sleep(PAUSE);
    }

    private void work(ZooKeeper client) throws KeeperException, InterruptedException {
        String job = "/jobs/" + Long.toHexString(random.nextLong()) + NAME_PADDING;
        client.addWatch(job, AddWatchMode.PERSISTENT_RECURSIVE);
        client.exists(job + "-never", true);
        client.getChildren("/jobs", true);

        byte[] data = bytes(random, random.nextInt(MAX_DATA_BYTES));
        var acl = new ArrayList<>(OPEN_ACL_UNSAFE);
        acl.add(new ACL(ZooDefs.Perms.READ, new Id("digest", job + ":hash")));
        var worker = (OpResult.CreateResult) client.multi(List.of(
                        Op.create(job, null, OPEN_ACL_UNSAFE, CreateMode.CONTAINER),
                        Op.create(job + "/worker-", data, acl, CreateMode.EPHEMERAL_SEQUENTIAL)))
                .getLast();
        client.create(job + "-note", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, TTL_MS);
        assertThat(client.getData(worker.getPath(), true, null)).isEqualTo(data);

        int first = random.nextInt(STOCK - 20);
        List<OpResult> stock = client.multi(IntStream.range(first, first + 20)
                .mapToObj(i -> Op.getData("/jobs/stock/" + i))
                .toList());
        for (int i = 0; i < stock.size(); i++) {
            assertThat(((OpResult.GetDataResult) stock.get(i)).getData()).isEqualTo(stockData(first + i));
        }

        try {
            throw new AssertionError("A tenant has listed the root: " + client.getChildren("/", false));
        } catch (KeeperException.NoAuthException expected) {
            // Only its own subtree is open to it.
        }
    }

    @Override
    public void close() throws InterruptedException {
        load.stop();
    }
}
