package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultOptions;
import dev.quorate.sim.inject.CatchUpFaults;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.CatchUpStep;
import dev.quorate.sim.member.EnsembleSettings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs complete simulations, which must violate no invariant: a fixed range of seeds, which is larger with {@code
 * -Pfull}, and seeds with single kinds of faults. Also tests that a seed is reproducible, and the command line.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SimulationTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final int SECONDS = 120;
    private static final Pattern COMMITTED = Pattern.compile(" {2}committed {2}0x([0-9a-f]+) ");
    private static final Pattern COMMITTED_LEVEL =
            Pattern.compile(" {2}committed {2}.*(?:Bootstrap|Final)\\[[^\\[]*level=(\\d+)");
    private static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 4);

    @Test
    void firstSeedsPass() throws InterruptedException {
        assertThat(assertSeedsPass(1, 20).followerCommitShare()).isGreaterThan(0.1);
    }

    @Test
    @Tag("integration")
    void allSeedsPass() throws InterruptedException {
        assertThat(assertSeedsPass(21, FULL ? 150 : 60).voters()).contains(1, 2, 3, 4, 5);
        if (FULL) {
            assertThat(assertSeedsPass(1_000_001, 1_000_900).voters()).contains(1, 2, 3, 4, 5, 6, 7);
        }
    }

    private static RunStatistics assertSeedsPass(long firstSeed, long lastSeed) throws InterruptedException {
        RunStatistics progress = new RunStatistics(System.out);
        AtomicLong next = new AtomicLong(firstSeed);
        List<String> failed = new CopyOnWriteArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            threads.add(Thread.ofPlatform()
                    .uncaughtExceptionHandler((thread, e) -> failed.add(e.toString()))
                    .start(() -> {
                        for (long seed = next.getAndIncrement();
                                seed <= lastSeed && failed.isEmpty();
                                seed = next.getAndIncrement()) {
                            Simulation.Result result = progress.run(Schedule.of(seed, SECONDS));
                            Failure failure = result.failure();
                            if (failure != null) {
                                failed.add(failure.text(result.schedule(), result.options()));
                            }
                        }
                    }));
        }
        for (Thread each : threads) {
            each.join();
        }
        System.out.println(progress.report(firstSeed + ".." + lastSeed));
        assertThat(failed).isEmpty();
        assertThat(progress.seeds()).isEqualTo(Math.toIntExact(lastSeed - firstSeed + 1));
        return progress;
    }

    @Test
    void sameSeedProducesTheSameRun() {
        for (long seed = 1; seed <= 3; seed++) {
            Simulation.Result one = Simulation.run(Schedule.of(seed, 20), null);
            Simulation.Result other = Simulation.run(Schedule.of(seed, 20), null);
            assertThat(other.traceHash()).isEqualTo(one.traceHash());
            assertThat(other.operations()).isEqualTo(one.operations()).isPositive();
        }
        assertThat(Simulation.run(Schedule.of(4, 20), null).traceHash())
                .isNotEqualTo(Simulation.run(Schedule.of(5, 20), null).traceHash());
    }

    /** In this run, the first fault phase ends before the migration has raised the feature level. */
    @Test
    void migrationThatNeedsAllMembersBeginsAfterTheMinimalQuorum() {
        Simulation.Result result = Simulation.run(Schedule.of(7_004_018, 30), null);
        assertThat(result.options().faults().has(Fault.BARE_QUORUM)).isTrue();
        assertThat(result.options().faults().has(Fault.MIGRATION)).isTrue();
        assertThat(result.failure()).isNull();
        assertThat(result.operations()).isPositive();
    }

    @Test
    void restrictionChangesOnlyWhatItNames() {
        SimulationOptions drawn = Simulation.run(Schedule.of(7, 5), null).options();
        Restriction less = Restriction.NONE.withVoters(1).withObservers(0).withClients(1);
        for (Fault fault : drawn.faults().meanMs().keySet()) {
            less = less.without(fault);
        }
        Simulation.Result result = Simulation.run(new Schedule(7, 5, less), null);
        assertThat(result.failure()).isNull();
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
    void writesAreRefusedOnlyWhileNoQuorumHasFreeSpace() {
        Restriction others = only(Fault.FILLING_DISK);
        int refusedAndTaken = 0;
        for (long seed = 1; seed <= 200 && refusedAndTaken == 0; seed++) {
            if (!SimulationOptions.draw(new SimRandom(seed).split(), others)
                    .faults()
                    .has(Fault.FILLING_DISK)) {
                continue;
            }
            List<Boolean> refused = new ArrayList<>();
            Simulation.Result result = Simulation.run(new Schedule(seed, 30, others), line -> {
                if (line.contains("answered") && line.contains("SetData")) {
                    refused.add(line.matches(".*error -1\\b.*"));
                }
            });
            assertThat(result.failure()).isNull();
            refusedAndTaken += refused.contains(true) && refused.lastIndexOf(false) > refused.indexOf(true) ? 1 : 0;
        }
        assertThat(refusedAndTaken).isPositive();
    }

    @Test
    void forcedRecoveryOnAnIntactSurvivorKeepsAllCommittedWrites() {
        Restriction others = only(Fault.RUIN);
        int recovered = 0;
        for (long seed = 1; seed <= 300 && recovered < 3; seed++) {
            if (!SimulationOptions.draw(new SimRandom(seed).split(), others)
                    .faults()
                    .has(Fault.RUIN)) {
                continue;
            }
            List<String> recoveries = new ArrayList<>();
            Simulation.Result result = Simulation.run(new Schedule(seed, 10, others), line -> {
                if (line.contains("admin reply") && line.contains("Done[")) {
                    recoveries.add(line);
                }
            });
            assertThat(result.failure()).as("seed " + seed).isNull();
            recovered += recoveries.size();
        }
        assertThat(recovered).isGreaterThanOrEqualTo(3);
    }

    @Test
    void counterRolloverStartsANewEpochWithoutDisconnectingClients() {
        Restriction others = only(Fault.COUNTER_END);
        int rollovers = 0;
        for (long seed = 1; seed <= 200 && rollovers < 5; seed++) {
            long last = SimulationOptions.draw(new SimRandom(seed).split(), others)
                    .ensemble()
                    .maxCounter();
            if (last == EnsembleSettings.DEFAULT_MAX_COUNTER) {
                continue;
            }
            List<String> disconnects = new ArrayList<>();
            List<Long> counters = new ArrayList<>();
            Simulation.Result result = Simulation.run(new Schedule(seed, 30, others), line -> {
                Matcher committed = COMMITTED.matcher(line);
                if (committed.find()) {
                    counters.add(Zxid.counter(Long.parseLong(committed.group(1), 16)));
                } else if (line.contains("  disconnected by member") || line.contains("session expired")) {
                    disconnects.add(line);
                }
            });
            assertThat(result.failure()).isNull();
            assertThat(disconnects).isEmpty();
            assertThat(counters).isNotEmpty().allMatch(counter -> counter <= last);
            for (int i = 1; i < counters.size(); i++) {
                boolean began = counters.get(i) == 1;
                rollovers += began && counters.get(i - 1) > last * 3 / 4 ? 1 : 0;
            }
        }
        assertThat(rollovers).isGreaterThanOrEqualTo(5);
    }

    /** The runs fail if a read on the leader is stale, or if a cut-off member costs a healthy client its session. */
    @Test
    void runsReadBehindAFollowerAndCutMembersOff() {
        long reads = 0;
        long cuts = 0;
        for (long seed = 1; seed <= 100 && (reads < 10 || cuts < 4); seed++) {
            Simulation.Result result = Simulation.run(new Schedule(seed, 10, only(Fault.CUT_OFF)), null);
            assertThat(result.failure()).as("seed " + seed).isNull();
            reads += result.readsBehindFollower();
            cuts += result.faults().byName().getOrDefault(Fault.CUT_OFF.flag(), 0L);
        }
        assertThat(reads).isGreaterThanOrEqualTo(10);
        assertThat(cuts).isGreaterThanOrEqualTo(4);
    }

    /** Each corruption fails its run unless all members notice it, stop no right member, and keep a right tree. */
    @Test
    @Tag("full")
    void corruptTreeIsNoticedInEveryRole() {
        var missing = new TreeSet<>(
                List.of("leader", "follower", "observer", "no majority", "copied", "right tree only in quarantine"));
        for (long seed = 1; seed <= 200 && !missing.isEmpty(); seed++) {
            Simulation.Result result =
                    Simulation.run(new Schedule(seed, 1, only(Fault.DIVERGENCE).withClients(1)), null);
            assertThat(result.failure()).as("seed " + seed).isNull();
            missing.removeIf(role -> result.faults().byName().containsKey(Fault.DIVERGENCE.flag() + " " + role));
        }
        assertThat(missing).isEmpty();
    }

    /** Each recovery fails its run unless it keeps its promises. */
    @Test
    @Tag("full")
    void recoveryIsForcedDuringFaultsWithEveryOutcome() {
        var missing = new TreeSet<>(List.of(
                "in a fault phase",
                "without a loss",
                "with a loss",
                "beside running members",
                "with an incomplete list first",
                "repeated after a crash"));
        for (long seed = 1; seed <= 2_000 && !missing.isEmpty(); seed++) {
            if (SimulationOptions.draw(new SimRandom(seed).split(), Restriction.NONE)
                    .faults()
                    .has(Fault.FORCED_RECOVERY)) {
                Simulation.Result result = Simulation.run(Schedule.of(seed, 1), null);
                assertThat(result.failure()).as("seed " + seed).isNull();
                missing.removeIf(
                        outcome -> result.faults().byName().containsKey(Fault.FORCED_RECOVERY.flag() + " " + outcome));
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void quietClientIsServedBesideFloodsUnderTinyLimits() {
        Restriction others = Restriction.NONE;
        for (Fault fault : EnumSet.complementOf(EnumSet.of(Fault.FLOOD, Fault.TINY_LIMITS, Fault.GREEDY_CLIENT))) {
            others = others.without(fault);
        }
        long floods = 0;
        for (long seed = 1; floods < 3; seed++) {
            FaultOptions faults =
                    SimulationOptions.draw(new SimRandom(seed).split(), others).faults();
            if (faults.has(Fault.FLOOD) && faults.has(Fault.TINY_LIMITS)) {
                Simulation.Result result = Simulation.run(new Schedule(seed, 10, others), null);
                assertThat(result.failure()).as("seed " + seed).isNull();
                floods += result.faults().byName().getOrDefault(Fault.FLOOD.flag(), 0L);
            }
            assertThat(seed).as("seeds without three complete floods").isLessThan(100);
        }
    }

    /** Each rollback fails its run unless the member is detected, quarantines its data and is readmitted. */
    @Test
    void rolledBackDiskIsQuarantinedAndItsMemberReadmitted() {
        Restriction others = only(Fault.DISK_ROLLBACK);
        long rollbacks = 0;
        for (long seed = 1; seed <= 200 && rollbacks < 10; seed++) {
            if (SimulationOptions.draw(new SimRandom(seed).split(), others)
                    .faults()
                    .has(Fault.DISK_ROLLBACK)) {
                Simulation.Result result = Simulation.run(new Schedule(seed, 90, others), null);
                assertThat(result.failure()).as("seed " + seed).isNull();
                rollbacks += result.faults().byName().getOrDefault(Fault.DISK_ROLLBACK.flag(), 0L);
            }
        }
        assertThat(rollbacks).isGreaterThanOrEqualTo(10);
    }

    @Test
    @Tag("full")
    void catchUpSurvivesEachFaultAtEachStep() {
        Set<String> missing = new HashSet<>();
        for (CatchUpStep step : CatchUpStep.values()) {
            for (CatchUpFaults.Action action : CatchUpFaults.Action.values()) {
                missing.add(Fault.CATCH_UP.flag() + " " + step + " " + action);
            }
        }
        for (long seed = 1; seed <= 500 && !missing.isEmpty(); seed++) {
            if (SimulationOptions.draw(new SimRandom(seed).split(), Restriction.NONE)
                    .faults()
                    .has(Fault.CATCH_UP)) {
                Simulation.Result result = Simulation.run(Schedule.of(seed, SECONDS), null);
                assertThat(result.failure()).as("seed " + seed).isNull();
                missing.removeAll(result.faults().byName().keySet());
            }
        }
        assertThat(missing).isEmpty();
    }

    /** A run fails if a level is committed that a member lacks, or is refused although all members support it. */
    @Test
    void featureLevelRisesOneAtATimeAndABuildThatLacksItExits() {
        Restriction others = only(Fault.UPGRADE).withClients(1);
        boolean seen = false;
        for (long seed = 1; seed <= 200 && !seen; seed++) {
            long intervalMs = SimulationOptions.draw(new SimRandom(seed).split(), others)
                    .faults()
                    .intervalMs(Fault.UPGRADE);
            if (intervalMs == 0 || intervalMs > 2_000) {
                continue;
            }
            Set<Integer> levels = new HashSet<>();
            List<String> exits = new ArrayList<>();
            Simulation.Result result = Simulation.run(new Schedule(seed, SECONDS, others), line -> {
                Matcher level = COMMITTED_LEVEL.matcher(line);
                if (level.find()) {
                    levels.add(Integer.parseInt(level.group(1)));
                } else if (line.contains("at feature level 3, but this build supports only feature levels up to 2")) {
                    exits.add(line);
                }
            });
            assertThat(result.failure()).as("seed " + seed).isNull();
            seen = levels.containsAll(Set.of(1, 2, 3)) && !exits.isEmpty();
        }
        assertThat(seen).isTrue();
    }

    @Test
    void migratingRunsSupersedeAnAttemptAdoptAndFence() {
        Set<String> committed = new HashSet<>();
        Set<String> wanted = Set.of("BeginImport[attempt=2]", "AdoptImport", "Fence", "Reopen");
        for (long seed = 7; seed <= 140 && !committed.equals(wanted); seed += 7) {
            Simulation.Result result = Simulation.run(Schedule.of(seed, 60), line -> {
                if (COMMITTED.matcher(line).find()) {
                    wanted.stream().filter(line::contains).forEach(committed::add);
                }
            });
            assertThat(result.failure()).as("seed " + seed).isNull();
        }
        assertThat(committed).isEqualTo(wanted);
    }

    @Test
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
    }

    @Test
    void commandPrintsItsVersion() {
        var bytes = new ByteArrayOutputStream();
        assertThat(Simulate.run(new PrintStream(bytes, true, StandardCharsets.UTF_8), "--version"))
                .isZero();
        assertThat(bytes.toString(StandardCharsets.UTF_8)).matches("simulate \\d\\S+\\R");
    }

    private static Restriction only(Fault kept) {
        Restriction others = Restriction.NONE;
        for (Fault fault : Fault.values()) {
            others = fault == kept ? others : others.without(fault);
        }
        return others;
    }
}
