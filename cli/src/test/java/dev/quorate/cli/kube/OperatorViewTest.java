package dev.quorate.cli.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperatorViewTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();

    @Test
    void showsTheProgressOfARollingUpdate() {
        var ensemble = YAML.unmarshal("""
                metadata: {name: zk, generation: 2}
                status:
                  observedGeneration: 2
                  conditions: [{type: Progressing, status: "True", reason: R, message: Restarting zk-10, lastTransitionTime: T}]
                """, Ensemble.class);
        var view = OperatorView.of(
                ensemble,
                List.of(
                        pod(
                                "zk-10",
                                "new",
                                "{containerStatuses: [{name: member, restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}}]}"),
                        pod("zk-9", "old", "{conditions: [{type: Ready, status: 'True'}]}"),
                        pod("zk-11", "new", "{phase: Pending}")),
                null,
                null);

        assertThat(view.nextStep()).isEqualTo("Restarting zk-10");
        assertThat(view.pods())
                .map(pod -> pod.name() + " " + pod.image() + " " + pod.state() + " " + pod.restarts())
                .containsExactly("zk-9 old Ready 0", "zk-10 new CrashLoopBackOff 3", "zk-11 new Pending 0");
    }

    private static Pod pod(String name, String image, String status) {
        return YAML.unmarshal(
                "metadata: {name: %s}\nspec: {containers: [{name: member, image: %s}]}\nstatus: %s"
                        .formatted(name, image, status),
                Pod.class);
    }
}
