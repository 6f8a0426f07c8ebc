package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.StartMembers.Start;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Tests the step that starts members. If the API server rejects a Pod of the current spec, the member starts with its
 * previous spec and the others are not blocked. Also tests that recorded Pod inputs carry the Ensemble's uid.
 */
class StartTest {
    private final List<String> created = new CopyOnWriteArrayList<>();

    private static Pod pod(String member, String kind) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(member)
                .withNamespace("ns")
                .addToLabels("as", kind)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .endContainer()
                .endSpec()
                .build();
    }

    /** Rejects every Pod with the label value "refused". */
    private Reply respond(HttpExchange request) throws IOException {
        String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (!request.getRequestMethod().equals("POST")) {
            return Reply.ok(
                    request.getRequestURI().getPath().contains("/ensembles/")
                            ? StubApiServer.ENSEMBLE
                            : "{\"apiVersion\":\"v1\",\"kind\":\"PersistentVolumeClaim\",\"metadata\":{\"uid\":\"c\"}}");
        }
        if (body.contains("refused")) {
            return Reply.refusal(422);
        }
        created.add(body.contains("former") ? "former" : "new");
        return Reply.ok(body);
    }

    @Test
    void podInputsAreRecordedWithTheEnsembleUid() throws IOException {
        var patches = new CopyOnWriteArrayList<String>();
        var inputs = PodInputs.parse("{\"image\":\"i:1\"}").orElseThrow();
        try (var api = new StubApiServer(request -> {
            if (request.getRequestMethod().equals("PATCH")) {
                patches.add(new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            }
            return Reply.ok("{\"apiVersion\":\"v1\",\"kind\":\"PersistentVolumeClaim\"}");
        })) {
            api.perform(new Step.RecordInputs(List.of(
                    new Step.RecordInputs.ReadyWith("data-zk-1", inputs),
                    new Step.RecordInputs.ReadyWith("data-zk-2", null))));
        }
        assertThat(patches)
                .containsExactly(
                        "{\"metadata\":{\"annotations\":{\"quorate.dev/inputs\":\"{\\\"image\\\":\\\"i:1\\\"}\","
                                + "\"quorate.dev/inputs-of\":\"cr\",\"quorate.dev/image\":\"i:1\"}}}",
                        "{\"metadata\":{\"annotations\":{\"quorate.dev/inputs\":null,\"quorate.dev/inputs-of\":null}}}");
    }

    @Test
    void rejectedPodFallsBackToItsPreviousInputsAndBlocksNoOther() throws IOException {
        var step = new Step.StartMembers(List.of(
                new Start(pod("zk-1", "refused"), "data-zk-1", "c", null, pod("zk-1", "former")),
                new Start(pod("zk-2", "refused"), "data-zk-2", "c", null, null),
                new Start(pod("zk-3", "new"), "data-zk-3", "c", null, null)));
        try (var api = new StubApiServer(this::respond)) {
            assertThatThrownBy(() -> api.perform(step)).isInstanceOf(KubernetesClientException.class);
        }
        assertThat(created).containsExactly("former", "new");
    }
}
