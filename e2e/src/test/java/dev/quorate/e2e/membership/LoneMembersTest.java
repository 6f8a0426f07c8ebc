package dev.quorate.e2e.membership;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.release.Fixtures;
import dev.quorate.testkit.BackgroundLoad;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.NeedsLinux;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests hosts that have started without server lines, and then get the right ones. */
@NeedsLinux
class LoneMembersTest {
    @AutoClose
    private final Hosts hosts;

    LoneMembersTest(@TempDir Path folder) throws IOException {
        hosts = new Hosts(folder);
    }

    @Test
    void unusedMembersGiveALockOneHolder() throws Exception {
        hosts.start(1, 2, 3);
        hosts.list(1, 2, 3);
        hosts.launch(3, 2, 1);
        IntStream.of(1, 2, 3).forEach(hosts::status);
        var holders = new AtomicInteger();
        try (var contenders = new BackgroundLoad("contenders")) {
            IntStream.of(1, 2, 3).forEach(id -> contenders.start(() -> holders.addAndGet(contend(id) ? 1 : 0)));
        }
        assertThat(holders).hasValue(1);
        awaitOneTree(hosts.status(1).clusterId());
        assertGrows();
    }

    /** A member that yields disconnects its clients. */
    private boolean contend(int id) {
        return await().atMost(Hosts.LIMIT)
                .ignoreExceptionsInstanceOf(KeeperException.class)
                .until(() -> hosts.create(id, "/lock"), _ -> true);
    }

    @Test
    @Tag("full")
    void usedMemberWithTheHighestIdReturnsLast() throws Exception {
        startWithData(3);
        MemberStatus used = hosts.status(3);
        hosts.start(1, 2);
        hosts.awaitStatus(2, status -> status.isServing() && status.leader() == 1);
        hosts.start(3);
        awaitOneTree(used.clusterId());
        assertGrows();
        assertThat(hosts.status(3).boot()).isEqualTo(used.boot() + 1);
        hosts.stop(3);
        assertThat(hosts.create(1, "/of-3")).isFalse();
    }

    @Test
    @Tag("full")
    void dropInImageKeepsTheUsedMemberRunning() throws Exception {
        hosts.useDropIn();
        startWithData(2);
        String used = hosts.status(2).clusterId();
        hosts.start(1, 2, 3);
        awaitOneTree(used);
        assertThat(hosts.create(1, "/of-2")).isFalse();
        assertGrows();
    }

    @Test
    void dropInContainerThatBecomesOneOfThreeMayFail() throws Exception {
        hosts.useDropIn();
        hosts.useWildcards();
        hosts.list(1);
        hosts.start(1);
        hosts.create(1, "/of-1");
        hosts.list(1, 2, 3);
        hosts.start(1, 2);
        assertThat(hosts.quorate(1, "status").assertExit(ExitCode.OK)).contains("ServerLinesNotApplied");
        hosts.start(3);
        assertGrows();
        assertThat(hosts.status(2).members().getFirst().address()).startsWith("127.0.0.11:");
        hosts.stop(1);
        assertThat(hosts.create(2, "/of-1")).isFalse();
    }

    @Test
    @Tag("full")
    void recoveryOnALearnerNamesTheWayOut(@TempDir Path folder) throws Exception {
        hosts.start(1);
        hosts.create(1, "/of-1");
        hosts.list(1, 2);
        hosts.start(1, 2);
        hosts.stop(1);
        hosts.awaitStatus(2, status -> !status.isServing());
        assertThat(hosts.quorate(2, "recover", "--lost=1", "--yes").assertExit(ExitCode.CONFLICT))
                .contains("quorate backup --data-dir");

        hosts.stop(2);
        Path backup = folder.resolve("tree.qbk");
        hosts.quorate(2, "backup", backup, "--data-dir", hosts.data(2)).assertExit(ExitCode.OK);
        hosts.wipe(2);
        hosts.list(2);
        hosts.quorate(2, "restore", backup, "--config", hosts.writeConfig(2), "--cluster-id=restored")
                .assertExit(ExitCode.OK);
        hosts.start(2);
        assertThat(hosts.create(2, "/of-1")).isFalse();
    }

    @Test
    @Tag("full")
    void recoveryPrefersAMemberToALearnerWithAHigherId() throws Exception {
        hosts.list(1, 2, 3);
        hosts.start(1, 2, 3);
        hosts.list(1, 2, 3, 4);
        hosts.start(4);
        hosts.stop(1, 2);
        IntStream.of(3, 4).forEach(id -> hosts.awaitStatus(id, status -> !status.isServing()));
        String endpoints = "--endpoints=" + hosts.endpoint(3) + "," + hosts.endpoint(4);
        assertThat(hosts.quorate(3, "recover", "--lost=1,2", "--yes", endpoints).assertExit(ExitCode.OK))
                .contains("Member 3 is now the only voter");
    }

