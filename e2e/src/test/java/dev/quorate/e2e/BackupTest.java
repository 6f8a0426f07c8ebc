package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.EnsembleStatus;
import dev.quorate.e2e.process.PeerWatermarks;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.testkit.Folders;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that an Ensemble keeps its data when its volumes are restored from a volume backup and recovery is authorized.
 * The volumes are either restored as new PVCs that name a deleted node, or reverted in place.
 */
@Tag("full")
class BackupTest {
    @Test
    void commandInTheConditionMessageRecoversTheRestoredData(@TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder.resolve("cluster"))) {
            restore(cluster, folder, 3, pvc -> true);
            assertThat(authorizeRecovery(
                            cluster,
                            QuorumLossTest.awaitStatus(
                                    cluster,
                                    status -> message(status)
                                            .contains("restored volume does not vote until you authorize it"))))
                    .isTrue();
            await("all members vote")
                    .atMost(QuorumLossTest.LIMIT)
                    .ignoreExceptions()
                    .until(() -> QuorumLossTest.voters(cluster), List.of(1, 2, 3)::equals);
            for (var member :
                    QuorumLossTest.awaitStatus(cluster, QuorumLossTest::isReady).members()) {
                QuorumLossTest.assertKept(cluster, member.pod());
            }
        }
    }

    /** Restores the PVC of an initial member, or that of a later member, which needs a second authorization. */
    @ParameterizedTest
    @CsvSource({"3, data-zk-2", "4, data-zk-4"})
    void oneRestoredPvcIsEnough(int replicas, String pvc, @TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder.resolve("cluster"))) {
            restore(cluster, folder, replicas, pvc::equals);
            QuorumLossTest.awaitStatus(cluster, status -> authorizeRecovery(cluster, status));
            EnsembleStatus recovered = QuorumLossTest.awaitStatus(
                    cluster, status -> !authorizeRecovery(cluster, status) && isSettled(status, replicas));
            for (var member : recovered.members()) {
                QuorumLossTest.assertKept(cluster, member.pod());
            }
        }
    }

    @Test
    void revertingTwoVolumesInPlaceLosesNoWrite(@TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder.resolve("cluster"))) {
            bootstrap(cluster);
            for (int id = 1; id <= 2; id++) { // No client writes, so a copy is as good as a snapshot.
                Folders.copy(volume(cluster, folder, id), folder.resolve("snapshot-" + id));
            }
            long zxid = write(cluster);
            PeerWatermarks.awaitPeerWatermark(volume(cluster, folder, 3), 1, zxid);
            PeerWatermarks.awaitPeerWatermark(volume(cluster, folder, 3), 2, zxid);
            stopAll(cluster);
            for (int id = 1; id <= 2; id++) {
                Folders.copy(folder.resolve("snapshot-" + id), volume(cluster, folder, id));
            }
            cluster.startOperator();
            QuorumLossTest.awaitStatus(
                    cluster,
                    status -> message(status).contains("was restored from a backup")
                            && authorizeRecovery(cluster, status));
            for (var member : QuorumLossTest.awaitStatus(cluster, status -> isSettled(status, 3))
                    .members()) {
                QuorumLossTest.assertKept(cluster, member.pod());
            }
        }
    }

    private static void bootstrap(LocalCluster cluster) throws Exception {
        cluster.startOperator();
        cluster.client()
                .resource(Clusters.ensemble(cluster, "zk", 3))
                .fieldManager("scenario")
                .serverSideApply();
        QuorumLossTest.awaitStatus(cluster, QuorumLossTest::isReady);
    }

    /** Writes the znode that must survive, and returns its zxid. */
    private static long write(LocalCluster cluster) throws Exception {
        try (var zookeeper = QuorumLossTest.connect(cluster, "zk-2")) {
            zookeeper.create().forPath(QuorumLossTest.KEPT, "data".getBytes(UTF_8));
            return zookeeper.checkExists().forPath(QuorumLossTest.KEPT).getCzxid();
        }
    }

    private static void stopAll(LocalCluster cluster) throws Exception {
        cluster.stopOperator();
        var pods = cluster.client().pods().inNamespace(cluster.namespace());
        pods.delete();
        await().atMost(QuorumLossTest.LIMIT).until(() -> pods.list().getItems().isEmpty());
    }

    /** Creates an Ensemble with data, deletes all its PVCs and restores those that are in the backup. */
    private static void restore(LocalCluster cluster, Path folder, int replicas, Predicate<String> isInBackup)
            throws Exception {
        bootstrap(cluster);
        write(cluster);
        cluster.ensemble("zk").scale(replicas);
        QuorumLossTest.awaitStatus(cluster, status -> isSettled(status, replicas));
        stopAll(cluster);
        for (var pvc : cluster.client()
                .persistentVolumeClaims()
                .inNamespace(cluster.namespace())
                .list()
                .getItems()) {
            if (isInBackup.test(pvc.getMetadata().getName())) {
                replace(cluster, pvc, folder);
            } else {
                cluster.client().resource(pvc).delete();
            }
        }
        cluster.startOperator();
    }

    /** All members serve, and every intended voter votes. */
    private static boolean isSettled(EnsembleStatus status, int replicas) {
        return status.readyMembers() == replicas
                && Conditions.get(status, "Progressing").reason().equals("Settled");
    }

    /** Applies the patch that the Degraded message suggests. Returns false if it suggests none. */
    private static boolean authorizeRecovery(LocalCluster cluster, EnsembleStatus status) {
        var patch = QuorumLossTest.PATCH.matcher(message(status));
        boolean asked = patch.find();
        if (asked) {
            cluster.ensemble("zk").patch(PatchContext.of(PatchType.JSON_MERGE), patch.group(1));
        }
        return asked;
    }

    private static String message(EnsembleStatus status) {
        return Conditions.get(status, "Degraded").message();
    }

    /** Replaces a PVC as a backup tool does: same name, labels, annotations and content, but a new UID. */
    private static void replace(LocalCluster cluster, PersistentVolumeClaim old, Path folder) throws IOException {
        Path backup = folder.resolve(old.getMetadata().getName());
        Folders.copy(volume(folder, old), backup);
        cluster.client().resource(old).delete();
        await().atMost(QuorumLossTest.LIMIT).until(() -> !Files.exists(volume(folder, old)));
        var restored = new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(old.getMetadata().getName())
                .withNamespace(cluster.namespace())
                .withLabels(old.getMetadata().getLabels())
                .withAnnotations(old.getMetadata().getAnnotations())
                .addToAnnotations(Labels.NODE, "gone")
                .endMetadata()
                .withSpec(old.getSpec())
                .editSpec()
                .withVolumeName(null)
                .endSpec()
                .build();
        Folders.copy(backup, volume(folder, cluster.client().resource(restored).create()));
    }

    private static Path volume(LocalCluster cluster, Path folder, int id) {
        return volume(folder, cluster.pvc("data-zk-" + id).get());
    }

    private static Path volume(Path folder, PersistentVolumeClaim pvc) {
        return folder.resolve("cluster")
                .resolve("claims")
                .resolve("pvc-" + pvc.getMetadata().getUid());
    }
}
