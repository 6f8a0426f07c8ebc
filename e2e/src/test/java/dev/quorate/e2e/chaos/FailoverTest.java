package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leadership moves between real processes many times. Clients of the other members notice only a short pause. */
@Tag("timed")
@Tag("full")
class FailoverTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final int SHORT_ROUNDS = 3;
    private static final int WRITERS = 6;
    private static final String TOKEN = "a token that all members know";

    @TempDir
    Path folder;

    private EnsembleWithWriters ensemble;
    private final List<Long> shutdownsMs = new ArrayList<>();
    private final List<Boolean> followedSuccessor = new ArrayList<>();
    private final AdminClient admin = new AdminClient();

    /** Writes by each writer before the failover, which measure how busy the machine is. */
    private static final int CALM_WRITES = 5;
    /** A failover takes about ten times as many sequential messages and fsyncs as a write. */
    private static final int CALM_GAPS = 10;

    /** Why the leader stops leading. */
    enum Trigger {
        /** Waiting for the peer timeout instead of the broken link, or a failed election, would exceed the limit. */
        KILL(25, 200),
        /** Waiting for a successor that never calls would exceed the limit. */
        SIGTERM(15, 100),
        COMMAND(15, 100);

        /** The median gap must stay below this plus {@value #CALM_GAPS} times the usual gap. */
        private final long limitMs;

        private final int longRounds;

        Trigger(int longRounds, long limitMs) {
            this.longRounds = longRounds;
            this.limitMs = limitMs;
        }
    }

    @BeforeEach
    void start() throws Exception {
        Path token = Files.writeString(folder.resolve("admin.token"), TOKEN);
        ensemble = EnsembleWithWriters.start(folder, WRITERS, Map.of("quorate.adminTokenFile", token.toString()));
    }

    @AfterEach
    void stop() throws Exception {
        admin.close();
        if (ensemble != null) {
            ensemble.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void clientsOfOtherMembersStayConnected(Trigger end) throws Exception {
        List<Long> calmMs = new ArrayList<>();
        List<Long> gapsMs = new ArrayList<>();
        for (int round = 0; round < (FULL ? end.longRounds : SHORT_ROUNDS); round++) {
            ensemble.awaitWrites(writer -> true);
            MemberProcess leader = ensemble.members().awaitLeader(EnsembleWithWriters.LIMIT);
            Predicate<Writer> stays =
                    end == Trigger.COMMAND ? writer -> true : writer -> writer.member() != leader.id();
            calmMs.add(ensemble.longestGapMs(stays, () -> {
                for (int i = 0; i < CALM_WRITES; i++) {
                    ensemble.awaitWrites(writer -> true);
                }
            }));
            Map<Writer, Integer> before = ensemble.disconnects();
            gapsMs.add(ensemble.longestGapMs(stays, () -> {
                depose(leader, end);
                ensemble.awaitWrites(stays);
            }));
            if (!leader.isAlive()) {
                leader.start();
            }
            ensemble.members().awaitServing(EnsembleWithWriters.LIMIT);
            ensemble.checkConnections(stays, before, "round " + round);
        }
        System.out.printf("%s: longest gaps of writes, ms: %s, before: %s%n", end, gapsMs, calmMs);
        Durations.compare(
                "gap after " + end,
                millis(gapsMs),
                Limit.of(Duration.ofMillis(end.limitMs), CALM_GAPS, millis(calmMs)));
        if (end == Trigger.SIGTERM) {
            // The gap alone does not distinguish a hand-over from a kill. On a busy machine some hand-overs time out.
            assertThat(followedSuccessor)
                    .as("leaders that followed their successor before they exited")
                    .filteredOn(followed -> followed)
                    .hasSizeGreaterThan(gapsMs.size() / 2);
            Durations.compare(
                    "from SIGTERM to exit",
                    millis(shutdownsMs),
                    Limit.of(Duration.ofSeconds(2), CALM_GAPS, millis(calmMs)));
        }
    }

    private static List<Duration> millis(List<Long> values) {
        return values.stream().map(Duration::ofMillis).toList();
    }

    private void depose(MemberProcess leader, Trigger end) throws Exception {
        switch (end) {
            case KILL -> leader.kill();
            case SIGTERM -> {
                long sinceNs = System.nanoTime();
                assertThat(leader.stop(Duration.ofSeconds(20))).as("exit code").isZero();
                shutdownsMs.add(Duration.ofNanos(System.nanoTime() - sinceNs).toMillis());
                String log = Files.readString(leader.log());
                followedSuccessor.add(log.lastIndexOf("is now FOLLOWING") > log.lastIndexOf("is now LEADING"));
            }
            case COMMAND -> {
                assertThat(admin.handOver(leader.adminAddress(), "wrong"))
                        .failsWithin(EnsembleWithWriters.LIMIT)
                        .withThrowableThat()
                        .havingCause()
                        .isInstanceOfSatisfying(
                                RequestRefusedException.class,
                                refused -> assertThat(refused.status()).isEqualTo(401));
                // On a busy machine both followers can be out of sync for a moment, and the command is refused.
                await().atMost(EnsembleWithWriters.LIMIT)
                        .pollInterval(Duration.ofMillis(20))
                        .untilAsserted(() -> assertThat(admin.handOver(leader.adminAddress(), TOKEN))
                                .succeedsWithin(EnsembleWithWriters.LIMIT));
                await().atMost(EnsembleWithWriters.LIMIT)
                        .pollInterval(Duration.ofMillis(20))
                        .ignoreExceptions()
                        .until(() -> ensemble.members().leader().id() != leader.id());
            }
        }
    }
}
