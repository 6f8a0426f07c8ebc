package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.SpecYaml;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Tests that the operator creates a Pod without its default user and group ids if OpenShift rejects them.
 */
class OpenShiftFallbackTest {
    private static final String OWN = "podTemplate: {securityContext: {runAsNonRoot: true}}";

    private final List<PodSecurityContext> created = new CopyOnWriteArrayList<>();
    private volatile String refusal = "unable to validate against any security context constraint";

    @Test
    void podIsCreatedWithoutTheDefaultIds() throws IOException {
        start(OWN);
        assertThat(created)
                .containsExactly(
                        new PodSecurityContextBuilder().withRunAsNonRoot(true).build());
    }

    @Test
    void otherRefusalKeepsTheDefaults() {
        refusal = "exceeded quota";
        assertThatThrownBy(() -> start(OWN)).hasMessageContaining(refusal);
        assertThat(created).isEmpty();
    }

    @Test
    void specWithoutASecurityContextKeepsTheOtherDefaults() throws IOException {
        start("");
        assertThat(created).singleElement().satisfies(context -> {
            assertThat(context.getFsGroup()).isNull();
            assertThat(context.getRunAsGroup()).isNull();
            assertThat(context.getRunAsNonRoot()).isTrue();
            assertThat(context.getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
        });
    }

    @Test
    void refusedIdFromTheSpecIsReported() {
        assertThatThrownBy(() -> start("podTemplate: {securityContext: {runAsUser: 7}}"))
                .hasMessageContaining(refusal);
        assertThat(created).isEmpty();
    }

    private void start(String fields) throws IOException {
        var start = new Step.StartMembers.Start(SpecYaml.pod(fields), "data-zk-1", "pvc", null, null);
        try (var api = new StubApiServer(this::respond)) {
            api.perform(new Step.StartMembers(List.of(start)));
        }
    }

    private Reply respond(HttpExchange request) throws IOException {
        if (request.getRequestURI().getPath().contains("/ensembles/")) {
            return Reply.ok(StubApiServer.ENSEMBLE);
        }
        if (request.getRequestMethod().equals("GET")) {
            return Reply.ok("""
                    {"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"data-zk-1","uid":"pvc"}}""");
        }
        String json = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        PodSecurityContext context =
                Serialization.unmarshal(json, Pod.class).getSpec().getSecurityContext();
        if (context.getRunAsUser() != null) {
            return Reply.refusal(403, refusal);
        }
        created.add(context);
        return Reply.ok(json);
    }
}
