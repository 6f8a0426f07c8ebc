package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.MemberStatus.Role;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.e2e.load.Porcupine;
import dev.quorate.e2e.process.DiskDamage;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PeerNetwork;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.client.UnknownWriteResolver;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import dev.quorate.testkit.Seeds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects one fault after another into real processes while clients read and write: kills, pauses, partitions, wiped
 * or damaged disks, and reconfigs. Afterward it checks the client history by zxid and with Porcupine, and compares
 * the members. {@code -Dquorate.chaos.minutes=20} runs longer; {@code -Dquorate.firstSeed} repeats the choices.
 */
class FaultsUnderLoadTest {
    private static final double MINUTES = Double.parseDouble(
            System.getProperty("quorate.chaos.minutes", Boolean.getBoolean("quorate.full") ? "1" : "0.5"));
    private static final AdminClient ADMIN = new AdminClient(Duration.ofSeconds(1), Duration.ofSeconds(20));
    private static final String TOKEN = "of this test";
    private static final int CLIENTS = 8;
    private static final Duration HEALED_WITHIN = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    private final long seed = Seeds.firstNew();
    private final Random random = new Random(seed);
    private final HistoryClients clients = new HistoryClients();
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    /** The members that have not been removed. */
    private final List<MemberProcess> members = new CopyOnWriteArrayList<>();

    private final CommittedLog log = new CommittedLog();
    /** The delay keeps a follower ahead of its leader for long enough that a stale sync would show. */
    private final PeerNetwork network = new PeerNetwork(Duration.ofMillis(5));

    @SuppressWarnings("NullAway.Init") // Each test calls start() first.
    private EnsembleProcesses ensemble;

    /** Every fault is injected once before any repeats. */
    enum Fault {
        KILL_ONE,
        KILL_THE_LEADER,
        KILL_ALL,
        PAUSE_ONE,
        PAUSE_THE_LEADER,
        WIPE_A_DISK,
        FLIP_A_BIT,
        CUT_A_LOG,
        THREE_TO_FIVE_TO_THREE,
        ISOLATE_ONE,
        ISOLATE_THE_LEADER
    }

