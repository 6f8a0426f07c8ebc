package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.localcluster.Cluster;
import dev.quorate.testkit.TestS3;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Backups by schedule and on request, retention, and a restore from the bucket after the namespace is gone. */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class ScheduledBackupTest {
    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final byte[] DATA = "kept".getBytes(UTF_8);
    private static final String SECRETS = """
            apiVersion: v1
            kind: Secret
            metadata: {name: s3}
            stringData: {AWS_ACCESS_KEY_ID: %s, AWS_SECRET_ACCESS_KEY: %s}
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: backup-key}
            stringData: {backup.key: 0123456789abcdef0123456789abcdef}
            ---
            """.formatted(TestS3.ACCESS_KEY, TestS3.SECRET_KEY);

    @TempDir
    Path folder;

    @Test
    void bucketOutlivesTheNamespaceAndRestoresANewEnsemble() throws Exception {
        var gateway = KubernetesNodes.running().gateway();
        assumeTrue(gateway.isPresent(), "skipped: the Pods cannot reach this machine");
        try (var s3 = new TestS3(folder, gateway.get(), null)) {
            String storage = """
                    {encryptionSecretName: backup-key, s3: {bucket: %s, prefix: prod, endpoint: '%s', region: test,
                      pathStyle: true, credentialsSecretName: s3}}
                    """.formatted(TestS3.BUCKET, s3.endpoint()).replace('\n', ' ');
            Path bucket = s3.bucket().resolve("prod");
            EnsembleBackupStatus last;
            try (Cluster original = Clusters.open(folder)) {
                last = takeBackups(original, storage, bucket);
            }
            assertThat(bucket.resolve(Objects.requireNonNull(last.file()))).isRegularFile();
            try (Cluster restored = Clusters.open(folder)) {
                restore(restored, storage, last);
            }
        }
    }

    private static EnsembleBackupStatus takeBackups(Cluster cluster, String storage, Path bucket) throws Exception {
        cluster.startOperator();
        apply(cluster, SECRETS + """
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: zk}
                spec:
                  replicas: 1
                  tls: {clients: Optional}
                  networkPolicy: {clients: [{ipBlock: {cidr: 0.0.0.0/0}}]}
                  backup: {keep: 1, destination: %s}
                """.formatted(storage));
        awaitReason(cluster, "AllMembersServe");
        try (var zookeeper = connect(cluster, "zk-1")) {
            zookeeper.create().forPath("/kept", DATA);
        }
        patch(cluster, "{\"spec\": {\"backup\": {\"schedule\": \"* * * * *\"}}}");
        apply(cluster, """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: backups}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                ---
                apiVersion: quorate.dev/v1alpha1
                kind: EnsembleBackup
                metadata: {name: to-pvc}
                spec: {ensemble: zk, destination: {pvc: {claimName: backups, path: zk}}}
                """);
        awaitOn(cluster, () -> completed(cluster).stream().anyMatch(status -> !isScheduled(status)));

        awaitOn(
                cluster,
                () -> completed(cluster).stream()
                        .anyMatch(status -> status.conditions().stream()
                                .anyMatch(condition -> condition.message().equals("Older backups deleted: 1"))));
        awaitOn(cluster, () -> completed(cluster).size() == 2);
        assertThat(operatorMetrics(cluster)).contains("quorate_ensemble_backup_age_seconds{namespace=");
        EnsembleBackupStatus last = completed(cluster).stream()
                .filter(ScheduledBackupTest::isScheduled)
                .findFirst()
                .orElseThrow();
        patch(cluster, "{\"spec\": {\"backup\": {\"schedule\": null}}}");
        awaitOn(
                cluster,
                () -> cluster.client()
                        .batch()
                        .v1()
                        .cronjobs()
                        .inNamespace(cluster.namespace())
                        .list()
                        .getItems()
                        .isEmpty());
        assertThat(files(bucket.resolve("scheduled"))).hasSize(1);
        return last;
    }

    private static void restore(Cluster cluster, String storage, EnsembleBackupStatus backup) throws Exception {
        cluster.startOperator();
        apply(cluster, SECRETS + """
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: zk}
                spec:
                  storage: {size: 1Gi, log: {size: 1Gi}}
                  bootstrap: {fromBackup: {file: missing.qbk, source: %s}}
                """.formatted(storage));
        assertThat(awaitReason(cluster, "RestoreFailed").message()).contains("missing.qbk");
        assertThat(cluster.pod("zk-1").get()).isNull();

        patch(cluster, "{\"spec\": {\"bootstrap\": {\"fromBackup\": {\"file\": \"%s\"}}}}".formatted(backup.file()));
        awaitReason(cluster, "AllMembersServe");
        assertThat(cluster.ensemble("zk").get().getStatus().clusterId()).isNotEqualTo(backup.clusterId());
        try (var zookeeper = connect(cluster, "zk-3")) {
            assertThat(zookeeper.getData().forPath("/kept")).isEqualTo(DATA);
            zookeeper.create().forPath("/new");
        }
    }

    private static boolean isScheduled(EnsembleBackupStatus status) {
        return Objects.requireNonNull(status.file()).startsWith("scheduled/");
    }

    private static List<EnsembleBackupStatus> backups(Cluster cluster) {
        return cluster
                .client()
                .resources(EnsembleBackup.class)
                .inNamespace(cluster.namespace())
                .list()
                .getItems()
                .stream()
                .map(EnsembleBackup::getStatus)
                .toList();
    }

    private static List<EnsembleBackupStatus> completed(Cluster cluster) {
        return backups(cluster).stream()
                .filter(status -> status.phase() == Phase.Completed)
                .toList();
    }

    private static Condition awaitReason(Cluster cluster, String reason) {
        awaitOn(cluster, () -> ready(cluster).reason().equals(reason));
        return ready(cluster);
    }

    private static Condition ready(Cluster cluster) {
        return Conditions.get(cluster.ensemble("zk").get().getStatus(), "Ready");
    }

    /** Fails with the state of the Ensemble and its backups, and at once if a backup has failed. */
    private static void awaitOn(Cluster cluster, Callable<Boolean> condition) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> assertThat(backups(cluster)).noneMatch(status -> status.phase() == Phase.Failed))
                .untilAsserted(() -> assertThat(condition.call())
                        .as(() -> ready(cluster) + " " + backups(cluster))
                        .isTrue());
    }

    private static String operatorMetrics(Cluster cluster) {
        return cluster
                .client()
                .pods()
                .inNamespace(cluster.namespace())
                .withLabel("app.kubernetes.io/component", "operator")
                .list()
                .getItems()
                .stream()
                .map(pod -> cluster.client()
                        .raw("/api/v1/namespaces/" + cluster.namespace() + "/pods/"
                                + pod.getMetadata().getName() + ":8081/proxy/metrics"))
                .reduce("", String::concat);
    }

    private static void apply(Cluster cluster, String yaml) {
        for (HasMetadata object : cluster.client().resourceList(yaml).items()) {
            cluster.client().resource(object).inNamespace(cluster.namespace()).create();
        }
    }

    private static void patch(Cluster cluster, String json) {
        cluster.ensemble("zk").patch(PatchContext.of(PatchType.JSON_MERGE), json);
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static CuratorFramework connect(Cluster cluster, String pod) {
        return CuratorClients.startPinned(cluster.connectString(List.of(pod)));
    }
}
