package dev.quorate.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.features.Feature.Baseline;
import dev.quorate.bench.features.Feature.Group;
import dev.quorate.bench.features.Feature.Sizes;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.security.sasl.Sasl;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.SaslClientCallbackHandler;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/** The rows of the client protocol and the admin port, which repeat a request on a warm standalone server. */
final class RequestRows {
    /** Short requests go in batches of this size, because one alone would measure only the round trip. */
    private static final int BATCH = 100;

    /** Clients split their watches into packets of about 128 KiB. */
    private static final int WATCHES_PER_PACKET = 8_000;

    private static final String PASSWORD = "password-of-the-benchmark";
    private static final Credential CERTIFICATE = new TestCa("features").issue("CN=member", "127.0.0.1", "localhost");

    private static final Sizes OPERATIONS = new Sizes(10, 1_000, "operations");
    private static final Sizes CHILDREN = new Sizes(1_000, 100_000, "children");
    private static final Sizes BYTES = new Sizes(10_000, 1_000_000, "bytes");
    private static final Sizes LOGINS = new Sizes(1, 10, "sessions");
    private static final Sizes WATCHERS = new Sizes(10, 1_000, "watchers");
    private static final Sizes ENTRIES = new Sizes(2, 200, "ACL entries");
    private static final Sizes SESSIONS = new Sizes(20, 2_000, "sessions");

    /** Each run adds a tenant, and an ensemble can have 1,000. */
    private static final Sizes TENANTS = new Sizes(10, 900, "tenants");

    /** The configurations of the servers. */
    private enum Setup {
        PLAIN,
        /** ZooKeeper keeps its last 500 transactions on the heap. */
        LARGE_HEAP,
        /** ZooKeeper needs its slower connection factory for TLS. */
        TLS,
        SASL,
        TENANTS,
        AUDIT
    }

    private interface Request {
        Cost run(Scene scene, int size) throws Exception;
    }

    private RequestRows() {}

    static List<Group> groups() {
        Request listings = busy((scene, size) -> scene.time(() -> {
            ask(scene, "dump", size);
            ask(scene, "cons", size);
        }));
        var mntr = new Baseline("ZooKeeper's mntr", job(Product.ZOOKEEPER, Setup.PLAIN, word("mntr")));
        var dumpAndCons = new Baseline("ZooKeeper's dump and cons", job(Product.ZOOKEEPER, Setup.PLAIN, listings));
        List<Feature> plain = List.of(
                both("set-watches", new Sizes(1_000, 50_000, "watches"), RequestRows::setWatches),
                both("multi-set", OPERATIONS, RequestRows::multiSet),
                both("multi-create", OPERATIONS, RequestRows::multiCreate),
                both("multi-read", OPERATIONS, RequestRows::multiRead),
                both("get-children", CHILDREN, RequestRows::getChildren),
                both("count-children", CHILDREN, RequestRows::countChildren),
                both("get-ephemerals", new Sizes(100, 10_000, "ephemerals"), RequestRows::getEphemerals),
                both("close-ephemerals", new Sizes(200, 20_000, "ephemerals"), RequestRows::closeWithEphemerals),
                both("session", LOGINS, (scene, size) -> logins(scene, size, _ -> {})),
                both("watch-once", WATCHERS, RequestRows::watchOnce),
                both("watch-recursive", WATCHERS, RequestRows::watchRecursive),
                both("acl-create", ENTRIES, RequestRows::createWithAcl),
                both("acl-read", ENTRIES, RequestRows::readWithAcl),
                both("mntr", SESSIONS, word("mntr")),
                both("dump", SESSIONS, word("dump")),
                both("wchc", SESSIONS, word("wchc")),
                new Feature("metrics", SESSIONS, ours(busy(admin("/metrics", "", "quorate_"))), mntr),
                new Feature("admin-status", SESSIONS, ours(busy(admin("/v1/status", "", "\"inSync\":true"))), mntr),
                new Feature(
                        "admin-sessions",
                        SESSIONS,
                        ours(busy(admin("/v1/sessions", "{\"all\":true}", "/owned-"))),
                        dumpAndCons),
                new Feature("console-clients", SESSIONS, RequestRows::consoleClients, dumpAndCons),
                both("session-sasl", LOGINS, Setup.SASL, (scene, size) -> logins(scene, size, RequestRows::sasl)),
                forTenant(
                        "tenant-read",
                        (scene, _) ->
                                scene.time(scene.wire(), BATCH, OpCode.getData, read(scene.root()), Server.DATA_BYTES)),
                forTenant(
                        "tenant-write",
                        (scene, _) ->
                                scene.time(scene.wire(), BATCH, OpCode.setData, write(scene.root(), Scene.DATA), 0)),
                forTenant("tenant-metrics", admin("/metrics", "", "quorate_")),
                new Feature(
                        "audit",
                        OPERATIONS,
                        job(Product.QUORATE, Setup.AUDIT, RequestRows::auditedMulti),
                        new Baseline("no audit", ours(RequestRows::multiSet))));
        List<Feature> large = List.of(
                both("set-large", BYTES, Setup.LARGE_HEAP, (scene, size) -> setValue(scene, scene.wire(), size)),
                both("get-large", BYTES, Setup.LARGE_HEAP, (scene, size) -> getValue(scene, scene.wire(), size)));
        List<Feature> tls = List.of(
                both("session-tls", LOGINS, Setup.TLS, RequestRows::tlsLogins),
                both("set-large-tls", BYTES, Setup.TLS, (scene, size) -> setValue(scene, scene.open(tls()), size)),
                both("get-large-tls", BYTES, Setup.TLS, (scene, size) -> getValue(scene, scene.open(tls()), size)));
        return List.of(
                new Group("requests", false, plain), new Group("large", false, large), new Group("tls", false, tls));
    }