    private void start(@Nullable PeerNetwork links) throws Exception {
        ensemble = EnsembleProcesses.start(
                new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3)
                        .withAdminToken(TOKEN)
                        .with(Map.of("snapCount", "2000", "autopurge.snapRetainCount", "1000")),
                links);
        members.addAll(ensemble.members());
        clients.start(CLIENTS, this::addresses, seed);
    }

    @AfterEach
    void stop() throws Exception {
        clients.close();
        if (ensemble != null) {
            ensemble.close();
        }
        network.close();
    }

    @Test
    void noAcknowledgedWriteIsLostAndNoReadIsStale() throws Exception {
        start(null);
        injectAndCheck(EnumSet.range(Fault.KILL_ONE, Fault.THREE_TO_FIVE_TO_THREE), 0);
    }

    @Test
    @Tag("full")
    void followersThatCommitBeforeTheirLeaderKeepTheHistoryLinearizable() throws Exception {
        start(network);
        Set<Fault> faults = EnumSet.range(Fault.KILL_ONE, Fault.PAUSE_THE_LEADER);
        faults.addAll(List.of(Fault.ISOLATE_ONE, Fault.ISOLATE_THE_LEADER));
        awaitHealed("at the start");
        assertThat(statuses()).allMatch(status -> status.level() >= FeatureLevel.THREE);
        injectAndCheck(faults, faults.size());
    }

    private void injectAndCheck(Set<Fault> faults, int minInjections) throws Exception {
        System.out.printf("seed %d, members in %s%n", seed, folder);
        long endNs = System.nanoTime() + (long) (MINUTES * 60e9);
        awaitHealed("at the start");
        List<Fault> ahead = new ArrayList<>();
        for (int count = 0; count < minInjections || System.nanoTime() < endNs; count++) {
            if (ahead.isEmpty()) {
                ahead.addAll(faults);
                Collections.shuffle(ahead, random);
            }
            Fault fault = ahead.removeLast();
            String what = inject(fault);
            injected.merge(fault, 1, Integer::sum);
            System.out.printf("%s %s: %s%n", LocalTime.now(ZoneOffset.UTC), fault, what);
            awaitHealed(what);
            awaitWrites(what);
        }
        List<Op> ops = clients.finish();
        List<FiredWatch> fired = clients.fired();
        awaitEqual();
        Files.write(
                folder.resolve("history.txt"), ops.stream().map(Op::toString).toList());
        HistoryChecker.check(ops, fired, List.of(), UnknownWriteResolver.resolve(ops, committed()), Map.of());
        int linearized = new Porcupine(Porcupine.SOURCES, folder).check(ops, folder);
        assertThat(linearized).isGreaterThan(ops.size() / 4);
        System.out.printf(
                "seed %d: %d operations, %d checked by Porcupine, %d of unknown outcome, %d sessions lost, faults %s%n",
                seed,
                ops.size(),
                linearized,
                ops.stream().filter(op -> op.done() == null).count(),
                clients.expired(),
                injected);
    }

    /** Kills the members and reads the committed log from their disks. */
    private List<Entry> committed() throws Exception {
        long applied = statuses().getFirst().appliedZxid();
        for (MemberProcess member : ensemble.members()) {
            member.kill();
            keepLog(member);
        }
        return log.upTo(applied);
    }

    private void keepLog(MemberProcess member) throws IOException {
        log.add(member.id(), data(member), folder);
    }

    private static Path data(MemberProcess member) {
        return member.folder().resolve("data");
    }

    private String inject(Fault fault) throws Exception {
        MemberProcess leader = ensemble.awaitLeader(HEALED_WITHIN);
        MemberProcess any = members.get(random.nextInt(members.size()));
        return switch (fault) {
            case KILL_ONE -> killed(any);
            case KILL_THE_LEADER -> killed(leader);
            case KILL_ALL -> {
                members.forEach(MemberProcess::kill);
                for (MemberProcess member : members) {
                    member.start();
                }
                yield "all were killed";
            }
            case PAUSE_ONE -> paused(any);
            case PAUSE_THE_LEADER -> paused(leader);
            case WIPE_A_DISK ->
                damaged(any, disk -> {
                    disk.wipe();
                    return "its disk was wiped";
                });
            case FLIP_A_BIT -> damaged(any, disk -> "it flipped " + disk.flipBit());
            case CUT_A_LOG -> damaged(any, disk -> "it lost " + disk.truncateLog());
            case THREE_TO_FIVE_TO_THREE -> reconfigured();
            case ISOLATE_ONE -> isolated(any);
            case ISOLATE_THE_LEADER -> isolated(leader);
        };
    }

    /** Damage to the disk of a stopped member. */
    private interface Damage {
        String to(DiskDamage disk) throws Exception;
    }

    private String killed(MemberProcess member) throws Exception {
        member.kill();
        return startedAgain(member);
    }

    private String damaged(MemberProcess member, Damage damage) throws Exception {
        member.kill();
        keepLog(member);
        String done = damage.to(new DiskDamage(data(member), random));
        return startedAgain(member) + "; " + done;
    }

    private String startedAgain(MemberProcess member) throws IOException {
        LockSupport.parkNanos(Duration.ofMillis(random.nextInt(2_000)).toNanos());
        member.start();
        return "member " + member.id() + " was killed";
    }

    private String paused(MemberProcess member) throws Exception {
        member.pause();
        LockSupport.parkNanos(Duration.ofMillis(500 + random.nextInt(4_000)).toNanos());
        member.resume();
        return "member " + member.id() + " was paused";
    }

    /** The member keeps its clients. The partition lasts until the others have a leader without it. */
    private String isolated(MemberProcess member) {
        String what = "member " + member.id() + " was isolated";
        network.isolate(member);
        await(what + ", seed " + seed).atMost(HEALED_WITHIN).untilAsserted(() -> {
            assertThat(member.assertStatus().inSync()).isFalse();
            assertThat(statuses()).anyMatch(status -> status.role() == Role.LEADER && status.inSync());
        });
        LockSupport.parkNanos(Duration.ofMillis(random.nextInt(2_000)).toNanos());
        network.heal();
        return what;
    }

    /** Adds two voters, then removes two of the five, possibly the leader. */
    private String reconfigured() throws Exception {
        List<MemberProcess> joining = List.of(ensemble.join(), ensemble.join());
        members.addAll(joining);
        change(ReconfigRequest.incremental(
                joining.stream().map(MemberProcess::serverLine).toList(), List.of()));
        awaitHealed("members " + joining.get(0).id() + " and " + joining.get(1).id() + " joined");
        List<MemberProcess> shuffled = new ArrayList<>(members);
        Collections.shuffle(shuffled, random);
        List<MemberProcess> leaving = shuffled.subList(0, 2);
        change(ReconfigRequest.incremental(
                List.of(), leaving.stream().map(MemberProcess::id).toList()));
        members.removeAll(leaving);
        leaving.forEach(MemberProcess::kill);
        return "members " + leaving.get(0).id() + " and " + leaving.get(1).id() + " left";
    }

    /** Retries until the reconfig succeeds. Repeating a completed reconfig has no effect. */
    private void change(ReconfigRequest request) {
        await(request + ", seed " + seed)
                .atMost(HEALED_WITHIN)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> ADMIN.reconfig(ensemble.leader().adminAddress(), TOKEN, request)
                                .get()
                        != null);
    }

    private List<InetSocketAddress> addresses() {
        return members.stream().map(MemberProcess::clientSocket).toList();
    }

    /** Waits until all members vote, are in sync in the same epoch, and have one leader. */
    private void awaitHealed(String after) {
        await(after + ", seed " + seed)
                .atMost(HEALED_WITHIN)
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() -> {
                    List<MemberStatus> all = statuses();
                    assertThat(all)
                            .extracting(MemberStatus::role)
                            .containsOnly(Role.LEADER, Role.FOLLOWER)
                            .containsOnlyOnce(Role.LEADER);
                    assertThat(all)
                            .extracting(MemberStatus::epoch)
                            .containsOnly(all.getFirst().epoch());
                    assertThat(all).allMatch(MemberStatus::inSync, "is in sync");
                });
    }

    private List<MemberStatus> statuses() {
        return members.stream().map(MemberProcess::assertStatus).toList();
    }

    private void awaitWrites(String after) {
        long sinceNs = System.nanoTime();
        await(after + ", seed " + seed)
                .atMost(HEALED_WITHIN)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> clients.wroteSince(sinceNs));
    }

    private void awaitEqual() {
        await("all members are equal").atMost(HEALED_WITHIN).untilAsserted(() -> {
            List<MemberStatus> all = statuses();
            assertThat(all.stream()
                            .map(status -> status.appliedZxid() + " " + status.digest())
                            .distinct())
                    .hasSize(1);
        });
    }
}
