package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.ResourceSpec;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that only a new ensemble requests its whole memory limit by default. */
class MemoryRequestTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @BeforeEach
    void bootstrap() {
        cluster.reconcile();
    }

    @Test
    void newEnsembleRequestsItsLimitAlsoInLaterMembers() {
        scaleToFive();

        assertThat(cluster.pvcs.values()).hasSize(5).allMatch(pvc -> pvc.fullMemoryRequest());
        assertThat(request(cluster.observe())).isEqualTo("1Gi");
        assertThat(request(recreated())).isEqualTo("1Gi");
    }

    @Test
    void olderEnsembleKeepsItsRequestAlsoInLaterMembers() {
        cluster.pvcs.values().forEach(pvc -> pvc.annotate(Labels.FULL_MEMORY_REQUEST, null));
        assertThat(Planner.plan(cluster.observe()).step()).isInstanceOf(Step.Done.class);

        scaleToFive();

        assertThat(cluster.pvcs.values()).hasSize(5).noneMatch(pvc -> pvc.fullMemoryRequest());
        assertThat(request(cluster.observe())).isEqualTo("256Mi");
        assertThat(request(recreated())).isEqualTo("256Mi");
    }

    @Test
    void explicitRequestRestartsMembersOnlyIfItDiffersFromTheDefault() {
        assertThat(Planner.plan(requesting("1Gi")).step()).isNotInstanceOf(Step.EvictMember.class);
        assertThat(Planner.plan(requesting("256Mi")).step()).isInstanceOf(Step.EvictMember.class);
        assertThat(request(requesting("256Mi"))).isEqualTo("256Mi");
    }

    /** An older operator compares these two annotations with the spec. */
    @Test
    void defaultIsNotRecordedAsAnInput() {
        Map<String, String> annotations = pod(cluster.observe()).getMetadata().getAnnotations();

        assertThat(annotations).containsEntry(Labels.INPUT_HASH, InputHash.of(cluster.spec));
        assertThat(annotations.get(Labels.INPUTS)).doesNotContain("memory");
    }

    private void scaleToFive() {
        cluster.spec = cluster.spec.toBuilder().replicas(5).build();
        cluster.reconcile();
    }

    private ObservedState recreated() {
        return new TestState(cluster.observe()).recreated("another").build();
    }

    private ObservedState requesting(String memory) {
        return cluster.observe()
                .with(cluster.spec.toBuilder()
                        .resources(new ResourceSpec(Map.of("memory", memory), null))
                        .build());
    }

    private static Pod pod(ObservedState observed) {
        return DesiredStates.of(observed).orElseThrow().pod(1, "pvc", true, List.of());
    }

    private static String request(ObservedState observed) {
        return String.valueOf(pod(observed)
                .getSpec()
                .getContainers()
                .getFirst()
                .getResources()
                .getRequests()
                .get("memory"));
    }
}
