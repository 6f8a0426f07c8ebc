package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which staged log PVC may be deleted after the switch to the restored member 6 has begun. */
class RestoreStepsTest {
    @Test
    void logOfTheRestoredMemberIsKept() {
        assertThatThrownBy(() -> discardableLog(6)).isInstanceOf(StaleViewException.class);
    }

    @Test
    void logOfAnEarlierAttemptIsDiscarded() throws IOException {
        assertThat(discardableLog(5)).isNotNull();
    }

    private static @Nullable PersistentVolumeClaim discardableLog(int id) throws IOException {
        String log = staged("log", id, "");
        String data = staged("data", 6, ", \"quorate.dev/founded\": \"restored\"");
        try (var api = new StubApiServer(request -> Reply.ok(
                request.getRequestURI().getPath().endsWith("/persistentvolumeclaims")
                        ? "{\"items\": [" + data + ", " + log + "]}"
                        : log))) {
            return new RestoreSteps(new ApiCalls(api.client()))
                    .discardable("log-zk-" + id, new ResourceNames("ns", "zk"));
        }
    }

    private static String staged(String volume, int id, String annotations) {
        return """
                {"apiVersion": "v1", "kind": "PersistentVolumeClaim",
                 "metadata": {"name": "%s-zk-%d", "labels": {"quorate.dev/member-id": "%d"}, "annotations":
                   {"quorate.dev/removed": "staged", "quorate.dev/cluster-id": "restored"%s}}}""".formatted(volume, id, id, annotations);
    }
}
