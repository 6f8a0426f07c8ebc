package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quorate.crds.Condition;
import dev.quorate.e2e.Conditions;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.imps.EnsembleTracker;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scales, restarts, changes and hibernates a customized Ensemble under client load, then checks the client history. The
 * Ensemble has a sidecar, a log volume, JVM options and required zone anti-affinity, and leaves {@code spec.image}
 * unset.
 */
@Tag("cluster")
@Tag("full")
@Tag("timed")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class CustomizedEnsembleTest extends UnderLoadTestBase {
    private static final String MANIFEST = """
            apiVersion: quorate.dev/v1alpha1
            kind: Ensemble
            metadata: {name: zk}
            spec:
              replicas: 1
              commonLabels: {team: a}
              config: {initLimit: "10", syncLimit: "5", quorate.logFormat: json}
              jvm: {heapPercent: 25, options: ["-Dnote=it's $(HOME)"]}
              storage: {size: 1Gi, claimPolicy: Delete}
              podTemplate:
                affinity:
                  podAntiAffinity:
                    requiredDuringSchedulingIgnoredDuringExecution:
                      - topologyKey: topology.kubernetes.io/zone
                        labelSelector: {matchLabels: {quorate.dev/ensemble: zk}}
                volumes: [{name: shared, emptyDir: {}}]
                volumeMounts: [{name: shared, mountPath: /shared}]
                sidecars:
                  - name: idle
                    image: SIDECAR_IMAGE
                    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                    volumeMounts: [{name: data, mountPath: /data, readOnly: true}]
            """;

    CustomizedEnsembleTest(@TempDir Path folder) {
        super(folder, "zk");
    }

    @BeforeAll
    void start() {
        assumeFalse(cluster.spareNodes().isEmpty(), "skipped: the nodes are not the test's own");
        cluster.startOperator();
        client.resource(MANIFEST.replace("SIDECAR_IMAGE", pauseImage()))
                .inNamespace(cluster.namespace())
                .create();
        ensemble.start(1, 2);
    }

    @Test
    @Order(1)
    void runningEnsembleGainsALogVolumeAndScales() {
        ensemble.fault("a log volume added to the only member", () -> {
            ensemble.change("{\"storage\":{\"log\":{\"size\":\"1Gi\"}}}");
            ensemble.awaitSettled(1);
        });
        ensemble.scenario("scaled to three", () -> ensemble.scale(3));
        awaitPvcs(2, 3, 4);
        assertThat(ensemble.pods()).allSatisfy(pod -> {
            assertThat(pod.getStatus().getInitContainerStatuses())
                    .singleElement()
                    .matches(sidecar -> sidecar.getState().getRunning() != null);
            assertThat(log(pod)).contains("dataLogDir=\\/txnlog\\/", "maxHeapMiB=256", "\"level\":\"INFO\"");
        });
    }

    @Test
    @Order(2)
    void restartsAndReplacesAMember() {
        List<String> before = ensemble.uids();
        ensemble.quietScenario("restarted on request", () -> {
            ensemble.change("{\"restartedAt\":\"first\"}");
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.uids()).doesNotContainAnyElementsOf(before);
        ensemble.scenario("a member replaced because its log PVC is deleted", () -> {
            cluster.pvc("log-zk-3").delete();
            ensemble.awaitStatus(status -> status.members().stream().noneMatch(member -> member.id() == 3));
            ensemble.awaitSettled(3);
        });
        awaitPvcs(2, 4, 5);
        assertThat(ensemble.pods())
                .extracting(pod -> pod.getSpec().getNodeName())
                .doesNotHaveDuplicates();
    }

    @Test
    @Order(3)
    void metadataServicesAndLogLevelChangeWithoutRestart() throws Exception {
        List<String> before = ensemble.uids();
        ensemble.quietScenario("changed in place", () -> {
            ensemble.change("""
                    {"restartedAt": null, "commonLabels": {"team": null, "cost": "b"},
                     "config": {"quorate.logLevel": "warn"},
                     "services": {"client": {"type": "NodePort", "annotations": {"note": "c"}}}}""");
            ensemble.awaitSettled(3);
        });
        assertThat(objects())
                .allSatisfy(object -> assertThat(object.getMetadata().getLabels())
                        .as(object.getKind() + " " + object.getMetadata().getName())
                        .containsEntry("cost", "b")
                        .doesNotContainKey("team"));
        assertThat(cluster.memberStatus("zk-2").settings()).containsEntry("quorate.logLevel", "warn");
        assertThat(clientService().getSpec().getType()).isEqualTo("NodePort");
        String outside = cluster.connectString(List.of("zk-2"));
        try (var curator = CuratorFrameworkFactory.newClient(outside, new RetryForever(100))) {
            curator.start();
            var config = new Properties();
            config.load(new ByteArrayInputStream(curator.getConfig().forEnsemble()));
            var members = new QuorumMaj(config);
            assertThat(members.getAllMembers()).hasSize(3);
            assertThat(EnsembleTracker.configToConnectionString(members))
                    .as("the addresses that Curator would switch to")
                    .isEmpty();
            assertThat(curator.getZookeeperClient().getCurrentConnectionString())
                    .isEqualTo(outside);
        }

        ensemble.change("{\"services\":null}");
        ensemble.awaitSettled(3);
        assertThat(clientService().getSpec().getType()).isEqualTo("ClusterIP");
        assertThat(clientService().getMetadata().getAnnotations()).doesNotContainKey("note");
        assertThat(ensemble.uids()).isEqualTo(before);
    }

    @Test
    @Order(4)
    void hibernatesAndWakesUpWithItsData() {
        ensemble.outage("hibernated", () -> {
            ensemble.change("{\"hibernated\":true}");
            ensemble.awaitStatus(status -> Conditions.is(status, "Ready", Condition.Status.False, "Hibernated"));
            assertThat(ensemble.pods()).isEmpty();
            assertThat(Conditions.is(ensemble.status(), "Degraded", Condition.Status.False, "Sound"))
                    .isTrue();
            ensemble.change("{\"hibernated\":false}");
            ensemble.awaitSettled(3);
        });
        awaitPvcs(2, 4, 5);
    }

    /** Every node has this image, and it runs until it is stopped. */
    private String pauseImage() {
        return await().atMost(LoadedEnsemble.LIMIT)
                .until(
                        () -> client.nodes().list().getItems().stream()
                                .flatMap(node -> node.getStatus().getImages().stream())
                                .flatMap(image -> image.getNames().stream())
                                .filter(name -> name.contains("pause:"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private String log(Pod pod) {
        return ensemble.pod(pod.getMetadata().getName()).inContainer("member").getLog();
    }

    private void awaitPvcs(int... ids) {
        List<String> names = IntStream.of(ids)
                .boxed()
                .flatMap(id -> Stream.of("data-zk-" + id, "log-zk-" + id))
                .toList();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(objects(PersistentVolumeClaim.class))
                        .extracting(pvc -> pvc.getMetadata().getName())
                        .containsExactlyInAnyOrderElementsOf(names));
    }

    private Service clientService() {
        return client.services()
                .inNamespace(cluster.namespace())
                .withName("zk-client")
                .require();
    }

    private List<HasMetadata> objects() {
        return Stream.of(Pod.class, PersistentVolumeClaim.class, Service.class, ConfigMap.class, Secret.class)
                .<HasMetadata>flatMap(kind -> objects(kind).stream())
                .filter(object -> object.getMetadata().getDeletionTimestamp() == null)
                .toList();
    }

    private <T extends HasMetadata> List<T> objects(Class<T> kind) {
        return client.resources(kind)
                .inNamespace(cluster.namespace())
                .withLabel("quorate.dev/ensemble", "zk")
                .list()
                .getItems();
    }
}
