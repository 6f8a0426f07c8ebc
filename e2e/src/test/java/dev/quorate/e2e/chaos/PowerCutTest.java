package dev.quorate.e2e.chaos;

import static dev.quorate.e2e.chaos.LoopVolume.FileSystem.EXT4;
import static dev.quorate.e2e.chaos.LoopVolume.FileSystem.XFS;
import static dev.quorate.e2e.chaos.LoopVolume.Journal.COMMITTED;
import static dev.quorate.e2e.chaos.LoopVolume.Journal.LOST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.chaos.CutPoint.Phase;
import dev.quorate.e2e.chaos.PoweredEnsemble.Setup;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Cuts the power of all members on real file systems, while one of them is stopped at a {@link CutPoint}. All must come
 * back without a repair, and with every acknowledged write.
 */
@Tag("full")
@SuppressWarnings("NullAway.Init") // Each test calls prepare with its setup.
class PowerCutTest {
    /** Any three of the four traits occur in all their combinations. */
    private static final List<Setup> ALL_SETUPS = List.of(
            new Setup(EXT4, LOST, 3, false),
            new Setup(EXT4, COMMITTED, 3, true),
            new Setup(EXT4, LOST, 1, true),
            new Setup(EXT4, COMMITTED, 1, false),
            new Setup(XFS, LOST, 3, true),
            new Setup(XFS, COMMITTED, 3, false),
            new Setup(XFS, LOST, 1, false),
            new Setup(XFS, COMMITTED, 1, true));

    /** The first and the last differ in every trait. */
    static final List<Setup> SETUPS =
            Boolean.getBoolean("quorate.full") ? ALL_SETUPS : List.of(ALL_SETUPS.getFirst(), ALL_SETUPS.getLast());

    @TempDir
    Path folder;

    private final List<PowerCutLoad> loads = new ArrayList<>();
    private PoweredEnsemble ensemble;
    /** The member that is stopped at the cut points. */
    private MemberProcess watched;

    private List<MemberProcess> others;
    private FlushDebugger debugger;

    @BeforeAll
    static void needsLoopDevices(@TempDir Path probes) throws InterruptedException {
        LoopVolume.assumeAvailable(probes);
    }

    @AfterEach
    void cleanUp() {
        loads.forEach(PowerCutLoad::interrupt);
        if (ensemble != null) {
            ensemble.close();
        }
    }

    static Stream<Arguments> bootstrapCuts() {
        return SETUPS.stream()
                .flatMap(setup -> Stream.of(CutPoint.values())
                        .filter(point -> point.phase == Phase.BOOTSTRAP)
                        .map(point -> Arguments.of(setup, point)));
    }

    @ParameterizedTest
    @MethodSource("bootstrapCuts")
    void interruptedBootstrapCompletes(Setup setup, CutPoint point) throws Exception {
        prepare(setup, EnsembleProcesses.ownClassPath());
        startAll();
        startLoad(ensemble.members()); // The others may complete the bootstrap, and acknowledge writes.
        cutAt(point);
        assertThat(restartAndFindLostWrites()).isEmpty();
    }

    @ParameterizedTest
    @FieldSource("SETUPS")
    void noAcknowledgedWriteIsLost(Setup setup) throws Exception {
        prepare(setup, EnsembleProcesses.ownClassPath());
        startAndAwaitHealthy();
        for (CutPoint point : CutPoint.values()) {
            if (point.phase == Phase.BOOTSTRAP || (point.isCatchUp() && others.isEmpty())) {
                continue;
            }
            if (point.isCatchUp()) {
                cutDuringCatchUp(point);
            } else {
                cutUnderLoad(point);
            }
            assertThat(restartAndFindLostWrites()).as("lost at %s", point).isEmpty();
        }
    }

    /** Shows that a cut discards unflushed data in each setup, and that the check notices. */
    @ParameterizedTest
    @FieldSource("SETUPS")
    void serverThatSkipsItsFlushesLosesWrites(Setup setup) throws Exception {
        prepare(
                setup,
                PlantedBug.classPath(folder.resolve("bug"), "storage/io/NioDisk.java", "channel.force(false);", ""));
        startAndAwaitHealthy();
        PowerCutLoad load = startLoad(ensemble.members());
        load.awaitWrites();
        load.pause();
        ensemble.flush(); // Otherwise it would also lose its bootstrap, and might not come back at all.
        load.writers().forEach(Writer::resume);
        cutAt(CutPoint.APPEND);
        assertThat(restartAndFindLostWrites()).isNotEmpty();
    }

    private void prepare(Setup setup, String classPath) throws Exception {
        System.out.println(setup);
        ensemble = new PoweredEnsemble(setup);
        ensemble.prepare(folder, classPath);
        watched = ensemble.members().getLast();
        others = ensemble.members().subList(0, setup.size() - 1);
    }

    private void startAll() throws Exception {
        for (MemberProcess member : others) {
            member.start();
        }
        debugger = FlushDebugger.start(watched);
    }

    private void startAndAwaitHealthy() throws Exception {
        startAll();
        debugger.resume();
        ensemble.awaitHealthy();
    }

    private PowerCutLoad startLoad(List<MemberProcess> members) throws IOException {
        loads.add(new PowerCutLoad("/load-" + loads.size() + "-member-", members));
        return loads.getLast();
    }

    private void cutUnderLoad(CutPoint point) throws Exception {
        PowerCutLoad load = startLoad(ensemble.members());
        load.awaitWrites();
        if (point != CutPoint.APPEND) {
            load.addLargeWrites(watched);
        }
        cutAt(point);
    }

    private void cutDuringCatchUp(CutPoint point) throws Exception {
        ensemble.cutPower(List.of(watched));
        List<String> newest = others.stream()
                .map(member -> ensemble.segments(member).getLast())
                .toList();
        PowerCutLoad load = startLoad(others);
        load.awaitWrites();
        boolean bySnapshot = point.phase == Phase.CATCH_UP_BY_SNAPSHOT;
        if (bySnapshot) {
            load.addLargeWrites(others.getFirst());
            await("the purge of the log that the member has missed")
                    .atMost(PoweredEnsemble.LIMIT)
                    .until(() -> others.stream()
                            .noneMatch(member -> ensemble.segments(member).contains(newest.get(member.id() - 1))));
            load.stopLargeWrites();
        } else {
            load.pause(); // The leader must keep that log.
        }
        int logLength = Files.readString(watched.log()).length();
        debugger = FlushDebugger.start(watched);
        cutAt(point);
        String log = Files.readString(watched.log()).substring(logLength);
        assertThat(log).doesNotContain("Synchronized with leader");
        assertThat(log.contains("(SNAP)")).as("receives a snapshot: %s", log).isEqualTo(bySnapshot);
    }

    private void cutAt(CutPoint point) throws Exception {
        List<String> stack = debugger.runTo(point);
        ensemble.cutPower(ensemble.members());
        loads.getLast().interrupt();
        System.out.printf("Cut in %s at %s: %s%n", point.phase, point, String.join(" < ", stack));
    }

    private Set<String> restartAndFindLostWrites() throws Exception {
        startAndAwaitHealthy();
        loads.getLast().close();
        List<Writer> writers =
                loads.stream().flatMap(load -> load.writers().stream()).toList();
        Set<String> lost = ensemble.lostWrites(writers);
        int acknowledged = writers.stream()
                .mapToInt(writer -> writer.acknowledged().size())
                .sum();
        System.out.printf("%d of %d acknowledged writes are lost%n", lost.size(), acknowledged);
        return lost;
    }
}
