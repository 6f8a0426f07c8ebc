package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.EnsembleSpecBuilder;
import dev.quorate.crds.LogVolumeSpec;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;

/**
 * Restores backups in place among seeded faults, changes of the spec, failing and deleted Jobs, long waits, and upgrades
 * and kills of the operator. {@link ModelRestore} and {@link ModelRestoreResults} have the invariants.
 */
@Tag("integration")
class RestorePropertyTest {
    private static final int RESTORES = 2;
    private static final int ROUNDS = 50;
    private static final int MAX_LAG = 8;

    private final Set<RestoreStatus.Phase> results = ConcurrentHashMap.newKeySet();
    private final LongAdder interruptedSwitches = new LongAdder();
    private final Set<String> causesOfEnds = ConcurrentHashMap.newKeySet();

    @SeededTest(fixed = 30)
    void restoreHappensOnlyWhenAskedAndEndsInOneOfTheTwoClusters(Seeds seeds) {
        seeds.runInParallel(seed -> play(new Random(new SplittableRandom(seed).nextLong())));

        assertThat(interruptedSwitches.sum()).isPositive();
        assertThat(causesOfEnds).hasSize(2);
        assertThat(results).hasSize(4);
    }

    private void play(Random random) {
        var cluster = ClusterModel.of(random.nextInt(3) + 1, random);
        StorageSpec storage =
                StorageSpec.of("1Gi", null, random.nextBoolean() ? ClaimPolicy.Delete : ClaimPolicy.Retain);
        cluster.spec = Specs.with(
                cluster.spec, random.nextBoolean() ? storage : storage.withLog(new LogVolumeSpec("1Gi", null)));
        cluster.reconcile();
        cluster.preStopMs = random.nextInt(2) * 2_000L;
        cluster.restore.job.hasSidecar = random.nextBoolean();
        for (int each = 0; each < RESTORES; each++) {
            restore(cluster, random);
        }
        causesOfEnds.addAll(cluster.restore.ended.values());
        cluster.restore.results.ends.forEach(end -> results.add(end.phase()));
    }

    private void restore(ClusterModel cluster, Random random) {
        ModelRestore restore = cluster.restore;
        int before = restore.restored.size();
        restore.request("a.qbk");
        restore.retry();
        restore.forgetCauses();
        var requests = new ArrayList<>(List.of(Objects.requireNonNull(cluster.spec.restore())));
        var views = new ArrayList<ObservedState>();
        // Without calm seeds, few would reach the switch.
        int calm = random.nextInt(3) * 30;
        for (int round = 0; round < ROUNDS; round++) {
            switch (random.nextInt(30 + calm)) {
                case 0, 1, 2, 3, 4 -> changeRequest(cluster, random, requests);
                case 5, 6, 7, 8, 9 -> disturbJob(cluster, random);
                case 10, 11, 12 -> changeSpec(cluster, random);
                case 13 -> {
                    cluster.settle();
                    restore.pass(Duration.ofMinutes(random.nextInt(90)));
                    views.clear();
                }
                case 14, 15, 16, 17, 18, 19, 20 -> injectFault(cluster, random, views);
                default -> cluster.settle();
            }
            if (random.nextInt(5) == 0) {
                restore.exitJob(null);
            }
            if (random.nextInt(4) > 0) {
                cluster.api.maybeKill(random);
                restore.reconcileJob();
            }
            views.addFirst(cluster.observe());
            perform(cluster, views, random);
        }
        converge(cluster, before, requests.getFirst().replacesClusterId());
    }

    private static void converge(ClusterModel cluster, int before, String oldCluster) {
        ModelRestore restore = cluster.restore;
        cluster.nodesReturn();
        restore.job.unschedulable = false;
        restore.job.imageMissing = false;
        restore.maxPvcs = null;
        cluster.spec = cluster.spec.toBuilder().paused(false).build();
        for (int pass = 0; pass < 3; pass++) {
            cluster.reconcile();
            restore.finishJob(null);
        }
        cluster.reconcile();

        if (oldCluster.equals(cluster.bootstrapped) && cluster.spec.restore() != null) {
            assertThat(restore.ended).containsKey(cluster.spec.restore());
            assertThat(Diagnosis.of(cluster.observe())).map(Problem::reason).containsExactly(Reason.RestoreFailed);
            restore.set(null);
            cluster.reconcile();
        }
        assertThat(restore.restored.size() - before).isEqualTo(oldCluster.equals(cluster.bootstrapped) ? 0 : 1);
        assertThat(Diagnosis.of(cluster.observe())).map(Problem::reason).isSubsetOf(Reason.CaOverlap);
        assertThat(cluster.serving()).hasSize(cluster.spec.replicas());
        assertThat(cluster.allPvcs()).noneMatch(ModelPvc::staged);
        assertThat(restore.job.job()).isEmpty();
        restore.results.checkIsCurrent();
        assertThat(restore.kept)
                .allMatch(pvc -> pvc.removed() && !pvc.owned() && !pvc.toDelete(), "is kept")
                .allMatch(pvc -> cluster.allPvcs().anyMatch(pvc::equals), "exists");
    }