    @Test
    @Tag("full")
    void usedMembersRefuseClientsAndReportTheWayOut() throws Exception {
        startWithData(1, 2, 3);
        hosts.start(1, 2, 3);
        for (int id : List.of(1, 2, 3)) {
            await().atMost(Hosts.LIMIT)
                    .untilAsserted(() -> assertThat(hosts.quorate(id, "status").assertExit(ExitCode.UNHEALTHY))
                            .contains("Servers 1, 2 and 3", "SeparateTrees", "quorate backup"));
            assertThat(hosts.get(id, "/readyz")).contains("Refusing clients");
            hosts.quorate(id, "backup", hosts.data(id).resolveSibling("tree.qbk"))
                    .assertExit(ExitCode.OK);
        }
        assertThat(hosts.apply(2, "--timeout=5s").assertExit(ExitCode.CONFLICT)).contains("[1, 3] are not in sync");
        hosts.wipe(1);
        hosts.wipe(3);
        hosts.start(1, 3);
        assertGrows();
        assertThat(hosts.create(1, "/of-2")).isFalse();
    }

    @Test
    @Tag("full")
    void damagedLogDoesNotPassForAnUnusedTree() throws Exception {
        startWithData(1, 2);
        String clusterId = hosts.status(2).clusterId();
        hosts.stop(2, 3);
        Path log;
        try (var files = Files.list(hosts.data(2).resolve("history-1"))) {
            log = files.filter(file -> file.getFileName().toString().startsWith("log-"))
                    .findFirst()
                    .orElseThrow();
        }
        String damaged = Files.readString(log, ISO_8859_1).replace("/of-2", "/of-X");
        Files.writeString(log, damaged, ISO_8859_1);
        hosts.start(1);
        hosts.launch(2);
        MemberStatus status = hosts.awaitStatus(
                2,
                now -> !Objects.requireNonNull(now.serverLines())
                        .separateTrees()
                        .isEmpty());
        assertThat(status.clusterId()).isEqualTo(clusterId);
        assertThat(status.stayOutCode()).isEqualTo("LogUnrepairable");
        assertThat(Files.readString(log, ISO_8859_1).equals(damaged)).isTrue();
    }

    /** Release 0.2.0 wrote the fixture at feature level 2, as member 2 with its own server line. */
    @Test
    @Tag("smoke")
    void memberAtALowFeatureLevelStillAddsLowerIds() throws Exception {
        try (var fixture = FileSystems.newFileSystem(Fixtures.FOLDER.resolve("lone-0.2.0.zip"))) {
            Files.createDirectories(hosts.data(2).resolveSibling(""));
            Folders.copy(fixture.getPath("data"), hosts.data(2));
        }
        hosts.usePeerPort(11_950);
        hosts.list(2);
        hosts.start(2);
        assertThat(hosts.create(2, "/of-2")).isFalse();

        hosts.list(1, 2, 3);
        hosts.start(1, 2, 3);
        assertGrows();
        assertThat(hosts.create(1, "/of-2")).isFalse();
    }

    @Test
    void restoredMemberAddsHigherAndLowerIds(@TempDir Path folder) throws Exception {
        hosts.list(2);
        hosts.start(2);
        hosts.create(2, "/of-2");
        hosts.quorate(2, "backup", folder.resolve("zk.qbk")).assertExit(ExitCode.OK);
        hosts.wipe(2);
        hosts.quorate(2, "restore", folder.resolve("zk.qbk"), "--config", hosts.writeConfig(2))
                .assertExit(ExitCode.OK);
        hosts.start(2);

        hosts.list(1, 2, 3);
        hosts.start(1, 2, 3);
        assertGrows();
        assertThat(hosts.create(1, "/of-2")).isFalse();
    }

    @Test
    void toolGivesAStandaloneMemberItsAddress() throws Exception {
        hosts.start(1);
        assertThat(hosts.quorate(1, "members", "--add", hosts.line(1)).assertExit(ExitCode.OK))
                .contains(hosts.line(1));
        assertThat(hosts.quorate(1, "status").assertExit(ExitCode.OK)).doesNotContain("ServerLinesNotApplied");
    }

    @Test
    @Tag("full")
    void fileCannotHideAnOpenPlaintextPort(@TempDir Path folder) throws Exception {
        hosts.start(1);
        hosts.quorate(
                        1,
                        "members",
                        "--add",
                        hosts.line(1) + ";" + hosts.status(1).clientAddress())
                .assertExit(ExitCode.OK);
        Path file = Files.writeString(folder.resolve("tls.cfg"), hosts.line(1) + ";;2281");
        assertThat(hosts.quorate(1, "members", "--config", file).assertExit(ExitCode.USAGE))
                .contains("may still accept plaintext");
    }

    private void startWithData(int... used) throws Exception {
        hosts.start(1, 2, 3);
        for (int id : used) {
            hosts.create(id, "/of-" + id);
        }
        hosts.list(1, 2, 3);
    }

    private void awaitOneTree(String clusterId) {
        IntStream.of(1, 2, 3)
                .forEach(id -> hosts.awaitStatus(
                        id, status -> status.isServing() && status.clusterId().equals(clusterId)));
    }

    private void assertGrows() throws IOException {
        IntStream.of(1, 2, 3)
                .forEach(id -> hosts.awaitStatus(
                        id, status -> status.voters().equals(List.of(1, 2, 3)) && status.highestId() == 3));
        assertThat(hosts.quorate(2, "status").assertExit(ExitCode.OK)).doesNotContain("ServerLinesNotApplied");
    }
}
