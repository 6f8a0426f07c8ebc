package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleSpecBuilder;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.LogVolumeSpec;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.SpecYaml;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.status.Notice;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks what the operator reports while it applies a change, with and without faults. The model alone says whether a
 * change has finished unaided. {@link ModelStatus} and {@link ModelRestoreResults} check each status further.
 */
class StatusPropertyTest {
    private static final int QUIET_SECONDS = 6;
    private static final int MAX_SECONDS = 200;
    private static final int MAX_STEPS_PER_SECOND = 40;

    enum Change {
        SCALE,
        RESTART,
        UPGRADE,
        MORE_MEMORY,
        MORE_STORAGE,
        REPLACE,
        RESTORE,
        HIBERNATE
    }

    enum Fault {
        DISK_SHORT,
        TREE_FULL,
        ENDED_RESTORE,
        HELD_RESTORE,
        MEMORY_TOO_LOW,
        MISSING_SECRET,
        BAD_ANNOTATION,
        MEMBER_DOWN
    }

    @SeededTest(fixed = 7)
    @Tag("integration")
    void changesWithoutAFaultAreProgressingAndGiveNoWarning(Seeds seeds) {
        seeds.runInParallel(seed -> {
            var run = new Run(seed);
            List<Change> changes = List.copyOf(EnumSet.complementOf(EnumSet.of(Change.HIBERNATE)));
            for (Change change : List.of(inTurn(changes, seed), run.any(changes), run.any(changes))) {
                assertThat(run.apply(change)).as("%s has finished", change).isTrue();
            }
            run.checkWasSound();
        });
    }

    @SeededTest(fixed = 16)
    @Tag("integration")
    void changeThatFinishesUnaidedIsProgressingWhateverElseIsWrong(Seeds seeds) {
        seeds.runInParallel(seed -> {
            var run = new Run(seed);
            List<Fault> faults = List.of(Fault.values());
            long round = seed / faults.size();
            run.inject(inTurn(faults, seed));
            for (int each = round == 0 ? 0 : run.random.nextInt(3); each > 0; each--) {
                run.inject(run.any(faults));
            }
            run.apply(inTurn(List.of(Change.values()), seed + round));
            run.waitFor(Duration.ofMinutes(11));
        });
    }

    /** A few consecutive seeds then cover every value. */
    private static <T> T inTurn(List<T> all, long seed) {
        return all.get(Math.floorMod(seed, all.size()));
    }

    @ParameterizedTest
    @CsvSource({"DISK_SHORT, MORE_STORAGE", "TREE_FULL, MORE_MEMORY"})
    void repairIsNotStalled(Fault fault, Change repair) {
        var run = new Run(1);
        run.inject(fault);
        assertThat(ModelStatus.ifTrue(run.status.current(), "Stalled")).isPresent();

        assertThat(run.apply(repair)).isTrue();

        assertThat(run.statuses)
                .allMatch(status -> ModelStatus.ifTrue(status, "Stalled").isEmpty(), "is not Stalled");
        assertThat(ModelStatus.ifTrue(run.status.current(), "Ready")).isPresent();
    }

    @Test
    void fullVolumeThatDoesNotGrowIsStalledAfterFifteenMinutes() {
        var run = new Run(1);
        run.inject(Fault.DISK_SHORT);
        run.cluster.pvcs.values().forEach(pvc -> pvc.stallExpansion("Resizing", "", run.cluster.now()));

        assertThat(run.apply(Change.MORE_STORAGE)).isFalse();
        run.waitFor(Duration.ofMinutes(14));
        assertThat(ModelStatus.ifTrue(run.status.current(), "Stalled")).isEmpty();
        run.waitFor(Duration.ofMinutes(1));

        assertThat(ModelStatus.ifTrue(run.status.current(), "Stalled"))
                .get()
                .asString()
                .contains("DiskShort", "has not grown to 2Gi");
    }

