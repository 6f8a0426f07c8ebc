package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.RawClient;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that has begun to shut down, and serves its last client for as long as that stays. */
@Tag("integration")
class DrainTest {
    private final TestEnsemble servers;
    private final RawClient lastClient;
    private final RunningMember member;
    private CompletableFuture<Void> closing = CompletableFuture.completedFuture(null);

    DrainTest(@TempDir Path folder) throws Exception {
        servers = new TestEnsemble(folder);
        member = servers.startStandalone("quorate.drainMs=600000", "4lw.commands.whitelist=stat,mntr,ruok");
        lastClient = new RawClient(address());
        lastClient.handshake(RawClient.Session.NONE, 60_000, 0);
    }

    @AfterEach
    void endDrain() throws Exception {
        try (servers) {
            lastClient.close();
            assertThat(closing).succeedsWithin(LIMIT);
        }
    }

    @Test
    void stallDoesNotEndTheDrain() throws Exception {
        beginDrain();
        var stall = new CompletableFuture<Boolean>();
        member.server()
                .loop()
                .post(() -> stall.completeOnTimeout(true, 2, TimeUnit.SECONDS).join());

        await().atMost(LIMIT).until(stall::isDone);
        await().during(Duration.ofSeconds(1))
                .atMost(LIMIT)
                .failFast(closing::isDone)
                .untilAsserted(() -> {
                    lastClient.ping();
                    assertThat(lastClient.requireReply().xid()).isEqualTo(RawClient.PING_XID);
                });
    }

    @Test
    void checksOfRestartScriptsFailWhileClientsAreStillServed() throws Exception {
        assertThat(DropIn.status(member.config()).serving()).isTrue();
        assertThat(member.get("/v1/status")).doesNotContain("\"shuttingDown\":true");
        beginDrain();

        for (String word : new String[] {"srvr", "stat"}) {
            assertThat(RawClient.ask(address(), word))
                    .isEqualTo("This ZooKeeper instance is not currently serving requests\n");
            assertThat(member.get("/commands/" + word)).contains("not currently serving");
        }
        for (var check : new HealthCheck.Result[] {HealthCheck.ask(member.config()), DropIn.status(member.config())}) {
            assertThat(check.serving()).isFalse();
            assertThat(check.text()).contains("shutting down");
        }
        assertThat(member.get("/v1/status")).contains("\"shuttingDown\":true", "\"inSync\":true");
        assertThat(RawClient.ask(address(), "ruok")).isEqualTo("imok");
        assertThat(RawClient.ask(address(), "mntr")).contains("zk_server_state\tstandalone");
        try (var late = new RawClient(address())) {
            assertThat(late.handshake()).isNotZero();
        }
    }

    private void beginDrain() {
        closing = CompletableFuture.runAsync(() -> servers.stop(member));
        await().atMost(LIMIT).until(() -> member.observe().shuttingDown());
    }

    private InetSocketAddress address() {
        return member.config().ports().client();
    }
}
