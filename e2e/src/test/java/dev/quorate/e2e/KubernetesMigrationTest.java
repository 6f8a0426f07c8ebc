package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.NetworkPolicySpec;
import dev.quorate.crds.TlsSpec;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code kubectl quorate migrate} moves a real ZooKeeper StatefulSet to an Ensemble, while clients in the
 * cluster keep using ZooKeeper's DNS names.
 */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class KubernetesMigrationTest extends KubernetesMigrationTestBase {
    KubernetesMigrationTest(@TempDir Path folder) throws IOException {
        super(folder);
    }

    @Test
    void movesTheBitnamiShapeAfterAnAbortedCutOver() throws IOException {
        List<HasMetadata> zooKeeper = manifests("bitnami");
        List<HasMetadata> obstacle = denyRedirection("zookeeper");
        start(zooKeeper, spec -> spec.networkPolicy(new NetworkPolicySpec(null, null)));
        startClients("zookeeper", "zookeeper-headless", 3, 2182, 0);
        Map<String, Object> before = configuration();

        assertThat(migrate(ExitCode.OK, "--dry-run").out())
                .contains("Helm release store", "NetworkPolicy zk-migrated-clients", "Nothing was changed");
        assertThat(configuration()).isEqualTo(before);

        assertThat(migrate(ExitCode.FAILED).out())
                .containsSubsequence("Step 5 of 6", "Denied by the test", "ZooKeeper has a leader");
        client.resourceList(obstacle).delete();
        assertThat(configuration()).isEqualTo(before);
        awaitZooKeeper();
        awaitProgress();

        assertThat(migrate(ExitCode.OK).out())
                .contains("leads to Quorate", "after a pause of", "The migration is complete");
        awaitProgress();
        assertRetired("data-zookeeper-0", "data-zookeeper-1", "data-zookeeper-2");
        assertThatThrownBy(() -> client.resource(zooKeeper.getFirst()).create())
                .hasMessageContaining("second, writable ensemble");
        assertThatThrownBy(() -> client.services().withName("zookeeper").delete())
                .hasMessageContaining("Clients reach the Ensemble zk");
        assertThatThrownBy(
                        () -> client.resource(zooKeeper.get(1)).forceConflicts().serverSideApply())
                .hasMessageContaining("Clients reach the Ensemble zk");
        assertThat(migrate(ExitCode.OK).out()).contains("The migration is complete");
        migrate(ExitCode.CONFLICT, "--abort");

        plugin.ok("replace", "zk", "zk-2", "--yes");
        await().atMost(LIMIT)
                .until(() -> client.pods().withName("zk-2").get() == null
                        && aliasTargets().equals(Set.of("zk-1", "zk-3", "zk-4")));
        finishClients();
    }

    @Test
    @Tag("full")
    void movesThePravegaShapeAfterAnAbortAndACrash() throws Exception {
        ConfigMap owner = client.resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName("zookeeper-cluster")
                        .endMetadata()
                        .build())
                .create();
        List<HasMetadata> zooKeeper = manifests("pravega");
        for (HasMetadata object : zooKeeper) {
            object.getMetadata().setNamespace(cluster.namespace());
            object.addOwnerReference(owner);
        }
        start(zooKeeper, spec -> spec);
        startClients("zookeeper-client", "zookeeper-headless", 3, 2181, 0);
        Map<String, Object> before = configuration();

        var interrupted = CompletableFuture.supplyAsync(() -> migrate(ExitCode.OUTCOME_UNKNOWN));
        awaitBridge("Deleted the StatefulSet");
        migrate(ExitCode.OK, "--abort");
        assertThat(interrupted.join().err()).contains("was deleted");
        assertThat(configuration()).isEqualTo(before);
        assertThat(client.resources(Ensemble.class)
                        .withName("zk")
                        .require()
                        .getStatus()
                        .conditions())
                .anyMatch(condition -> condition.reason().equals("ClosedToClients"));
        awaitZooKeeper();

        var first = CompletableFuture.supplyAsync(() -> migrate(ExitCode.OK));
        kill(awaitBridge("Step 2 of 6"));
        assertThat(first.join().out()).contains("An earlier migration did not commit", "The migration is complete");
        awaitProgress();

        client.resource(owner).delete();
        await().atMost(LIMIT)
                .until(() ->
                        client.services().withName("zookeeper-admin-server").get() == null);
        assertRetired("data-zookeeper-0", "data-zookeeper-1", "data-zookeeper-2");
        assertThat(client.persistentVolumeClaims()
                        .withLabel("app", "zookeeper")
                        .list()
                        .getItems())
                .isEmpty();
        finishClients();
    }

    @Test
    @Tag("full")
    void movesAnEnsembleWithQuorumTlsAndSasl() throws IOException {
        List<HasMetadata> zooKeeper = manifests("bitnami");
        secure((StatefulSet) zooKeeper.getFirst());
        start(zooKeeper, spec -> spec.tls(Serialization.unmarshal("clients: Optional", TlsSpec.class)));
        startClients("zookeeper", "zookeeper-headless", 3, 2182, 0);

        assertThat(migrate(ExitCode.USAGE).err()).contains("--quorum-tls-secret");
        assertThat(migrate(ExitCode.CONFLICT, "--quorum-tls-secret=quorum", "--quorum-jaas-secret=quorum")
                        .err())
                .contains("set spec.networkPolicy");
        migrate(ExitCode.OK, "--quorum-tls-secret=quorum", "--quorum-jaas-secret=quorum", "--allow-open-data");
        awaitProgress();
        assertRetired("data-zookeeper-0", "data-zookeeper-1", "data-zookeeper-2");
        finishClients();
    }

    private void secure(StatefulSet statefulSet) {
        var ca = new TestCa("ZooKeeper");
        Credential servers =
                ca.issue("CN=zookeeper", "*.zookeeper-headless." + cluster.namespace() + ".svc.cluster.local");
        client.resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName("quorum")
                        .endMetadata()
                        .addToStringData("ca.crt", ca.pem())
                        .addToStringData("tls.crt", servers.certificatePem())
                        .addToStringData("tls.key", servers.traditionalKeyPem())
                        .addToStringData("store.pem", servers.keyPem() + servers.certificatePem())
                        .addToStringData("jaas.conf", """
                                QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="secret"; };
                                QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="secret"; };
                                """)
                        .addToStringData("zoo.cfg", """
                                sslQuorum=true
                                ssl.quorum.keyStore.location=/conf/store.pem
                                ssl.quorum.trustStore.location=/conf/ca.crt
                                ssl.quorum.trustStore.type=PEM
                                fips-mode=false
                                quorum.auth.enableSasl=true
                                quorum.auth.learnerRequireSasl=true
                                quorum.auth.serverRequireSasl=true
                                """)
                        .build())
                .create();
        PodSpec pod = statefulSet.getSpec().getTemplate().getSpec();
        pod.getVolumes()
                .add(new VolumeBuilder()
                        .withName("conf")
                        .withNewSecret()
                        .withSecretName("quorum")
                        .endSecret()
                        .build());
        Container container = pod.getContainers().getFirst();
        container
                .getVolumeMounts()
                .add(new VolumeMountBuilder()
                        .withName("conf")
                        .withMountPath("/conf")
                        .build());
        container.getEnv().add(new EnvVar("ZOO_TLS_QUORUM_ENABLE", "true", null));
        container.getArgs().addFirst("-Djava.security.auth.login.config=/conf/jaas.conf");
    }
}
