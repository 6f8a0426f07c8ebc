package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.step.Step;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests which staged log PVC may be deleted after the switch to the restored member 6 has begun. */
class RestoreStepsTest {
    private final List<String> methods = new CopyOnWriteArrayList<>();

    @Test
    void logOfTheRestoredMemberIsKept() {
        assertThatThrownBy(() -> discardLog(6)).isInstanceOf(StaleViewException.class);
        assertThat(methods).containsOnly("GET");
    }

    @Test
    void logOfAnEarlierAttemptIsDiscarded() throws IOException {
        discardLog(5);
        assertThat(methods).endsWith("DELETE");
    }

    private void discardLog(int id) throws IOException {
        String log = staged("log", id, "");
        String data = staged("data", 6, ", \"quorate.dev/founded\": \"restored\"");
        try (var api = new StubApiServer(request -> {
            methods.add(request.getRequestMethod());
            return Reply.ok(
                    request.getRequestURI().getPath().endsWith("/persistentvolumeclaims")
                            ? "{\"items\": [" + data + ", " + log + "]}"
                            : log);
        })) {
            api.perform(new Step.DeleteObject("PersistentVolumeClaim", "log-zk-" + id, "u", "withdrawn"));
        }
    }

    private static String staged(String volume, int id, String annotations) {
        return """
                {"apiVersion": "v1", "kind": "PersistentVolumeClaim",
                 "metadata": {"name": "%s-zk-%d", "namespace": "ns", "uid": "u", "resourceVersion": "1",
                    "labels": {"quorate.dev/member-id": "%d"}, "annotations":
                   {"quorate.dev/removed": "staged", "quorate.dev/cluster-id": "restored"%s}}}""".formatted(volume, id, id, annotations);
    }
}