    private static Feature both(String name, Sizes sizes, Request request) {
        return both(name, sizes, Setup.PLAIN, request);
    }

    private static Feature both(String name, Sizes sizes, Setup setup, Request request) {
        var baseline = new Baseline("ZooKeeper", job(Product.ZOOKEEPER, setup, request));
        return new Feature(name, sizes, job(Product.QUORATE, setup, request), baseline);
    }

    private static Feature.Job ours(Request request) {
        return job(Product.QUORATE, Setup.PLAIN, request);
    }

    private static Feature.Job job(Product product, Setup setup, Request request) {
        return (lab, size) -> {
            try (var scene = new Scene(lab, server(lab, product, setup))) {
                return request.run(scene, size);
            }
        };
    }

    private static Server server(Lab lab, Product product, Setup setup) throws Exception {
        ProcessSettings settings = switch (setup) {
            case PLAIN, TENANTS -> lab.settings();
            case LARGE_HEAP -> lab.settings().withHeap("3g");
            case TLS -> lab.settings().withHeap("3g").withTls(CERTIFICATE);
            case AUDIT -> lab.settings().withFlag("-Dzookeeper.audit.enable=true");
            case SASL -> {
                String jaas = "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_app=\""
                        + PASSWORD + "\"; };";
                yield lab.settings()
                        .withFlag("-Djava.security.auth.login.config="
                                + Files.writeString(lab.newPath("jaas.conf"), jaas))
                        .withFlag("-Dzookeeper.fips-mode=false")
                        .withFlag(
                                "-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
            }
        };
        return lab.server(product, setup.name(), settings);
    }

    private static GetDataRequest read(String path) {
        return new GetDataRequest(path, false);
    }

    private static SetDataRequest write(String path, byte[] data) {
        return new SetDataRequest(path, data, -1);
    }

    /** Each repeat has a new session. The watches of the one before it must fire. */
    private static Cost setWatches(Scene scene, int size) throws Exception {
        List<String> paths = scene.createChildren(size);
        List<List<String>> packets =
                paths.stream().gather(Gatherers.windowFixed(WATCHES_PER_PACKET)).toList();
        var sessions = new ArrayDeque<Wire>();
        var frames = new ArrayDeque<byte[]>();
        return scene.time(
                () -> {
                    scene.wire().call(OpCode.setData, write(paths.getLast(), Scene.DATA));
                    if (!sessions.isEmpty()) {
                        sessions.getFirst().awaitNotification();
                        scene.end(sessions.remove());
                    }
                    long zxid = scene.wire().zxid();
                    frames.add(Jute.frames(
                            packets.size(),
                            OpCode.setWatches,
                            i -> new SetWatches(zxid, packets.get(i), List.of(), List.of())));
                    sessions.add(scene.open());
                },
                () -> sessions.getFirst().call(packets.size(), frames.remove()));
    }

    private static Cost multiSet(Scene scene, int size) throws Exception {
        return scene.time(scene.wire()
                .multi(scene.createChildren(size).stream()
                        .map(path -> Op.setData(path, Scene.DATA, -1))
                        .toList()));
    }

    private static Cost auditedMulti(Scene scene, int size) throws Exception {
        Cost cost = multiSet(scene, size);
        try (Stream<String> log = Files.lines(scene.server().first().log())) {
            Feature.check(log.anyMatch(line -> line.contains(scene.root() + "/0\"")), "nothing was audited");
        }
        return cost;
    }

    private static Cost multiCreate(Scene scene, int size) throws Exception {
        List<String> paths = scene.createChildren(size);
        return scene.time(
                scene.wire()
                        .multi(paths.stream().map(path -> Op.delete(path, -1)).toList()),
                scene.wire()
                        .multi(paths.stream()
                                .map(path -> Op.create(path, Scene.DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                                .toList()));
    }

    private static Cost multiRead(Scene scene, int size) throws Exception {
        var reads = new MultiOperationRecord(
                scene.createChildren(size).stream().map(Op::getData).toList());
        return scene.time(scene.wire(), 1, OpCode.multiRead, reads, size * Server.DATA_BYTES);
    }

    private static Cost getChildren(Scene scene, int size) throws Exception {
        scene.createChildren(size);
        return scene.time(scene.wire(), 1, OpCode.getChildren, new GetChildrenRequest(scene.root(), false), size * 5);
    }

    private static Cost countChildren(Scene scene, int size) throws Exception {
        scene.createChildren(size);
        return counting(scene, OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(scene.root()), size);
    }

    private static Cost getEphemerals(Scene scene, int size) throws Exception {
        List<String> paths = scene.paths(size);
        scene.wire().create(paths, Scene.DATA, CreateMode.EPHEMERAL);
        return counting(scene, OpCode.getEphemerals, new GetEphemeralsRequest(paths.getLast()), 1);
    }

    /** Times a request whose reply begins with this count. */
    private static Cost counting(Scene scene, int opcode, Record request, int count) throws Exception {
        byte[] frame = Jute.frames(1, opcode, _ -> request);
        return scene.time(() ->
                Feature.check(ByteBuffer.wrap(scene.wire().call(1, frame)).getInt() == count, "another count"));
    }

    /** The next repeat's creates would fail if an ephemeral znode were left. */
    private static Cost closeWithEphemerals(Scene scene, int size) throws Exception {
        List<String> paths = scene.paths(size);
        var sessions = new ArrayDeque<Wire>();
        return scene.time(
                () -> {
                    sessions.add(scene.open());
                    sessions.getFirst().create(paths, Scene.DATA, CreateMode.EPHEMERAL);
                },
                () -> scene.end(sessions.remove()));
    }

    private static Cost setValue(Scene scene, Wire session, int size) throws Exception {
        return scene.time(session, 1, OpCode.setData, write(scene.root(), Znodes.data(size)), 0);
    }

    private static Cost getValue(Scene scene, Wire session, int size) throws Exception {
        session.call(OpCode.setData, write(scene.root(), Znodes.data(size)));
        return scene.time(session, 1, OpCode.getData, read(scene.root()), size);
    }

    /** Opens and closes sessions, one after the other. */
    private static Cost logins(Scene scene, int size, Scene.Step login) throws Exception {
        return scene.time(() -> {
            for (int i = 0; i < size; i++) {
                Wire session = scene.open();
                login.run(session);
                scene.end(session);
            }
        });
    }

    private static void sasl(Wire session) throws IOException {
        var client = Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"},
                "app",
                "zookeeper",
                "zk-sasl-md5",
                null,
                new SaslClientCallbackHandler(PASSWORD, "Client"));
        for (byte[] token = new byte[0]; !client.isComplete(); ) {
            byte[] challenge = session.call(OpCode.sasl, new GetSASLRequest(token));
            token = client.evaluateChallenge(Arrays.copyOfRange(challenge, Integer.BYTES, challenge.length));
        }
    }

    /** Returns a new context, which has no TLS session to resume. */
    private static SocketFactory tls() {
        return CERTIFICATE.context().getSocketFactory();
    }

    private static Cost tlsLogins(Scene scene, int size) throws Exception {
        var contexts = new ArrayDeque<SocketFactory>();
        return scene.time(() -> Stream.generate(RequestRows::tls).limit(size).forEach(contexts::add), () -> {
            while (!contexts.isEmpty()) {
                scene.end(scene.open(contexts.remove()));
            }
        });
    }

    private static Cost watchOnce(Scene scene, int size) throws Exception {
        List<Wire> watchers = scene.open(size, _ -> {});
        return scene.time(
                () -> {
                    for (Wire watcher : watchers) {
                        watcher.call(OpCode.getData, new GetDataRequest(scene.root(), true));
                    }
                },
                () -> notify(scene, scene.root(), watchers));
    }

    private static Cost watchRecursive(Scene scene, int size) throws Exception {
        String child = scene.createChildren(1).getFirst();
        var request = new AddWatchRequest(scene.root(), AddWatchMode.PERSISTENT_RECURSIVE.getMode());
        List<Wire> watchers = scene.open(size, watcher -> watcher.call(OpCode.addWatch, request));
        return scene.time(() -> notify(scene, child, watchers));
    }

    private static void notify(Scene scene, String path, List<Wire> watchers) throws IOException {
        scene.wire().call(OpCode.setData, write(path, Scene.DATA));
        for (Wire watcher : watchers) {
            watcher.awaitNotification();
        }
    }

    /** Only the last entry admits the session. */
    private static List<Op> createsWithAcl(Scene scene, int entries) {
        List<ACL> acl = IntStream.range(0, entries)
                .mapToObj(i -> new ACL(Perms.ALL, new Id("ip", i == entries - 1 ? "127.0.0.1" : "10.0.0." + i)))
                .collect(Collectors.toCollection(ArrayList::new));
        return scene.paths(BATCH).stream()
                .map(path -> Op.create(path, Scene.DATA, acl, CreateMode.PERSISTENT))
                .toList();
    }

    private static Cost createWithAcl(Scene scene, int size) throws Exception {
        return scene.time(
                scene.wire()
                        .multi(scene.createChildren(BATCH).stream()
                                .map(path -> Op.delete(path, -1))
                                .toList()),
                scene.wire().multi(createsWithAcl(scene, size)));
    }

    private static Cost readWithAcl(Scene scene, int size) throws Exception {
        scene.wire().multi(createsWithAcl(scene, size)).run();
        return scene.time(scene.wire(), BATCH, OpCode.getData, read(scene.root() + "/0"), Server.DATA_BYTES);
    }

    /** Adds sessions, each with an ephemeral znode and a watch. */
    private static Request busy(Request request) {
        return (scene, size) -> {
            scene.open(size, session -> {
                session.create(List.of(scene.root() + "/owned-"), Scene.DATA, CreateMode.EPHEMERAL_SEQUENTIAL);
                session.call(OpCode.getData, new GetDataRequest(scene.root(), true));
            });
            return request.run(scene, size);
        };
    }

    private static Request word(String word) {
        return busy((scene, size) -> scene.time(() -> ask(scene, word, word.equals("mntr") ? 10 : size)));
    }

    private static void ask(Scene scene, String word, int minLines) throws IOException {
        String answer = RawClient.ask(scene.server().socket(), word);
        Feature.check(answer.lines().count() >= minLines, answer);
    }

    private static Request admin(String path, String body, String expected) {
        return (scene, _) -> scene.time(() -> {
            String answer = scene.server().admin(path, body);
            Feature.check(answer.contains(expected), answer);
        });
    }

    private static Cost consoleClients(Lab lab, int sessions) throws Exception {
        try (var console = new Console(lab, server(lab, Product.QUORATE, Setup.PLAIN))) {
            var page = new Stopwatch.Repeatable(() -> {
                JsonNode result = console.call("sessions", Map.of("filter", "", "order", "NEWEST", "offset", 0));
                Feature.check(result.path("total").asInt() >= sessions, result);
            });
            return ours(busy((scene, _) -> Stopwatch.repeatedly(lab, scene.server(), console.processes(), page)))
                    .run(lab, sessions);
        }
    }

    /** The row's znode becomes the subtree of a tenant, as which its session logs in. */
    private static Feature forTenant(String name, Request request) {
        Feature.Job job = (lab, size) -> {
            Server server = server(lab, Product.QUORATE, Setup.TENANTS);
            lab.shared(size + " tenants", Boolean.class, () -> {
                for (int i = 1; i < size; i++) {
                    setTenant(server, "other-" + i, "/other-" + i);
                }
                return true;
            });
            try (var scene = new Scene(lab, server)) {
                String tenant = "tenant-" + scene.root().substring(1);
                setTenant(server, tenant, scene.root());
                scene.wire().call(OpCode.auth, new AuthPacket(0, "digest", (tenant + ":" + PASSWORD).getBytes(UTF_8)));
                return request.run(scene, size);
            }
        };
        return new Feature(name, TENANTS, job, new Baseline("no tenants", ours(request)));
    }

    private static void setTenant(Server server, String name, String path) throws Exception {
        String identity = "digest:" + DigestAuthenticationProvider.generateDigest(name + ":" + PASSWORD);
        server.admin("/v1/tenants/set", """
                {"adopt": true, "tenant": {"name": "%s", "path": "%s", "identities": ["%s"]}}""".formatted(name, path, identity));
    }
}
