package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.fault.Profile;
import dev.quorate.sim.inject.CatchUpFaults;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.CatchUpStep;
import dev.quorate.testkit.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs complete simulations, which must violate no invariant: a few fixed seeds, new ones, and seeds with single kinds of faults. Also tests that a seed is reproducible, and the command line.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SimulationTest {
    private static final int SECONDS = 120;
    private static final Duration SEED_LIMIT = Duration.ofMinutes(10);
    /** A test that searches for a state gives up after this seed, or after {@link #MAX_RUNS}. */
    private static final int MAX_SEED = 2_000;

    private static final int MAX_RUNS = 200;

    private static final Pattern COMMITTED = Pattern.compile(" {2}committed {2}0x([0-9a-f]+) ");
    private static final Pattern COMMITTED_LEVEL =
            Pattern.compile(" {2}committed {2}.*(?:Bootstrap|Final)\\[[^\\[]*level=(\\d+)");
    private static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 4);

    @Test
    @Tag("integration")
    void firstSeedsPass() {
        RunStatistics statistics = assertSeedsPass(1, 20);
        assertThat(statistics.followerCommitShare()).isGreaterThan(0.1);
        assertThat(statistics.voters()).contains(1, 2, 3, 4, 5);
    }

    /** {@code .ci/run --release} and {@code .ci/sample} choose the seeds and the time. */
    @Test
    @Tag("full")
    @EnabledIfSystemProperty(named = "quorate.seedSeconds", matches = "[0-9]+")
    @Timeout(value = 100, unit = TimeUnit.DAYS)
    void newSeedsPass() {
        long first = Seeds.firstNew();
        String minutes = Double.toString(Seeds.timeForNew().toSeconds() / 60.0);
        var bytes = new ByteArrayOutputStream();

        int exitCode = Simulate.run(
                new PrintStream(bytes, true, StandardCharsets.UTF_8),
                "--seeds=" + first + ".." + (first + 999_999),
                "--minutes=" + minutes,
                "--threads=" + THREADS,
                "--keep-going",
                "--no-shrink",
                "--report");

        String output = bytes.toString(StandardCharsets.UTF_8);
        System.out.print(output.replaceFirst("(?m)^seeds +", "New seeds: "));
        assertThat(exitCode).as(output).isZero();
        assertThat(output).doesNotContainPattern("(?m)^schedules +0$");
    }

    private static RunStatistics assertSeedsPass(long firstSeed, long lastSeed) {
        RunStatistics progress = new RunStatistics(System.out);
        ExecutorService pool = Executors.newFixedThreadPool(
                THREADS, Thread.ofPlatform().daemon().factory());
        try {
            Map<Long, Future<?>> runs = new TreeMap<>();
            LongStream.rangeClosed(firstSeed, lastSeed)
                    .forEach(seed -> runs.put(
                            seed, pool.submit(() -> assertNoFailure(progress.run(Schedule.of(seed, SECONDS))))));
            runs.forEach((seed, run) -> assertThat(run).as("seed %d", seed).succeedsWithin(SEED_LIMIT));
        } finally {
            pool.shutdownNow();
            System.out.println(progress.report(firstSeed + ".." + lastSeed));
        }
        assertThat(progress.seeds()).isEqualTo(Math.toIntExact(lastSeed - firstSeed + 1));
        return progress;
    }

    private static void assertNoFailure(Simulation.Result result) {
        Failure failure = result.failure();
        if (failure != null) {
            throw new AssertionError(failure.text(result.schedule(), result.options()));
        }
    }

    @Test
    void sameSeedProducesTheSameRun() {
        for (long seed = 1; seed <= 3; seed++) {
            Simulation.Result one = assertPasses(Schedule.of(seed, 20), null);
            Simulation.Result other = Simulation.run(Schedule.of(seed, 20), null);
            assertThat(other.traceHash()).isEqualTo(one.traceHash());
            assertThat(other.operations()).isEqualTo(one.operations()).isPositive();
        }
        assertThat(Simulation.run(Schedule.of(4, 20), null).traceHash())
                .isNotEqualTo(Simulation.run(Schedule.of(5, 20), null).traceHash());
    }

    /** The first fault phase must end before the migration has raised the feature level. */
    @Test
    @Tag("integration")
    void migrationThatNeedsAllMembersBeginsAfterTheMinimalQuorum() {
        var profile = Profile.named("late-migration");
        assertThat(LongStream.rangeClosed(1, MAX_SEED)
                        .mapToObj(seed -> assertPasses(new Schedule(seed, 1, Restriction.NONE, profile), null))
                        .filter(result -> result.faults().byName().containsKey("bare-quorum before a migration"))
                        .findFirst())
                .hasValueSatisfying(result -> assertThat(result.operations()).isPositive());
    }

    @Test
    @Tag("integration")
    void backlogThatKeepsShrinkingIsNoTimeout() {
        var profile = Profile.named("backlog");
        assertThat(LongStream.rangeClosed(1, MAX_RUNS)
                        .mapToObj(seed -> assertPasses(new Schedule(seed, 1, Restriction.NONE, profile), null))
                        .filter(result -> result.faults().byName().containsKey("flood with a long backlog"))
                        .findFirst())
                .isPresent();
    }

    @Test
    void restrictionChangesOnlyWhatItNames() {
        Schedule whole = schedules(5, Restriction.NONE, Fault.KILL)
                .filter(each -> options(each).ensemble().voters() > 1)
                .findFirst()
                .orElseThrow();
        SimulationOptions drawn = assertPasses(whole, null).options();
        Restriction less = Restriction.NONE.withVoters(1).withObservers(0).withClients(1);
        for (Fault fault : drawn.faults().meanMs().keySet()) {
            less = less.without(fault);
        }
        Simulation.Result result = assertPasses(whole.with(less), null);
        assertThat(result.options().ensemble().members()).isEqualTo(1);
        assertThat(result.options().clients().clients()).isEqualTo(1);
        assertThat(result.options().faults().meanMs()).isEmpty();
        assertThat(result.faults().byName()).isEmpty();
        assertThat(result.options().network()).isEqualTo(drawn.network());
        Restriction named =
                Restriction.NONE.without(Fault.ONE_WAY).without(Fault.KILL).withClients(2);
        assertThat(new Schedule(7, 5, named).commandLine())
                .isEqualTo("bin/simulate --seeds 7 --seconds 5 --without kill,one-way --clients 2");
        assertThat(named.without()).isEqualTo(Set.of(Fault.KILL, Fault.ONE_WAY));
    }

    @Test
    @Tag("integration")
    void writesAreRefusedOnlyWhileNoQuorumHasFreeSpace() {
        runUntil("a write succeeds after a refused one", schedules(30, Fault.FILLING_DISK), schedule -> {
            List<Boolean> refused = new ArrayList<>();
            assertPasses(schedule, line -> {
                if (line.contains("answered") && line.contains("SetData")) {
                    refused.add(line.matches(".*error -1\\b.*"));
                }
            });
            return refused.contains(true) && refused.lastIndexOf(false) > refused.indexOf(true);
        });
    }

    @Test
    @Tag("integration")
    void forcedRecoveryOnAnIntactSurvivorKeepsAllCommittedWrites() {
        List<String> recoveries = new ArrayList<>();
        runUntil("three recoveries", schedules(10, Fault.RUIN), schedule -> {
            assertPasses(schedule, line -> {
                if (line.contains("admin reply") && line.contains("Done[")) {
                    recoveries.add(line);
                }
            });
            return recoveries.size() >= 3;
        });
    }

    @Test
    @Tag("integration")
    void counterRolloverStartsANewEpochWithoutDisconnectingClients() {
        var rollovers = new AtomicLong();
        runUntil("five rollovers", schedules(30, Fault.COUNTER_END), schedule -> {
            long last = options(schedule).ensemble().maxCounter();
            List<String> disconnects = new ArrayList<>();
            List<Long> counters = new ArrayList<>();
            assertPasses(schedule, line -> {
                Matcher committed = COMMITTED.matcher(line);
                if (committed.find()) {
                    counters.add(Zxid.counter(Long.parseLong(committed.group(1), 16)));
                } else if (line.contains("  disconnected by member") || line.contains("session expired")) {
                    disconnects.add(line);
                }
            });
            assertThat(disconnects).isEmpty();
            assertThat(counters).isNotEmpty().allMatch(counter -> counter <= last);
            for (int i = 1; i < counters.size(); i++) {
                boolean began = counters.get(i) == 1;
                rollovers.addAndGet(began && counters.get(i - 1) > last * 3 / 4 ? 1 : 0);
            }
            return rollovers.get() >= 5;
        });
    }

    /** The runs fail if a read on the leader is stale, or if a cut-off member costs a healthy client its session. */
    @Test
    @Tag("integration")
    void runsReadBehindAFollowerAndCutMembersOff() {
        var reads = new AtomicLong();
        runUntil(
                "ten reads behind a follower",
                schedules(10, only(Fault.CUT_OFF)),
                schedule -> reads.addAndGet(assertPasses(schedule, null).readsBehindFollower()) >= 10);
        runUntilInjected(schedules(10, Fault.CUT_OFF), Fault.CUT_OFF, 4);
    }

    @Test
    @Tag("integration")
    void majorityMakesProgressUnderLastingFaults() {
        runUntilInjected(schedules(10, Fault.LASTING), Fault.LASTING, 6);
    }

    @Test
    @Tag("integration")
    void twinsAreRefusedAndReported() {
        runUntilInjected(schedules(10, Fault.TWIN), Fault.TWIN, 6);
    }

    @Test
    @Tag("integration")
    void damagedLastWriteSurvivesWhoeverReturnsFirst() {
        Fault fault = Fault.DAMAGED_LAST_WRITE;
        runUntilInjected(
                schedules(1, only(fault).withClients(1), fault),
                fault,
                List.of("while the intact disk is absent", "on a minimal quorum"));
    }

    /** Each corruption fails its run unless all members notice it, stop no right member, and keep a right tree. */
    @Test
    @Tag("full")
    void corruptTreeIsNoticedInEveryRole() {
        runUntilInjected(
                schedules(1, only(Fault.DIVERGENCE).withClients(1), Fault.DIVERGENCE),
                Fault.DIVERGENCE,
                List.of("leader", "follower", "observer", "no majority", "copied", "right tree only in quarantine"));
    }

    /** Each recovery fails its run unless it keeps its promises. */
    @Test
    @Tag("full")
    void recoveryIsForcedDuringFaultsWithEveryOutcome() {
        var outcomes = List.of(
                "in a fault phase",
                "without a loss",
                "with a loss",
                "beside running members",
                "with an incomplete list first",
                "repeated after a crash");
        runUntilInjected(schedules(1, Restriction.NONE, Fault.FORCED_RECOVERY), Fault.FORCED_RECOVERY, outcomes);
    }

    @Test
    @Tag("integration")
    void quietClientIsServedBesideFloodsUnderTinyLimits() {
        Restriction others = only(Fault.FLOOD, Fault.TINY_LIMITS, Fault.GREEDY_CLIENT);
        runUntilInjected(schedules(10, others, Fault.FLOOD, Fault.TINY_LIMITS), Fault.FLOOD, 3);
    }

    /** Each rollback fails its run unless the member is detected, quarantines its data and is readmitted. */
    @Test
    @Tag("integration")
    void rolledBackDiskIsQuarantinedAndItsMemberReadmitted() {
        runUntilInjected(schedules(90, Fault.DISK_ROLLBACK), Fault.DISK_ROLLBACK, 10);
    }

    @Test
    @Tag("full")
    void catchUpSurvivesEachFaultAtEachStep() {
        List<String> combinations = Stream.of(CatchUpStep.values())
                .flatMap(step -> Stream.of(CatchUpFaults.Action.values()).map(action -> step + " " + action))
                .toList();
        runUntilInjected(schedules(SECONDS, Restriction.NONE, Fault.CATCH_UP), Fault.CATCH_UP, combinations);
    }

    /** A run fails if a level is committed that a member lacks, or is refused although all members support it. */
    @Test
    @Tag("integration")
    void featureLevelRisesOneAtATimeAndABuildThatLacksItExits() {
        Stream<Schedule> frequent = schedules(SECONDS, only(Fault.UPGRADE).withClients(1), Fault.UPGRADE)
                .filter(each -> options(each).faults().intervalMs(Fault.UPGRADE) <= 2_000);
        runUntil("all levels and an exit", frequent, schedule -> {
            Set<Integer> levels = new HashSet<>();
            List<String> exits = new ArrayList<>();
            assertPasses(schedule, line -> {
                Matcher level = COMMITTED_LEVEL.matcher(line);
                if (level.find()) {
                    levels.add(Integer.parseInt(level.group(1)));
                } else if (line.contains("at feature level 3, but this build supports only feature levels up to 2")) {
                    exits.add(line);
                }
            });
            return levels.containsAll(Set.of(1, 2, 3)) && !exits.isEmpty();
        });
    }

    @Test
    @Tag("integration")
    void migratingRunsSupersedeAnAttemptAdoptAndFence() {
        Set<String> committed = new HashSet<>();
        Set<String> wanted = Set.of("BeginImport[attempt=2]", "AdoptImport", "Fence", "Reopen");
        runUntil("commits of " + wanted, schedules(60, Restriction.NONE, Fault.MIGRATION), schedule -> {
            assertPasses(schedule, line -> {
                if (COMMITTED.matcher(line).find()) {
                    wanted.stream().filter(line::contains).forEach(committed::add);
                }
            });
            return committed.equals(wanted);
        });
    }

    @Test
    @Tag("integration")
    void commandRunsSeedsAndRejectsInvalidArguments() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        assertThat(Simulate.run(out, "--seeds", "1..2", "--seconds", "5", "--twice"))
                .isZero();
        assertThat(bytes.toString(StandardCharsets.UTF_8)).contains("2 seeds, 0 failed");
        bytes.reset();
        assertThat(Simulate.run(out, "--seeds", "1..9", "--seconds", "5", "--threads", "2", "--report"))
                .isZero();
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .containsPattern("schedules +9\\n")
                .contains("virtual hours");
        assertThat(Simulate.run(out, "--seeds", "one")).isEqualTo(2);
        assertThat(Simulate.run(out, "--seeds", "1", "--without", "gremlins")).isEqualTo(2);
        assertThat(Simulate.run(out, "--seeds", "1", "--profile", "gremlins")).isEqualTo(2);
    }

    @Test
    void commandPrintsItsVersion() {
        var bytes = new ByteArrayOutputStream();
        assertThat(Simulate.run(new PrintStream(bytes, true, StandardCharsets.UTF_8), "--version"))
                .isZero();
        assertThat(bytes.toString(StandardCharsets.UTF_8)).matches("simulate \\d\\S+\\R");
    }

    private static Restriction only(Fault kept, Fault... more) {
        Restriction none = Restriction.NONE;
        return new Restriction(
                EnumSet.complementOf(EnumSet.of(kept, more)), none.voters(), none.observers(), none.clients());
    }

    private static Stream<Schedule> schedules(int seconds, Fault single) {
        return schedules(seconds, only(single), single);
    }

    /** Returns the schedules of the seeds that select all the needed faults. */
    private static Stream<Schedule> schedules(int seconds, Restriction restriction, Fault... needed) {
        return LongStream.rangeClosed(1, MAX_SEED)
                .mapToObj(seed -> new Schedule(seed, seconds, restriction))
                .filter(schedule -> Stream.of(needed).allMatch(options(schedule).faults()::has));
    }

    private static SimulationOptions options(Schedule schedule) {
        return SimulationOptions.draw(new SimRandom(schedule.seed()).split(), schedule);
    }

    private static Simulation.Result assertPasses(Schedule schedule, @Nullable Consumer<String> listener) {
        Simulation.Result result = Simulation.run(schedule, listener);
        assertThat(result.failure()).as(schedule.commandLine()).isNull();
        return result;
    }

    /** Fails unless the runs reach the state, so that other random draws cannot make a test check nothing. */
    private static void runUntil(Object state, Stream<Schedule> schedules, Predicate<Schedule> reaches) {
        assertThat(schedules.limit(MAX_RUNS).anyMatch(reaches))
                .as("reached: %s", state)
                .isTrue();
    }

    private static void runUntilInjected(Stream<Schedule> schedules, Fault fault, int times) {
        var counts = new FaultCounts();
        runUntil(times + " times " + fault.flag(), schedules, schedule -> {
            counts.add(assertPasses(schedule, null).faults());
            return counts.byName().getOrDefault(fault.flag(), 0L) >= times;
        });
    }

    private static void runUntilInjected(Stream<Schedule> schedules, Fault fault, List<String> variants) {
        var missing = new TreeSet<>(variants);
        runUntil(missing, schedules, schedule -> {
            Map<String, Long> counts = assertPasses(schedule, null).faults().byName();
            missing.removeIf(variant -> counts.containsKey(fault.flag() + " " + variant));
            return missing.isEmpty();
        });
    }
}
