package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.ViewCheck;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestPvc;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that no member is disrupted for an Ensemble, a rollout, Pods or PVCs other than the stored ones. */
class ViewCheckTest {
    private static final String CACHED = ensemble("1", 3, "");

    private String stored = CACHED;
    private String pods = "";
    private String pvcs = "";
    private boolean isRolloutCurrent = true;

    private static String ensemble(String version, int replicas, String annotations) {
        return """
                {"apiVersion": "quorate.dev/v1alpha1", "kind": "Ensemble", "spec": {"replicas": %d},
                 "metadata": {"uid": "cr", "generation": 1, "resourceVersion": "%s", "annotations": {%s}}}""".formatted(replicas, version, annotations);
    }

    private static String member(String kind, String name, int id, String uid) {
        return """
                {"apiVersion": "v1", "kind": "%s",
                 "metadata": {"name": "%s", "uid": "%s", "labels": {"quorate.dev/member-id": "%d"}}}""".formatted(kind, name, uid, id);
    }

    /** Checks a view with the Pod and the PVC of member 1. */
    private @Nullable Throwable check() throws IOException {
        try (var api = new StubApiServer(request -> {
            String path = request.getRequestURI().getPath();
            return Reply.ok(
                    path.contains("/ensembles/")
                            ? stored
                            : "{\"items\": [" + (path.endsWith("/pods") ? pods : pvcs) + "]}");
        })) {
            Ensemble cached = api.client().getKubernetesSerialization().unmarshal(CACHED, Ensemble.class);
            var observed = new TestState(cached.getSpec())
                    .pods(Map.of(1, new TestPod(1).uid("p").build()))
                    .pvcs(Map.of(1, new TestPvc(1).build()))
                    .build();
            return catchThrowable(new ViewCheck(
                    new KubernetesApi(api.client(), "ns"), cached, observed, () -> isRolloutCurrent)::run);
        }
    }

    @Test
    void newStatusAndForeignAnnotationsAreNoChange() throws IOException {
        stored = ensemble("2", 3, "\"example.com/note\": \"x\"");
        pods = member("Pod", "zk-1", 1, "p");
        pvcs = member(
                "PersistentVolumeClaim", "data-zk-1", 1, new TestPvc(1).build().uid());
        assertThat(check()).isNull();
    }

    @Test
    void otherSpecIsAChangeEvenWithTheSameGeneration() throws IOException {
        stored = ensemble("2", 5, "");
        assertThat(check()).hasMessage("The Ensemble has changed");
    }

    @Test
    void ownAnnotationIsAChange() throws IOException {
        stored = ensemble("2", 3, "\"quorate.dev/replace\": \"2\"");
        assertThat(check()).hasMessage("The Ensemble has changed");
    }

    @Test
    void otherAssignmentOfTheRolloutIsAChange() throws IOException {
        isRolloutCurrent = false;
        assertThat(check()).hasMessage("The EnsembleRollout has changed");
    }

    @Test
    void unseenPodOrPvcIsAChange() throws IOException {
        pods = member("Pod", "zk-1", 1, "successor");
        assertThat(check()).hasMessageContaining("Pod zk-1");
        pvcs = member("PersistentVolumeClaim", "data-zk-4", 4, "c4");
        assertThat(check()).hasMessageContaining("data-zk-4");
    }

    @Test
    void noDisruptiveStepChangesAnythingOnAStaleView() throws IOException {
        var leader = new Step.Contact(2, "p", "127.0.0.1");
        var uids = new TreeMap<>(Map.of("zk-1", "u"));
        Pod next = new PodBuilder()
                .withNewMetadata()
                .withName("zk-1")
                .withNamespace("ns")
                .endMetadata()
                .build();
        var stale = new StaleViewException("stale");
        var changes = new CopyOnWriteArrayList<String>();
        try (var api = new StubApiServer(request -> {
            if (!request.getRequestMethod().equals("GET")
                    && !request.getRequestURI().toString().contains("dryRun")) {
                changes.add(request.getRequestURI().getPath());
            }
            return Reply.ok("""
                    {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "zk-1", "uid": "u"}, "status": {}}""");
        })) {
            for (Step step : List.of(
                    new Step.RecoverQuorum(leader, List.of(1, 3)),
                    new Step.StopMembers(uids, "why"),
                    new Step.SwitchCluster("new", "data-zk-4", "1", null, null, List.of(), Instant.EPOCH),
                    new Step.RecordEpoch(1),
                    new Step.EvictMember(1, "zk-1", "u", next),
                    new Step.RestartBroken(1, "zk-1", "u", false, next),
                    new Step.RestartUnready(1, "zk-1", "u", next, List.of()),
                    new Step.DeleteRemovedPod(1, "zk-1", "u", leader),
                    new Step.MarkPvcsRemoved(List.of("data-zk-1"), List.of(1), false, leader),
                    new Step.DeletePvc("data-zk-1", "c", 1, leader),
                    new Step.DeleteUnboundPvcs(uids),
                    new Step.ExpandPvc("data-zk-1", "c", "1Ti"),
                    new Step.RaiseFeatureLevel(2, leader))) {
                assertThat(catchThrowable(() -> api.perform(step, () -> {
                            throw stale;
                        })))
                        .as(step.summary())
                        .isSameAs(stale);
            }
        }
        assertThat(changes).isEmpty();
    }
}
