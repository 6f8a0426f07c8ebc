package dev.quorate.operator.act;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.step.Step;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests the last check before the operator deletes a PVC that it planned as never bound. */
class UnboundPvcDeletionTest {
    private final List<String> deletions = new CopyOnWriteArrayList<>();

    @Test
    void deletionNamesTheVersionThatWasUnbound() throws IOException {
        delete("u", "Pending");

        assertThat(deletions).singleElement().asString().contains("\"resourceVersion\":\"7\"");
    }

    @Test
    void pvcThatWasBoundOrReplacedMeanwhileIsKept() {
        assertThatThrownBy(() -> delete("u", "Bound")).isInstanceOf(StaleViewException.class);
        assertThatThrownBy(() -> delete("other", "Pending")).isInstanceOf(StaleViewException.class);

        assertThat(deletions).isEmpty();
    }

    private void delete(String uid, String phase) throws IOException {
        String pvc = """
                {"kind":"PersistentVolumeClaim","apiVersion":"v1","spec":{},"status":{"phase":"%s"},
                "metadata":{"name":"data-zk-1","namespace":"ns","uid":"%s","resourceVersion":"7"}}""".formatted(phase, uid);
        try (var api = new StubApiServer(request -> {
            if (request.getRequestMethod().equals("DELETE")) {
                deletions.add(new String(request.getRequestBody().readAllBytes(), UTF_8));
            }
            return Reply.ok(pvc);
        })) {
            api.perform(new Step.DeleteUnboundPvcs(new TreeMap<>(Map.of("data-zk-1", "u"))));
        }
    }
}
