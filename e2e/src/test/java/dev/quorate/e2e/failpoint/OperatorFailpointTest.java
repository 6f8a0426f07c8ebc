package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.localcluster.apiserver.ApiServer;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wherever the operator is killed during a bootstrap, its successor finishes it and exactly one ensemble results. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class OperatorFailpointTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final Settings SETTINGS = Settings.forNamespaces("default");
    private static final Duration SETTLED_WITHIN = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** Gives each round its own range of Pod addresses. */
    private static final AtomicInteger NETWORKS = new AtomicInteger();

    private int round;

    /** Two invocations run concurrently, and each covers every second call. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void crashAfterAnyCallBootstrapsOneEnsemble(int first) throws Exception {
        killedAfterEachCall(first, false);
        assertThat(round).as("crash points").isGreaterThan(FULL ? 5 : 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void restartWithStaleListsBootstrapsOneEnsemble(int first) throws Exception {
        killedAfterEachCall(first, true);
    }

    private void killedAfterEachCall(int first, boolean staleLists) throws Exception {
        for (int calls = first; bootstrap(calls, staleLists); calls += FULL ? 2 : 20) {
            assertThat(calls).as("the bootstrap finishes").isLessThan(500);
        }
    }

    /** Runs one bootstrap and kills the operator after this many calls. Returns false if it finished first. */
    private boolean bootstrap(int calls, boolean staleLists) throws Exception {
        try (var api = ApiServer.start(Files.createDirectories(folder.resolve("round" + ++round))
                        .resolve("objects"));
                var client = ModelCluster.connect(api.url())) {
            client.resource(Serialization.unmarshal(Ensemble.definitionYaml(), CustomResourceDefinition.class))
                    .create();
            String staleVersion =
                    client.pods().inNamespace("default").list().getMetadata().getResourceVersion();
            try (var kubelet = new ModelKubelet(client, network())) {
                client.resource(ModelCluster.ensemble(3, "model")).create();
                boolean died = CrashingOperator.work(
                                api.url(), FaultInjectingProxy.Rules.cutOffAfter(calls, FULL), () -> isSettled(client))
                        != null;
                secondOperator(
                        api,
                        staleLists && died
                                ? FaultInjectingProxy.Rules.stale(staleVersion)
                                : FaultInjectingProxy.Rules.open(),
                        client);
                verify(client, kubelet, calls);
                return died;
            }
        }
    }

    private static String network() {
        int number = NETWORKS.getAndIncrement();
        return "127." + (80 + number / 250) + "." + number % 250;
    }

    private static void secondOperator(ApiServer api, FaultInjectingProxy.Rules rules, KubernetesClient client)
            throws IOException {
        var lost = new AtomicReference<@Nullable Throwable>();
        try (var proxy = FaultInjectingProxy.open(api.url(), rules);
                var connection = ModelCluster.connect(proxy.url());
                var operator = Operator.start(connection, SETTINGS, lost::set)) {
            await().atMost(SETTLED_WITHIN).until(() -> isSettled(client));
            assertThat(proxy.staleListsServed() > 0)
                    .as("stale lists were served")
                    .isEqualTo(rules.staleLists());
            assertThat(lost.get()).as("why it stopped watching").isNull();
        }
    }

    private static void verify(KubernetesClient client, ModelKubelet kubelet, int calls) {
        var uid = client.resource(ModelCluster.ensemble(3, "model"))
                .get()
                .getMetadata()
                .getUid();
        assertThat(kubelet.bootstraps())
                .as("bootstraps, killed after call " + calls)
                .containsExactly(uid);
        assertThat(names(client.pods().inNamespace("default").list().getItems()))
                .containsExactly("zk-1", "zk-2", "zk-3");
        assertThat(client.persistentVolumeClaims().inNamespace("default").list().getItems())
                .hasSize(3)
                .allMatch(pvc -> uid.equals(pvc.getMetadata().getAnnotations().get("quorate.dev/cluster-id")));
        assertThat(names(client.secrets().inNamespace("default").list().getItems()))
                .containsExactly("zk-binding", "zk-credentials", "zk-member-certs", "zk-operator-ca");
        assertThat(names(client.network()
                        .v1()
                        .networkPolicies()
                        .inNamespace("default")
                        .list()
                        .getItems()))
                .containsExactly("zk-default-ingress");
        assertThat(names(client.configMaps().inNamespace("default").list().getItems()))
                .as("the configuration, and one for each Pod")
                .hasSize(4);
    }

    private static List<String> names(List<? extends HasMetadata> objects) {
        return objects.stream()
                .map(object -> object.getMetadata().getName())
                .sorted()
                .toList();
    }

    private static boolean isSettled(KubernetesClient client) {
        var status = client.resource(ModelCluster.ensemble(3, "model")).get().getStatus();
        return status != null && ModelCluster.isSettled(status);
    }
}