    private static void changeRequest(ClusterModel cluster, Random random, List<RestoreSpec> requests) {
        switch (random.nextInt(6)) {
            case 0 -> cluster.restore.set(null);
            case 1, 2 -> {
                RestoreSpec last = requests.getLast();
                var backup = new BackupSource(last.fromBackup().source(), random.nextBoolean() ? "a.qbk" : "b.qbk");
                requests.add(
                        new RestoreSpec(backup, last.replacesClusterId(), random.nextBoolean() ? cluster.uid() : null));
                cluster.restore.set(requests.getLast());
            }
            default -> cluster.restore.set(requests.get(random.nextInt(requests.size()))); // as Git would
        }
    }

    private static void disturbJob(ClusterModel cluster, Random random) {
        ModelRestore restore = cluster.restore;
        switch (random.nextInt(12)) {
            case 0, 1 -> restore.exitJob("The key is wrong");
            case 2 -> restore.job.exit("S3 is down", true);
            case 3 -> restore.userDeletesJob();
            case 4 -> {
                restore.exitJob("The key is wrong");
                restore.userDeletesJob();
            }
            case 5 -> restore.job.unschedulable = random.nextInt(3) == 0;
            case 8 -> restore.job.imageMissing = random.nextBoolean();
            case 9 ->
                restore.job
                        .pvc()
                        .map(pvc -> pvc.home)
                        .ifPresent(node -> cluster.nodeFails(Integer.parseInt(node.substring("node".length()))));
            case 10 -> restore.job.forcePodOut();
            case 6 -> {
                restore.toolsImage = "tools:" + cluster.uid();
                cluster.operatorRestarts();
            }
            case 7 ->
                restore.maxPvcs = random.nextBoolean()
                        ? null
                        : (Integer) (int) (cluster.allPvcs().count() + random.nextInt(4));
            default ->
                List.copyOf(cluster.pvcs.entrySet()).stream()
                        .filter(pvc ->
                                pvc.getValue().staged() && restore.committed().isEmpty())
                        .forEach(pvc -> cluster.pvcDeleted(pvc.getKey()));
        }
    }

    private static void changeSpec(ClusterModel cluster, Random random) {
        EnsembleSpecBuilder spec = cluster.spec.toBuilder();
        StorageSpec storage = cluster.spec.storage();
        switch (random.nextInt(5)) {
            case 0 -> spec.replicas(random.nextInt(4) + 1);
            case 1, 2 -> spec.paused(random.nextBoolean());
            case 3 -> spec.resources(new ResourceSpec(Map.of("cpu", 50 + random.nextInt(3) + "m"), null));
            default ->
                spec.storage(StorageSpec.of(
                                "1Gi", null, List.of(ClaimPolicy.values()).get(random.nextInt(2)))
                        .withLog(storage.log()));
        }
        cluster.spec = spec.build();
    }

    private static void injectFault(ClusterModel cluster, Random random, List<ObservedState> views) {
        List<Integer> ids = List.copyOf(cluster.pvcs.keySet());
        int id = ids.get(random.nextInt(ids.size()));
        switch (random.nextInt(14)) {
            case 0 -> cluster.nodeFails(random.nextInt(3));
            case 1 -> cluster.podDeleted(id);
            case 2 -> cluster.podTerminates(id);
            case 3 -> cluster.podGarbageCollected(id);
            case 4 -> cluster.replace.add(id);
            case 5, 6 -> {
                // Only the PVC still tells that a process may run.
                cluster.nodeFails(id % 3);
                cluster.podDeleted(id);
            }
            case 7 -> {
                cluster.ensembleRecreated();
                views.clear();
            }
            default -> cluster.nodesReturn();
        }
    }

    private void perform(ClusterModel cluster, List<ObservedState> views, Random random) {
        int lag = random.nextInt(4) > 0 ? 0 : random.nextInt(Math.min(views.size(), MAX_LAG));
        ObservedState view = views.get(lag);
        cluster.api.maybeKill(random);
        if (cluster.restore.results.record(view).isEmpty()) {
            return;
        }
        if (lag == 0) {
            cluster.restore.results.checkIsCurrent();
        }
        Step step = Planner.plan(view, random.nextInt(8) == 0 ? Set.of(RuleName.RESTORE) : Set.of())
                .step();
        if (lag == 0
                && step instanceof Step.StopMembers
                && cluster.restore.committed().isEmpty()) {
            cluster.restore.checkCanRun(cluster.quorumStays());
        }
        cluster.api.killAfter(random.nextInt(8) + 1);
        new ModelActuator(cluster).perform(step, view);
        cluster.restore.committed().ifPresent(pvc -> interruptedSwitches.increment());
    }
}
