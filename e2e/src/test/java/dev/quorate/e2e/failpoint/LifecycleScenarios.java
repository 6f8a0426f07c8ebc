package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleSpecBuilder;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RecoverySpec;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes an Ensemble in a {@link ModelCluster} through the changes of its life cycle, such as scaling, replacement and
 * quorum recovery, and checks that each one completed.
 */
record LifecycleScenarios(ModelCluster cluster) {
    /** Runs operators until a change is complete. */
    interface Driver {
        void driveUntil(String what, BooleanSupplier isDone) throws Exception;
    }

    /** Takes a new Ensemble through every kind of change. */
    void runAll(Driver operators) throws Exception {
        operators.driveUntil("bootstrapped", cluster::isSettled);
        spec(ModelCluster.ensemble(5, "model:0"));
        operators.driveUntil("scaled", cluster::isSettled);
        assertThat(cluster.members().voters()).hasSize(5);
        spec(ModelCluster.ensemble(5, "model:1"));
        operators.driveUntil("updated", cluster::isSettled);
        assertThat(cluster.pods())
                .hasSize(5)
                .allMatch(pod ->
                        pod.getSpec().getContainers().getFirst().getImage().equals("model:1"));
        spec(withStorage(3, StorageSpec.of("20Gi", null, null)));
        operators.driveUntil("scaled down, with larger volumes", cluster::isSettled);
        assertThat(volumes("20Gi", null)).isEqualTo(3);
        int replaced = cluster.members().voters().iterator().next();
        replace(replaced);
        operators.driveUntil("a member is replaced", () -> isSettledWithout(List.of(replaced)));
        assertThat(cluster.pods()).hasSize(3);
        spec(withStorage(3, StorageSpec.of("20Gi", "another", null)));
        operators.driveUntil("moved to another StorageClass", cluster::isSettled);
        assertThat(volumes(null, "another")).isEqualTo(3);
        assertThat(cluster.members().quorumLosses()).isEmpty();
        recreate(withStorage(3, StorageSpec.of("20Gi", "another", null)));
        operators.driveUntil("recreated", cluster::isSettled);
        List<Integer> lost = loseQuorum();
        authorizeRecovery(lost);
        operators.driveUntil("recovered from a lost quorum", () -> isSettledWithout(lost));
        restore(operators);
        assertThat(cluster.kubelet().bootstraps()).hasSize(1);
    }

    /** Restores a backup in place, and checks that the old members' PVCs are kept. */
    void restore(Driver operators) throws Exception {
        List<Integer> old = List.copyOf(cluster.members().voters());
        var backup = new BackupSource(
                new BackupStorage(null, new PvcStorage("backups", null), null, null), ModelKubelet.BACKUP);
        cluster.change(ensemble -> ensemble.setSpec(ensemble.getSpec().toBuilder()
                .restore(new RestoreSpec(
                        backup, Labels.annotation(ensemble, Labels.FOUNDED).orElseThrow(), null))
                .build()));
        operators.driveUntil("restored", () -> isSettledWithout(old));

        assertThat(cluster.members().voters()).hasSameSizeAs(old);
        assertThat(cluster.kubelet().overlaps()).isEmpty();
        assertThat(pvcs())
                .noneMatch(Labels::isStaged)
                .filteredOn(pvc -> Labels.memberId(pvc, id -> "data-zk-" + id)
                        .filter(old::contains)
                        .isPresent())
                .hasSameSizeAs(old)
                .allSatisfy(pvc -> {
                    assertThat(Labels.annotation(pvc, Labels.REMOVED)).contains(Labels.KEPT);
                    assertThat(pvc.getMetadata().getOwnerReferences()).isEmpty();
                });
    }

    private void spec(Ensemble like) {
        cluster.change(ensemble -> ensemble.setSpec(like.getSpec()));
    }

    static Ensemble withStorage(int replicas, StorageSpec storage) {
        Ensemble ensemble = ModelCluster.ensemble(replicas, "model:0");
        ensemble.setSpec(EnsembleSpec.of(replicas, "model:0", storage));
        return ensemble;
    }

    /** Requests the replacement of a member. */
    void replace(int id) {
        cluster.change(ensemble -> {
            var annotations = new TreeMap<>(ensemble.getMetadata().getAnnotations());
            annotations.put("quorate.dev/replace", Integer.toString(id));
            ensemble.getMetadata().setAnnotations(annotations);
        });
    }

    /** Deletes all voters but one, with their PVCs, and returns their ids. */
    List<Integer> loseQuorum() {
        List<Integer> lost =
                cluster.members().voters().stream().sorted().skip(1).toList();
        lost.forEach(id -> {
            cluster.client()
                    .persistentVolumeClaims()
                    .inNamespace("default")
                    .withName("data-zk-" + id)
                    .delete();
            cluster.client().pods().inNamespace("default").withName("zk-" + id).delete();
        });
        await().atMost(ModelCluster.SETTLED_WITHIN).until(() -> cluster.pods().size() == 1);
        return lost;
    }

    /** Authorizes recovery without these members. */
    void authorizeRecovery(List<Integer> lost) {
        cluster.change(ensemble -> {
            EnsembleSpec spec = ensemble.getSpec();
            ensemble.setSpec(EnsembleSpecBuilder.empty()
                    .replicas(spec.replicas())
                    .maxVoters(spec.maxVoters())
                    .image(spec.image())
                    .storage(spec.storage())
                    .paused(false)
                    .readyTimeoutSeconds(600)
                    .levelSettleSeconds(0)
                    .heal(spec.heal())
                    .recovery(new RecoverySpec(lost))
                    .build());
        });
    }

    /**
     * True once the Ensemble is settled without these members. An annotation does not change the generation, so a
     * settled status may be stale; it then still lists them.
     */
    boolean isSettledWithout(List<Integer> lost) {
        return cluster.isSettledWithout(lost)
                && cluster.members().voters().stream().noneMatch(lost::contains);
    }

    /** Deletes the Ensemble and creates one of the same name on its PVCs. */
    void recreate(Ensemble again) {
        cluster.client().resource(again).delete();
        await().atMost(ModelCluster.SETTLED_WITHIN).until(() -> cluster.pods().isEmpty());
        cluster.client().resource(again).create();
    }

    /** All PVCs, including those retained from removed members. */
    List<PersistentVolumeClaim> pvcs() {
        return cluster.client()
                .persistentVolumeClaims()
                .inNamespace("default")
                .list()
                .getItems();
    }

    /** The number of members whose PVC has this size and class. Null matches any. */
    long volumes(@Nullable String size, @Nullable String className) {
        List<String> used = cluster.pods().stream()
                .map(pod -> "data-" + pod.getMetadata().getName())
                .toList();
        return pvcs().stream()
                .filter(pvc -> used.contains(pvc.getMetadata().getName()))
                .map(PersistentVolumeClaim::getSpec)
                .filter(pvc -> size == null
                        || new Quantity(size)
                                .equals(pvc.getResources().getRequests().get("storage")))
                .filter(pvc -> className == null || className.equals(pvc.getStorageClassName()))
                .count();
    }
}
