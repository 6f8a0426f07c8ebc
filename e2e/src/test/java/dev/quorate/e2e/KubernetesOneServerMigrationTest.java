package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Ensemble;
import dev.quorate.e2e.applications.Application;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code kubectl quorate migrate} moves a single ZooKeeper server through its files, under load. */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class KubernetesOneServerMigrationTest extends KubernetesMigrationTestBase {
    private static final Path CHART = Path.of("src/test/charts/shop");
    private static final String[] PVCS = {"data-zookeeper-0", "datalog-zookeeper-0"};

    KubernetesOneServerMigrationTest(@TempDir Path folder) throws IOException {
        super(folder);
    }

    /** The clients print how long writes have paused. */
    @Test
    void movesOneHundredThousandZnodesToThreeMembersAfterAnAbort() throws IOException {
        start(manifests("pinot"), spec -> spec);
        startClients("zookeeper", "zookeeper-headless", 1, 2181, 100_000);
        assertThat(migrate(ExitCode.OK, "--dry-run").out())
                .contains("  jute.maxbuffer=4000000", "  maxSessionTimeout=120000");

        abortLate("zookeeper", "Step 3 of 4");
        migrate(ExitCode.OK);
        finish(PVCS);
    }

    @Test
    void jobCanBeKilledAtEachStep() throws Exception {
        start(manifests("pinot"), spec -> spec.replicas(1));
        startClients("zookeeper", "zookeeper-headless", 1, 2181, 0);
        Map<String, Object> before = configuration();

        var aborted = CompletableFuture.supplyAsync(() -> migrate(ExitCode.OUTCOME_UNKNOWN));
        kill(awaitBridge("Step 1 of 4"));
        awaitProgress();
        kill(awaitBridge("Deleted the StatefulSet"));
        awaitProgress();
        NetworkPolicy obstacle = killWhenTheServerStops();
        assertThat(migrate(ExitCode.OK, "--abort").err()).contains("ZooKeeper serves again");
        client.resource(obstacle).delete();
        assertThat(aborted.join().err()).contains("exited with code 137");
        assertThat(configuration()).isEqualTo(before);
        awaitProgress();

        var moved = CompletableFuture.supplyAsync(() -> migrate(ExitCode.OK));
        client.resource(killWhenTheServerStops()).delete();
        kill(awaitBridge("Step 4 of 4"));
        assertThat(moved.join().out()).contains("An earlier migration did not commit", "The migration is complete");
        finish(PVCS);
    }

    /** Returns a policy that closes the members' client port, so that no Job commits while it exists. */
    private NetworkPolicy killWhenTheServerStops() throws IOException, InterruptedException {
        Pod job = awaitBridge("Step 2 of 4");
        NetworkPolicy obstacle = client.getKubernetesSerialization().unmarshal("""
                metadata: {name: only-admin}
                spec:
                  podSelector: {matchLabels: {app.kubernetes.io/component: member}}
                  ingress: [{ports: [{port: 8080}]}]
                """, NetworkPolicy.class);
        client.resource(obstacle).create();
        client.pods()
                .withName("zookeeper-0")
                .waitUntilCondition(
                        pod -> pod == null || pod.isMarkedForDeletion(), LIMIT.toSeconds(), TimeUnit.SECONDS);
        kill(job);
        return obstacle;
    }

    @Test
    void subChartIsTurnedOffWithoutDisturbingItsApplication() {
        Path kubeconfig = KubernetesNodes.running().kubeconfig();
        new Helm(CHART)
                .install()
                .withName("shop")
                .withNamespace(cluster.namespace())
                .withKubeConfig(kubeconfig)
                .set("global.image", ZooKeeperImage.NAME)
                .call();
        start(List.of(), spec -> spec.replicas(1));
        awaitClients();

        assertThat(migrate(ExitCode.OK).out())
                .contains("helm upgrade shop CHART -n " + cluster.namespace()
                        + " --version 1.0.0 --reuse-values --set zookeeper.enabled=false --set VALUE=zookeeper:2181")
                .doesNotContain("delete secret");
        var release = new Helm(CHART)
                .upgrade()
                .withName("shop")
                .withNamespace(cluster.namespace())
                .withKubeConfig(kubeconfig)
                .reuseValues()
                .set("zookeeper.enabled", false)
                .set("externalZookeeper", "zookeeper:2181")
                .call();
        assertThat(release.getStatus()).isEqualTo("deployed");
        assertThat(release.getRevision()).isEqualTo("2");
        assertThat(client.configMaps().withName("zookeeper-scripts").get()).isNull();
        finish("data-zookeeper-0");
    }

    @Test
    void oldNamesLeadToTheCopyInARestoreDrill() throws Exception {
        String drill = cluster.createNamespace("drill");
        cluster.startOperatorAlsoFor(List.of(drill));
        start(manifests("pinot"), spec -> spec.replicas(1));
        migrate(ExitCode.OK);
        assertThat(plugin.ok("migrate", "zk").err()).doesNotContain("Pointed");
        assertThat(client.discovery()
                        .v1()
                        .endpointSlices()
                        .withName("zookeeper-headless.quorate.zookeeper-0")
                        .require()
                        .getMetadata()
                        .getLabels())
                .containsEntry("velero.io/exclude-from-backup", "true");
        var application =
                new RestoredApplication(cluster.client(), drill, "zookeeper", "zookeeper-0.zookeeper-headless");

        new NamespaceSnapshot(cluster).restoreAsVelero(drill, NamespaceSnapshot.excludedByTheManual(), application);
        var copy = client.resources(Ensemble.class).inNamespace(drill).withName("zk");
        copy.waitUntilCondition(
                seen -> String.valueOf(seen.getStatus()).contains("until you authorize it"),
                LIMIT.toSeconds(),
                TimeUnit.SECONDS);
        copy.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"recovery\":{\"lostMembers\":[1]}}}");
        copy.waitUntilCondition(seen -> Conditions.isReady(seen.getStatus()), LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(plugin.in(drill).ok("migrate", "zk").err())
                .contains("Pointed the name zookeeper-0.zookeeper-headless");

        List<String> written = application.awaitWrites();
        assertThat(plugin.in(drill).ok("ls", "zk", "/").out()).contains(written);
        assertThat(plugin.ok("ls", "zk", "/").out()).doesNotContain(drill);
    }

    /** Solr runs beside the test, and reaches ZooKeeper's Service through a node port. */
    @Test
    void solrKeepsItsCollectionsAndServesThroughTheMove() throws Exception {
        List<HasMetadata> zooKeeper = manifests("pinot");
        ((Service) zooKeeper.getLast()).getSpec().setType("NodePort");
        start(zooKeeper, spec -> spec.replicas(1));
        String address =
                client.pods().withName("zookeeper-0").require().getStatus().getHostIP() + ":"
                        + client.services()
                                .withName("zookeeper")
                                .require()
                                .getSpec()
                                .getPorts()
                                .getFirst()
                                .getNodePort();
        try (var solr = new Application("solr")) {
            Path home = solr.folder("home");
            ChildProcess nodes =
                    solr.start(home, "SolrMigrationWorkload", address, "60000", Integer.toString(FreePorts.next()));
            solr.awaitOutput(nodes, "Serving until the file moved exists");

            migrate(ExitCode.OK);
            assertRetired(PVCS);
            Files.createFile(home.resolve("moved"));
            solr.awaitSuccess(nodes);
            System.out.println(nodes.logTail());
        }
    }
}