    @Test
    void restoreOfLostDataIsProgressing() {
        var run = new Run(1);
        List.copyOf(run.cluster.pods.keySet()).forEach(run.cluster::podDeleted);
        List.copyOf(run.cluster.pvcs.keySet()).forEach(run.cluster::pvcDeleted);
        run.untilQuiet();

        assertThat(run.apply(Change.RESTORE)).isTrue();
    }

    /** One ensemble, which the constructor creates. */
    private static final class Run {
        final Random random;
        final ClusterModel cluster;
        final ModelStatus status;

        /** Those since the last change. */
        final List<EnsembleStatus> statuses = new ArrayList<>();

        private final List<String> history = new ArrayList<>();
        private final List<Condition> degraded = new ArrayList<>();
        private int lastStep;
        private int memoryGib = 1;
        private int storageGib = 1;

        /** What ends the fault that the members report. They notice it a little later. */
        private BooleanSupplier hasSpace = () -> false;

        private int secondsWithSpace;

        Run(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            cluster = ClusterModel.of(random.nextInt(5) + 1, random);
            if (random.nextInt(6) > 0) {
                cluster.newDefaults = Defaults.NONE; // Checking the certificates takes most of a seed's time.
            }
            status = new ModelStatus(cluster);
            cluster.nodeCount = 9;
            cluster.level = ClusterModel.supportedLevel(ClusterModel.LATER);
            cluster.preStopMs = random.nextInt(2) * 3_000L;
            cluster.restore.job.hasSidecar = random.nextBoolean();
            StorageSpec storage =
                    StorageSpec.of("1Gi", null, random.nextBoolean() ? ClaimPolicy.Delete : ClaimPolicy.Retain);
            cluster.spec = cluster.spec.toBuilder()
                    .image(ClusterModel.LATER)
                    .resources(memory("1Gi"))
                    .storage(random.nextInt(3) > 0 ? storage : storage.withLog(new LogVolumeSpec("1Gi", null)))
                    .build();
            history.add("creating " + cluster.spec.replicas() + " members");
            untilQuiet();
            checkWasProgressing();
        }

        private static ResourceSpec memory(String limit) {
            return new ResourceSpec(null, Map.of("memory", limit));
        }

        <T> T any(Collection<T> all) {
            return List.copyOf(all).get(random.nextInt(all.size()));
        }

        void inject(Fault fault) {
            history.add(fault.name());
            EnsembleSpecBuilder spec = cluster.spec.toBuilder();
            switch (fault) {
                case DISK_SHORT -> cluster.full.add(any(cluster.members()));
                case TREE_FULL -> cluster.treeFull = true;
                case ENDED_RESTORE -> {
                    cluster.restore.request("missing.qbk");
                    cluster.reconcile();
                    cluster.restore.finishJob("The file is missing");
                }
                case HELD_RESTORE -> {
                    cluster.restore.job.imageMissing = true;
                    cluster.restore.request("held.qbk");
                }
                case MEMORY_TOO_LOW -> {
                    cluster.treePercent = 80;
                    cluster.spec = spec.resources(memory("512Mi")).build();
                }
                case MISSING_SECRET ->
                    cluster.spec = spec.auth(SpecYaml.spec("auth: {superUserSecret: none}")
                                    .auth())
                            .build();
                case BAD_ANNOTATION -> cluster.annotations.put(Labels.CLIENT_NAMESPACES, "No Name");
                case MEMBER_DOWN -> {
                    int id = any(cluster.members());
                    cluster.unschedulable.add(id);
                    cluster.podDeleted(id);
                }
            }
            untilQuiet();
        }

        /** Returns whether the change has finished. */
        boolean apply(Change change) {
            history.add(change.name());
            BooleanSupplier isDone = request(change);
            untilQuiet();
            if (isDone.getAsBoolean()) {
                checkWasProgressing();
            }
            return isDone.getAsBoolean();
        }

