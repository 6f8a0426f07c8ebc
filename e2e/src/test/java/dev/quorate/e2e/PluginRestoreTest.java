package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.operator.desired.backup.RestoreResult;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.MetadataPatch;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which backup {@code kubectl quorate restore} requests, and how it waits. No operator runs. */
@NeedsLinux
class PluginRestoreTest {
    private static final BackupSource BACKUP =
            new BackupSource(new BackupStorage(null, new PvcStorage("backups", null), null, null), "a.qbk");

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

    @ParameterizedTest
    @CsvSource({
        "Succeeded, True,  OK,              The restored members serve",
        "Succeeded, False, OUTCOME_UNKNOWN, The data is replaced",
        "Running,   True,  OUTCOME_UNKNOWN, may still replace",
        "Failed,    False, FAILED,          the cause",
        "Withdrawn, True,  CONFLICT,        was withdrawn",
        "Ignored,   True,  CONFLICT,        is ignored",
        ",          True,  OK,              the operator reports no result"
    })
    void exitCodeFollowsTheResultOfItsOwnRequest(
            RestoreStatus.@Nullable Phase phase, String ready, ExitCode code, String text) {
        // What an earlier restore has left must not count.
        report(
                "True",
                "earlier",
                RestoreResult.start(new RestoreSpec(BACKUP, "earlier", null), Optional.empty(), Instant.EPOCH)
                        .ending(RestoreStatus.Phase.Succeeded, Instant.EPOCH, "done"));
        String limit = code == ExitCode.OUTCOME_UNKNOWN ? "--wait=3s" : "--wait=2m";

        var run = CompletableFuture.supplyAsync(() -> plugin.run("restore", "zk", "--file=a.qbk", "--yes", limit));
        RestoreSpec request = await().atMost(Duration.ofMinutes(1))
                .until(() -> cluster.ensemble("zk").require().getSpec().restore(), Objects::nonNull);
        RestoreResult running = RestoreResult.start(request, Optional.empty(), Instant.EPOCH);
        report(
                ready,
                phase == RestoreStatus.Phase.Succeeded ? "restored" : "present",
                phase == null
                        ? null
                        : phase == RestoreStatus.Phase.Running
                                ? running
                                : running.ending(phase, Instant.EPOCH, "the cause"));

        assertThat(run.join().exitCode()).as(run.join().err()).isEqualTo(code.code());
        assertThat(run.join().out() + run.join().err()).contains(text);
        assertThat(cluster.ensemble("zk").require().getSpec().restore()).isEqualTo(request);
    }

    @Test
    void doesNotWaitIfAskedNotToOrIfNoMemberWouldStart() {
        report("True", "present", null);
        assertThat(plugin.ok("restore", "zk", "--file=a.qbk", "--yes", "--wait=0", "-o", "json")
                        .out())
                .contains("fromBackup", "replacesClusterId", "requestedAt");
        for (String field : List.of("hibernated", "paused")) {
            cluster.ensemble("zk").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"" + field + "\":true}}");
            assertThat(plugin.ok("restore", "zk", "--file=a.qbk", "--yes").err())
                    .contains("Not waiting, because the Ensemble is " + field);
        }
    }

    /** Writes what an operator would for the present generation. */
    private void report(String ready, String clusterId, @Nullable RestoreResult result) {
        PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
        Ensemble ensemble = cluster.ensemble("zk")
                .patch(
                        merge,
                        new MetadataPatch()
                                .annotate(Labels.RESTORE_RESULT, result == null ? null : result.text())
                                .json());
        cluster.ensemble("zk").subresource("status").patch(merge, """
                {"status": {"observedGeneration": %d, "clusterId": "%s", "restore": %s, "conditions": [{"type": "Ready",
                  "status": "%s", "reason": "Restoring", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
                """.formatted(
                        ensemble.getMetadata().getGeneration(),
                        clusterId,
                        result == null ? null : Serialization.asJson(result.status()),
                        ready));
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
