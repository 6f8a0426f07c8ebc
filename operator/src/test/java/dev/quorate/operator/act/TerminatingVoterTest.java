package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a step is dropped if a voter that it counts on was deleted after the cache last saw it. */
class TerminatingVoterTest {
    private static final Contact COUNTED = new Contact(2, "u", "127.0.0.1");

    static List<Step> steps() {
        Pod next = new PodBuilder()
                .withNewMetadata()
                .withName("zk-1")
                .withNamespace("ns")
                .endMetadata()
                .build();
        return List.of(
                new Step.RestartUnready(1, "zk-1", "u", next, List.of(COUNTED)),
                new Step.ChangeMembers(1, List.of(), List.of(), List.of(1, 3), List.of(COUNTED), false, COUNTED));
    }

    @ParameterizedTest
    @MethodSource("steps")
    void stepIsDropped(Step step) throws IOException {
        try (var api = new StubApiServer(request -> request.getRequestMethod().equals("POST")
                ? Reply.refusal(409)
                : pod(request.getRequestURI().getPath().endsWith("/zk-2")))) {
            assertThatThrownBy(() -> api.perform(step))
                    .isInstanceOf(StaleViewException.class)
                    .hasMessage("Pod zk-2 was deleted or replaced");
        }
    }

    private static Reply pod(boolean terminating) {
        return Reply.ok("{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"status\":{},\"metadata\":{\"uid\":\"u\""
                + (terminating ? ",\"deletionTimestamp\":\"2020-01-01T00:00:00Z\"}}" : "}}"));
    }
}
