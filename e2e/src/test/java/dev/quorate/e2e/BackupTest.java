package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.e2e.process.DataFolders;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.operator.desired.Labels;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Volumes are put back from a backup: under new claims, which name a node that is no more, or in place. */
@EnabledIfSystemProperty(named = "quorate.full", matches = "true")
class BackupTest {
    @Test
    void theCommandOfTheMessageBringsBackWhatWasInTheBackup(@TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder.resolve("cluster"))) {
            restore(cluster, folder, 3, claim -> true);
            assertThat(consent(cluster, QuorumLossTest.awaitStatus(cluster,
                    status -> message(status).contains("Nobody votes with a restored volume by itself")))).isTrue();
            await("all of them vote").atMost(QuorumLossTest.LIMIT).ignoreExceptions()
                    .until(() -> QuorumLossTest.voters(cluster), List.of(1, 2, 3)::equals);
            for (var member : QuorumLossTest.awaitStatus(cluster, QuorumLossTest::isReady).members()) {
                QuorumLossTest.assertKept(cluster, member.pod());
            }
        }
    }

    /** That of a founder, and that of a member that came later, which takes a second consent. */
    @ParameterizedTest
    @CsvSource({"3, data-zk-2", "4, data-zk-4"})
    void oneClaimIsEnough(int replicas, String claim, @TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder.resolve("cluster"))) {
            restore(cluster, folder, replicas, claim::equals);
            QuorumLossTest.awaitStatus(cluster, status -> consent(cluster, status));
            EnsembleStatus whole = QuorumLossTest.awaitStatus(cluster,
                    status -> !consent(cluster, status) && isSettled(status, replicas));
            for (var member : whole.members()) {
                QuorumLossTest.assertKept(cluster, member.pod());
            }
        }
    }

    @Test
    void twoVolumesThatAreRevertedInPlaceCostNoWrite(@TempDir Path folder) throws Exception {
        try (var cluster = LocalCluster.start(folder.resolve("cluster"))) {
            found(cluster);
            for (int id = 1; id <= 2; id++) { // as good as snapshots: nobody writes
                DataFolders.copy(volume(cluster, folder, id), folder.resolve("snapshot-" + id));
            }
            long zxid = write(cluster);
            DataFolders.awaitWitness(volume(cluster, folder, 3), 1, zxid);
            DataFolders.awaitWitness(volume(cluster, folder, 3), 2, zxid);
            stopAll(cluster);
            for (int id = 1; id <= 2; id++) {
                DataFolders.copy(folder.resolve("snapshot-" + id), volume(cluster, folder, id));
            }
            cluster.startOperator();
            QuorumLossTest.awaitStatus(cluster,
                    status -> message(status).contains("was put back") && consent(cluster, status));
            for (var member : QuorumLossTest.awaitStatus(cluster, status -> isSettled(status, 3)).members()) {
                QuorumLossTest.assertKept(cluster, member.pod());
            }
        }
    }

    private static void found(LocalCluster cluster) throws Exception {
        cluster.startOperator();
        cluster.client().resource(Clusters.ensemble(cluster, "zk", 3)).fieldManager("scenario").serverSideApply();
        QuorumLossTest.awaitStatus(cluster, QuorumLossTest::isReady);
    }

    /** Gives the zxid of what is to be kept. */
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

    /** An Ensemble with data loses all its claims; those in the backup come back. */
    private static void restore(LocalCluster cluster, Path folder, int replicas, Predicate<String> isInBackup)
            throws Exception {
        found(cluster);
        write(cluster);
        ensemble(cluster).scale(replicas);
        QuorumLossTest.awaitStatus(cluster, status -> isSettled(status, replicas));
        stopAll(cluster);
        for (var claim : cluster.client().persistentVolumeClaims().inNamespace(cluster.namespace()).list().getItems()) {
            if (isInBackup.test(claim.getMetadata().getName())) {
                replace(cluster, claim, folder);
            } else {
                cluster.client().resource(claim).delete();
            }
        }
        cluster.startOperator();
    }

    /** All serve, and those that should vote do. */
    private static boolean isSettled(EnsembleStatus status, int replicas) {
        return status.readyMembers() == replicas
                && QuorumLossTest.condition(status, "Progressing").reason().equals("Settled");
    }

    /** Gives the command of the message; false where it has none. */
    private static boolean consent(LocalCluster cluster, EnsembleStatus status) {
        var patch = QuorumLossTest.PATCH.matcher(message(status));
        boolean asked = patch.find();
        if (asked) {
            ensemble(cluster).patch(PatchContext.of(PatchType.JSON_MERGE), patch.group(1));
        }
        return asked;
    }

    private static Resource<Ensemble> ensemble(LocalCluster cluster) {
        return cluster.client().resources(Ensemble.class).inNamespace(cluster.namespace()).withName("zk");
    }

    private static String message(EnsembleStatus status) {
        return QuorumLossTest.condition(status, "Degraded").message();
    }

    /** As a backup program does it: the same name, labels, annotations and content, and another uid. */
    private static void replace(LocalCluster cluster, PersistentVolumeClaim old, Path folder) throws IOException {
        Path backup = folder.resolve(old.getMetadata().getName());
        DataFolders.copy(volume(folder, old), backup);
        cluster.client().resource(old).delete();
        await().atMost(QuorumLossTest.LIMIT).until(() -> !Files.exists(volume(folder, old)));
        var restored = new PersistentVolumeClaimBuilder().withNewMetadata().withName(old.getMetadata().getName())
                .withNamespace(cluster.namespace()).withLabels(old.getMetadata().getLabels())
                .withAnnotations(old.getMetadata().getAnnotations()).addToAnnotations(Labels.NODE, "gone").endMetadata()
                .withSpec(old.getSpec()).editSpec().withVolumeName(null).endSpec().build();
        DataFolders.copy(backup, volume(folder, cluster.client().resource(restored).create()));
    }

    private static Path volume(LocalCluster cluster, Path folder, int id) {
        return volume(folder, cluster.client().persistentVolumeClaims().inNamespace(cluster.namespace())
                .withName("data-zk-" + id).get());
    }

    private static Path volume(Path folder, PersistentVolumeClaim claim) {
        return folder.resolve("cluster").resolve("claims").resolve("pvc-" + claim.getMetadata().getUid());
    }
}
