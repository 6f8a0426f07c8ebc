package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Ensemble;
import dev.quorate.testkit.RawClient;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.LocalPortForward;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Moves the ensembles that applications bring with them, under load. The first attempt aborts when writes have paused. */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class KubernetesMigrationShapesTest extends KubernetesMigrationTestBase {
    private static final String[] PVCS = {"data-zookeeper-0", "data-zookeeper-1", "data-zookeeper-2"};

    KubernetesMigrationShapesTest(@TempDir Path folder) throws IOException {
        super(folder);
    }

    @Test
    void movesAltinitysShapeIntoTheEnsembleThatTheDryRunPrints() throws IOException {
        client.resourceList(manifests("altinity")).create();
        awaitZooKeeper();
        String printed = migrate(ExitCode.NOT_FOUND, "--dry-run").out();
        Ensemble ensemble = client.getKubernetesSerialization()
                .unmarshal(printed.substring(printed.indexOf("apiVersion:")), Ensemble.class);
        assertThat(ensemble.getSpec().config())
                .isEqualTo(
                        Map.of("jute.maxbuffer", "8388608", "maxSessionTimeout", "60000000", "maxClientCnxns", "2000"));
        ensemble.setSpec(ensemble.getSpec().toBuilder()
                .image(cluster.image())
                .replicas(1)
                .build());
        start(ensemble);
        startClients("zookeeper", "zookeepers", 3, 2181, 0);

        abortLate("zookeeper", "Step 3 of 4");
        assertThat(migrate(ExitCode.OK).out())
                .contains("from the files of zookeeper-0")
                .doesNotContain("the Ensemble lacks");
        finish(PVCS);
    }

    @Test
    void movesWeightsThatNoServerDecidesAlone() throws IOException {
        List<HasMetadata> zooKeeper = manifests("altinity");
        var statefulSet = (StatefulSet) zooKeeper.getFirst();
        statefulSet.getSpec().setReplicas(4);
        statefulSet.getSpec().setPodManagementPolicy("Parallel");
        statefulSet
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst()
                .getEnv()
                .getFirst()
                .setValue("2,1,1,1");
        start(zooKeeper, spec -> spec.replicas(1));
        startClients("zookeeper", "zookeepers", 4, 2181, 0);

        assertThat(migrate(ExitCode.OK).out()).contains("Step 6 of 6");
        finish("data-zookeeper-0", "data-zookeeper-1", "data-zookeeper-2", "data-zookeeper-3");
    }

    @Test
    void movesPulsarsShape() throws IOException {
        start(manifests("pulsar"), spec -> spec.replicas(1));
        startClients("zookeeper", "zookeeper", 3, 2181, 0);

        abortLate("zk-alias-" + leaderOrdinal(), "Step 5 of 6");
        assertThat(migrate(ExitCode.OK, "--zookeeper-setting=jute.maxbuffer=10485760")
                        .out())
                .contains("  jute.maxbuffer=10485760", "  maxSessionTimeout=120000");
        finish(PVCS);
    }

    /** Each server that the Job stops comes back empty, so the abort depends on the leader. */
    @Test
    void movesDataThatIsOnNoVolumeAfterAnAbort() throws IOException {
        List<HasMetadata> zooKeeper = manifests("pulsar");
        var statefulSet = (StatefulSet) zooKeeper.getFirst();
        statefulSet.getSpec().setVolumeClaimTemplates(List.of());
        var container =
                statefulSet.getSpec().getTemplate().getSpec().getContainers().getFirst();
        container.setVolumeMounts(List.of());
        container.getArgs().add("dataDir=/tmp/zookeeper");
        start(zooKeeper, spec -> spec.replicas(1));
        startClients("zookeeper", "zookeeper", 3, 2181, 0);

        abortLate("zk-alias-" + leaderOrdinal(), "Step 5 of 6");
        assertThat(migrate(ExitCode.OK).out()).contains("the migration can only complete");
        finish();
    }

    @Test
    void movesTheShapeOfSolrsOperatorWithoutPvcs() throws Exception {
        List<HasMetadata> zooKeeper = manifests("pravega");
        var statefulSet = (StatefulSet) zooKeeper.getFirst();
        statefulSet.getSpec().setVolumeClaimTemplates(List.of());
        var pod = statefulSet.getSpec().getTemplate().getSpec();
        pod.getVolumes()
                .add(new VolumeBuilder()
                        .withName("data")
                        .withNewEmptyDir()
                        .endEmptyDir()
                        .build());
        pod.getContainers().getFirst().getLifecycle().getPreStop().getSleep().setSeconds(3L);
        var definitions = new ArrayList<CustomResourceDefinition>();
        try {
            HasMetadata solr = client.resource(custom("SolrCloud", definitions)).create();
            HasMetadata owner = custom("ZookeeperCluster", definitions);
            owner.addOwnerReference(solr);
            owner = client.resource(owner).create();
            for (HasMetadata object : zooKeeper) {
                object.getMetadata().setNamespace(cluster.namespace());
                object.addOwnerReference(owner);
            }
            start(zooKeeper, spec -> spec.replicas(1));
            startClients("zookeeper-client", "zookeeper-headless", 3, 2181, 0);
            List<String> pods = zooKeeperPodUids();

            abortLate("zookeeper-client", "Step 5 of 6");
            assertThat(zooKeeperPodUids()).isEqualTo(pods);

            var moved = CompletableFuture.supplyAsync(() -> migrate(ExitCode.OK));
            kill(awaitBridge("Step 5 of 6"));
            assertThat(moved.join().out())
                    .contains("the migration can only complete", "kubectl patch solrcloud zookeeper");
            assertThat(moved.join().err()).contains("exited with code 137");
            assertThatThrownBy(() -> client.resource(statefulSet).create())
                    .hasMessageContaining("second, writable ensemble");
            client.resource(owner).delete();
            client.services()
                    .withName("zookeeper-admin-server")
                    .waitUntilCondition(Objects::isNull, LIMIT.toSeconds(), TimeUnit.SECONDS);
            finish();
        } finally {
            definitions.forEach(definition -> client.resource(definition).delete());
        }
    }

    /** Defines the kind in a group of this test, and returns an object of it. No operator acts on it. */
    private GenericKubernetesResource custom(String kind, List<CustomResourceDefinition> definitions) {
        String group = cluster.namespace() + ".example";
        CustomResourceDefinition definition = client.getKubernetesSerialization()
                .unmarshal(
                        """
                metadata: {name: %2$s.%3$s}
                spec:
                  group: %3$s
                  scope: Namespaced
                  names: {kind: %1$s, plural: %2$s}
                  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
                """.formatted(kind, kind.toLowerCase(Locale.ROOT) + "s", group),
                        CustomResourceDefinition.class);
        definitions.add(client.resource(definition).create());
        await().atMost(LIMIT)
                .until(() -> Stream.ofNullable(client.getApiResources(group + "/v1"))
                        .flatMap(list -> list.getResources().stream())
                        .anyMatch(resource -> resource.getKind().equals(kind)));
        return client.getKubernetesSerialization()
                .unmarshal(
                        "apiVersion: %s/v1%nkind: %s%nmetadata: {name: zookeeper, namespace: %s}"
                                .formatted(group, kind, cluster.namespace()),
                        GenericKubernetesResource.class);
    }

    private List<String> zooKeeperPodUids() {
        return client.pods().withLabel("app", "zookeeper").list().getItems().stream()
                .map(pod -> pod.getMetadata().getUid())
                .toList();
    }

    private int leaderOrdinal() throws IOException {
        for (int ordinal = 0; ; ordinal++) {
            try (LocalPortForward forward = client.pods()
                    .withName("zookeeper-" + ordinal)
                    .portForward(2181, InetAddress.getLoopbackAddress(), 0)) {
                var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), forward.getLocalPort());
                if (RawClient.mode(address, (int) LIMIT.toMillis())
                        .orElseThrow()
                        .equals("leader")) {
                    return ordinal;
                }
            }
        }
    }
}
