package dev.quorate.cli.console;

import static dev.quorate.cli.console.ExampleApplication.createChildren;
import static dev.quorate.cli.console.ExampleApplication.createZnode;
import static dev.quorate.cli.console.RunningConsole.request;
import static dev.quorate.cli.console.RunningConsole.undo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.console.HistoryCalls.Boundary;
import dev.quorate.cli.console.HistoryCalls.UndoSelection;
import dev.quorate.ensemble.InProcessEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the undo with what {@link UndoModelTest} does not draw: tenants, quotas, special znodes and interruptions. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@SuppressWarnings("NullAway.Init")
class UndoTest {
    private static final byte[] EMPTY = new byte[0];
    private static final Boundary FUTURE = new Boundary("", Long.MAX_VALUE / 2);

    private Path superPassword;
    private InProcessEnsemble ensemble;
    private ExampleApplication application;
    private ZooKeeper client;
    private RacingRelay relay;
    private RunningConsole console;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        superPassword = Files.writeString(folder.resolve("super"), "the-password-of-super");
        ensemble = new InProcessEnsemble(
                folder.resolve("members"),
                1,
                "quorate.superPasswordFile=" + superPassword,
                "enforceQuota=true",
                "extendedTypesEnabled=true",
                "znode.container.checkIntervalMs=50");
        application = new ExampleApplication(ensemble.clientAddress(1));
        client = application.connect("alice");
        relay = new RacingRelay(ensemble.socketAddress(1));
        console = new RunningConsole(ensemble.cli().start("ui", "--allow-writes", "-s", relay.address()));
    }

    @AfterAll
    void stop() {
        console.close();
        relay.close();
        application.close();
        ensemble.close();
    }

    /** Returns the counts that are not 0. */
    private static Map<String, Integer> counts(JsonNode previewOrResult) {
        var counts = new TreeMap<String, Integer>();
        previewOrResult
                .at("/account/counts")
                .properties()
                .forEach(each -> counts.put(each.getKey(), each.getValue().asInt()));
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    private Map<String, Integer> restore(UndoSelection selection) throws IOException, InterruptedException {
        return counts(console.call("undo", undo(console.preview(selection))));
    }

    @Test
    void tenantIsRestoredOnlyByItsLoginWithinItsLimitsAndWhileItExists() throws Exception {
        String identity = "digest:" + DigestAuthenticationProvider.generateDigest("shop:secret-password");
        ensemble.cli().ok("tenant", "shop", "--path=/shop", "--add-identity", identity);
        ZooKeeper shop = application.connect("shop");
        createZnode(shop, "/shop/carts/1", EMPTY);
        ZKUtil.deleteRecursive(shop, "/shop/carts");
        UndoSelection selection = console.newest("/shop");
        assertThat(restore(selection)).isEqualTo(Map.of("UNREADABLE", 2));

        try (var own = new RunningConsole(ensemble.cli()
                .env("QUORATE_PASSWORD", "secret-password")
                .start("ui", "--allow-writes", "--digest-user=shop"))) {
            ensemble.cli().ok("tenant", "shop", "--max-znodes=2");
            assertThat(own.failure("undo", undo(own.preview(selection))))
                    .contains("Nothing was restored", "exceeds its limit");
            ensemble.cli().ok("tenant", "shop", "--max-znodes=3");
            assertThat(counts(own.call("undo", undo(own.preview(selection))))).isEqualTo(Map.of("RESTORED", 2));
            assertThat(shop.exists("/shop/carts/1", false)).isNotNull();
        }

        ensemble.cli().ok("tenant", "shop", "--delete", "--delete-data", "--yes");
        try (var root = new RunningConsole(ensemble.cli()
                .start("ui", "--allow-writes", "--digest-user=super", "--password-file=" + superPassword))) {
            assertThat(root.failure("undo", undo(root.preview(selection))))
                    .contains("Nothing was restored", "of tenant shop");
        }
        assertThat(client.exists("/shop", false)).isNull();
    }

    @Test
    void quotaStopsTheUndoAndARepetitionFinishesIt() throws Exception {
        createChildren(client, "/limited/a", 9, Integer::toString, 0);
        ZKUtil.deleteRecursive(client, "/limited/a");
        UndoSelection selection = console.newest("/limited");
        createZnode(client, Quotas.limitPath("/limited"), "count=-1,bytes=-1=;countHardLimit=5".getBytes(UTF_8));
        createZnode(client, Quotas.statPath("/limited"), "count=0,bytes=0".getBytes(UTF_8));

        JsonNode result = console.call("undo", undo(console.preview(selection)));
        assertThat(result.get("failure").asText()).contains("Stopped after 4 of 10", "quota");
        assertThat(counts(result)).isEqualTo(Map.of("RESTORED", 4, "NOT_REACHED", 6));
        assertThat(client.getChildren("/limited/a", false)).hasSize(3);

        ZKUtil.deleteRecursive(client, Quotas.quotaPath("/limited"));
        assertThat(restore(selection)).isEqualTo(Map.of("RESTORED", 6, "ALREADY_RIGHT", 4));
    }

    @Test
    void containerAndTtlZnodeKeepTheirKind() throws Exception {
        createZnode(client, "/kinds", EMPTY);
        client.create("/kinds/box", EMPTY, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        client.create("/kinds/box/ttl", EMPTY, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 3_600_000);
        client.delete("/kinds/box/ttl", -1);
        await().atMost(InProcessEnsemble.LIMIT).until(() -> client.exists("/kinds/box", false) == null);
        UndoSelection selection = console.newest("/kinds/box/ttl");
        assertThat(console.preview(selection).at("/writes/0/path").asText()).isEqualTo("/kinds/box");

        assertThat(restore(selection)).isEqualTo(Map.of("RESTORED", 2));
        client.delete("/kinds/box/ttl", -1);
        await().atMost(InProcessEnsemble.LIMIT).until(() -> client.exists("/kinds/box", false) == null);

        client.create("/kinds/brief", EMPTY, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 1);
        await().atMost(InProcessEnsemble.LIMIT).until(() -> client.exists("/kinds/brief", false) == null);
        assertThat(restore(console.newest("/kinds/brief"))).isEqualTo(Map.of("RESTORED", 1));
        await().atMost(InProcessEnsemble.LIMIT).until(() -> client.exists("/kinds/brief", false) == null);
    }

    @Test
    void ephemeralZnodeInThePlaceOfAPersistentOneIsNeverWritten() throws Exception {
        createZnode(client, "/taken/a/b", EMPTY);
        ZKUtil.deleteRecursive(client, "/taken");
        UndoSelection selection = console.newest("/taken");
        createZnode(client, "/taken", EMPTY);
        client.create("/taken/a", new byte[1], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        assertThat(restore(selection)).isEqualTo(Map.of("ALREADY_RIGHT", 1, "BLOCKED", 2));
    }

    @Test
    void parentThatIsDeletedAfterThePreviewCostsOnlyItsOwnZnodes() throws Exception {
        for (String path : List.of("/orphans/a/1", "/orphans/a/2", "/orphans/b/1")) {
            createZnode(client, path, EMPTY);
        }
        client.multi(List.of(
                Op.delete("/orphans/a/1", -1),
                Op.setData("/orphans/a/2", new byte[1], -1),
                Op.delete("/orphans/b/1", -1)));
        JsonNode preview = console.preview(
                new UndoSelection("/orphans", console.newest("/orphans/a/1").first(), FUTURE, ""));
        ZKUtil.deleteRecursive(client, "/orphans/a");

        assertThat(counts(console.call("undo", undo(preview))))
                .isEqualTo(Map.of("RESTORED", 1, "CHANGED_AFTER_PREVIEW", 2));
        assertThat(client.getChildren("/orphans", false)).containsExactly("b");
    }

    @Test
    void cancelledUndoAccountsForTheRestAndARepetitionFinishesIt() throws Exception {
        createChildren(client, "/cancelled", 3000, "child-%04d"::formatted, 0);
        ensemble.cli().ok("delete", "-ry", "/cancelled");
        UndoSelection selection = console.newest("/cancelled");
        JsonNode preview = console.preview(selection);
        // The undo keeps at most 800 writes in flight, and this one comes early.
        relay.before("child-0150", () -> console.call("stop", Map.of("job", preview.get("plan"))));

        JsonNode result = console.call("undo", undo(preview));
        int restored = 1 + client.getChildren("/cancelled", false).size();
        assertThat(result.get("failure").asText()).startsWith("Stopped after " + restored + " of");
        assertThat(counts(result)).isEqualTo(Map.of("RESTORED", restored, "NOT_REACHED", 3001 - restored));
        assertThat(restore(selection)).isEqualTo(Map.of("RESTORED", 3001 - restored, "ALREADY_RIGHT", restored));
    }

    @Test
    void lostConnectionLeavesTheOutcomeUnknown() throws Exception {
        createZnode(client, "/cut", "before the cut".getBytes(UTF_8));
        client.setData("/cut", EMPTY, -1);
        JsonNode preview = console.previewNewest("/cut");
        relay.before("before the cut", () -> {
            throw new IOException("This closes the connection");
        });

        assertThat(counts(console.call("undo", undo(preview)))).isEqualTo(Map.of("UNKNOWN", 1));
        await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> console.previewNewest("/cut"));
    }

    @Test
    void manyChangesOfOneZnodeAreCountedButNotAllKept() throws Exception {
        createZnode(client, "/busy", "first".getBytes(UTF_8));
        client.setData("/busy", EMPTY, -1);
        Boundary first = console.newest("/busy").first();
        client.multi(Collections.nCopies(2999, Op.setData("/busy", new byte[1], -1)));

        JsonNode preview = console.preview(new UndoSelection("/busy", first, FUTURE, ""));
        assertThat(preview.at("/nearby/omitted").asInt()).isEqualTo(2000);
        assertThat(preview.at("/nearby/tail/499/id").asText()).endsWith("-2998");
        assertThat(counts(console.call("undo", undo(preview)))).isEqualTo(Map.of("RESTORED", 1));
        assertThat(client.getData("/busy", false, null)).asString(UTF_8).isEqualTo("first");
    }

    @Test
    void impossibleSelectionIsRefused() throws Exception {
        var start = new Boundary("", 0);
        assertThat(console.failure("preview-undo", request(new UndoSelection("/", FUTURE, start, ""))))
                .contains("ends before it starts");
        assertThat(console.failure("preview-undo", request(new UndoSelection("/zookeeper/quota", start, FUTURE, ""))))
                .contains("belongs to the ensemble");
    }

    @Test
    void purgedLogIsNamedAndNeverPassesForTheWholeAccident(@TempDir Path folder) throws Exception {
        try (var brief = new InProcessEnsemble(folder, 1, "snapCount=10");
                var clients = new ExampleApplication(brief.clientAddress(1));
                var own = new RunningConsole(brief.cli().start("ui"))) {
            ZooKeeper writer = clients.connect("writer");
            createZnode(writer, "/purged", EMPTY);
            writer.setData("/purged", new byte[1], -1);
            UndoSelection early = own.newest("/purged");
            assertThat(own.preview(early).get("logStartMs").isNull()).isTrue();

            // A member purges its first segment of 64 MiB only when it has filled two more.
            for (int i = 0; i < 210; i++) {
                writer.setData("/purged", new byte[1_000_000], -1);
            }
            var query =
                    Map.of("path", "/other", "sinceMs", 0, "before", "", "kinds", List.of("SET_DATA"), "session", "");
            await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
                for (int i = 0; i < 10; i++) {
                    writer.setData("/purged", new byte[2], -1);
                }
                assertThat(own.call("history", query).get("logStartMs").asLong())
                        .isGreaterThan(early.first().timeMs());
            });
            assertThat(own.failure("preview-undo", request(early)))
                    .startsWith("NOT_FOUND")
                    .contains("backup");
            var byTime =
                    new UndoSelection("/purged", new Boundary("", early.first().timeMs()), FUTURE, early.session());
            assertThat(own.preview(byTime).get("logStartMs").asLong())
                    .isGreaterThan(early.first().timeMs());
        }
    }
}
