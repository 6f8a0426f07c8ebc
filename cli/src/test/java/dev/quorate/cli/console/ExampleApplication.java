package dev.quorate.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.EPHEMERAL;
import static org.apache.zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.CreateMode.PERSISTENT_SEQUENTIAL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import dev.quorate.cli.Cli;
import dev.quorate.cli.connect.Login;
import dev.quorate.cli.connect.Session;
import dev.quorate.testkit.BackgroundLoad;
import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.GetDataRequest;

/** Gives the console something to show: a shop's data and its past, locks, a busy client and a slow one. */
final class ExampleApplication implements AutoCloseable {
    static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static final String CONFIG = """
            {"database":{"host":"pg-%s.internal","port":5432,"poolSize":%d},"timeoutMs":2500,\
            "features":["gift-cards","express-checkout"],"accountId":9007199254740993,"debug":false}""";
    private static final String REPORT = "/reports/daily";
    private static final String LONG_LOCK = "/locks/warehouse/nightly-reconciliation/eu-west-1a/orders-and-returns";
    private static final int OPS_PER_MULTI = 5000;

    private final String servers;
    private final List<Session> sessions = new ArrayList<>();
    private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();

    ExampleApplication(String servers) {
        this.servers = servers;
    }

    ZooKeeper connect(String user) throws InterruptedException {
        return connect(user, "secret-password");
    }

    private ZooKeeper connect(String user, String password) throws InterruptedException {
        var session = Session.open(servers, null, new Login.Password(user, password, false), Duration.ofMinutes(1));
        sessions.add(session);
        return session.zooKeeper();
    }

    /** Writes the tree. Its last change is that the user {@code cleanup-job} deletes {@code /app/config}. */
    void writeData() throws KeeperException, InterruptedException {
        ZooKeeper deployer = connect("deployer");
        for (String service : List.of("checkout", "payments", "search")) {
            createZnode(
                    deployer,
                    "/app/config/" + service,
                    CONFIG.formatted(service, 20).getBytes(UTF_8));
            createZnode(
                    deployer,
                    "/services/" + service + "/config",
                    CONFIG.formatted(service, 20).getBytes(UTF_8));
            createZnode(deployer, "/services/" + service + "/instances", new byte[0]);
        }
        deployer.setData(
                "/services/payments/config", CONFIG.formatted("payments-2", 50).getBytes(UTF_8), -1);
        createZnode(deployer, "/app/motd", "Welcome to the shop".getBytes(UTF_8));
        createZnode(
                deployer,
                "/app/routes",
                Value.gzip("{\"/cart\":\"checkout\",\"/pay\":\"needle-gateway\"}".getBytes(UTF_8)));
        createZnode(deployer, "/app/secrets", "for the deployer only".getBytes(UTF_8));
        deployer.setACL("/app/secrets", ZooDefs.Ids.CREATOR_ALL_ACL, -1);
        var random = new Random(1);
        byte[] report = new byte[256 << 10];
        random.nextBytes(report);
        createZnode(deployer, REPORT, report);
        for (String table : List.of("orders", "events", "carts", "stock")) {
            createChildren(
                    deployer,
                    "/warehouse/" + table,
                    200 + random.nextInt(900),
                    "part-%05d"::formatted,
                    100 + random.nextInt(400));
        }
        createChildren(deployer, "/queue/emails", 2500, "job-%010d"::formatted, 60);
        ZKUtil.deleteRecursive(connect("cleanup-job"), "/app/config");
    }

