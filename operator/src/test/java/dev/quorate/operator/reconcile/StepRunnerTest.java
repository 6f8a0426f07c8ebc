package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.TestPvc;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.reconcile.StepRunner.Outcome;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests that a step that the API server refuses, for example because of a quota, blocks only dependent steps. */
class StepRunnerTest {
    private static final String REFUSAL = "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\","
            + "\"message\":\"exceeded quota\",\"code\":403}";

    private final List<String> created = new CopyOnWriteArrayList<>();

    @Test
    void independentObjectsAreCreatedAndTheRefusalIsReported() throws IOException {
        Outcome outcome = next("/services/zk-members");
        assertThat(created).containsExactly("serviceaccounts", "configmaps", "poddisruptionbudgets");
        assertThat(outcome.decision().rule()).isEqualTo(RuleName.BUDGET);
        assertThat(outcome.failure()).as("there is more to do").isNull();
        assertThat(outcome.problem()).hasValueSatisfying(problem -> {
            assertThat(problem.reason()).isEqualTo(Problem.Reason.StepFailed);
            assertThat(problem.message()).contains("zk-members", "exceeded quota");
        });
    }

    @Test
    void reconciliationFailsIfEverythingIsRefused() throws IOException {
        Outcome outcome = next("/");
        assertThat(created).isEmpty();
        assertThat(outcome.decision().rule()).isEqualTo(RuleName.PREREQUISITES);
        assertThat(outcome.failure()).isNotNull();
    }

    @Test
    void volumeThatCannotGrowHidesNoOtherWork() {
        var cannotGrow = new Problem(Problem.Reason.VolumeCannotGrow, "The class is fixed");
        var expansion = new Decision(RuleName.GROW_VOLUMES, new Step.ExpandPvc("data-zk-1", "uid", "2Gi"));
        var refused = new Outcome(expansion, Duration.ofSeconds(30), Optional.of(cannotGrow), null);
        Decision restart = waitFor(Problem.Reason.Rolling);

        Outcome meanwhile = Outcome.of(restart, Duration.ofSeconds(1)).afterRefusal(refused);
        Outcome afterward = Outcome.of(waitFor(Problem.Reason.VolumesGrowing), Duration.ofSeconds(1))
                .afterRefusal(refused);

        assertThat(meanwhile.reported()).isEqualTo(restart);
        assertThat(meanwhile.problem()).contains(cannotGrow);
        assertThat(afterward.reported().step()).isEqualTo(new Step.Wait(cannotGrow));
    }

    private static Decision waitFor(Problem.Reason reason) {
        return new Decision(RuleName.WAIT, new Step.Wait(new Problem(reason, "The cause")));
    }

    /**
     * Reconciles a bootstrapped ensemble that has only its PVCs. The API server refuses writes to paths that contain
     * {@code refused}.
     */
    private Outcome next(String refused) throws IOException {
        var api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/", exchange -> response(exchange, refused));
        api.start();
        var config = new ConfigBuilder()
                .withAutoConfigure(false)
                .withMasterUrl("http://127.0.0.1:" + api.getAddress().getPort())
                .build();
        try (var client = new KubernetesClientBuilder().withConfig(config).build()) {
            return new StepRunner(
                            new Actuator(client, new AdminClients()), new OperatorMetrics(new CollectorRegistry()))
                    .runNext(observed(), () -> {});
        } finally {
            api.stop(0);
        }
    }

    private void response(HttpExchange exchange, String refused) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String path = exchange.getRequestURI().getPath();
        boolean reads = exchange.getRequestMethod().equals("GET");
        boolean refuses = !reads && path.contains(refused);
        if (!reads && !refuses) {
            created.add(path.replaceAll(".*/namespaces/ns/([a-z]+).*", "$1"));
        }
        byte[] response = (reads ? "{}" : refuses ? REFUSAL : body).getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(reads ? 404 : refuses ? 403 : 200, response.length);
            exchange.getResponseBody().write(response);
        }
    }

    private static ObservedState observed() {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        for (int id = 1; id <= 3; id++) {
            pvcs.put(id, new TestPvc(id).build());
        }
        return new TestState(EnsembleSpec.of(3, "i", StorageSpec.defaults()))
                .bootstrapped("cr", null)
                .pvcs(pvcs)
                .build();
    }
}
