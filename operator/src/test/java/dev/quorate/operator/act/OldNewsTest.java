package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.FixedApi.Reply;
import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.StartMembers.Start;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** What was decided on old news is not done when the API server knows better. */
class OldNewsTest {
    private static final String CLAIM = "{\"apiVersion\":\"v1\",\"kind\":\"PersistentVolumeClaim\",\"metadata\":{"
            + "\"name\":\"data-zk-1\",\"uid\":\"c\",\"labels\":{\"quorate.dev/member-id\":\"1\"},\"annotations\":{\"quorate.dev/cluster-id\":\"cr\","
            + "\"quorate.dev/founders\":\"1,2,3\",\"quorate.dev/node\":\"n\"}},\"spec\":{}}";
    private static final ClusterIdentity LARGER = new ClusterIdentity("cr", List.of(1, 2, 3, 4, 5));

    private final List<String> made = new CopyOnWriteArrayList<>();

    /** An Ensemble whose one claim is founded by three, and whose node does not answer. */
    private static String answer(String path) {
        if (path.contains("/ensembles/")) {
            return FixedApi.ENSEMBLE;
        }
        if (path.contains("/nodes/")) {
            return "{\"apiVersion\":\"v1\",\"kind\":\"Node\",\"metadata\":{\"name\":\"n\"},\"status\":{\"conditions\":["
                    + "{\"type\":\"Ready\",\"status\":\"Unknown\"}]}}";
        }
        if (path.contains("/pods/")) {
            return "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"zk-1\",\"uid\":\"p\"},\"spec\":{"
                    + "\"nodeName\":\"n\"},\"status\":{\"phase\":\"Pending\"}}";
        }
        if (path.contains("/poddisruptionbudgets/")) {
            return "{\"apiVersion\":\"policy/v1\",\"kind\":\"PodDisruptionBudget\",\"metadata\":{\"name\":"
                    + "\"zk-members\",\"resourceVersion\":\"7\"},\"spec\":{\"minAvailable\":4}}";
        }
        return path.endsWith("/persistentvolumeclaims")
                ? "{\"apiVersion\":\"v1\",\"kind\":\"PersistentVolumeClaimList\",\"items\":[" + CLAIM + "]}"
                : CLAIM;
    }

    private void assertNotDone(Step step) throws IOException {
        try (var api = new FixedApi(request -> {
            if (!request.getRequestMethod().equals("GET")) {
                made.add(request.getRequestURI().getPath());
            }
            return Reply.ok(answer(request.getRequestURI().getPath()));
        })) {
            assertThatThrownBy(() -> api.perform(step)).isInstanceOf(StaleViewException.class);
        }
        assertThat(made).isEmpty();
    }

    @Test
    void anEnsembleThatOthersFoundIsNotFoundedByMore() throws IOException {
        assertNotDone(new Step.Bootstrap(LARGER, List.of()));
    }

    @Test
    void noLearnerIsAddedToAnotherCluster() throws IOException {
        assertNotDone(new Step.AddLearners(LARGER, List.of()));
    }

    @Test
    void noBudgetIsLoweredThatWasRaisedSince() throws IOException {
        assertNotDone(new Step.ApplyObjects(List.of(new PodDisruptionBudgetBuilder().withNewMetadata()
                .withName("zk-members").withNamespace("ns").endMetadata().withNewSpec()
                .withMinAvailable(new IntOrString(2)).endSpec().build())));
    }

    @Test
    void noPodIsDeletedThatRuns() throws IOException {
        assertNotDone(new Step.DeleteObject("Pod", "zk-1", "p", "it had ended"));
    }

    @Test
    void noMemberIsStartedWhoseNodeHasGoneSince() throws IOException {
        var pod = new PodBuilder().withNewMetadata().withName("zk-1").withNamespace("ns").endMetadata().withNewSpec()
                .addNewContainer().endContainer().endSpec()
                .build();
        assertNotDone(new Step.StartMembers(List.of(new Start(pod, "data-zk-1", "c", "n", null))));
    }
}