    /** Creates the tenant {@code kafka}, which then deletes a subtree of its own. */
    void writeTenant(Cli cli, Path folder) throws IOException, KeeperException, InterruptedException {
        String password = "the-password-of-kafka";
        cli.ok(
                "tenant",
                "kafka",
                "--path=/tenants/kafka",
                "--max-znodes=100",
                "--max-bytes=64Mi",
                "--add-password-file=" + Files.writeString(folder.resolve("kafka"), password));
        ZooKeeper kafka = connect("kafka", password);
        kafka.create("/tenants/kafka/brokers", new byte[0], OPEN_ACL_UNSAFE, PERSISTENT);
        kafka.create("/tenants/kafka/brokers/ids", new byte[0], OPEN_ACL_UNSAFE, PERSISTENT);
        ZKUtil.deleteRecursive(kafka, "/tenants/kafka/brokers");
        repeat(Duration.ofMillis(50), () -> kafka.exists("/tenants/kafka/controller", false));
    }

    void writeMarkup() throws KeeperException, InterruptedException {
        ZooKeeper client = connect(MARKUP);
        createZnode(client, "/markup/" + MARKUP, (MARKUP + "<script>alert(2)</script>").getBytes(UTF_8));
        createZnode(client, "/reordered/a\u202etxt.exe", "one\u202etwo\nthree".getBytes(UTF_8));
        client.create("/markup/" + MARKUP + "/_c_1-lock-", new byte[0], OPEN_ACL_UNSAFE, EPHEMERAL_SEQUENTIAL);
    }

    /** Deletes a subtree, a parent that has had 6,000 children, and a queue that its consumer has used. Two deploys overwrite data. */
    void writeAccidents() throws KeeperException, InterruptedException {
        ZooKeeper client = connect("worker");
        for (String path : List.of("db/k1", "db/k2", "web/k1", "web/k2")) {
            createZnode(client, "/accidents/tree/" + path, path.getBytes(UTF_8));
        }
        ZKUtil.deleteRecursive(client, "/accidents/tree");

        createZnode(client, "/accidents/numbered/ids", new byte[0]);
        for (int i = 0; i < 120; i++) {
            var steps = new ArrayList<Op>();
            for (int step = 0; step < 50; step++) {
                steps.add(Op.create("/accidents/numbered/ids/id", null, OPEN_ACL_UNSAFE, PERSISTENT));
                steps.add(Op.delete("/accidents/numbered/ids/id", -1));
            }
            client.multi(steps);
        }
        ZooKeeper cleaner = connect("cleaner");
        cleaner.sync("/");
        ZKUtil.deleteRecursive(cleaner, "/accidents/numbered");

        createChildren(client, "/accidents/deploy", 300, "k%03d"::formatted, 4);
        createChildren(client, "/accidents/contested", 300, "k%03d"::formatted, 4);
        ZooKeeper script = connect("script");
        script.sync("/");
        for (String parent : List.of("/accidents/deploy", "/accidents/contested")) {
            (parent.endsWith("deploy") ? script : client)
                    .multi(IntStream.range(0, 295)
                            .mapToObj(i -> Op.setData(parent + "/k%03d".formatted(i), "bad".getBytes(UTF_8), -1))
                            .toList());
        }
        script.delete("/accidents/deploy/k299", -1);
        createZnode(script, "/accidents/deploy/new", new byte[0]);

        ZooKeeper consumer = connect("consumer");
        createZnode(client, "/accidents/queue", new byte[0]);
        for (int i = 0; i < 5; i++) {
            String job = client.create("/accidents/queue/job-", new byte[1], OPEN_ACL_UNSAFE, PERSISTENT_SEQUENTIAL);
            if (i < 3) {
                consumer.delete(job, -1);
            }
        }
        consumer.sync("/");
        ZKUtil.deleteRecursive(consumer, "/accidents/queue");
    }

