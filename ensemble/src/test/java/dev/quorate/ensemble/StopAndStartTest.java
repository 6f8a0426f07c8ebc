package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.server.ExitCode;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the time limits of a process that stops, and of the next one on its data. */
@Tag("integration")
@NeedsLinux
class StopAndStartTest {
    private final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());

    @TempDir
    Path folder;

    @Test
    void startWaitsForTheProcessBeforeItToExit() throws Exception {
        try (var old = serving(launch("old", ""));
                var next = launch("next", "")) {
            await().atMost(LIMIT)
                    .failFast(() -> !next.isAlive())
                    .until(() -> next.logTail().contains("Waiting up to"));

            old.terminate();

            old.awaitSuccess("The old process", LIMIT);
            serving(next);
        }
    }

    @Test
    void startIsRefusedIfTheOtherProcessKeepsRunning() throws Exception {
        try (var first = serving(launch("first", ""));
                var second = launch("second", "")) {
            assertThat(second.awaitExit(LIMIT)).isTrue();

            assertThat(second.exitCode()).isEqualTo(ExitCode.DATA_REFUSED.code());
            assertThat(second.logTail()).contains("Another process is using");
            serving(first);
        }
    }

    @Test
    void configuredDrainOutlastsTheWaitForTheDisk() throws Exception {
        try (var member = serving(launch("member", "quorate.drainMs=600000"))) {
            try (var client = new RawClient(address)) {
                client.handshake(RawClient.Session.NONE, 60_000, 0);

                member.terminate();

                await().during(Duration.ofSeconds(12)).atMost(LIMIT).untilAsserted(() -> {
                    client.ping();
                    assertThat(client.requireReply().xid()).isEqualTo(RawClient.PING_XID);
                });
            }
            member.awaitSuccess("The member", LIMIT);
        }
    }

    @Test
    void startWithoutEpollIsReported() throws Exception {
        try (var member = serving(launch("member", "", "-Dio.netty.transport.noNative=true"))) {
            await().atMost(LIMIT).until(() -> member.logTail().contains("Running without epoll"));
        }
    }

    private ChildProcess launch(String name, String setting, String... jvmFlags) throws IOException {
        Path config = Files.write(
                folder.resolve(name + ".cfg"),
                List.of(
                        "dataDir=" + folder.resolve("data"),
                        "clientPort=" + address.getPort(),
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false",
                        setting));
        List<String> command = Jvm.running(Main.class.getName(), config.toString());
        command.addAll(1, List.of(jvmFlags));
        return new ChildProcess(new ProcessBuilder(command), folder.resolve(name + ".log"));
    }

    private ChildProcess serving(ChildProcess member) {
        await().atMost(LIMIT)
                .failFast(() -> !member.isAlive())
                .until(() -> RawClient.mode(address, 1_000).isPresent());
        return member;
    }
}
