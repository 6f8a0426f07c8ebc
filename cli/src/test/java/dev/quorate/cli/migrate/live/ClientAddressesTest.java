package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Terminal.Device;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.NeedsLinux;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a live migration does on Quorate's side of plain hosts. The members are real, and ZooKeeper is down. */
@Tag("integration")
@NeedsLinux
class ClientAddressesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** No member is on this host. */
    private static final String ELSEWHERE = "127.0.0.2";

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @TempDir
    Path folder;

    @AutoClose
    private InProcessEnsemble ensemble;

    @AutoClose
    private Admin admin;

    @BeforeEach
    void start() throws Exception {
        ensemble = new InProcessEnsemble(folder.resolve("ensemble"), 3);
        List<Endpoint> endpoints = IntStream.rangeClosed(1, 3)
                .mapToObj(ensemble::adminAddress)
                .map(address -> new Endpoint(address, URI.create("http://" + address)))
                .toList();
        admin = new Admin(endpoints, false, () -> InProcessEnsemble.TOKEN, null, LIMIT);
    }

    private Terminal terminal(String typed) {
        return new Terminal(
                new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                output,
                output,
                new Terminal.Devices(typed.isEmpty() ? Device.PIPE : Device.TERMINAL, Device.PIPE, Device.PIPE),
                Map.of());
    }

    private ClientAddresses addresses(SourceServer first, Map<String, String> lines, String typed) {
        var source = new Source(
                List.of(
                        first,
                        new SourceServer(2, ELSEWHERE, 0, 0, 0, true),
                        new SourceServer(3, ELSEWHERE, 0, 0, 0, true)),
                QuorumSecurity.NONE);
        return new ClientAddresses(source, lines, Set.of(), admin, InetAddress::ofLiteral, terminal(typed));
    }

    private static SourceServer serverAt(String clientAddress) {
        String[] parts = clientAddress.split(":", 2);
        return new SourceServer(1, parts[0], 0, 0, Integer.parseInt(parts[1]), true);
    }

    @Test
    void addressThatLeadsNowhereHoldsTheCutOverUntilAPersonConfirms() throws Exception {
        SourceServer server = serverAt(ELSEWHERE + ":" + FreePorts.next());

        assertThat(addresses(server, Map.of(), "y\n").redirect(server, null)).endsWith("it refuses connections");
        assertThatThrownBy(() -> addresses(server, Map.of(), "").redirect(server, Duration.ZERO))
                .hasMessageContainingAll("Clients cannot reach Quorate", "--assume-redirected 1");

        ClientAddresses confirmed = addresses(server, Map.of(), "done\n");
        assertThat(confirmed.redirect(server, null)).isNull();
        assertThat(confirmed.mayNamesHaveMoved()).isTrue();
    }

    @Test
    void onlyAMemberOfThisEnsembleCounts() throws Exception {
        SourceServer own = serverAt(ensemble.clientAddress(2));
        await().atMost(LIMIT).until(() -> addresses(own, Map.of(), "").whyNotRedirected(own) == null);

        ClientAddresses withTls = addresses(own, Map.of("secureClientPort", "" + FreePorts.next()), "");
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(withTls.whyNotRedirected(own)).contains("secureClientPort"));

        try (var other = new InProcessEnsemble(folder.resolve("other"), 1)) {
            SourceServer foreign = serverAt(other.clientAddress(1));
            await().atMost(LIMIT)
                    .untilAsserted(
                            () -> assertThat(addresses(foreign, Map.of(), "").whyNotRedirected(foreign))
                                    .contains("does not follow this ensemble"));
        }
    }

    @Test
    void memberOnTheSameHostGetsThePortAndReturnsToItsOwn() throws Exception {
        SourceServer server = serverAt("127.0.0.1:" + FreePorts.next());
        ClientAddresses addresses = addresses(server, Map.of(), "");
        addresses.prepare();

        await().atMost(LIMIT).until(() -> addresses.redirect(server, LIMIT) == null);
        assertThat(addresses.mayNamesHaveMoved()).isFalse();
        addresses.giveBackPort(server);

        assertThat(addresses.mayBeInUse(server)).isFalse();
        assertThat(ensemble.status(1).clientAddress()).isEqualTo(ensemble.clientAddress(1));
    }

    @Test
    void migrationWaitsForAnElection() throws Exception {
        ensemble.stop(2);
        ensemble.stop(3);
        await().atMost(LIMIT).until(() -> !ensemble.status(1).isServing());
        var waiting = new FutureTask<>(() -> LiveMigration.awaitQuorum(admin, terminal("")));
        Thread.ofPlatform().daemon().start(waiting);
        await().atMost(LIMIT)
                .until(() -> waiting.isDone()
                        || output.toString(StandardCharsets.UTF_8).contains("elect a leader"));

        ensemble.start(2);

        assertThat(waiting.get()).isNotEmpty();
    }

    @Test
    void statusAfterAnAbortNamesTheWayOut() throws Exception {
        Destination.of(admin).begin();

        await().atMost(LIMIT).untilAsserted(() -> {
            var status = ensemble.cli().start("status").exits(ExitCode.UNHEALTHY);
            assertThat(status.out()).contains("was aborted", "quorate export --reopen");
        });
        await().atMost(LIMIT).untilAsserted(() -> ensemble.cli().ok("export", "--reopen", "--yes"));
        await().atMost(LIMIT).untilAsserted(() -> ensemble.cli().ok("status"));
    }
}