    /** Starts the services, which register and queue for locks, and the clients that cause the load. */
    void startClients() throws KeeperException, InterruptedException {
        for (String service : List.of("checkout", "payments", "search")) {
            for (int instance = 1; instance <= 3; instance++) {
                ZooKeeper client = connect(service + "-" + instance);
                String own = "/services/" + service + "/instances/" + service + "-" + instance;
                client.create(own, ("10.0.3." + instance + ":8443").getBytes(UTF_8), OPEN_ACL_UNSAFE, EPHEMERAL);
                client.getChildren("/services/payments/instances", event -> {});
                if (instance == 1) {
                    createZnode(client, "/locks/" + service, new byte[0]);
                }
                client.create(
                        "/locks/" + service + "/_c_" + (9 - instance) + "-lock-",
                        new byte[0],
                        OPEN_ACL_UNSAFE,
                        EPHEMERAL_SEQUENTIAL);
                repeat(
                        Duration.ofMillis(250L * instance),
                        () -> client.getData("/services/" + service + "/config", event -> {}, null));
            }
        }
        createZnode(connect("loader"), LONG_LOCK, new byte[0]);
        for (String user :
                List.of("nightly-reconciliation-job", "nightly-reconciliation-job-of-the-warehouse-in-eu-west-1a")) {
            connect(user).create(LONG_LOCK + "/_c_1-lock-", new byte[0], OPEN_ACL_UNSAFE, EPHEMERAL_SEQUENTIAL);
        }
        ZooKeeper indexer = connect("indexer");
        createZnode(indexer, "/warehouse/offset", new byte[0]);
        repeat(Duration.ofMillis(10), () -> indexer.getChildren("/services/search/instances", false));
        ZooKeeper loader = connect("loader");
        repeat(
                Duration.ofMillis(100),
                () -> loader.setData(
                        "/warehouse/offset",
                        Long.toString(System.currentTimeMillis()).getBytes(UTF_8),
                        -1));
    }

    /** Starts the user {@code report-export}, who requests much data and is late to read the replies. */
    void startSlowClient(InetSocketAddress member) {
        int reads = 80;
        var login = new AuthPacket(0, "digest", "report-export:secret-password".getBytes(UTF_8));
        repeat(Duration.ofSeconds(5), () -> {
            try (var client = new RawClient(member, 64 << 10)) {
                client.handshake();
                client.send(Jute.request(-4, ZooDefs.OpCode.auth, login));
                for (int xid = 1; xid <= reads; xid++) {
                    client.send(Jute.request(xid, ZooDefs.OpCode.getData, new GetDataRequest(REPORT, false)));
                }
                Thread.sleep(Duration.ofMillis(1200));
                client.send(RawClient.request(reads + 1, ZooDefs.OpCode.closeSession));
                client.awaitClose();
            }
        });
    }

    void repeat(Duration pause, BackgroundLoad.Work step) {
        var unused = workers.submit(() -> {
            while (true) {
                try {
                    step.run();
                } catch (KeeperException | IOException duringAnElection) {
                    // The next step tries again.
                }
                Thread.sleep(pause);
            }
        });
    }

    /** Also creates the missing ancestors. */
    static void createZnode(ZooKeeper client, String path, byte[] data) throws KeeperException, InterruptedException {
        String parent = path.substring(0, path.lastIndexOf('/'));
        if (!parent.isEmpty() && client.exists(parent, false) == null) {
            createZnode(client, parent, new byte[0]);
        }
        client.create(path, data, OPEN_ACL_UNSAFE, PERSISTENT);
    }

    static void createChildren(ZooKeeper client, String parent, int count, IntFunction<String> name, int dataBytes)
            throws KeeperException, InterruptedException {
        createZnode(client, parent, new byte[0]);
        byte[] data = "x".repeat(dataBytes).getBytes(UTF_8);
        var ops = new ArrayList<Op>();
        for (int i = 0; i < count; i++) {
            ops.add(Op.create(parent + "/" + name.apply(i), data, OPEN_ACL_UNSAFE, PERSISTENT));
            if (ops.size() == OPS_PER_MULTI / (1 + dataBytes / 50) || i == count - 1) {
                client.multi(ops);
                ops.clear();
            }
        }
    }

    @Override
    public void close() {
        workers.shutdownNow();
        sessions.parallelStream().forEach(Session::close);
    }
}
