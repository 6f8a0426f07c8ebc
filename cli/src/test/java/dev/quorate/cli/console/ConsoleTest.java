package dev.quorate.cli.console;

import static dev.quorate.cli.console.ExampleApplication.createZnode;
import static dev.quorate.cli.console.RunningConsole.undo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Lag;
import dev.quorate.cli.backup.changes.ZnodeChange;
import dev.quorate.cli.backup.history.EnsembleHistory;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.console.HistoryCalls.Boundary;
import dev.quorate.cli.console.HistoryCalls.UndoSelection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.Relay;
import java.io.ByteArrayInputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's server against a member, without a browser. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class ConsoleTest {
    private static final byte[] EMPTY = new byte[0];

    private InProcessEnsemble ensemble;
    private ExampleApplication application;
    private ZooKeeper client;
    private RunningConsole console;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        ensemble = new InProcessEnsemble(folder, 1);
        application = new ExampleApplication(ensemble.clientAddress(1));
        client = application.connect("alice");
        console = new RunningConsole(ensemble.cli().start("ui", "--allow-writes"));
    }

    @AfterAll
    void stop() {
        console.close();
        application.close();
        ensemble.close();
    }

    @Test
    void callNeedsTheKeyAndTheOwnOriginAndHost() throws Exception {
        String own = console.origin.toString();
        assertThat(console.post("about", console.key, own, "{}").statusCode()).isEqualTo(200);
        assertThat(console.post("about", "wrong", own, "{}").statusCode()).isEqualTo(401);
        assertThat(console.post("about", console.token, own, "{}").statusCode()).isEqualTo(401);
        assertThat(console.post("sign-in", console.token, own, "").statusCode()).isEqualTo(401);
        assertThat(console.post("about", console.key, "http://127.0.0.1:1", "{}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(console.get("/api/about").statusCode()).isEqualTo(405);
        var address = new InetSocketAddress(console.origin.getHost(), console.origin.getPort());
        assertThat(RawClient.ask(address, "GET / HTTP/1.1\r\nHost: localhost.example\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 403");
    }

    @Test
    void servesOnlyItsOwnFilesUnderAStrictPolicy() throws Exception {
        for (String path :
                List.of("/", "/tree/a/b.js", "/app/main.js", "/lib/vue.js", "/lib/uplot.js", "/lib/uplot.css")) {
            var response = console.get(path);
            assertThat(response.statusCode()).as(path).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Security-Policy").orElseThrow())
                    .startsWith("default-src 'none'")
                    .doesNotContain("unsafe");
        }
        assertThat(console.get("/app/../console/main.js").statusCode()).isEqualTo(404);
    }

    @Test
    void withoutTheFlagAndTheTokenItOnlyReadsTheTree() throws Exception {
        createZnode(client, "/kept", EMPTY);
        try (var limited =
                new RunningConsole(ensemble.cli().env("QUORATE_TOKEN", "").start("ui"))) {
            var writes = Map.of(
                    "create",
                    Map.of("path", "/new", "content", "", "acl", List.of()),
                    "set-data",
                    Map.of("path", "/kept", "czxid", "0x1", "version", 0, "content", "", "gzip", false),
                    "set-acl",
                    Map.of("path", "/kept", "czxid", "0x1", "aversion", 0, "acl", List.of()),
                    "delete",
                    Map.of("path", "/kept", "newestCzxid", "0xfffffffff", "job", ""),
                    "undo",
                    Map.of("plan", "", "include", List.of(), "includeAll", false, "job", ""),
                    "preview-delete",
                    Map.of("path", "/kept"));
            for (var write : writes.entrySet()) {
                assertThat(limited.failure(write.getKey(), write.getValue())).contains("read-only");
            }
            assertThat(limited.failure("history", query("/", ""))).contains("needs the admin token");
            assertThat(limited.call("znode", Map.of("path", "/kept", "knownMzxid", ""))
                            .get("readable")
                            .asBoolean())
                    .isTrue();
        }
    }

    @Test
    void badOptionsFailAtOnce() {
        assertThat(ensemble.cli().fails(ExitCode.USAGE, "ui", "--server", ensemble.clientAddress(1) + "/app"))
                .contains("chroot");
        assertThat(ensemble.cli().fails(ExitCode.CONFLICT, "ui", "--port", "" + console.origin.getPort()))
                .contains("--port");
    }

    private static Map<String, ?> query(String path, String before) {
        return Map.of("path", path, "sinceMs", 0, "before", before, "kinds", ZnodeChange.Kind.values(), "session", "");
    }

    private List<String> history(String path) throws Exception {
        var lines = new ArrayList<String>();
        for (JsonNode change : console.call("history", query(path, "")).get("changes")) {
            lines.add(change.get("kind").asText() + " " + change.get("path").asText() + " " + change.get("znodes"));
        }
        return lines.reversed();
    }

    @Test
    void historyFoldsOnlyTheDeletesThatBelongTogether() throws Exception {
        createZnode(client, "/fold/tree/a/b", EMPTY);
        createZnode(client, "/fold/other", EMPTY);
        ExampleApplication.createChildren(client, "/fold/queue", 12, Integer::toString, 0);
        var deletes = new ArrayList<>(List.of("/fold/tree/a/b", "/fold/other", "/fold/tree/a", "/fold/tree"));
        client.getChildren("/fold/queue", false).forEach(name -> deletes.add("/fold/queue/" + name));
        client.multi(deletes.stream().map(path -> Op.delete(path, -1)).toList());

        assertThat(history("/fold"))
                .filteredOn(line -> line.startsWith("DELETE"))
                .containsExactlyInAnyOrder(
                        "DELETE /fold/other 1", "DELETE /fold/tree 3", "DELETE_CHILDREN /fold/queue 12");
    }

    @Test
    void historyHasWhatTookEffectAndNoHashOfAPassword() throws Exception {
        ZooKeeper owner = application.connect("bob");
        createZnode(owner, "/effects", "one".getBytes(UTF_8));
        owner.multi(List.of(Op.setData("/effects", "two".getBytes(UTF_8), -1), Op.setData("/effects", EMPTY, -1)));
        owner.setData("/effects", EMPTY, 99, (code, path, context, stat) -> {}, null);
        owner.create("/effects/e-", EMPTY, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL_SEQUENTIAL);
        String hash = DigestAuthenticationProvider.generateDigest("bob:secret-password")
                .substring("bob:".length());
        assertThat(console.call("sessions", Map.of("filter", "bob", "order", "NEWEST", "offset", 0))
                        .get("rows")
                        .toString())
                .contains("digest:bob", "/effects/e-0000000000")
                .doesNotContain(hash);
        owner.close();

        assertThat(history("/effects"))
                .containsExactly(
                        "CREATE /effects 1",
                        "SET_DATA /effects 1",
                        "SET_DATA /effects 1",
                        "CREATE /effects/e-0000000000 1",
                        "DELETE /effects/e-0000000000 1");
        JsonNode changes = console.call("history", query("/effects", "")).get("changes");
        assertThat(changes.at("/2/before/value/content").binaryValue())
                .asString(UTF_8)
                .isEqualTo("two");
        assertThat(changes.toString()).contains("digest:bob").doesNotContain(hash);
    }

    @Test
    void sessionsShowTheirTenant() throws Exception {
        String identity = "digest:" + DigestAuthenticationProvider.generateDigest("carol:secret-password");
        ensemble.cli().ok("tenant", "billing", "--path", "/billing", "--add-identity", identity);
        try (ZooKeeper carol = application.connect("carol")) {
            carol.exists("/billing", false);

            assertThat(console.call("sessions", Map.of("filter", "billing", "order", "NEWEST", "offset", 0))
                            .get("rows"))
                    .map(row -> row.at("/client/tenant").asText())
                    .containsExactly("billing");
            for (String tenant : List.of("billing", "bill")) {
                assertThat(console.call(
                                        "sessions",
                                        Map.of("filter", "tenant:" + tenant, "order", "NEWEST", "offset", 0))
                                .get("rows"))
                        .hasSize(tenant.equals("billing") ? 1 : 0);
            }
        }
    }

    @Test
    void pagesOfTheHistoryHaveEachChangeOnce() throws Exception {
        createZnode(client, "/paged", EMPTY);
        for (int batch = 0; batch < 3; batch++) {
            client.multi(Collections.nCopies(90, Op.setData("/paged", EMPTY, -1)));
        }
        JsonNode first = console.call("history", query("/paged", ""));
        JsonNode second =
                console.call("history", query("/paged", first.get("older").asText()));
        assertThat(first.get("changes")).hasSize(200);
        assertThat(first.get("matches").asInt()).isEqualTo(271);
        assertThat(second.get("changes")).hasSize(71);
        assertThat(second.get("older").isNull()).isTrue();
    }

    @Test
    void olderPageThatIsReadAgainRepeatsNoPartOfADelete() throws Exception {
        createZnode(client, "/repeated/busy", EMPTY);
        createZnode(client, "/repeated/old/a", EMPTY);
        client.delete("/repeated/old/a", -1);
        client.multi(Collections.nCopies(199, Op.setData("/repeated/busy", EMPTY, -1)));
        client.delete("/repeated/old", -1);
        String older =
                console.call("history", query("/repeated", "")).get("older").asText();
        console.call("history", query("/evicts-the-pages", ""));

        assertThat(console.call("history", query("/repeated", older)).findValuesAsText("kind"))
                .containsExactly("CREATE", "CREATE", "CREATE", "CREATE");
    }

    @Test
    void previewStatesTheCountersAndHistoryHidesTheirSteps() throws Exception {
        for (String parent : List.of("/counted/ids", "/counted/named")) {
            createZnode(client, parent, EMPTY);
            for (int i = 0; i < 30; i++) {
                client.delete(
                        client.create(parent + "/", EMPTY, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL), -1);
            }
        }
        createZnode(client, "/counted/named/a", EMPTY);
        ensemble.cli().ok("delete", "-ry", "/counted");
        int rows = history("/counted").size();

        JsonNode preview = console.previewNewest("/counted");
        assertThat(preview.at("/counterSteps").asInt()).isEqualTo(30);
        assertThat(preview.get("counters").toString())
                .contains("30 times below /counted/ids", "not advanced for /counted/named");
        assertThat(console.call("undo", undo(preview)).get("remarks").toString())
                .contains("/counted/named");
        assertThat(client.exists("/counted/ids", false).getCversion()).isEqualTo(60);
        assertThat(history("/counted")).hasSize(rows + 4);
    }

    @Test
    void olderPagesAndTheUndoNeedTheTokenButNoFurtherReplay(@TempDir Path folder) throws Exception {
        createZnode(client, "/ballast", new byte[900_000]);
        createZnode(client, "/replayed/once/a", "good".getBytes(UTF_8));
        client.multi(Collections.nCopies(199, Op.setData("/replayed/once", EMPTY, -1)));
        ZKUtil.deleteRecursive(client, "/replayed");
        Path token = Files.writeString(folder.resolve("token"), InProcessEnsemble.TOKEN);
        var cutting = new AtomicBoolean();
        try (var relay = Relay.cutting(ensemble.adminAddress(1), 800_000, cutting::get);
                var own = new RunningConsole(
                        ensemble.cli().start("ui", "--allow-writes", "-e", relay.address(), "--token-file=" + token))) {
            var undo = undo(own.previewNewest("/replayed/once/a"));
            var older = query(
                    "/replayed",
                    own.call("history", query("/replayed", "")).get("older").asText());

            Files.writeString(token, "revoked");
            assertThat(own.failure("history", older)).startsWith("DENIED");
            assertThat(own.failure("undo", undo)).startsWith("DENIED");
            Files.writeString(token, InProcessEnsemble.TOKEN);

            cutting.set(true);
            assertThat(own.call("history", older).get("changes")).hasSize(3);
            assertThat(own.call("undo", undo).at("/account/counts/RESTORED").asInt())
                    .isEqualTo(3);
            assertThat(client.getData("/replayed/once/a", false, null))
                    .asString(UTF_8)
                    .isEqualTo("good");
            assertThat(own.failure("undo", undo)).contains("the preview has expired");
            assertThat(own.failure("history", query("/replayed", ""))).contains("Cannot read the history");
        }
    }

    @Test
    void repeatedQueryForSessionsFetchesThemAgain() throws Exception {
        var query = Map.of("filter", "newcomer ", "order", "NEWEST", "offset", 0);
        assertThat(console.call("sessions", query).get("rows")).isEmpty();
        application.connect("newcomer").exists("/", false);
        assertThat(console.call("sessions", query).get("rows")).hasSize(1);
    }

    @Test
    void writesRefuseWhatTheUserHasNotSeen() throws Exception {
        createZnode(client, "/seen/a", "good".getBytes(UTF_8));
        String newest = console.call("preview-delete", Map.of("path", "/seen"))
                .get("newestCzxid")
                .asText();
        client.create("/seen/b", EMPTY, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        assertThat(console.failure("delete", Map.of("path", "/seen", "newestCzxid", newest, "job", "")))
                .contains("Nothing was deleted");

        client.setData("/seen/a", "bad".getBytes(UTF_8), -1);
        var undo = undo(console.previewNewest("/seen/a"));
        client.setData("/seen/a", "repaired".getBytes(UTF_8), -1);
        assertThat(console.call("undo", undo)
                        .at("/account/left/CHANGED_AFTER_PREVIEW/0")
                        .asText())
                .isEqualTo("/seen/a");
        assertThat(client.getData("/seen/a", false, null)).asString(UTF_8).isEqualTo("repaired");

        ZKUtil.deleteRecursive(client, "/seen");
        createZnode(client, "/seen/a", EMPTY);
        assertThat(console.failure(
                        "set-data",
                        Map.of("path", "/seen/a", "czxid", newest, "version", 0, "content", "", "gzip", false)))
                .contains("created again");
    }

    private String czxid(String path) throws Exception {
        return "0x" + Long.toHexString(client.exists(path, false).getCzxid());
    }

    @Test
    void undoCreatesNothingThatItsPreviewDidNotList() throws Exception {
        createZnode(client, "/listed/a", EMPTY);
        createZnode(client, "/listed/b", EMPTY);
        createZnode(client, "/listed/c", EMPTY);
        client.multi(List.of(Op.delete("/listed/a", -1), Op.delete("/listed/c", -1)));
        UndoSelection row = console.newest("/listed/a");
        JsonNode preview =
                console.preview(new UndoSelection("/listed", row.first(), new Boundary("", Long.MAX_VALUE / 2), ""));
        client.delete("/listed/b", -1);
        createZnode(client, "/listed/c", "newer".getBytes(UTF_8));

        JsonNode done = console.call("undo", undo(preview));
        assertThat(done.at("/account/counts/RESTORED").asInt()).isEqualTo(1);
        assertThat(done.at("/account/left").toString()).isEqualTo("{\"CHANGED_AFTER_PREVIEW\":[\"/listed/c\"]}");
        assertThat(client.getChildren("/listed", false)).containsExactlyInAnyOrder("a", "c");
        assertThat(client.getData("/listed/c", false, null)).asString(UTF_8).isEqualTo("newer");
    }

    @Test
    void editOfGzipDataKeepsItsHeaderAndDropsNoTrailingBytes() throws Exception {
        byte[] plain = Value.gzip("old".getBytes(UTF_8));
        byte[] named = ByteBuffer.allocate(plain.length + 5)
                .put(plain, 0, 10)
                .put("name\0".getBytes(UTF_8))
                .put(plain, 10, plain.length - 10)
                .put(3, (byte) 8)
                .array();
        createZnode(client, "/gzip/named", named);
        createZnode(client, "/gzip/padded", Arrays.copyOf(plain, plain.length + 3));
        var request = new HashMap<String, Object>(Map.of("version", 0, "content", "new".getBytes(UTF_8), "gzip", true));

        request.putAll(Map.of("path", "/gzip/padded", "czxid", czxid("/gzip/padded")));
        assertThat(console.failure("set-data", request)).contains("3 bytes after the gzip data");
        request.putAll(Map.of("path", "/gzip/named", "czxid", czxid("/gzip/named")));
        console.call("set-data", request);
        byte[] stored = client.getData("/gzip/named", false, null);
        assertThat(stored).startsWith(Arrays.copyOf(named, 15));
        assertThat(new GZIPInputStream(new ByteArrayInputStream(stored))).hasContent("new");
    }

    @Test
    void aclRefusesANewIdThatNoClientCanHave() throws Exception {
        var acl = new ArrayList<>(OPEN_ACL_UNSAFE);
        acl.add(new ACL(ZooDefs.Perms.READ, new Id("digest", "old:any")));
        client.create("/ids", EMPTY, acl, CreateMode.PERSISTENT);
        var request = new HashMap<String, Object>(Map.of("path", "/ids", "czxid", czxid("/ids"), "aversion", 0));
        for (String id : List.of(
                "digest:bob:secret",
                "digest:bob:secretsecretsecretsecret",
                "digest:bob:" + "0f".repeat(32),
                "sasl:",
                "sasl:bob ",
                "x509:CN=bob, O=shop")) {
            request.put("acl", List.of(entry(id)));
            assertThat(console.failure("set-acl", request))
                    .as(id)
                    .startsWith("USAGE")
                    .doesNotContain("secret");
        }

        String hashed = "digest:" + DigestAuthenticationProvider.generateDigest("bob:secret");
        request.put(
                "acl",
                Stream.of(hashed, "digest:old:any", "x509:CN=bob,O=shop", "sasl:bob", "ip:10.0.0.0/8", "world:anyone")
                        .map(ConsoleTest::entry)
                        .toList());
        assertThat(console.call("set-acl", request).get("aversion").asInt()).isEqualTo(1);
    }

    private static TreeBrowser.AclEntry entry(String id) {
        String[] parts = id.split(":", 2);
        return new TreeBrowser.AclEntry(parts[0], parts[1], "cdrwa");
    }

    @Test
    void parentOfUniquelyNamedChildrenLeadsTheBusiestPaths() throws Exception {
        createZnode(client, "/state", EMPTY);
        try (var load = new ExampleApplication(ensemble.clientAddress(1))) {
            load.repeat(Duration.ofMillis(8), () -> {
                String child = "/state/" + UUID.randomUUID();
                client.create(child, EMPTY, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                client.delete(child, -1);
            });
            await().atMost(InProcessEnsemble.LIMIT)
                    .untilAsserted(() -> assertThat(console.call("load", Map.of())
                                    .at("/sample/paths/0/path")
                                    .asText())
                            .isEqualTo("/state"));
        }
    }

    @Test
    void busyClientKeepsItsLoginAfterItsSessionHasEnded() throws Exception {
        String identity = "digest:" + DigestAuthenticationProvider.generateDigest("dave:secret-password");
        ensemble.cli().ok("tenant", "brief", "--path", "/brief", "--add-identity", identity);
        try (var load = new ExampleApplication(ensemble.clientAddress(1))) {
            load.repeat(Duration.ZERO, () -> {
                try (var once = new ExampleApplication(ensemble.clientAddress(1))) {
                    once.connect("dave").setData("/brief", new byte[500_000], -1);
                }
            });
            await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
                JsonNode busiest = console.call("load", Map.of());
                assertThat(busiest.get("disconnected")).anySatisfy(id -> {
                    assertThat(busiest.at("/clients/" + id.asText() + "/tenant").asText())
                            .isEqualTo("brief");
                    assertThat(busiest.at("/clients/" + id.asText() + "/identities/0")
                                    .asText())
                            .isEqualTo("digest:dave");
                });
            });
        }
    }

    @Test
    void writerOfLargeValuesRanksAboveAMoreFrequentReader() throws Exception {
        createZnode(client, "/heavy", EMPTY);
        try (var load = new ExampleApplication(ensemble.clientAddress(1))) {
            ZooKeeper writer = load.connect("writer");
            load.repeat(Duration.ofMillis(20), () -> client.exists("/", false));
            load.repeat(Duration.ofMillis(500), () -> writer.setData("/heavy", new byte[300_000], -1));
            await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
                JsonNode sample = console.call("load", Map.of()).get("sample");
                assertThat(sample.at("/paths/0/path").asText()).isEqualTo("/heavy");
                assertThat(sample.at("/paths/1/reads").asInt()).isGreaterThan(5);
                assertThat(sample.at("/clients/0/writtenBytes").asInt()).isGreaterThanOrEqualTo(300_000);
            });
        }
    }

    @Test
    void undoTakesNoHiddenHashForAChangeOfTheAcl() throws Exception {
        var acl = new ArrayList<>(List.of(
                new ACL(ZooDefs.Perms.ALL & ~ZooDefs.Perms.ADMIN, ZooDefs.Ids.ANYONE_ID_UNSAFE),
                new ACL(ZooDefs.Perms.ALL, new Id("digest", "bob:HASH"))));
        client.create("/masked", "good".getBytes(UTF_8), acl, CreateMode.PERSISTENT);
        client.setData("/masked", EMPTY, -1);
        UndoSelection write = console.newest("/masked");
        client.delete("/masked", -1);
        client.create("/masked", EMPTY, acl, CreateMode.PERSISTENT);

        JsonNode preview =
                console.preview(new UndoSelection("/masked", write.first(), new Boundary("", Long.MAX_VALUE / 2), ""));
        assertThat(preview.at("/writes/0/acl").toString()).isEqualTo("false");
        assertThat(preview.toString()).contains("digest:bob:cdrwa").doesNotContain("HASH");
        console.call("undo", undo(preview));
        assertThat(client.getData("/masked", false, null)).asString(UTF_8).isEqualTo("good");
    }

    @Test
    void undoRefusesTheHistoryOfAnotherEnsemble(@TempDir Path folder) throws Exception {
        createZnode(client, "/ours", EMPTY);
        client.delete("/ours", -1);
        try (var other = new InProcessEnsemble(folder, 1);
                var mixed = new RunningConsole(ensemble.cli().start("ui", "--server", other.clientAddress(1)))) {
            assertThat(mixed.failure("preview-undo", RunningConsole.request(console.newest("/ours"))))
                    .contains("different ensembles");
        }
    }

    @Test
    void overviewWithoutAQuorumShowsEachMemberAndWhatToDo(@TempDir Path folder) throws Exception {
        try (var three = new InProcessEnsemble(folder, 3);
                var watching = new RunningConsole(three.cli().start("ui"))) {
            await().atMost(InProcessEnsemble.LIMIT)
                    .until(() -> watching.call("overview", Map.of("timeMs", 0))
                                    .findValues("appliedZxid")
                                    .size()
                            == 3);
            three.stop(1);
            three.stop(2);
            await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
                JsonNode overview = watching.call("overview", Map.of("timeMs", 0));
                assertThat(overview.get("members"))
                        .extracting(member -> member.at("/row/id").asInt())
                        .containsExactly(1, 2, 3);
                assertThat(overview.at("/members/2/row/status/role").asText()).isEqualTo("looking");
                assertThat(overview.at("/findings/0/code").asText()).isEqualTo("NoQuorum");
                assertThat(overview.at("/findings/0/nextStep").asText()).contains("quorate recover");
                assertThat(overview.at("/findings/1/nextStep").asText()).contains("Check that its process runs");
                assertThat(overview.get("events").findValuesAsText("text"))
                        .contains("Member 1 does not respond", "The ensemble has no quorum");
            });
        }
    }

    @Test
    void lagIsExplainedByItsCause() throws Exception {
        MemberStatus member = status(2, "[]");
        long zxid = member.appliedZxid();
        MemberStatus leader = status(1, "[{\"id\":2,\"incarnation\":\"\",\"inSync\":true,\"lag\":5}]");
        assertThat(Lag.of(
                        member,
                        leader,
                        zxid - 5,
                        interval("", "fsynctime_count 9\nfsynctime_sum 9").work()))
                .isNull();
        assertThat(cause(member, leader, interval("", "fsynctime_count 2\nfsynctime_sum 900")))
                .contains("slow, at 450 ms");
        assertThat(cause(member, leader, interval("log_queue_bytes 9", "log_queue_bytes 99")))
                .contains("disk is stalled");
        assertThat(cause(member, leader, interval("", "jvm_gc_collection_seconds_sum{gc=\"a\",} 1.0")))
                .contains("50%");
        assertThat(cause(member, status(1, "[]"), interval("", ""))).contains("no connection to the leader");
        assertThat(cause(member, status(1, "[]"), interval("", "fsynctime_count 1\nfsynctime_sum 1600")))
                .contains("disk is slow", "no connection to the leader");
    }

    @Test
    void historyComesFromTheFollowerWithTheLeastLag() throws Exception {
        var endpoint = new Endpoint("any", console.origin);
        MemberStatus leader = status(1, """
                [{"id": 2, "incarnation": "", "inSync": true, "lag": 1},
                 {"id": 3, "incarnation": "", "inSync": true, "lag": 900}]""");
        List<Admin.Member> serving = Stream.of(leader, status(2, "[]"), status(3, "[]"))
                .map(status -> new Admin.Member(endpoint, status))
                .toList();

        assertThat(EnsembleHistory.inOrderOfAsking(serving))
                .map(member -> member.status().id())
                .containsExactly(2, 3, 1);
    }

    @Test
    void memberThatWasSilentHasNotCaughtUpForThatReason() throws Exception {
        var timeline = new Timeline();
        timeline.onLag(0, Set.of(2));
        timeline.onPoll(2_000, List.of(new MemberReport(2, null, null, "timed out")), Set.of(), null, Map.of());
        var back = new MemberReport(2, new Endpoint("any", console.origin), status(2, "[]"), null);
        timeline.onPoll(20_000, List.of(back), Set.of(), null, Map.of());
        timeline.onLag(20_000, Set.of());

        assertThat(timeline.events())
                .map(Timeline.Event::text)
                .contains("Member 2 does not respond")
                .doesNotContain("Member 2 has caught up");
    }

    @Test
    void startAndElectionAreListedOnceAlthoughTheFirstMetricsAreLate() throws Exception {
        var timeline = new Timeline();
        MemberStatus leader = status(2, "[]");
        var reports = List.of(new MemberReport(2, new Endpoint("any", console.origin), leader, null));
        var metrics = Map.of(2, MemberMetrics.parse(12_000, "uptime 9000\nleader_uptime 7000"));
        timeline.onPoll(10_000, reports, Set.of(), leader, Map.of());
        timeline.onPoll(12_000, reports, Set.of(), leader, metrics);
        timeline.onPoll(14_000, reports, Set.of(), leader, metrics);

        assertThat(timeline.events())
                .map(event -> event.timeMs() + " " + event.text())
                .containsExactly("5000 Member 2 became the leader in epoch " + leader.epoch(), "3000 Member 2 started");
    }

    private static String cause(MemberStatus member, MemberStatus leader, MemberMetrics.Interval metrics) {
        return Objects.requireNonNull(Lag.of(member, leader, member.appliedZxid() + 1, metrics.work()))
                .cause();
    }

    private static MemberMetrics.Interval interval(String earlier, String later) {
        return new MemberMetrics.Interval(MemberMetrics.parse(0, earlier), MemberMetrics.parse(2000, later));
    }

    private MemberStatus status(int id, String learners) throws Exception {
        var json = (ObjectNode) Job.JSON.readTree(AdminJson.write(ensemble.status(1)));
        json.put("id", id).set("learners", Job.JSON.readTree(learners));
        List.of("lastLoggedZxid", "committedZxid", "appliedZxid").forEach(field -> json.put(field, "0x100000064"));
        return AdminJson.readResponse(json.toString(), MemberStatus.class);
    }
}
