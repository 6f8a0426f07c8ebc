package dev.quorate.operator.act;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.pods.UnreachableMembers.Suspects;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.step.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests the handling of a Pod whose node does not respond. The operator marks it as not Ready only if the leader has
 * also lost the member.
 */
class LostNodeTest {
    private static final String POD = """
            {"apiVersion":"v1","kind":"Pod",
             "metadata":{"name":"zk-2","namespace":"ns","uid":"u","resourceVersion":"7"},"spec":{"nodeName":"n"},
             "status":{"conditions":[{"type":"Initialized","status":"True"},{"type":"Ready","status":"True"}]}}""";

    private final List<String> writes = new CopyOnWriteArrayList<>();

    @Test
    void podIsMarkedNotReadyOnlyIfTheLeaderHasLostItToo() throws IOException {
        withdraw(leader -> Set.of(2, 3));
        withdraw(leader -> {
            throw new StaleViewException("No response");
        });
        assertThat(writes).isEmpty();

        withdraw(leader -> Set.of(3));
        assertThat(writes)
                .singleElement()
                .asString()
                .startsWith("PATCH /api/v1/namespaces/ns/pods/zk-2/status")
                .contains("\"resourceVersion\":\"7\"", "Initialized", "MemberUnreachable", "\"status\":\"False\"");
    }

    private void withdraw(Function<Step.Contact, Set<Integer>> learnersOf) throws IOException {
        var pod = new TestPod(2).uid("u").build();
        var suspects = new Suspects(List.of(pod), new Step.Contact(1, "leader", "127.0.0.1"));
        try (var api = new StubApiServer(this::respond)) {
            new PodReadiness(api.client(), learnersOf).withdraw(suspects, new ResourceNames("ns", "zk"), Instant.EPOCH);
        }
    }

    private Reply respond(HttpExchange request) throws IOException {
        String path = request.getRequestURI().getPath();
        if (!request.getRequestMethod().equals("GET")) {
            String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            writes.add(request.getRequestMethod() + " " + path + " " + body);
        }
        return Reply.ok(POD);
    }
}
