package dev.quorate.operator.act;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import dev.quorate.testkit.NeedsLinux;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the steps that lower the PodDisruptionBudget and change the Pods' voter labels. Each step is skipped if the
 * live state shows that the budget would no longer protect all voters.
 */
@NeedsLinux
class BudgetStepsTest {
    private static final String LEADER = "127.82.0.1";
    private static final Step LOWER = new Step.LowerBudget(
            new PodDisruptionBudgetBuilder()
                    .withNewMetadata()
                    .withName("zk-members")
                    .withNamespace("ns")
                    .endMetadata()
                    .withNewSpec()
                    .withMinAvailable(new IntOrString(2))
                    .endSpec()
                    .build(),
            new Contact(1, "p", LEADER));

    private final List<String> writes = new CopyOnWriteArrayList<>();

    private void perform(Step step, int voters, int labeled) throws IOException {
        var leader = HttpServer.create(new InetSocketAddress(LEADER, EnsembleNames.ADMIN_PORT), 0);
        leader.createContext("/", exchange -> {
            byte[] status = MemberStatuses.with("{\"leader\":1,\"inSync\":true,\"voters\":" + ids(voters) + "}")
                    .getBytes(UTF_8);
            try (exchange) {
                exchange.sendResponseHeaders(200, status.length);
                exchange.getResponseBody().write(status);
            }
        });
        leader.start();
        try (var api = new StubApiServer(request -> Reply.ok(respond(request, labeled)))) {
            api.perform(step);
        } finally {
            leader.stop(0);
        }
    }

    private static List<Integer> ids(int count) {
        return IntStream.rangeClosed(1, count).boxed().toList();
    }

    private String respond(HttpExchange request, int labeled) {
        String path = request.getRequestURI().getPath();
        String name = path.substring(path.lastIndexOf('/') + 1);
        boolean changes = !request.getRequestMethod().equals("GET");
        if (changes) {
            writes.add(name);
        }
        if (path.endsWith("/pods")) {
            return "{\"apiVersion\":\"v1\",\"kind\":\"PodList\",\"items\":["
                    + ids(labeled).stream()
                            .map(id -> "{\"metadata\":{\"name\":\"zk-" + id + "\"}}")
                            .collect(Collectors.joining(","))
                    + "]}";
        }
        return path.contains("/poddisruptionbudgets/")
                ? "{\"apiVersion\":\"policy/v1\",\"kind\":\"PodDisruptionBudget\",\"metadata\":{\"name\":\"zk-members\","
                        + "\"namespace\":\"ns\",\"resourceVersion\":\"" + (changes ? 8 : 7)
                        + "\"},\"spec\":{\"minAvailable\":"
                        + (changes ? 2 : 4) + "}}"
                : "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"" + name + "\"}}";
    }

    @Test
    void budgetIsLoweredForThreeVoters() throws IOException {
        perform(LOWER, 3, 3);
        assertThat(writes).containsExactly("zk-members");
    }

    @Test
    void budgetIsKeptIfMoreMembersVoteOrAreLabeled() {
        assertThatThrownBy(() -> perform(LOWER, 5, 3))
                .isInstanceOf(StaleViewException.class)
                .hasMessageContaining("more voters");
        assertThatThrownBy(() -> perform(LOWER, 3, 5))
                .isInstanceOf(StaleViewException.class)
                .hasMessageContaining("more voters");
        assertThat(writes).isEmpty();
    }

    @Test
    void noPodIsLabeledBeyondTheBudget() throws IOException {
        var fifth = new Step.LabelPods(new TreeMap<>(Map.of("zk-5", Map.of(Labels.VOTER, "true"))), null);
        perform(fifth, 3, 4);
        assertThat(writes).containsExactly("zk-5");
        var sixth = new Step.LabelPods(new TreeMap<>(Map.of("zk-6", Map.of(Labels.VOTER, "true"))), null);
        assertThatThrownBy(() -> perform(sixth, 3, 5)).isInstanceOf(StaleViewException.class);
        assertThat(writes).hasSize(1);
    }

    @Test
    void voterKeepsItsLabel() throws IOException {
        var labels = new TreeMap<String, Map<String, @Nullable String>>();
        labels.put("zk-5", Collections.singletonMap(Labels.VOTER, null));
        var step = new Step.LabelPods(labels, new Contact(1, "p", LEADER));
        assertThatThrownBy(() -> perform(step, 5, 5))
                .isInstanceOf(StaleViewException.class)
                .hasMessageContaining("is a voter");
        assertThat(writes).isEmpty();
        perform(step, 4, 5);
        assertThat(writes).containsExactly("zk-5");
    }
}
