package dev.quorate.cli.console;

import static dev.quorate.cli.console.ExampleApplication.createZnode;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that what the console cannot see, or causes itself, does not pass for the state of the ensemble. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@SuppressWarnings("NullAway.Init")
class PartialViewsTest {
    private InProcessEnsemble ensemble;
    private ZooKeeper client;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        ensemble = new InProcessEnsemble(folder, 3, InProcessEnsemble.PEER_TIMEOUT);
        client = new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {});
    }

    @AfterAll
    void stop() throws InterruptedException {
        client.close();
        ensemble.close();
    }

    private static JsonNode sessions(RunningConsole console, String filter) throws Exception {
        return console.call("sessions", Map.of("filter", filter, "order", "NEWEST", "offset", 0));
    }

    private String contend(String prefix, CreateMode mode) throws Exception {
        return client.create(prefix, null, OPEN_ACL_UNSAFE, mode);
    }

    @Test
    void memberThatHangsNeitherHoldsUpTheOthersNorEmptiesTheLocks() throws Exception {
        createZnode(client, "/held", new byte[0]);
        contend("/held/_c_a-lock-", CreateMode.EPHEMERAL_SEQUENTIAL);
        var hanging = new AtomicInteger();
        var proxies = new ArrayList<AdminProxy>();
        for (int id : ensemble.ids()) {
            proxies.add(new AdminProxy(ensemble.adminAddress(id), (path, body) -> {
                if (hanging.get() == id && path.matches("/v1/(sessions|top|slow)")) {
                    new CountDownLatch(1).await();
                }
                return body;
            }));
        }
        String endpoints = proxies.stream().map(AdminProxy::address).collect(Collectors.joining(","));
        // With this timeout, a call that waits as long as a command would outlast the limit below.
        try (var console = new RunningConsole(ensemble.cli().start("ui", "-e", endpoints, "--timeout=10m"))) {
            // Of members with the same zxid, the first one lists the ephemeral znodes.
            hanging.set(1);
            await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
                JsonNode listed = sessions(console, "/held");
                assertThat(listed.at("/locks/0/holding").asInt()).isEqualTo(1);
                assertThat(listed.get("remarks")).singleElement().asString().contains("Member 1 is not counted");
                assertThat(console.call("load", Map.of()).get("remarks").toString())
                        .contains("Member 1 is not counted");
            });
        } finally {
            proxies.forEach(AdminProxy::close);
        }
    }

    @Test
    void holderThatIsNotEphemeralIsFoundAlthoughNoWaiterWatchesIt() throws Exception {
        createZnode(client, "/lasting", new byte[0]);
        createZnode(client, "/hidden", new byte[0]);
        String holder = contend("/lasting/a__lock__", CreateMode.PERSISTENT_SEQUENTIAL);
        String waiter = contend("/lasting/b__lock__", CreateMode.EPHEMERAL_SEQUENTIAL);
        contend("/hidden/b__lock__", CreateMode.EPHEMERAL_SEQUENTIAL);
        ensemble.cli().ok("acl", "/hidden", "--set", "world:anyone:cd", "-y");
        try (var console = new RunningConsole(ensemble.cli().start("ui"))) {
            await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
                JsonNode lock = sessions(console, "/lasting").at("/locks/0");
                assertThat(lock.get("holders").findValuesAsText("path")).containsExactly(holder);
                assertThat(lock.get("waiters").findValuesAsText("path")).containsExactly(waiter);
            });
            JsonNode unreadable = sessions(console, "/hidden");
            assertThat(unreadable.at("/locks/0/holding").toString()).isEqualTo("1");
            assertThat(unreadable.at("/locks/0/confirmed").toString()).isEqualTo("false");
            assertThat(unreadable.get("denied").toString()).contains("/hidden");
            assertThat(unreadable.get("partial").toString()).isEqualTo("false");
        }
    }

    @Test
    void lockKeepsItsHolderWhileTheConsoleHasNoSession() throws Exception {
        createZnode(client, "/unasked", new byte[0]);
        String holder = contend("/unasked/a__lock__", CreateMode.EPHEMERAL_SEQUENTIAL);
        try (var console = new RunningConsole(ensemble.cli().start("ui", "-s", "127.0.0.1:" + FreePorts.next()))) {
            await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
                JsonNode listed = sessions(console, "/unasked");
                assertThat(listed.at("/locks/0/holders/0/path").asText()).isEqualTo(holder);
                assertThat(listed.at("/locks/0/confirmed").toString()).isEqualTo("false");
                assertThat(listed.get("unanswered").toString()).contains("/unasked");
                assertThat(listed.get("denied")).isEmpty();
            });
        }
    }

    @Test
    void checksOfTheLocksAreNotInTheSample() throws Exception {
        createZnode(client, "/pool", new byte[0]);
        createZnode(client, "/pool-__lock__", new byte[0]);
        contend("/pool/" + "0f".repeat(16), CreateMode.EPHEMERAL);
        try (var console = new RunningConsole(ensemble.cli().start("ui"));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            await().atMost(InProcessEnsemble.LIMIT)
                    .until(() -> sessions(console, "/pool").get("locks").size() == 1);
            Future<JsonNode> load = threads.submit(() -> console.call("load", Map.of()));
            while (!load.isDone()) {
                assertThat(sessions(console, "/pool").get("locks")).hasSize(1);
            }
            assertThat(load.get().at("/sample/paths")).isEmpty();
        }
    }

    @Test
    void memberOnASharedHostIsNotUnreachableForLackOfItsAdminPort() throws Exception {
        String leader = ensemble.adminAddress(ensemble.leader());
        try (var console = new RunningConsole(ensemble.cli().start("ui", "-e", leader))) {
            JsonNode overview = console.call("overview", Map.of("timeMs", 0));
            assertThat(overview.findValuesAsText("servesAnyway")).containsExactlyInAnyOrder("true", "true", "false");
            assertThat(overview.get("events").toString()).doesNotContain("does not respond");
            assertThat(sessions(console, "").get("partial").toString()).isEqualTo("true");
            assertThat(console.call("load", Map.of()).get("partial").toString()).isEqualTo("true");
        }
        assertThat(ensemble.cli()
                        .start("status", "-e", leader)
                        .exits(ExitCode.UNHEALTHY)
                        .out())
                .contains("serves, but its admin port is unknown")
                .doesNotContain("unreachable");
    }

    @Test
    void silentEndpointAndItsMemberShareARow() throws Exception {
        String endpoints = String.join(
                ",", List.of(ensemble.adminAddress(1), ensemble.adminAddress(2), "127.0.0.1:" + FreePorts.next()));
        try (var console = new RunningConsole(ensemble.cli().start("ui", "-e", endpoints))) {
            assertThat(console.call("overview", Map.of("timeMs", 0)).get("members"))
                    .extracting(member -> member.at("/row/id").asInt())
                    .containsExactly(1, 2, 3);
        }
    }
}
