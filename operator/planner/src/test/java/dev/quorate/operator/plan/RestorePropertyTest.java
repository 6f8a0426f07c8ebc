package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.LogVolumeSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restores backups in place under seeded faults, stale observations and an operator that is killed within the switch.
 * {@link ModelRestore} checks that no old member runs beside the restored one, and that no zxid repeats.
 */
@Tag("integration")
class RestorePropertyTest {
    private static final int SEEDS = Integer.getInteger("quorate.seeds", 15);
    private static final int RESTORES = 2;
    private static final int ROUNDS = 40;
    private static final int MAX_LAG = 8;

    private final LongAdder interruptedSwitches = new LongAdder();

    @Test
    void restoreIsSafeAndEndsInOneOfTheTwoClusters() {
        Seeds.playAll(0, SEEDS, seed -> play(new Random(seed)));
        assertThat(interruptedSwitches.sum()).isPositive();
    }

    private void play(Random random) {
        var cluster = ClusterModel.of(random.nextInt(3) + 1, random);
        StorageSpec storage =
                StorageSpec.of("1Gi", null, random.nextBoolean() ? ClaimPolicy.Delete : ClaimPolicy.Retain);
        cluster.spec = Specs.with(
                cluster.spec, random.nextBoolean() ? storage : storage.withLog(new LogVolumeSpec("1Gi", null)));
        cluster.reconcile();
        cluster.preStopMs = random.nextInt(2) * 2_000L;
        for (int each = 0; each < RESTORES; each++) {
            restore(cluster, random);
        }
    }

    private void restore(ClusterModel cluster, Random random) {
        int before = cluster.restore.restored.size();
        cluster.restore.request("a.qbk");
        var request = Objects.requireNonNull(cluster.spec.restore());
        var views = new ArrayList<ObservedState>();
        for (int round = 0; round < ROUNDS; round++) {
            switch (random.nextInt(30)) {
                case 0 -> cluster.restore.set(null);
                case 1, 2, 3 -> cluster.restore.set(request);
                case 4 -> {
                    if (request.replacesClusterId().equals(cluster.bootstrapped)) {
                        cluster.restore.request("b.qbk");
                    }
                }
                case 5 -> cluster.restore.finishJob("The file is damaged");
                case 6, 7, 8, 9, 10, 11 -> cluster.restore.finishJob(null);
                default -> injectFault(cluster, random, views);
            }
            views.addFirst(cluster.observe());
            perform(
                    cluster,
                    views.get(random.nextInt(4) > 0 ? 0 : random.nextInt(Math.min(views.size(), MAX_LAG))),
                    random);
        }

        cluster.nodesReturn();
        cluster.spec = cluster.spec.toBuilder().paused(false).build();
        cluster.reconcile();
        cluster.restore.finishJob(null);
        cluster.reconcile();

        assertThat(cluster.restore.restored.size() - before)
                .isIn(cluster.spec.restore() == null ? Set.of(0, 1) : Set.of(1));
        assertThat(Diagnosis.of(cluster.observe())).isEmpty();
        assertThat(cluster.serving()).hasSize(cluster.spec.replicas());
        assertThat(cluster.pvcs.values()).noneMatch(pvc -> pvc.staged());
        assertThat(cluster.logPvcs.values()).noneMatch(pvc -> pvc.staged());
        assertThat(cluster.restore.kept)
                .allMatch(pvc -> pvc.removed() && !pvc.owned() && !pvc.toDelete(), "is kept")
                .allMatch(pvc -> cluster.pvcs.containsValue(pvc) || cluster.logPvcs.containsValue(pvc), "exists");
    }

    private static void injectFault(ClusterModel cluster, Random random, List<ObservedState> views) {
        List<Integer> ids = List.copyOf(cluster.pvcs.keySet());
        int id = ids.get(random.nextInt(ids.size()));
        switch (random.nextInt(30)) {
            case 0 -> cluster.nodeFails(random.nextInt(3));
            case 1, 2 -> cluster.nodesReturn();
            case 3 -> cluster.podDeleted(id);
            case 4 -> cluster.podTerminates(id);
            case 5 -> cluster.podGarbageCollected(id);
            case 6 -> cluster.replace.add(id);
            case 7 ->
                cluster.spec =
                        cluster.spec.toBuilder().replicas(random.nextInt(4) + 1).build();
            case 8 ->
                cluster.spec =
                        cluster.spec.toBuilder().paused(random.nextBoolean()).build();
            case 9 -> {
                if (Objects.requireNonNull(cluster.pvcs.get(id)).staged()
                        && cluster.restore.committed().isEmpty()) {
                    cluster.pvcDeleted(id);
                }
            }
            case 11, 12, 13 -> {
                // Only the PVC still tells that a process may run.
                cluster.nodeFails(id % 3);
                cluster.podDeleted(id);
            }
            case 10 -> {
                cluster.ensembleRecreated();
                views.clear();
            }
            default -> cluster.settle();
        }
    }

    private void perform(ClusterModel cluster, ObservedState view, Random random) {
        Step step = Planner.plan(view, random.nextInt(8) == 0 ? Set.of(RuleName.RESTORE) : Set.of())
                .step();
        cluster.api.killAfter(random.nextInt(8) + 1);
        new ModelActuator(cluster).perform(step, view);
        cluster.restore.committed().ifPresent(pvc -> interruptedSwitches.increment());
    }
}
