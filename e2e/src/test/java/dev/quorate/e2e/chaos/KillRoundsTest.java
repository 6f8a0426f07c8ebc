package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.ZooKeeperClients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills and pauses members while eight clients write. Every acknowledged write must exist on every member with the
 * acknowledged zxid, and no session may expire.
 */
@Tag("full")
class KillRoundsTest {
    private static final int ROUNDS = 3;
    private static final int WRITERS = 8;
    private static final long LIMIT_SECONDS = EnsembleWithWriters.LIMIT.toSeconds();

    @TempDir
    Path folder;

    private EnsembleWithWriters ensemble;
    private final Map<String, Integer> checkedBefore = new HashMap<>();

    /** The fault of one round. */
    enum Fault {
        KILL_A_FOLLOWER,
        KILL_THE_LEADER,
        KILL_ALL,
        PAUSE_THE_LEADER
    }

    @BeforeEach
    void start() throws Exception {
        ensemble = EnsembleWithWriters.start(folder, WRITERS, Map.of());
    }

    @AfterEach
    void stop() throws Exception {
        if (ensemble != null) {
            ensemble.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void noAcknowledgedWriteIsLost(Fault fault) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            ensemble.awaitWrites(writer -> true);
            Map<Writer, Integer> before = ensemble.disconnects();
            MemberProcess victim = inject(fault);
            ensemble.members().awaitServing(EnsembleWithWriters.LIMIT);
            ensemble.awaitWrites(writer -> true);
            boolean othersStay = fault == Fault.KILL_A_FOLLOWER || fault == Fault.KILL_THE_LEADER;
            ensemble.checkConnections(writer -> othersStay && writer.member() != victim.id(), before, "round " + round);
            checkEveryMember();
        }
    }

    private MemberProcess inject(Fault fault) throws Exception {
        EnsembleProcesses members = ensemble.members();
        MemberProcess leader = members.awaitLeader(EnsembleWithWriters.LIMIT);
        switch (fault) {
            case KILL_A_FOLLOWER -> {
                MemberProcess follower = members.member(leader.id() % 3 + 1);
                killAndRestart(follower);
                return follower;
            }
            case KILL_THE_LEADER -> killAndRestart(leader);
            case KILL_ALL -> {
                for (MemberProcess member : members.members()) {
                    member.kill();
                }
                for (MemberProcess member : members.members()) {
                    member.start();
                }
            }
            case PAUSE_THE_LEADER -> {
                leader.pause();
                ensemble.awaitWrites(writer -> writer.member() != leader.id());
                leader.resume();
            }
        }
        return leader;
    }

    private void killAndRestart(MemberProcess victim) throws Exception {
        victim.kill();
        ensemble.awaitWrites(writer -> writer.member() != victim.id());
        victim.start();
    }

    private void checkEveryMember() throws Exception {
        List<Writer> writers = ensemble.writers();
        writers.forEach(Writer::pause);
        await().atMost(EnsembleWithWriters.LIMIT).until(() -> writers.stream().allMatch(Writer::isIdle));
        for (MemberProcess member : ensemble.members().members()) {
            check(member);
        }
        for (Writer writer : writers) {
            checkedBefore.put(writer.parent(), writer.acknowledged().size());
        }
        writers.forEach(Writer::resume);
    }

    private void check(MemberProcess member) throws Exception {
        try (var client = ZooKeeperClients.connect(member.clientAddress(), 10_000, EnsembleWithWriters.LIMIT)) {
            CountDownLatch synced = new CountDownLatch(1);
            client.sync("/", (rc, path, context) -> synced.countDown(), null);
            assertThat(synced.await(LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("synced")
                    .isTrue();
            for (Writer writer : ensemble.writers()) {
                check(client, writer, "member " + member.id());
            }
        }
    }

    private void check(ZooKeeper client, Writer writer, String where) throws Exception {
        List<Writer.Acknowledged> acknowledged = writer.acknowledged();
        Set<String> present = new HashSet<>(client.getChildren(writer.parent(), false));
        int name = writer.parent().length() + 1;
        assertThat(acknowledged)
                .as(where)
                .allMatch(write -> present.contains(write.path().substring(name)), "is there")
                .isSortedAccordingTo((a, b) -> Long.compare(a.zxid(), b.zxid()));
        int unchecked = checkedBefore.getOrDefault(writer.parent(), 0);
        List<Writer.Acknowledged> since = acknowledged.subList(unchecked, acknowledged.size());
        assertThat(zxids(client, since))
                .as(where)
                .isEqualTo(since.stream().map(Writer.Acknowledged::zxid).toList());
    }

    /** Reads the creation zxids of these znodes in one pipeline. A missing znode gives 0. */
    private static List<Long> zxids(ZooKeeper client, List<Writer.Acknowledged> writes) throws Exception {
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        for (Writer.Acknowledged write : writes) {
            CompletableFuture<Long> answer = new CompletableFuture<>();
            answers.add(answer);
            client.exists(
                    write.path(),
                    false,
                    (code, path, context, stat) -> answer.complete(stat == null ? 0 : stat.getCzxid()),
                    null);
        }
        List<Long> zxids = new ArrayList<>();
        for (CompletableFuture<Long> answer : answers) {
            zxids.add(answer.get(LIMIT_SECONDS, TimeUnit.SECONDS));
        }
        return zxids;
    }
}