        private BooleanSupplier request(Change change) {
            EnsembleSpecBuilder spec = cluster.spec.toBuilder();
            Set<String> oldPods =
                    cluster.pods.values().stream().map(pod -> pod.uid).collect(Collectors.toSet());
            BooleanSupplier restarted = () -> cluster.serving().equals(cluster.members())
                    && cluster.pods.values().stream().noneMatch(pod -> oldPods.contains(pod.uid));
            BooleanSupplier isDone = switch (change) {
                case SCALE -> {
                    int replicas = random.nextInt(5) + 1;
                    history.add("to " + replicas);
                    spec.replicas(replicas);
                    yield () -> cluster.members().size() == replicas;
                }
                case RESTART -> {
                    spec.restartedAt(cluster.uid());
                    yield restarted;
                }
                case UPGRADE -> {
                    spec.image(ClusterModel.LATER + "-" + cluster.uid());
                    yield restarted;
                }
                case MORE_MEMORY -> {
                    spec.resources(memory(++memoryGib + "Gi"));
                    hasSpace = () -> cluster.treeFull && cluster.full.isEmpty() && restarted.getAsBoolean();
                    yield restarted;
                }
                case MORE_STORAGE -> {
                    StorageSpec old = cluster.spec.storage();
                    String size = ++storageGib + "Gi";
                    spec.storage(StorageSpec.of(size, null, old.claimPolicy()).withLog(old.log()));
                    BooleanSupplier grown = () -> cluster.members().stream()
                            .allMatch(id -> cluster.pvc(ClusterModel.NAMES.pvc(id))
                                    .capacity()
                                    .equals(size));
                    hasSpace = () -> !cluster.treeFull && grown.getAsBoolean();
                    yield grown;
                }
                case REPLACE -> {
                    int id = any(cluster.members());
                    history.add("member " + id);
                    cluster.replace.add(id);
                    yield () -> !cluster.isMember(id);
                }
                case RESTORE -> {
                    int earlier = cluster.restore.restored.size();
                    cluster.restore.job.imageMissing = false;
                    cluster.restore.request("a.qbk");
                    spec.restore(cluster.spec.restore());
                    yield () -> cluster.restore.restored.size() > earlier
                            && cluster.serving().size() == cluster.spec.replicas();
                }
                case HIBERNATE -> {
                    spec.hibernated(true);
                    yield () -> cluster.pods.isEmpty();
                }
            };
            cluster.spec = spec.build();
            return isDone;
        }

        /** Runs the operator as often as it has a step, and the cluster once a second. */
        void untilQuiet() {
            statuses.clear();
            lastStep = 0;
            for (int second = 0, quiet = 0; quiet < QUIET_SECONDS; second++, quiet++) {
                assertThat(second).as("the seconds of %s", history).isLessThan(MAX_SECONDS);
                for (int steps = 0; steps < MAX_STEPS_PER_SECOND && reconcile(); steps++) {
                    lastStep = statuses.size();
                    quiet = 0;
                }
                if (cluster.restore.job.runs()) {
                    quiet = 0;
                    if (random.nextInt(3) == 0) {
                        cluster.restore.exitJob(null);
                    }
                }
                cluster.settle();
                secondsWithSpace = hasSpace.getAsBoolean() ? secondsWithSpace + 1 : 0;
                if (secondsWithSpace > 2) {
                    cluster.full.clear();
                    cluster.treeFull = false;
                }
            }
        }

        /** Returns whether the operator has performed a step. */
        private boolean reconcile() {
            cluster.restore.reconcileJob();
            Step step = status.reconcile();
            statuses.add(status.current());
            ModelStatus.ifTrue(status.current(), "Degraded").ifPresent(degraded::add);
            return step instanceof Step.Action;
        }

        void waitFor(Duration time) {
            cluster.restore.pass(time);
            untilQuiet();
        }

        private void checkWasProgressing() {
            statuses.stream()
                    .limit(lastStep)
                    .filter(each -> ModelStatus.ifTrue(each, "Progressing").isEmpty())
                    .findFirst()
                    .ifPresent(idle -> fail("Not Progressing during " + history + ": "
                            + idle.conditions().get(2)));
        }

        void checkWasSound() {
            assertThat(degraded.stream().findFirst())
                    .as("Degraded during %s", history)
                    .isEmpty();
            assertThat(status.notices).as("the Events of %s", history).noneMatch(Notice::warning);
        }
    }
}
