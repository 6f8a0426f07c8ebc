package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.RecordNodes.Note;
import dev.quorate.operator.plan.step.Step.RecordNodes.Waiting;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the step that records a Pod's node in an annotation on its PVC. The operator admits a scheduled Pod, which
 * allows it to start, only after that write, and a stale step must not clear the annotation.
 */
class PvcAnnotationsTest {
    private final List<String> changes = new ArrayList<>();

    /** @param pvcReply the API server's response to the patch of the PVC */
    private void recordNode(Reply pvcReply) throws IOException {
        try (var api = new StubApiServer(request -> {
            String path = request.getRequestURI().getPath();
            String name = path.substring(path.lastIndexOf('/') + 1);
            if (!request.getRequestMethod().equals("GET")) {
                changes.add(name + " " + new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            }
            return request.getRequestMethod().equals("PATCH") && name.equals("data-zk-1")
                    ? pvcReply
                    : Reply.ok("{\"metadata\":{\"name\":\"" + name + "\"}}");
        })) {
            api.perform(new Step.RecordNodes(
                    List.of(new Note("data-zk-1", "c", "n", new Waiting("zk-1", "p", "zk-admission-1")))));
        }
    }

    @Test
    void podIsAdmittedAfterItsNodeIsRecorded() throws IOException {
        recordNode(Reply.ok("{\"metadata\":{\"name\":\"data-zk-1\"}}"));
        assertThat(changes).hasSize(3);
        assertThat(changes.get(0)).startsWith("data-zk-1 ").contains("\"quorate.dev/node\":\"n\"", "\"uid\":\"c\"");
        assertThat(changes.get(1)).startsWith("configmaps ").contains("\"zk-admission-1\"", "\"uid\":\"p\"");
        assertThat(changes.get(2)).startsWith("zk-1 ").contains("\"quorate.dev/admitted\":\"true\"");
    }

    @Test
    void podIsNotAdmittedIfThePvcWasReplaced() {
        assertThatThrownBy(() -> recordNode(Reply.refusal(409))).isInstanceOf(KubernetesClientException.class);
        assertThat(changes).hasSize(1);
    }

    @Test
    void podIsNotAdmittedIfThePvcIsTerminating() throws IOException {
        recordNode(Reply.ok("{\"metadata\":{\"name\":\"data-zk-1\",\"deletionTimestamp\":\"2026-01-01T00:00:00Z\"}}"));
        assertThat(changes).hasSize(1);
    }

    @Test
    void staleStepDoesNotClearTheNodeOfANewPod() throws IOException {
        try (var api = new StubApiServer(request -> {
            changes.add(request.getRequestMethod());
            return Reply.ok("{\"metadata\":{\"name\":\"zk-1\"},\"status\":{\"phase\":\"Running\"}}");
        })) {
            var clear = new Step.RecordNodes(List.of(new Note("data-zk-1", "c", null, null)));
            assertThatThrownBy(() -> api.perform(clear)).isInstanceOf(StaleViewException.class);
        }
        assertThat(changes).containsOnly("GET");
    }
}
