package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.Cli;
import dev.quorate.cli.connect.Admin;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.NeedsLinux;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a live migration runs the administrator's shell commands, above all those that misbehave. */
@Tag("integration")
@NeedsLinux
class HostCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final String UNTIL_GO = "until test -e go; do sleep 0.05; done";

    private final List<SourceServer> servers = new ArrayList<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @AutoClose
    private final Admin noMembers = new Admin(List.of(), false, () -> "", null, LIMIT);

    @TempDir
    Path folder;

    @BeforeEach
    void defineStoppedServers() {
        for (int id = 1; id <= 3; id++) {
            servers.add(new SourceServer(id, "zk" + id, 0, FreePorts.next(), 0, true));
        }
    }

    private HostControl control(String stop, String start, @Nullable String retire, Duration limit) {
        var terminal = Cli.pipedTo(output);
        var source = new Source(servers, QuorumSecurity.NONE);
        String inFolder = "cd '" + folder + "'; ";
        return new HostControl(
                source,
                host -> HOST,
                new HostControl.Hooks(inFolder + stop, inFolder + start, retire, null),
                new HostControl.Limits(limit, Duration.ZERO),
                new ClientAddresses(source, Map.of(), Set.of(1L, 2L, 3L), noMembers, host -> HOST, terminal),
                Set.of(),
                null,
                terminal);
    }

    private HostControl stopping(String command, Duration limit) throws IOException {
        HostControl control = control(command, "true", null, limit);
        control.stop(servers.getFirst());
        return control;
    }

    private void redirect(HostControl control) throws IOException, InterruptedException {
        assertThat(Waits.until(LIMIT, () -> {
                    control.check();
                    return control.redirect(servers.getFirst()) == null;
                }))
                .isTrue();
    }

    private String printed() {
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void stoppedServerIsNotRedirectedUntilItsCommandHasExited() throws Exception {
        HostControl control = stopping(UNTIL_GO, LIMIT);

        control.check();
        assertThat(control.redirect(servers.getFirst())).contains("--stop-command for server 1");

        Files.createFile(folder.resolve("go"));
        redirect(control);
    }

    @Test
    void failureCountsAlthoughTheServerHasStopped() throws Exception {
        HostControl control = stopping("echo no such zone >&2; exit 3", LIMIT);

        assertThatThrownBy(() -> redirect(control)).hasMessage("--stop-command exited with code 3 for server 1 (zk1)");
        await().atMost(LIMIT).until(() -> printed().contains("no such zone"));
    }

    @Test
    void commandThatHangsIsKilledWithItsChildren() throws Exception {
        HostControl control = stopping("sleep 600 & echo $! > new; mv new pid; wait", SHORT);
        await().atMost(LIMIT).until(() -> Files.exists(folder.resolve("pid")));
        long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());

        assertThatThrownBy(() -> redirect(control)).hasMessageContaining("did not exit within 1 s");

        // A killed process that nothing has reaped yet has no command.
        await().atMost(LIMIT)
                .until(() -> ProcessHandle.of(pid)
                        .flatMap(child -> child.info().command())
                        .isEmpty());
    }

    @Test
    void backgroundChildIsNotAwaitedAndOutlivesTheEndOfTheShownOutput() throws Exception {
        redirect(stopping("(" + UNTIL_GO + "; head -c 5000000 /dev/zero && touch survived) &", LIMIT));

        Files.createFile(folder.resolve("go"));

        await().atMost(LIMIT).until(() -> Files.exists(folder.resolve("survived")));
    }

    @Test
    void endlessOutputIsCutOff() throws Exception {
        HostControl control = stopping("yes", SHORT);
        await().atMost(LIMIT).until(() -> printed().contains("Discarding the output of --stop-command"));

        assertThatThrownBy(() -> redirect(control)).hasMessageContaining("did not exit");
        assertThat(output.size()).isLessThan(100_000);
    }

    @Test
    void commandThatSucceedsWithoutStoppingItsServerFails() throws Exception {
        try (var running = new ServerSocket(servers.getFirst().electionPort(), 1000, HOST)) {
            HostControl control = stopping("touch ran", SHORT);
            await().atMost(LIMIT).until(() -> Files.exists(folder.resolve("ran")));

            assertThatThrownBy(() -> Waits.until(LIMIT, () -> {
                        control.check();
                        return running.isClosed();
                    }))
                    .hasMessageContaining("exited with 0 for server 1 (zk1), but its election port");
        }
    }

    @Test
    void commandsRunOneAtATimeAndFailuresAfterTheCommitAreReported() throws Exception {
        HostControl control = control(
                "mkdir lock || exit 9; sleep 0.2; rmdir lock; test $ZK_ID != 2", "true", "test $ZK_ID != 3", LIMIT);
        for (SourceServer server : servers) {
            control.stop(server);
        }

        assertThat(control.retire().failures())
                .containsExactly(
                        "--stop-command exited with code 1 for server 2 (zk2)",
                        "--retire-command exited with code 1 for server 3 (zk3)");
    }

    @Test
    void abortRunsNoQueuedStopAndReportsAFailedStart() throws Exception {
        HostControl control = control("touch stop$ZK_ID", "touch start$ZK_ID; test $ZK_ID != 1", null, LIMIT);
        control.stop(servers.get(0));
        control.stop(servers.get(1));

        control.restore();

        assertThat(control.awaitRestored()).first().isEqualTo("--start-command exited with code 1 for server 1 (zk1)");
        assertThat(folder.resolve("start3")).exists();
        assertThat(folder.resolve("stop2")).doesNotExist();
    }
}
