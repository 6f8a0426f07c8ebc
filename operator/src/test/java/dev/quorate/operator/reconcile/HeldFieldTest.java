package dev.quorate.operator.reconcile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestPvc;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.reconcile.StepRunner.Outcome;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Tests reconciliation when an admission policy keeps overriding a field of the PodDisruptionBudget. A harmless
 * override is only reported. An unsafe one also blocks the labeling of the voters' Pods.
 */
class HeldFieldTest {
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");
    private static final Owner OWNER = new Owner("zk", "cr");
    private static final ClusterIdentity IDENTITY = new ClusterIdentity("cr", List.of(1, 2, 3));
    private static final EnsembleSpec SPEC = EnsembleSpec.of(3, "i", StorageSpec.defaults());
    private static final DesiredState DESIRED =
            new DesiredState(NAMES, OWNER, SPEC, IDENTITY, IDENTITY.initialMembers(), List.of(), false);

    private final List<String> patched = new CopyOnWriteArrayList<>();

    @Test
    void harmlessOverrideIsReportedAndBlocksNothing() throws IOException {
        Outcome outcome = next(budget().editSpec()
                .withUnhealthyPodEvictionPolicy("AlwaysAllow")
                .endSpec());
        assertThat(patched).contains("zk-1", "zk-2", "zk-3");
        assertThat(outcome.decision().rule()).isEqualTo(RuleName.LABELS);
        assertThat(outcome.problem()).hasValueSatisfying(problem -> {
            assertThat(problem.reason()).isEqualTo(Reason.FieldHeld);
            assertThat(problem.message()).contains("spec.unhealthyPodEvictionPolicy of PodDisruptionBudget zk-members");
        });
    }

    @Test
    void unsafeBudgetBlocksMemberChangesAndIsReported() throws IOException {
        Outcome outcome =
                next(budget().editSpec().withMinAvailable(new IntOrString(0)).endSpec());
        assertThat(patched).containsOnly("zk-members");
        assertThat(outcome.problem()).hasValueSatisfying(problem -> {
            assertThat(problem.reason()).isEqualTo(Reason.StepFailed);
            assertThat(problem.message()).contains("spec.minAvailable of PodDisruptionBudget zk-members");
        });
    }

    private static PodDisruptionBudgetBuilder budget() {
        PodDisruptionBudget budget = DESIRED.supportingObjects(3).stream()
                .filter(PodDisruptionBudget.class::isInstance)
                .map(PodDisruptionBudget.class::cast)
                .findFirst()
                .orElseThrow();
        return new PodDisruptionBudgetBuilder(budget)
                .editMetadata()
                .withResourceVersion("1")
                .endMetadata();
    }

    private Outcome next(PodDisruptionBudgetBuilder held) throws IOException {
        PodDisruptionBudget budget = held.build();
        var api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/", exchange -> response(exchange, Serialization.asJson(budget)));
        api.start();
        var config = new ConfigBuilder()
                .withAutoConfigure(false)
                .withMasterUrl("http://127.0.0.1:" + api.getAddress().getPort())
                .build();
        try (var client = new KubernetesClientBuilder().withConfig(config).build()) {
            return new StepRunner(
                            new Actuator(client, new AdminClients()), new OperatorMetrics(new CollectorRegistry()))
                    .runNext(observed(budget), () -> {});
        } finally {
            api.stop(0);
        }
    }

    private void response(HttpExchange exchange, String budget) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] request = exchange.getRequestBody().readAllBytes();
        if (exchange.getRequestMethod().equals("PATCH")) {
            patched.add(path.substring(path.lastIndexOf('/') + 1));
        }
        byte[] response = path.endsWith("/pods")
                ? "{\"kind\":\"PodList\",\"apiVersion\":\"v1\",\"items\":[]}".getBytes(UTF_8)
                : path.contains("/poddisruptionbudgets/") ? budget.getBytes(UTF_8) : request;
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
        }
    }

    private static ObservedState observed(PodDisruptionBudget budget) {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        var pods = new TreeMap<Integer, ObservedPod>();
        for (int id : IDENTITY.initialMembers()) {
            pvcs.put(
                    id,
                    new TestPvc(id)
                            .cluster("cr", null)
                            .host("n", NodeState.READY)
                            .build());
            pods.put(
                    id,
                    new TestPod(id)
                            .ip("10.0.0." + id)
                            .unreadyFor(0)
                            .labels(null, null)
                            .createdFrom(
                                    InputHash.of(SPEC),
                                    null,
                                    DESIRED.config().getMetadata().getName())
                            .build());
        }
        var objects = new ArrayList<HasMetadata>(DESIRED.prerequisites());
        objects.addAll(DESIRED.supportingObjects(3));
        objects.removeIf(PodDisruptionBudget.class::isInstance);
        objects.addAll(List.of(
                budget,
                DESIRED.binding(),
                new SecretBuilder(Credentials.secret(NAMES, OWNER, "k", "t"))
                        .withData(Map.of(Credentials.PEER_KEY, "", Credentials.ADMIN_TOKEN, ""))
                        .build()));
        return new TestState(SPEC).pvcs(pvcs).pods(pods).objects(objects).build();
    }
}
