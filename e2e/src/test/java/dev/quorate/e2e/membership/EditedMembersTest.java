package dev.quorate.e2e.membership;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.BackgroundLoad;
import dev.quorate.testkit.NeedsLinux;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the members as the manual says: the same file on every host, a rolling restart and one command. */
@Tag("full")
@NeedsLinux
class EditedMembersTest {
    @AutoClose
    private final Hosts hosts;

    EditedMembersTest(@TempDir Path folder) throws IOException {
        hosts = new Hosts(folder);
    }

    @Test
    void growingShrinkingAndReplacingLoseNoWrite() throws Exception {
        hosts.start(1);
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        try (var client = hosts.connect(1, 2, 3, 4, 5, 6);
                var load = new BackgroundLoad("writers")) {
            client.create("/w", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            IntStream.range(0, 4).forEach(_ -> load.repeat(() -> write(client, acknowledged)));
            List<Integer> before = List.of(1);
            for (var after : List.of(List.of(1, 2, 3), List.of(1, 2, 3, 4, 5), List.of(2, 3, 4), List.of(2, 3, 6))) {
                change(before, after);
                int written = acknowledged.size();
                load.await(Hosts.LIMIT, () -> acknowledged.size() > written + 100);
                before = after;
            }
        }
        for (int id : List.of(2, 3, 6)) {
            try (var client = hosts.connect(id)) {
                var missing = new HashSet<>(acknowledged);
                for (String folder : client.getChildren("/w", false)) {
                    client.getChildren("/w/" + folder, false)
                            .forEach(name -> missing.remove("/w/" + folder + "/" + name));
                }
                assertThat(missing).isEmpty();
            }
        }
        hosts.stop(2);
        assertThat(hosts.create(6, "/two-of-three")).isTrue();
    }

    /** Fills one folder. The pause bounds the size of the tree. */
    private static void write(ZooKeeper client, Set<String> acknowledged) throws Exception {
        try {
            String folder = client.create("/w/" + UUID.randomUUID(), null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int i = 0; i < 100; i++) {
                acknowledged.add(client.create(folder + "/" + i, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                Thread.sleep(10);
            }
        } catch (KeeperException.ConnectionLossException restarted) {
            // The session must survive, and this write may or may not.
        }
    }

    private void change(List<Integer> before, List<Integer> after) throws IOException {
        int[] staying =
                before.stream().filter(after::contains).mapToInt(id -> id).toArray();
        int[] retired = before.stream()
                .filter(id -> !after.contains(id))
                .mapToInt(id -> id)
                .toArray();
        int host = staying[0];
        hosts.list(after.toArray(Integer[]::new));
        hosts.restartInTurn(staying);
        hosts.restartInTurn(after.stream()
                .filter(id -> !before.contains(id))
                .mapToInt(id -> id)
                .toArray());
        boolean growsByItself = before.size() == 1;
        if (!growsByItself) {
            assertThat(hosts.quorate(host, "status").assertExit(ExitCode.OK))
                    .contains("ServerLinesNotApplied", "quorate members --config");
            if (retired.length > 0) {
                hosts.apply(host).assertExit(ExitCode.NOT_CONFIRMED);
            }
            assertThat(hosts.status(host).voters()).isEqualTo(before);
            assertThat(hosts.apply(host, "--yes", "-o", "json").assertExit(ExitCode.OK))
                    .contains("\"changed\":true");
        }
        after.forEach(id -> hosts.awaitStatus(id, status -> status.voters().equals(after)));
        long version = hosts.status(host).configVersion();
        assertThat(hosts.apply(host).assertExit(ExitCode.OK)).contains("already match");
        assertThat(hosts.status(host).configVersion()).isEqualTo(version);
        hosts.stop(retired);
        awaitNoProblem(host);
    }

    @Test
    void memberMovesToAnotherAddress() throws Exception {
        hosts.list(1, 2, 3);
        hosts.start(1, 2, 3);
        hosts.move(3, 9);
        hosts.restartInTurn(3, 1);
        assertThat(hosts.quorate(1, "status").output()).contains("The edit of server.3 on members 1 and 3");
        assertThat(hosts.apply(1).assertExit(ExitCode.OK)).isEqualTo("Updated member 3\n");
        hosts.restartInTurn(2);
        awaitNoProblem(2);
    }

    /** Member 2 still runs with its own line alone, so only the command can add the others. */
    @Test
    void allHostsMayRunTheCommandAtOnce() throws Exception {
        hosts.list(2);
        hosts.start(2);
        hosts.list(1, 2, 3);
        hosts.start(1, 3);
        var changes = new AtomicInteger();
        try (var roles = new BackgroundLoad("roles")) {
            IntStream.of(1, 2, 3)
                    .forEach(id -> roles.start(() -> changes.addAndGet(
                            hosts.apply(id).assertExit(ExitCode.OK).contains("Added") ? 1 : 0)));
        }
        assertThat(changes).hasValue(1);
        awaitNoProblem(2);
    }

    @Test
    void commandMayRunWhileALoneMemberGrowsByItself() throws Exception {
        hosts.start(2);
        hosts.list(1, 2, 3);
        hosts.start(1, 2);
        try (var roles = new BackgroundLoad("roles")) {
            IntStream.of(1, 2).forEach(id -> roles.start(() -> hosts.apply(id).assertExit(ExitCode.OK)));
            hosts.start(3);
        }
        assertThat(hosts.status(2).voters()).containsExactly(1, 2, 3);
        awaitNoProblem(2);
    }

    @Test
    void unsafeFilesAreRefusedAndFilesThatAreLeftBehindRaiseNothing() throws Exception {
        hosts.list(1, 2, 3);
        hosts.start(1, 2, 3);
        long version = hosts.status(1).configVersion();
        hosts.move(2, 8);
        hosts.move(3, 9);
        assertRefused(ExitCode.CONFLICT, "no quorum: [2, 3]", 1, 2, 3);
        hosts.move(2, 2);
        hosts.move(3, 3);
        hosts.stop(3);
        hosts.create(1, "/without-3");
        assertRefused(ExitCode.CONFLICT, "no quorum: [3]", 1, 3);
        assertRefused(ExitCode.CONFLICT, "[4] are not in sync", 1, 2, 4);
        assertRefused(ExitCode.USAGE, "no server.N line");
        assertThat(hosts.status(1).configVersion()).isEqualTo(version);

        hosts.quorate(1, "members", "--remove=3", "--yes").assertExit(ExitCode.OK);
        assertRefused(ExitCode.USAGE, "a removed id cannot return", 1, 2, 3);
        hosts.restartInTurn(1);
        awaitNoProblem(1);
    }

    private void assertRefused(ExitCode code, String reason, Integer... listed) throws IOException {
        hosts.list(listed);
        assertThat(hosts.apply(1, "--yes", "--timeout=5s").assertExit(code)).contains(reason);
    }

    private void awaitNoProblem(int id) {
        await().atMost(Hosts.LIMIT)
                .untilAsserted(() -> assertThat(hosts.quorate(id, "status").assertExit(ExitCode.OK))
                        .doesNotContain("ServerLinesNotApplied"));
    }
}
