package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code --throwaway} as a process. */
@NeedsLinux
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ThrowawayTest {
    private final List<ProcessHandle> processes = new ArrayList<>();

    @TempDir
    Path temporary;

    @TempDir
    Path logs;

    @AfterEach
    void kill() {
        processes.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void twoMembersServeSeparateTreesAndLeaveNothingAfterAnySignal() throws Exception {
        Process killed = start(command("-Dzookeeper.snapCount=20", "-Dzookeeper.4lw.commands.whitelist=*"));
        Process terminated = start(command());
        var first = address(killed);
        assertThat(RawClient.ask(first, "srvr")).contains("Mode: standalone");
        assertThat(RawClient.ask(first, "dirs")).contains("datadir_size");
        write(first, 200);
        write(address(terminated), 1);

        killed.destroyForcibly().waitFor();
        terminated.toHandle().destroy();
        assertThat(terminated.waitFor()).isZero();
        assertThat(terminated.inputReader(UTF_8).lines()).isEmpty();
        assertThat(temporary).isEmptyDirectory();
        assertThat(logs.resolve("log")).content().doesNotContain("WARN", "ERROR");
    }

    @Test
    void memberExitsWhenItsParentIsKilled() throws Exception {
        var command = new ArrayList<>(List.of("sh", "-c", "\"$@\"; true", "sh"));
        command.addAll(command());
        Process parent = start(command);
        var address = address(parent);
        parent.children().forEach(processes::add);

        parent.destroyForcibly().waitFor();
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(logs.resolve("log")).content().contains("the process that started this throwaway member");
            assertThat(RawClient.mode(address, 10_000)).isEmpty();
        });
    }

    @Test
    void dataDirectoryIsRefusedInsteadOfIgnored() throws Exception {
        assertThat(start(command("-Dzookeeper.dataDir=" + logs)).waitFor()).isEqualTo(2);
        assertThat(Files.readString(logs.resolve("log"))).contains("--throwaway keeps no data");
    }

    private List<String> command(String... flags) {
        var command = Jvm.running(Main.class.getName(), "--throwaway");
        command.add(1, "-Djava.io.tmpdir=" + temporary);
        command.addAll(1, List.of(flags));
        return command;
    }

    private Process start(List<String> command) throws IOException {
        var process = new ProcessBuilder(command)
                .redirectError(
                        ProcessBuilder.Redirect.appendTo(logs.resolve("log").toFile()))
                .start();
        processes.add(process.toHandle());
        return process;
    }

    private InetSocketAddress address(Process member) throws IOException {
        String line = member.inputReader(UTF_8).readLine();
        assertThat(line).as(Files.readString(logs.resolve("log"))).matches("127\\.0\\.0\\.1:[1-9]\\d*");
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(line.replaceFirst(".*:", "")));
    }

    /** Fails if the member already has these znodes. */
    private static void write(InetSocketAddress address, int znodes) throws Exception {
        try (var client = new ZooKeeper("127.0.0.1:" + address.getPort(), 60_000, event -> {})) {
            for (int i = 0; i < znodes; i++) {
                client.create("/" + i, new byte[100], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            assertThat(client.getChildren("/", false)).hasSize(znodes + 1);
        }
    }
}
