package dev.quorate.operator.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.PodTemplateBuilder;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.config.PodInputs;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that {@link PodInputs}, the spec fields from which a member's Pod is built, survive a JSON round trip. */
class PodInputsTest {
    /** Otherwise the operator would rewrite the PVC's annotation on every reconciliation. */
    @Test
    void inputsSurviveRoundTripThroughJson() {
        var affinity = new AffinityBuilder()
                .withNewNodeAffinity()
                .withNewRequiredDuringSchedulingIgnoredDuringExecution()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey("zone")
                .withOperator("In")
                .withValues("a", "b")
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endNodeAffinity()
                .build();
        var template = PodTemplateBuilder.empty()
                .labels(Map.of("b", "1", "a", "2"))
                .annotations(Map.of("note", "\"quoted\""))
                .affinity(affinity)
                .tolerations(List.of(new TolerationBuilder()
                        .withKey("k")
                        .withOperator("Exists")
                        .build()))
                .nodeSelector(Map.of("disk", "fast"))
                .topologySpreadConstraints(List.of(new TopologySpreadConstraintBuilder()
                        .withMaxSkew(1)
                        .withTopologyKey("zone")
                        .build()))
                .priorityClassName("high")
                .imagePullSecrets(List.of(new LocalObjectReference("pull")))
                .imagePullPolicy("Always")
                .securityContext(new PodSecurityContext())
                .build();
        PodInputs given = PodInputs.of(EnsembleSpec.of(3, "i:1", StorageSpec.defaults()).toBuilder()
                .resources(new ResourceSpec(Map.of("cpu", "1"), Map.of("memory", "1Gi")))
                .config(Map.of("tickTime", "2000"))
                .podTemplate(template)
                .build());
        PodInputs read = PodInputs.parse(given.text()).orElseThrow();
        assertThat(PodInputs.parse(read.text())).contains(read);
        assertThat(read.podTemplate()).isEqualTo(template);
    }
}
