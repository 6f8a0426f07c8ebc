package dev.quorate.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.admin.MemberStatus;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.process.DiskDamage;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Injects one fault into a healthy ensemble and ends it. No fault restarts the long-lived member. */
final class Faults {
    private static final int EXIT_DISK_FAILED = 10;

    private final SoakEnsemble ensemble;
    private final Random random;
    private final Path folder;

    enum Kind {
        KILL_A_FOLLOWER,
        KILL_THE_LEADER,
        KILL_A_MAJORITY,
        SHUT_DOWN_THE_LEADER,
        PAUSE_A_FOLLOWER,
        PAUSE_THE_LEADER,
        ISOLATE_A_FOLLOWER,
        ISOLATE_THE_LEADER,
        WIPE_A_DISK,
        FLIP_A_BIT,
        CUT_A_LOG,
        FAIL_DISK_WRITES,
        RENEW_THE_CERTIFICATE,
        REPLACE_THE_CA,
        BACK_UP
    }

    Faults(SoakEnsemble ensemble, Random random, Path folder) {
        this.ensemble = ensemble;
        this.random = random;
        this.folder = folder;
    }

    /** Returns what it did. */
    String inject(Kind kind) throws Exception {
        // Member 2 keeps its disk, so that files which each restart leaves behind add up.
        MemberProcess restartable =
                kind == Kind.WIPE_A_DISK ? ensemble.restartable().getLast() : pick(ensemble.restartable());
        MemberProcess leader = switch (kind) {
            case KILL_THE_LEADER, SHUT_DOWN_THE_LEADER -> restartable;
            case KILL_A_FOLLOWER -> ensemble.longLived();
            // Leaders do other work than followers, so the long-lived member gets both roles.
            default -> random.nextBoolean() ? ensemble.longLived() : pick(ensemble.restartable());
        };
        MemberProcess follower = pick(ensemble.members().stream()
                .filter(member -> !member.equals(leader))
                .toList());
        ensemble.makeLeader(leader);
        var disk = new DiskDamage(SoakEnsemble.data(restartable), random);
        String done = switch (kind) {
            case KILL_A_FOLLOWER, KILL_THE_LEADER -> kill(restartable, () -> "was killed");
            case KILL_A_MAJORITY -> killMajority();
            case SHUT_DOWN_THE_LEADER -> shutDown(leader);
            case PAUSE_A_FOLLOWER -> pause(follower);
            case PAUSE_THE_LEADER -> pause(leader);
            case ISOLATE_A_FOLLOWER -> isolate(follower);
            case ISOLATE_THE_LEADER -> isolate(leader);
            case WIPE_A_DISK ->
                kill(restartable, () -> {
                    disk.wipe();
                    return "lost its disk";
                });
            case FLIP_A_BIT -> kill(restartable, () -> "has a flipped bit: " + disk.flipBit());
            case CUT_A_LOG -> kill(restartable, () -> "lost " + disk.truncateLog());
            case FAIL_DISK_WRITES -> failWrites(restartable);
            case RENEW_THE_CERTIFICATE -> {
                ensemble.tls().renew();
                awaitCertificates();
                yield "All members use a new certificate";
            }
            case REPLACE_THE_CA -> {
                ensemble.tls().replaceCa(this::awaitCertificates);
                yield "All members use a new CA";
            }
            case BACK_UP -> backUp();
        };
        return done + ". The leader was member " + leader.id();
    }

    private MemberProcess pick(List<MemberProcess> members) {
        return members.get(random.nextInt(members.size()));
    }

    /** Lets a fault last for a random time, and returns that in milliseconds. */
    private int last(int maxMs) throws InterruptedException {
        int durationMs = random.nextInt(maxMs);
        Thread.sleep(durationMs);
        return durationMs;
    }

    /** What happens to a member while it is down. */
    private interface Downtime {
        String pass() throws Exception;
    }

    private String kill(MemberProcess member, Downtime downtime) throws Exception {
        member.kill();
        return restart(member, downtime.pass());
    }

    private String restart(MemberProcess member, String what) throws Exception {
        last(2_000);
        member.start();
        return "Member " + member.id() + " " + what;
    }

    private String killMajority() throws Exception {
        ensemble.restartable().forEach(MemberProcess::kill);
        int downMs = last(8_000);
        for (MemberProcess member : ensemble.restartable()) {
            member.start();
        }
        return "Two members were down for " + downMs + " ms";
    }

    private String shutDown(MemberProcess member) throws Exception {
        assertThat(member.stop(SoakEnsemble.LIMIT))
                .as("exit code after SIGTERM")
                .isZero();
        return restart(member, "was shut down");
    }

    private String pause(MemberProcess member) throws Exception {
        member.pause();
        int pausedMs = last(8_000);
        member.resume();
        return "Member " + member.id() + " was paused for " + pausedMs + " ms";
    }

    /** The member keeps its clients. The partition lasts at least until the others have a leader without it. */
    private String isolate(MemberProcess member) throws InterruptedException {
        ensemble.network().isolate(member);
        ensemble.awaitStatuses(
                "the others serve without member " + member.id(),
                all -> all.stream().allMatch(status -> status.inSync() == (status.id() != member.id())));
        last(7_000);
        ensemble.network().heal();
        return "Member " + member.id() + " was isolated";
    }

    /** A file size limit makes the kernel refuse the writes of a running process, and needs no privileges. */
    private String failWrites(MemberProcess member) throws Exception {
        Programs.succeed(new ProcessBuilder("prlimit", "--pid=" + member.pid(), "--fsize=0"));
        SoakEnsemble.waitFor("member " + member.id() + " exits").until(() -> !member.isAlive());
        assertThat(member.exitCode()).as("exit code after a failed write").isEqualTo(EXIT_DISK_FAILED);
        return restart(member, "exited after a failed write");
    }

    private void awaitCertificates() {
        ensemble.awaitStatuses(
                "the members load the certificates",
                all -> all.stream().map(MemberStatus::tls).allMatch(ensemble.tls()::isLoaded));
    }

    /** The tool verifies the backup against the member's digest, and again when it restores it. */
    private String backUp() throws Exception {
        long committed = ensemble.awaitHealed().getFirst().committedZxid();
        Path place = Files.createDirectory(folder.resolve("backup"));
        Path file = place.resolve("soak.qbk");
        Path result = place.resolve("result.json");
        // An election ends the stream, so only damage is a failure at once.
        SoakEnsemble.waitFor("a backup is written")
                .untilAsserted(() -> quorate("backup", file, "--result-file", result));
        String zxid = new ObjectMapper().readTree(result.toFile()).path("zxid").asText();
        assertThat(Long.decode(zxid)).as("zxid of the backup").isGreaterThanOrEqualTo(committed);
        quorate("restore", file, "--data-dir", place.resolve("restored"), "--tenant-credentials=keep");
        Folders.delete(place);
        return "A backup at zxid " + zxid + " was written and restored";
    }

    private void quorate(Object... arguments) {
        var environment = Map.of(
                "QUORATE_ENDPOINTS", ensemble.longLived().adminAddress().getAuthority(),
                "QUORATE_CACERT", ensemble.tls().trustFile().toString(),
                "QUORATE_TOKEN", ensemble.token(),
                "QUORATE_TIMEOUT", "60s");
        var run = CliRun.of(environment, arguments);
        if (run.exitCode() == ExitCode.DAMAGED.code()) {
            throw new IllegalStateException(run.output());
        }
        run.assertExit(ExitCode.OK);
    }
}
