package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.StartMembers.Start;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests that a step planned from stale state is skipped if the live state contradicts it. */
class StaleViewTest {
    private static final String PVC = "{\"apiVersion\":\"v1\",\"kind\":\"PersistentVolumeClaim\",\"metadata\":{"
            + "\"name\":\"data-zk-1\",\"uid\":\"c\",\"labels\":{\"quorate.dev/member-id\":\"1\"},\"annotations\":{\"quorate.dev/cluster-id\":\"cr\","
            + "\"quorate.dev/founders\":\"1,2,3\",\"quorate.dev/node\":\"n\"}},\"spec\":{}}";
    private static final ClusterIdentity LARGER = new ClusterIdentity("cr", List.of(1, 2, 3, 4, 5));

    private final List<String> writes = new CopyOnWriteArrayList<>();

    /** Serves an Ensemble with one PVC, which has three initial members and a node that is not ready. */
    private static String respond(String path) {
        if (path.contains("/ensembles/")) {
            return """
                    {"apiVersion":"quorate.dev/v1alpha1","kind":"Ensemble","metadata":{"uid":"cr"},
                     "spec":{"storage":{"claimPolicy":"Retain"}}}""";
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
                ? "{\"apiVersion\":\"v1\",\"kind\":\"PersistentVolumeClaimList\",\"items\":[" + PVC + "]}"
                : PVC;
    }

    private void assertSkipped(Step step) throws IOException {
        try (var api = new StubApiServer(request -> {
            if (!request.getRequestMethod().equals("GET")) {
                writes.add(request.getRequestURI().getPath());
            }
            return Reply.ok(respond(request.getRequestURI().getPath()));
        })) {
            assertThatThrownBy(() -> api.perform(step)).isInstanceOf(StaleViewException.class);
        }
        assertThat(writes).isEmpty();
    }

    @Test
    void bootstrapWithOtherInitialMembersIsSkipped() throws IOException {
        assertSkipped(new Step.Bootstrap(LARGER, List.of()));
    }

    @Test
    void noLearnerIsAddedToAnotherCluster() throws IOException {
        assertSkipped(new Step.AddLearners(LARGER, List.of(), false));
    }

    @Test
    void pvcGetsNoOwnerUnlessThePolicyIsStillDelete() throws IOException {
        var owner = new Owner("zk", "cr").reference();
        assertSkipped(new Step.SetPvcOwners(List.of(new Step.SetPvcOwners.Ownership("data-zk-1", "1", owner))));
    }

    @Test
    void pvcGetsNoOwnerBeforeTheStatusAnnouncesIt() throws IOException {
        var ownership = new Step.SetPvcOwners.Ownership("data-zk-1", "1", new Owner("zk", "cr").reference());
        try (var api = new StubApiServer(request -> Reply.ok("""
                {"apiVersion":"quorate.dev/v1alpha1","kind":"Ensemble","metadata":{"uid":"cr"},
                 "spec":{"storage":{"claimPolicy":"Delete"}},"status":{"claimPolicy":"Retain"}}"""))) {
            assertThatThrownBy(() -> api.perform(new Step.SetPvcOwners(List.of(ownership))))
                    .isInstanceOf(StaleViewException.class)
                    .hasMessageContaining("status.claimPolicy");
        }
    }

    @Test
    void budgetThatWasRaisedIsNotLowered() throws IOException {
        assertSkipped(new Step.ApplyObjects(List.of(new PodDisruptionBudgetBuilder()
                .withNewMetadata()
                .withName("zk-members")
                .withNamespace("ns")
                .endMetadata()
                .withNewSpec()
                .withMinAvailable(new IntOrString(2))
                .endSpec()
                .build())));
    }

    @Test
    void podThatMayRunIsNotDeleted() throws IOException {
        assertSkipped(new Step.DeleteObject("Pod", "zk-1", "p", "it has terminated"));
    }

    @Test
    void memberIsNotStartedIfItsNodeHasFailed() throws IOException {
        var pod = new PodBuilder()
                .withNewMetadata()
                .withName("zk-1")
                .withNamespace("ns")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .endContainer()
                .endSpec()
                .build();
        assertSkipped(new Step.StartMembers(List.of(new Start(pod, "data-zk-1", "c", "n", null))));
    }
}
