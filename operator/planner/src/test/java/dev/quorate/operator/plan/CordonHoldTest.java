package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what waits and what goes on while the node of member 2's local volume is cordoned. */
class CordonHoldTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @BeforeEach
    void cordon() {
        cluster.reconcile();
        cluster.cordoned.add("node2");
    }

    private List<Step> apply(String pointer, String yaml) {
        cluster.spec = SpecChange.set(cluster.spec, pointer, yaml);
        return cluster.reconcile();
    }

    private Problem firstProblem() {
        return Diagnosis.of(cluster.observe()).getFirst();
    }

    @Test
    void updateWaitsNamesTheNodeAndContinuesAfterTheCordon() {
        apply("image", "i:2");
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
        assertThat(firstProblem().reason()).isEqualTo(Problem.Reason.EvictionRefused);
        assertThat(firstProblem().message()).contains("zk-2").endsWith("kubectl uncordon node2");

        cluster.cordoned.clear();
        assertThat(cluster.reconcile().getLast()).isInstanceOf(Step.Done.class);
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    void cordonAloneIsNoProblemAndNoNodeIsRead() {
        assertThat(Diagnosis.of(CordonHold.addTo(cluster.observe(), pod -> {
                    throw new AssertionError("The node of " + pod.name() + " was read");
                })))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {operator: Exists}                                                           | true
            {key: node.kubernetes.io/unschedulable, operator: Exists}                    | true
            {key: node.kubernetes.io/unschedulable, effect: NoSchedule}                  | true
            {key: node.kubernetes.io/unschedulable, operator: Exists, effect: NoExecute} | false
            {key: dedicated, operator: Exists}                                           | false
            """)
    void memberIsRestartedIfItsNewPodToleratesTheCordon(String toleration, boolean restarted) {
        List<Step> steps = apply("podTemplate", "{tolerations: [" + toleration + "]}");
        assertThat(steps.stream().anyMatch(step -> step instanceof Step.EvictMember evict && evict.id() == 2))
                .isEqualTo(restarted);
    }

    @Test
    void brokenMemberIsRestartedAndNoRevertIsAdvised() {
        cluster.cutOff.add(2);
        assertThat(apply("image", "i:2")).anyMatch(Step.RestartBroken.class::isInstance);
        assertThat(firstProblem().reason()).isEqualTo(Problem.Reason.RollHalted);
        assertThat(firstProblem().message()).contains("kubectl uncordon node2").doesNotContain("revert");
    }

    @Test
    void replacementLetsTheUpdateFinish() {
        apply("image", "i:2");
        cluster.replace.add(2);
        assertThat(cluster.reconcile().getLast()).isInstanceOf(Step.Done.class);
        assertThat(cluster.voters).containsExactly(1, 3, 4);
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    void scalingExpansionAndHibernationGoOn() {
        apply("image", "i:2");
        apply("replicas", "4");
        assertThat(cluster.members()).hasSize(4);
        apply("storage/size", "3Gi");
        assertThat(Objects.requireNonNull(cluster.pvcs.get(2)).size()).isEqualTo("3Gi");
        apply("hibernated", "true");
        assertThat(cluster.pods).isEmpty();
    }
}
