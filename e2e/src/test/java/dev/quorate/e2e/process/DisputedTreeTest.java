package dev.quorate.e2e.process;

import static dev.quorate.e2e.process.BulkRequests.connect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.HandOverRequest;
import dev.quorate.admin.HistoryRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.ManualPage;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three voters is away while the trees of the other two differ, so that neither has a majority. */
@Tag("full")
class DisputedTreeTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String TOKEN = "disputed-tree-token";
    /** More than the log keeps for a member that is away. */
    private static final int MEGABYTES = 220;

    @TempDir
    Path folder;

    @AutoClose
    private final AdminClient admin = new AdminClient();

    @AutoClose
    private EnsembleProcesses ensemble;

    private MemberProcess away;
    private MemberProcess right;
    private MemberProcess wrong;

    @BeforeEach
    void start() throws Exception {
        ensemble = EnsembleProcesses.start(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3)
                .withAdminToken(TOKEN)
                .with(Map.of(
                        "quorate.peerTimeoutMs", "8000",
                        "snapCount", "20")));
        ensemble.awaitServing(LIMIT);
        away = ensemble.member(1);
        right = ensemble.member(2);
        wrong = ensemble.member(3);
        try (var client = connect(right)) {
            client.create("/large", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    @Test
    void copyOfTheWrongTreeOutvotesNoMemberAndTheRunbookRepairsBoth() throws Exception {
        leaveBehind(away);
        corrupt(wrong);
        awaitVerdict(List.of(2, 3), List.of(), right, wrong);
        makeLeader(wrong);

        away.start();
        eventually(() -> assertThat(divergence(right).members()).isNotEqualTo(List.of(2, 3)));
        assertThat(rootData(away)).isEqualTo(WrongTree.ROOT_DATA);
        assertThat(divergence(right).outvoted()).isEmpty();
        awaitVerdict(List.of(1, 2, 3), List.of(), away, right, wrong);

        makeLeader(right);
        repair(wrong);
        repair(away);
        awaitNoAlarm();
        for (MemberProcess member : ensemble.members()) {
            assertThat(rootData(member)).isNotEqualTo(WrongTree.ROOT_DATA);
        }

        // The two repaired members are copies, and count again.
        for (MemberProcess member : List.of(away, wrong)) {
            eventually(() -> assertThat(member.log()).content().contains("counts in comparisons again"));
        }
        corrupt(right);
        awaitVerdict(List.of(2), List.of(2), away, right, wrong);
    }

    @Test
    void rightTreeAndTheAlarmOutlastASnapshotAndRestarts() throws Exception {
        disputeAndOverwriteTheRightTree();

        Path quarantine = data(right).resolve("disputed");
        assertThat(quarantine).isDirectory();
        assertThat(rootData(quarantine)).isNotEqualTo(WrongTree.ROOT_DATA);
        assertThat(right.assertStatusJson()).contains("\"quarantined\":true");
        assertThat(quorate(ExitCode.OK, "backup", folder.resolve("right.qbk"), "--data-dir", quarantine))
                .contains("Wrote and verified");

        ensemble.members().forEach(MemberProcess::kill);
        for (MemberProcess member : ensemble.members()) {
            member.start();
        }
        ensemble.awaitServing(LIMIT);
        awaitVerdict(List.of(1, 2, 3), List.of(), away, right, wrong);

        for (MemberProcess member : List.of(away, right)) {
            Files.move(data(member).resolve("disputed"), member.folder().resolve("evidence"));
        }
        awaitNoAlarm();
    }

    @Test
    void verdictSurvivesARestartOfAllMembersThatKnowIt() throws Exception {
        corrupt(wrong);
        awaitVerdict(List.of(3), List.of(3), away, right, wrong);

        for (MemberProcess member : List.of(wrong, away, right)) {
            member.stop(LIMIT);
        }
        away.start();
        right.start();
        eventually(() -> assertThat(right.assertStatus().isServing()).isTrue());
        assertThat(right.assertStatus().divergence()).isNotNull();
        awaitVerdict(List.of(3), List.of(3), away, right);

        repair(wrong);
        awaitNoAlarm();
    }

    @Test
    void manualsCommandsFindTheWrongZnodeAndRepairItsMember() throws Exception {
        makeLeader(right);
        corrupt(wrong);
        awaitVerdict(List.of(3), List.of(3), away, right, wrong);
        String page = "operate/disaster-recovery.md";
        List<String> commands = ManualPage.commands(page, "1. Read the verdict");
        int stop = commands.indexOf("systemctl stop quorate");
        int start = commands.indexOf("systemctl start quorate");

        assertThat(shell(commands.subList(0, stop)))
                .containsPattern(
                        "\\{\"id\":1,\"zxid\":\"0x\\w+\",\"members\":\\[3],\"outvoted\":\\[3],\"quarantined\":false}")
                .containsPattern(
                        "1c1\n< / dataHash=e3b0c44298fc1c14 .*\n---\n> / dataHash=8810ad581e59f2bc .*\n[^<>\\d]")
                .contains("\"data\":\"" + WrongTree.ROOT_DATA + "\"", "Member 1 took over")
                .contains("Error: The ensemble has 2 problems")
                .containsOnlyOnce("Error");
        assertThat(folder.resolve("2.qbk")).isNotEmptyFile();

        wrong.stop(LIMIT);
        shell(commands.subList(stop + 1, start));
        wrong.start();
        awaitNoAlarm();
        assertThat(rootData(wrong)).isNotEqualTo(WrongTree.ROOT_DATA);
        assertThat(rootData(Path.of(data(wrong) + "-evidence"))).isEqualTo(WrongTree.ROOT_DATA);
    }

    /** Runs the page's commands. A folder stands for the host of the wrong member. */
    private String shell(List<String> commands) throws Exception {
        Files.createDirectories(folder.resolve("host"));
        String script = String.join("\n", commands)
                .replace("ssh HOST ", "env -C host ")
                .replace("scp HOST:", "cp host/")
                .replace("/var/lib/quorate", data(wrong).toString());
        var shell = new ProcessBuilder("sh", "-c", script).directory(folder.toFile());
        shell.environment().putAll(environment());
        shell.environment().merge("PATH", Path.of("../bin").toAbsolutePath().toString(), (old, bin) -> bin + ":" + old);
        return Programs.succeed(shell);
    }

    @Test
    void backupAndExportNeedASelectedMember() throws Exception {
        away.stop(LIMIT);
        corrupt(wrong);
        awaitVerdict(List.of(2, 3), List.of(), right, wrong);
        Path backup = folder.resolve("backup.qbk");
        Path exported = folder.resolve("exported");

        assertThat(quorate(ExitCode.CONFLICT, "backup", backup)).contains("members 2 and 3", "--from-member");
        quorate(ExitCode.CONFLICT, "backup", backup, "--from-member", 1);
        assertThat(backup).doesNotExist();
        assertThat(quorate(ExitCode.CONFLICT, "export", "--live", "--yes", "--to", exported))
                .contains("--from-member")
                .doesNotContain("Fencing");

        for (MemberProcess member : List.of(right, wrong)) {
            Path file = folder.resolve(member.id() + ".qbk");
            assertThat(quorate(ExitCode.OK, "backup", file, "--from-member", member.id()))
                    .doesNotContain("Warning");
            Path snapshots = folder.resolve("from-" + member.id());
            quorate(ExitCode.OK, "export", file, "--to", snapshots);
            assertThat(holdsWrongData(snapshots)).isEqualTo(member == wrong);
        }
        quorate(ExitCode.OK, "export", "--live", "--yes", "--to", exported, "--from-member", 2);
        assertThat(holdsWrongData(exported)).isFalse();
    }

    /** Both right members fall behind in turn, and install a snapshot of the wrong tree. */
    private void disputeAndOverwriteTheRightTree() throws Exception {
        leaveBehind(away);
        corrupt(wrong);
        awaitVerdict(List.of(2, 3), List.of(), right, wrong);
        makeLeader(wrong);
        away.start();
        eventually(() -> assertThat(divergence(right).members()).isNotEqualTo(List.of(2, 3)));
        leaveBehind(right);
        right.start();
        ensemble.awaitServing(LIMIT);
        assertThat(rootData(right)).isEqualTo(WrongTree.ROOT_DATA);
    }

    private void leaveBehind(MemberProcess member) throws Exception {
        makeLeader(wrong);
        member.stop(LIMIT);
        try (var client = connect(wrong)) {
            for (int i = 0; i < MEGABYTES; i++) {
                client.setData("/large", new byte[1_000_000], -1);
            }
        }
    }

    private static void corrupt(MemberProcess member) throws Exception {
        member.stop(LIMIT);
        WrongTree.plant(data(member));
        member.start();
    }

    /** Follows the manual's steps for plain hosts. */
    private void repair(MemberProcess member) throws Exception {
        member.kill();
        Path evidence = Files.move(data(member), member.folder().resolve("evidence"));
        Files.copy(evidence.resolve("myid"), Files.createDirectory(data(member)).resolve("myid"));
        member.start();
        eventually(() -> {
            assertThat(member.assertStatus().isServing()).isTrue();
            assertThat(member.assertStatus().stayOutCode()).isNull();
        });
    }

    private void makeLeader(MemberProcess member) {
        await().atMost(LIMIT).ignoreExceptions().until(() -> {
            MemberProcess leader = ensemble.member(member.assertStatus().leader());
            if (leader != member) {
                admin.handOver(leader.adminAddress(), TOKEN, new HandOverRequest((long) member.id()))
                        .get();
            }
            return leader == member && member.assertStatus().isServing();
        });
    }

    private static void awaitVerdict(List<Integer> members, List<Integer> outvoted, MemberProcess... reporters) {
        for (MemberProcess member : reporters) {
            eventually(() -> {
                assertThat(divergence(member).members()).isEqualTo(members);
                assertThat(divergence(member).outvoted()).isEqualTo(outvoted);
                assertThat(member.assertStatus().isServing()).isEqualTo(!outvoted.contains(member.id()));
            });
        }
    }

    private void awaitNoAlarm() {
        eventually(() -> assertThat(ensemble.members())
                .map(MemberProcess::assertStatus)
                .allMatch(status -> status.isServing() && status.divergence() == null));
    }

    private static MemberStatus.Divergence divergence(MemberProcess member) {
        MemberStatus.Divergence divergence = member.assertStatus().divergence();
        assertThat(divergence).as("the alarm on member " + member.id()).isNotNull();
        return Objects.requireNonNull(divergence);
    }

    private static Path data(MemberProcess member) {
        return member.folder().resolve("data");
    }

    private static String rootData(MemberProcess member) throws Exception {
        try (var client = connect(member)) {
            return new String(Objects.requireNonNullElse(client.getData("/", false, null), new byte[0]), UTF_8);
        }
    }

    private static String rootData(Path dataDir) throws Exception {
        var tree = new OfflineDataDir(dataDir, null)
                .replay(new HistoryRequest(null, null, null), bytes -> {}, HistoryReplay.Listener.NONE);
        assertThat(tree.find("/large")).isNotNull();
        var data = Objects.requireNonNull(tree.find("/")).state().data();
        return data == null ? "" : data.text();
    }

    private static boolean holdsWrongData(Path zooKeeperDir) throws Exception {
        try (var snapshots = Files.newDirectoryStream(zooKeeperDir.resolve("version-2"), "snapshot.*")) {
            return new String(Files.readAllBytes(snapshots.iterator().next()), UTF_8).contains(WrongTree.ROOT_DATA);
        }
    }

    private String quorate(ExitCode expected, Object... arguments) {
        return CliRun.of(environment(), arguments).assertExit(expected);
    }

    private Map<String, String> environment() {
        String endpoints = ensemble.members().stream()
                .map(member -> member.adminAddress().toString())
                .collect(Collectors.joining(","));
        return Map.of("QUORATE_TOKEN", TOKEN, "QUORATE_ENDPOINTS", endpoints, "QUORATE_TIMEOUT", "60s");
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(LIMIT).untilAsserted(assertion);
    }
}
