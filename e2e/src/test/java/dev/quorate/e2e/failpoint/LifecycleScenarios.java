package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.RecoverySpec;
import dev.quorate.crds.StorageSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What happens to an Ensemble in its life besides being scaled and rolled, and whether it was seen through. */
record LifecycleScenarios(ModelCluster cluster) {
    /** Sees to it that what was asked for comes to pass. */
    interface Reach {
        void reach(String what, BooleanSupplier isDone) throws Exception;
    }

    /** All there is in the life of an Ensemble that was just created, one thing after the other. */
    void wholeLife(Reach operators) throws Exception {
        operators.reach("founded", cluster::isSettled);
        spec(ModelCluster.ensemble(5, "model:0"));
        operators.reach("scaled", cluster::isSettled);
        assertThat(cluster.members().voters()).hasSize(5);
        spec(ModelCluster.ensemble(5, "model:1"));
        operators.reach("rolled", cluster::isSettled);
        assertThat(cluster.pods()).hasSize(5).allMatch(
                pod -> pod.getSpec().getContainers().getFirst().getImage().equals("model:1"));
        spec(on(3, StorageSpec.of("20Gi", null, null)));
        operators.reach("made smaller, with larger volumes", cluster::isSettled);
        assertThat(volumes("20Gi", null)).isEqualTo(3);
        int replaced = cluster.members().voters().iterator().next();
        replace(replaced);
        operators.reach("without a member that was to be replaced", () -> isWhole(List.of(replaced)));
        assertThat(cluster.pods()).hasSize(3);
        spec(on(3, StorageSpec.of("20Gi", "another", null)));
        operators.reach("moved to another StorageClass", cluster::isSettled);
        assertThat(volumes(null, "another")).isEqualTo(3);
        assertThat(cluster.members().losses()).isEmpty();
        makeAgain(on(3, StorageSpec.of("20Gi", "another", null)));
        operators.reach("made again", cluster::isSettled);
        List<Integer> lost = loseQuorum();
        giveUp(lost);
        operators.reach("whole after the loss of a quorum", () -> isWhole(lost));
        assertThat(cluster.kubelet().foundings()).hasSize(1);
    }

    private void spec(Ensemble like) {
        cluster.change(ensemble -> ensemble.setSpec(like.getSpec()));
    }

    static Ensemble on(int replicas, StorageSpec storage) {
        Ensemble ensemble = ModelCluster.ensemble(replicas, "model:0");
        ensemble.setSpec(EnsembleSpec.of(replicas, "model:0", storage));
        return ensemble;
    }

    /** Asks for another member in the place of this one. */
    void replace(int id) {
        cluster.change(ensemble -> {
            var annotations = new TreeMap<>(ensemble.getMetadata().getAnnotations());
            annotations.put("quorate.dev/replace", Integer.toString(id));
            ensemble.getMetadata().setAnnotations(annotations);
        });
    }

    /** All voters but one are gone with their volumes; their ids. */
    List<Integer> loseQuorum() {
        List<Integer> lost = cluster.members().voters().stream().sorted().skip(1).toList();
        lost.forEach(id -> {
            cluster.client().persistentVolumeClaims().inNamespace("default").withName("data-zk-" + id).delete();
            cluster.client().pods().inNamespace("default").withName("zk-" + id).delete();
        });
        await().atMost(ModelCluster.SETTLED_WITHIN).until(() -> cluster.pods().size() == 1);
        return lost;
    }

    /** Consents to go on without them. */
    void giveUp(List<Integer> lost) {
        cluster.change(ensemble -> {
            EnsembleSpec spec = ensemble.getSpec();
            ensemble.setSpec(new EnsembleSpec(spec.replicas(), spec.maxVoters(), spec.image(), spec.storage(), null,
                    null, null, false, 600, 0, spec.heal(), null, new RecoverySpec(lost)));
        });
    }

    /** An annotation makes no new generation: a status that is settled may be from before, but then it names them. */
    boolean isWhole(List<Integer> lost) {
        return cluster.isSettledWithout(lost) && cluster.members().voters().stream().noneMatch(lost::contains);
    }

    /** Deletes the Ensemble and creates one of the same name on its claims. */
    void makeAgain(Ensemble again) {
        cluster.client().resource(again).delete();
        await().atMost(ModelCluster.SETTLED_WITHIN).until(() -> cluster.pods().isEmpty());
        cluster.client().resource(again).create();
    }

    /** All claims, those that are kept of former members included. */
    List<PersistentVolumeClaim> claims() {
        return cluster.client().persistentVolumeClaims().inNamespace("default").list().getItems();
    }

    /** How many members have a volume of this size and this class; null stands for any. */
    long volumes(@Nullable String size, @Nullable String className) {
        List<String> used = cluster.pods().stream().map(pod -> "data-" + pod.getMetadata().getName()).toList();
        return claims().stream().filter(claim -> used.contains(claim.getMetadata().getName()))
                .map(PersistentVolumeClaim::getSpec)
                .filter(claim -> size == null
                        || new Quantity(size).equals(claim.getResources().getRequests().get("storage")))
                .filter(claim -> className == null || className.equals(claim.getStorageClassName())).count();
    }
}
