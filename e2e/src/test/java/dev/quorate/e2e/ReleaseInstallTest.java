package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.marcnuri.helm.Helm;
import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The packaged chart and {@code operator.yaml} each lead from a cluster without our CRDs to a serving ensemble. */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class ReleaseInstallTest {
    private static final Path RELEASE = Path.of(System.getProperty("quorate.test.release", "../dist/target/release"));
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final byte[] DATA = "kept".getBytes(UTF_8);

    private final KubernetesNodes nodes = KubernetesNodes.running();
    private final KubernetesClient client = nodes.newClient();

    @TempDir
    Path elsewhere;

    @BeforeEach
    void startWithoutCrds() {
        assumeFalse(nodes.spare().isEmpty(), "skipped: this deletes CRDs, and the cluster is not the test's own");
        deleteCrds();
    }

    @AfterEach
    void cleanUp() {
        if (!nodes.spare().isEmpty()) {
            deleteCrds();
            for (String name : List.of("from-chart", "from-manifest")) {
                client.namespaces().withName(name).delete();
            }
        }
        client.close();
    }

    @Test
    void oneHelmInstallGivesAServiceThatOutlivesUpgradeAndUninstall() throws Exception {
        String namespace = "from-chart";
        var chart = new Helm(copyOf("quorate-operator-*.tgz"));
        chart.install()
                .withName("quorate")
                .withNamespace(namespace)
                .createNamespace()
                .withKubeConfig(nodes.kubeconfig())
                .set("replicaCount", 1)
                .set("ensemble.create", true)
                .set("ensemble.spec.replicas", 1)
                .call();
        try (var ports = new PodPorts(client, namespace, nodes.address())) {
            Helm.test("quorate")
                    .withNamespace(namespace)
                    .withKubeConfig(nodes.kubeconfig())
                    .withTimeout((int) LIMIT.toSeconds())
                    .call();
            assertThat(isReady(ensemble(namespace).get())).isTrue();
            String uid = ensemble(namespace).get().getMetadata().getUid();
            try (var zookeeper = CuratorClients.startPinned(ports.address("zk-1"))) {
                zookeeper.create().forPath("/kept", DATA);
            }

            chart.upgrade()
                    .withName("quorate")
                    .withNamespace(namespace)
                    .withKubeConfig(nodes.kubeconfig())
                    .resetThenReuseValues()
                    .set("commonLabels.team", "a")
                    .call();
            assertThat(ensemble(namespace).get().getMetadata().getLabels()).containsEntry("team", "a");

            Helm.uninstall("quorate")
                    .withNamespace(namespace)
                    .withKubeConfig(nodes.kubeconfig())
                    .call();
            assertThat(ensemble(namespace).get().getMetadata().getUid()).isEqualTo(uid);
            try (var zookeeper = CuratorClients.startPinned(ports.address("zk-1"))) {
                assertThat(zookeeper.getData().forPath("/kept")).isEqualTo(DATA);
            }
        }
    }

    @Test
    void operatorYamlGivesAnOperatorForAllNamespacesAndItsDeletionKeepsTheNamespace() throws Exception {
        String namespace = "from-manifest";
        var objects = client.resourceList(Files.readString(copyOf("operator.yaml")));
        var home = client.resource(
                "{\"apiVersion\": \"v1\", \"kind\": \"Namespace\", \"metadata\": {\"name\": \"quorate-system\"}}");
        home.create();
        try (var ports = new PodPorts(client, namespace, nodes.address())) {
            objects.resources().forEach(Resource::serverSideApply);
            client.apps()
                    .deployments()
                    .inNamespace("quorate-system")
                    .withName("quorate-quorate-operator")
                    .waitUntilReady(LIMIT.toSeconds(), TimeUnit.SECONDS);
            client.resourceList("""
                    apiVersion: v1
                    kind: Namespace
                    metadata: {name: from-manifest}
                    ---
                    apiVersion: quorate.dev/v1alpha1
                    kind: Ensemble
                    metadata: {name: zk, namespace: from-manifest}
                    spec: {replicas: 1}
                    """).resources().forEach(Resource::create);
            await().atMost(LIMIT).until(() -> isReady(ensemble(namespace).get()));
            try (var zookeeper = CuratorClients.startPinned(ports.address("zk-1"))) {
                zookeeper.create().forPath("/kept", DATA);
                assertThat(zookeeper.getData().forPath("/kept")).isEqualTo(DATA);
            }
            objects.delete();
            assertThat(home.get().isMarkedForDeletion()).isFalse();
        } finally {
            objects.delete();
            home.delete();
        }
    }

    private Path copyOf(String glob) throws IOException {
        try (var files = Files.newDirectoryStream(RELEASE, glob)) {
            Path file = files.iterator().next();
            return Files.copy(file, elsewhere.resolve(file.getFileName()));
        }
    }

    private Resource<Ensemble> ensemble(String namespace) {
        return client.resources(Ensemble.class).inNamespace(namespace).withName("zk");
    }

    private static boolean isReady(Ensemble ensemble) {
        return Conditions.isReady(ensemble.getStatus());
    }

    private void deleteCrds() {
        var admission = client.admissionRegistration().v1();
        for (String policy : List.of("claim-policy.quorate.dev", "size-policy.quorate.dev")) {
            admission.validatingAdmissionPolicyBindings().withName(policy).delete();
            admission.validatingAdmissionPolicies().withName(policy).delete();
        }
        var definitions = client.apiextensions().v1().customResourceDefinitions();
        for (var definition : definitions.list().getItems()) {
            if (definition.getSpec().getGroup().equals("quorate.dev")) {
                var resource = definitions.resource(definition);
                resource.delete();
                resource.waitUntilCondition(Objects::isNull, LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }
}
