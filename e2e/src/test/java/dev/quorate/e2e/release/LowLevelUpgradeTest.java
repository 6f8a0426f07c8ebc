package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import dev.quorate.testkit.Folders;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Starts the last release beside this build on data of feature level 1, and rolls back. */
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class LowLevelUpgradeTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    private final Release release = Release.last();

    @Test
    void levelRisesAndTheRollbackKeepsEverySession() throws Exception {
        try (var ensemble = prepare(3);
                var clients = new HistoryClients()) {
            ensemble.member(3).runFrom(EnsembleProcesses.ownClassPath());
            ensemble.member(2).runFrom(EnsembleProcesses.ownClassPath());
            startAtLevelOne(ensemble);
            List<InetSocketAddress> addresses = ensemble.members().stream()
                    .map(member -> new InetSocketAddress(InetAddress.getLoopbackAddress(), member.clientPort()))
                    .toList();
            clients.start(4, () -> addresses, 1);
            awaitWrites(clients);
            awaitLevel(ensemble, 3);

            for (MemberProcess member : ensemble.members()) {
                restart(member, release.serverClassPath(), ensemble, clients);
            }
            awaitLevel(ensemble, 3);
            List<Op> ops = clients.finish();
            assertThat(clients.expired()).as("expired sessions").isZero();
            HistoryChecker.check(ops, clients.fired());
            await("equal digests")
                    .atMost(LIMIT)
                    .untilAsserted(() -> assertThat(statuses(ensemble).stream()
                                    .map(status -> status.appliedZxid() + " " + status.digest())
                                    .distinct())
                            .hasSize(1));
        }
    }

    private EnsembleProcesses prepare(int size) throws Exception {
        return EnsembleProcesses.prepare(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, size)
                .withAdminToken(SampleTenants.TOKEN)
                .runFrom(release.serverClassPath()));
    }

    /** Restores the fixture of release 0.1.0 on every member. */
    private void startAtLevelOne(EnsembleProcesses ensemble) throws Exception {
        Path source = folder.resolve("source");
        Path backup = folder.resolve("level-1.qbk");
        try (var fixture = FileSystems.newFileSystem(ReleasedDataTest.FIXTURES.resolve("feature-level-1.zip"))) {
            Folders.copy(fixture.getPath("data"), source);
        }
        CliRun.of(Map.of(), "backup", backup, "--data-dir", source).assertExit(ExitCode.OK);
        for (MemberProcess member : ensemble.members()) {
            Path config = member.folder().resolve("zoo.cfg");
            CliRun.of(Map.of(), "restore", backup, "--config", config, "--cluster-id=low")
                    .assertExit(ExitCode.OK);
            member.start();
        }
        ensemble.awaitServing(LIMIT);
    }

    private static void restart(
            MemberProcess member, String classPath, EnsembleProcesses ensemble, HistoryClients clients)
            throws Exception {
        assertThat(member.stop(LIMIT)).as("exit code").isZero();
        member.runFrom(classPath);
        member.start();
        ensemble.awaitServing(LIMIT);
        awaitWrites(clients);
    }

    private static void awaitWrites(HistoryClients clients) {
        long sinceNs = System.nanoTime();
        await("every client writes").atMost(LIMIT).until(() -> clients.wroteSince(sinceNs));
    }

    private static void awaitLevel(EnsembleProcesses ensemble, int level) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(statuses(ensemble))
                        .extracting(MemberStatus::level)
                        .containsOnly(level));
    }

    private static List<MemberStatus> statuses(EnsembleProcesses ensemble) {
        return ensemble.members().stream().map(MemberProcess::assertStatus).toList();
    }
}
