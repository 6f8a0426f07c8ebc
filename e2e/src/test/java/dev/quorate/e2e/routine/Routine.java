package dev.quorate.e2e.routine;

import static dev.quorate.e2e.routine.RoutinesTest.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One task of an administrator. Its <em>subject</em> is the member that it affects most. */
enum Routine {
    RESTART_FOLLOWER,
    RESTART_LEADER,
    RESTART_OBSERVER,
    RESTART_LONE_SERVER,
    RESTART_ALL,
    KILL_LEADER,
    /** From the last release to this build, with the leader last. */
    ROLLING_UPGRADE,
    /** Adds two voters, and removes the two first ones that are not the subject. */
    GROW_AND_SHRINK,
    BACK_UP;

    static final String TOKEN = "the admin token of the routines";

    /** Writes the members' files, and starts no process. */
    EnsembleProcesses prepare(EnsembleProcesses.Options options) throws IOException {
        var ensemble = EnsembleProcesses.prepare(options);
        if (this == RESTART_OBSERVER) {
            String line = ensemble.members().getLast().serverLine();
            for (MemberProcess member : ensemble.members()) {
                Path config = member.folder().resolve("zoo.cfg");
                String text = Files.readString(config);
                Files.writeString(config, text.replace(line, line.replace(":participant", ":observer")));
            }
        }
        return ensemble;
    }

    int members() {
        return switch (this) {
            case RESTART_LONE_SERVER -> 1;
            case RESTART_OBSERVER -> 4;
            default -> 3;
        };
    }

    MemberProcess subject(EnsembleProcesses ensemble) throws InterruptedException {
        MemberProcess leader = ensemble.awaitLeader(LIMIT);
        return switch (this) {
            case RESTART_FOLLOWER, GROW_AND_SHRINK -> ensemble.others(leader).getFirst();
            case RESTART_OBSERVER -> ensemble.members().getLast();
            default -> leader;
        };
    }

    /** Returns the members that must serve afterwards. */
    List<MemberProcess> perform(EnsembleProcesses ensemble, MemberProcess subject) throws Exception {
        switch (this) {
            case RESTART_FOLLOWER, RESTART_LEADER, RESTART_OBSERVER, RESTART_LONE_SERVER -> restart(subject);
            case RESTART_ALL ->
                ensemble.members().stream()
                        .map(member -> CompletableFuture.runAsync(() -> restart(member), Thread::startVirtualThread))
                        .toList()
                        .forEach(CompletableFuture::join);
            case KILL_LEADER -> {
                subject.kill();
                subject.start();
            }
            case ROLLING_UPGRADE -> {
                for (MemberProcess member : Stream.concat(ensemble.others(subject).stream(), Stream.of(subject))
                        .toList()) {
                    member.runFrom(EnsembleProcesses.ownClassPath());
                    restart(member);
                    ensemble.awaitServing(LIMIT);
                }
            }
            case GROW_AND_SHRINK -> {
                return growAndShrink(ensemble, subject);
            }
            case BACK_UP -> quorate(subject, "backup", subject.folder().resolveSibling("backup.qbk"));
        }
        return ensemble.members();
    }

    private static void restart(MemberProcess member) {
        int exitCode = member.stop(LIMIT);
        assertThat(exitCode).as("exit code").isIn(0, 143); // ZooKeeper's is 128 plus the signal
        try {
            member.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<MemberProcess> growAndShrink(EnsembleProcesses ensemble, MemberProcess subject)
            throws Exception {
        List<MemberProcess> leaving = ensemble.others(subject);
        List<MemberProcess> added = List.of(ensemble.join(), ensemble.join());
        ServerProcess.awaitServing(added, LIMIT);
        quorate(
                subject,
                "members",
                "--yes",
                "--add",
                added.get(0).serverLine(),
                "--add",
                added.get(1).serverLine());
        for (MemberProcess member : leaving) {
            quorate(subject, "members", "--yes", "--remove", member.id());
            assertThat(member.stop(LIMIT)).as("exit code").isZero();
        }
        await("three voters")
                .atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(subject.assertStatus().members()).hasSize(3));
        return List.of(subject, added.get(0), added.get(1));
    }

    private static void quorate(MemberProcess member, Object... arguments) {
        var environment = Map.of(
                "QUORATE_ENDPOINTS",
                member.adminAddress().getAuthority(),
                "QUORATE_TOKEN",
                TOKEN,
                "QUORATE_TIMEOUT",
                LIMIT.toSeconds() + "s");
        CliRun.of(environment, arguments).assertExit(ExitCode.OK);
    }
}
