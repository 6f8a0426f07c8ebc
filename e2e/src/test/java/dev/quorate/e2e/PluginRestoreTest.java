package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.testkit.NeedsLinux;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which backup {@code kubectl quorate restore} requests. No operator runs. */
@NeedsLinux
class PluginRestoreTest {
    @AutoClose
    private final LocalCluster cluster;

    private final KubectlQuorate plugin;

    PluginRestoreTest(@TempDir Path folder) throws IOException {
        cluster = LocalCluster.start(folder);
        plugin = new KubectlQuorate(cluster, Files.writeString(folder.resolve("plugin-kubeconfig"), """
                current-context: c
                clusters: [{name: c, cluster: {server: "%s"}}]
                contexts: [{name: c, context: {cluster: c}}]
                """.formatted(
                        cluster.client().getMasterUrl())));
        cluster.client()
                .resource(Serialization.unmarshal(EnsembleBackup.definitionYaml(), CustomResourceDefinition.class))
                .serverSideApply();
        cluster.client()
                .resource(Serialization.unmarshal("""
                        metadata: {name: zk, annotations: {quorate.dev/founded: present}}
                        spec: {backup: {destination: {encryptionSecretName: key, s3: {bucket: backups}}}}
                        """, Ensemble.class))
                .inNamespace(cluster.namespace())
                .create();
    }

    @Test
    void requestsTheSelectedBackupForThePresentClusterOnceConfirmed() {
        assertThat(plugin.run("restore", "zk", "--latest", "--yes").exitCode()).isEqualTo(ExitCode.NOT_FOUND.code());
        backup("older", "{ensemble: zk, destination: {pvc: {claimName: own}}}", "Completed", 9);
        backup("newest", "{ensemble: zk}", "Completed", 3);
        backup("failed", "{ensemble: zk}", "Failed", 1);
        backup("point", "{ensemble: zk, at: '0x1'}", "Completed", 1);
        backup("foreign", "{ensemble: other}", "Completed", 1);

        var unconfirmed = plugin.run("restore", "zk", "--latest");
        assertThat(unconfirmed.exitCode()).isEqualTo(ExitCode.NOT_CONFIRMED.code());
        assertThat(unconfirmed.err())
                .contains("newest.qbk", "3 hours ago", "every write after", "sessions", "Added: 3 PVCs")
                .doesNotContain("tenants");
        assertThat(plugin.run("restore", "zk", "--backup=failed", "--yes").exitCode())
                .isEqualTo(ExitCode.CONFLICT.code());
        assertThat(plugin.run("restore", "zk", "--file=s3://backups/a.qbk", "--yes")
                        .exitCode())
                .isEqualTo(ExitCode.USAGE.code());
        assertThat(plugin.run("restore", "zk", "--file=../a.qbk", "--yes").err())
                .contains("without '..'");
        assertThat(cluster.ensemble("zk").require().getSpec().restore()).isNull();

        RestoreSpec latest = request("--latest");
        assertThat(latest.replacesClusterId()).isEqualTo("present");
        assertThat(Instant.parse(latest.requestedAt())).isBeforeOrEqualTo(Instant.now());
        assertThat(latest.fromBackup().file()).isEqualTo("newest.qbk");
        assertThat(latest.fromBackup().source().encryptionSecretName()).isEqualTo("key");

        var own = request("--backup=older").fromBackup().source();
        assertThat(own.pvc()).isNotNull();
        assertThat(own.s3()).as("the storage of the earlier request").isNull();

        var file = request("--file=imported.qbk").fromBackup();
        assertThat(file.file()).isEqualTo("imported.qbk");
        assertThat(file.source()).isEqualTo(latest.fromBackup().source());
    }

    @Test
    void promptNamesTheLastWriteOfTheBackupAndTheCredentialsThatReturn() {
        backup("newest", "{ensemble: zk}", "Completed", 3);
        EnsembleBackup stored = cluster.client()
                .resources(EnsembleBackup.class)
                .inNamespace(cluster.namespace())
                .withName("newest")
                .require();
        cluster.ensemble("zk")
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"tenants\":{\"namespaces\":[\"shop\"]}}}");

        assertThat(plugin.run("restore", "zk", "--latest").err())
                .contains("as of " + stored.getStatus().treeTime() + ", taken 3 hours ago")
                .contains("Revived: credentials that you added", "Passwords: each EnsembleTenant");
    }

    @Test
    void statusListsOnlyThePvcsOfReplacedClusters() {
        Map.of(1, "replaced kept", 2, "replaced kept", 3, "present kept", 4, "next staged")
                .forEach((id, state) -> cluster.client()
                        .resource("""
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          name: data-zk-%d
          labels: {quorate.dev/ensemble: zk, quorate.dev/removed: %s}
          annotations: {quorate.dev/cluster-id: %s}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """.formatted(id, state.split(" ")[1], state.split(" ")[0]))
                        .inNamespace(cluster.namespace())
                        .create());

        assertThat(plugin.run("status", "zk").out()).contains(" delete pvc data-zk-1 data-zk-2\n");
    }

    private RestoreSpec request(String option) {
        plugin.ok("restore", "zk", option, "--yes");
        return Objects.requireNonNull(cluster.ensemble("zk").require().getSpec().restore());
    }

    private void backup(String name, String spec, String phase, int hoursAgo) {
        Instant taken = Instant.now().minus(Duration.ofHours(hoursAgo));
        var backup = Serialization.unmarshal(
                """
                metadata: {name: %s, namespace: %s}
                spec: %s
                status: {phase: %s, file: %s.qbk, takenAt: '%s', treeTime: '%s', clusterId: present, znodes: 7}
                """.formatted(name, cluster.namespace(), spec, phase, name, taken, taken.minusSeconds(5)),
                EnsembleBackup.class);
        EnsembleBackup stored = cluster.client().resource(backup).create();
        stored.setStatus(backup.getStatus());
        cluster.client().resource(stored).updateStatus();
    }
}
