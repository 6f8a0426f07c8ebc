package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import org.junit.jupiter.api.Test;

/** Tests which node states prove that a deleted Pod has stopped. */
class NodesTest {
    @Test
    void deletedPodsHaveStoppedIfTheNodeIsReadyOrOutOfService() {
        var silent = new NodeBuilder()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("Unknown")
                .endCondition()
                .endStatus();
        assertThat(Nodes.hasStoppedDeletedPods(silent.build())).isFalse();
        assertThat(Nodes.hasStoppedDeletedPods(silent.editStatus()
                        .editFirstCondition()
                        .withStatus("True")
                        .endCondition()
                        .endStatus()
                        .build()))
                .isTrue();
        assertThat(Nodes.hasStoppedDeletedPods(silent.editStatus()
                        .editFirstCondition()
                        .withStatus("Unknown")
                        .endCondition()
                        .endStatus()
                        .editSpec()
                        .addNewTaint()
                        .withKey("node.kubernetes.io/out-of-service")
                        .withValue("nodeshutdown")
                        .withEffect("NoExecute")
                        .endTaint()
                        .endSpec()
                        .build()))
                .isTrue();
    }
}
