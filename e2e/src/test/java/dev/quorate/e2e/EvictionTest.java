package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which evictions a PodDisruptionBudget allows. The imitation API server of the local cluster must allow the same
 * ones as a real API server. No node runs these Pods.
 */
@Tag("cluster")
@Tag("full")
class EvictionTest extends ClusterTestBase {
    private static final Map<String, String> LABELS = Map.of("conformance", "eviction");

    EvictionTest(@TempDir Path folder) {
        super(folder);
    }

    @AfterEach
    void cleanUp() {
        client.policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(namespace)
                .withLabels(LABELS)
                .delete();
        client.pods()
                .inNamespace(namespace)
                .withLabels(LABELS)
                .withGracePeriod(0)
                .delete();
    }

    @Test
    void budgetOfZeroProtectsAnUnreadyPodUnlessThePolicyIsAlwaysAllow() {
        pod("a", "Running", false);
        budget(0, "IfHealthyBudget");
        assertThat(evict("a")).isFalse();
        client.policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(namespace)
                .withName("b")
                .delete();
        budget(0, "AlwaysAllow");
        assertThat(evict("a")).isTrue();
    }

    @Test
    void unreadyPodIsEvictedWhenEnoughPodsAreReady() {
        pod("a", "Running", false);
        pod("b", "Running", true);
        budget(1, "IfHealthyBudget");
        assertThat(evict("b")).isFalse();
        assertThat(evict("a")).isTrue();
    }

    @Test
    void budgetDoesNotProtectPendingOrFailedPods() {
        pod("a", "Pending", false);
        pod("b", "Failed", false);
        budget(1, "IfHealthyBudget");
        assertThat(evict("a")).isTrue();
        assertThat(evict("b")).isTrue();
    }

    private boolean evict(String pod) {
        return client.pods().inNamespace(namespace).withName(pod).evict();
    }

    private void pod(String name, String phase, boolean ready) {
        var pod = client.resource(IdlePod.of(namespace, name, LABELS)).create();
        client.resource(new PodBuilder(pod)
                        .withNewStatus()
                        .withPhase(phase)
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus(ready ? "True" : "False")
                        .endCondition()
                        .endStatus()
                        .build())
                .updateStatus();
    }

    private void budget(int minAvailable, String unhealthy) {
        client.resource(new PodDisruptionBudgetBuilder()
                        .withNewMetadata()
                        .withName("b")
                        .withNamespace(namespace)
                        .withLabels(LABELS)
                        .endMetadata()
                        .withNewSpec()
                        .withMinAvailable(new IntOrString(minAvailable))
                        .withUnhealthyPodEvictionPolicy(unhealthy)
                        .withNewSelector()
                        .withMatchLabels(LABELS)
                        .endSelector()
                        .endSpec()
                        .build())
                .create();
        // A real cluster refuses every eviction until it has counted the Pods. The local one counts on demand.
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            var status = client.policy()
                    .v1()
                    .podDisruptionBudget()
                    .inNamespace(namespace)
                    .withName("b")
                    .require()
                    .getStatus();
            return status == null || status.getObservedGeneration() != null;
        });
    }
}
