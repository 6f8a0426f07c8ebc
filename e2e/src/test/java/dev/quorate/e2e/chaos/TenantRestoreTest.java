package dev.quorate.e2e.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.admin.TenantSpec;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.e2e.CliRun;
import dev.quorate.e2e.RestoreResults;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import dev.quorate.operator.reconcile.tenant.IssuedPasswordReader;
import dev.quorate.testkit.NeedsLinux;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which credentials of tenants work after the operator has restored a backup. The local cluster runs no Jobs, so
 * the test runs the restore Job's command itself.
 */
@NeedsLinux
@Tag("full")
class TenantRestoreTest {
    private static final BackupSource BACKUP =
            new BackupSource(new BackupStorage(null, new PvcStorage("backups", null), null, null), "zk.qbk");
    private static final String BY_HAND = "the-password-of-billing";

    private final Path folder;

    @AutoClose
    private final LocalCluster cluster;

    private final LoadedEnsemble ensemble;
    private final Team shop;

    TenantRestoreTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        cluster = LocalCluster.start(folder);
        ensemble = new LoadedEnsemble(cluster, "zk");
        shop = Team.create(cluster, "shop");
    }

    @Test
    void secretsReplaceTheIssuedPasswordsAndAnEventNamesTheRest() throws Exception {
        cluster.startOperatorAlsoFor(List.of(shop.namespace()));
        create("zk", "tenants: {namespaces: [" + shop.namespace() + "]}");
        ensemble.awaitSettled(1);
        shop.createTenant(spec -> spec);
        shop.awaitReason("Active");
        String user = shop.binding("username");
        String leaked = shop.binding("password");
        admin("zk-1", "tenant", user, "--add-identity", "x509:CN=shop");
        admin("zk-1", "tenant", "billing", "--path", "/billing", "--add-password-file", file(BY_HAND));
        admin("zk-1", "backup", folder.resolve(BACKUP.file()));
        shop.secret().delete();
        await().atMost(LoadedEnsemble.LIMIT).until(() -> shop.secret().get() != null);
        String current = shop.binding("password");
        assertThat(current).isNotEqualTo(leaked);

        String clusterId = Objects.requireNonNull(ensemble.status().clusterId());
        ensemble.change(Serialization.asJson(Map.of("restore", new RestoreSpec(BACKUP, clusterId, null))));
        Path volume = runRestoreJob("zk");
        // No member has run on it yet, so the operator cannot have changed it.
        try (var files = Files.walk(volume)) {
            Path snapshot = files.filter(file -> file.getFileName().toString().startsWith("snapshot"))
                    .findFirst()
                    .orElseThrow();
            var tenants = OfflineTree.readSnapshotFile(snapshot).tenants();
            assertThat(Objects.requireNonNull(tenants.named(user)).passwordHashes())
                    .containsExactly(TenantSpec.passwordHash(user, current));
        }
        String restored = finishRestore();

        assertThat(awaitEvent("zk")).contains("billing (1 password), " + user + " (x509:CN=shop).");
        assertThat(reads(restored, user, current, shop.root())).isTrue();
        assertThat(reads(restored, user, leaked, shop.root())).isFalse();
        assertThat(reads(restored, "billing", BY_HAND, "/billing")).isTrue();

        // No EnsembleTenant can name a copy without spec.tenants.
        create("copy", "bootstrap: {fromBackup: " + Serialization.asJson(BACKUP) + "}");
        runRestoreJob("copy");
        String copy = finishRestore();
        assertThat(awaitEvent("copy")).contains("billing (1 password), " + user + " (x509:CN=shop).");
        assertThat(reads(copy, user, leaked, shop.root())).isFalse();
        assertThat(reads(copy, "billing", BY_HAND, "/billing")).isTrue();
        assertThat(await().atMost(LoadedEnsemble.LIMIT)
                        .until(() -> events("copy", "TenantsLocked"), found -> !found.isEmpty()))
                .singleElement()
                .extracting(Event::getMessage)
                .asString()
                .contains(": " + user + ".");
        assertThat(events("zk", "TenantsLocked")).isEmpty();
        assertThat(events("zk", "CredentialsRestored")).singleElement().returns(1, Event::getCount);
    }

    private void create(String name, String field) {
        cluster.client().resource("""
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: %s}
                spec:
                  replicas: 1
                  image: %s
                  tls: {clients: Disabled, peers: Disabled, admin: Disabled}
                  %s
                """.formatted(name, cluster.image(), field)).create();
    }

    private PersistentVolumeClaim awaitEmptyPvc() {
        return await().atMost(LoadedEnsemble.LIMIT)
                .until(
                        () -> cluster.client().persistentVolumeClaims().list().getItems().stream()
                                .filter(each ->
                                        Labels.annotation(each, Labels.RESTORE).isPresent())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the folder of the PVC. */
    private Path runRestoreJob(String name) throws IOException {
        PersistentVolumeClaim pvc = awaitEmptyPvc();
        Ensemble resource = cluster.ensemble(name).require();
        var identity = Objects.requireNonNull(ClusterIdentity.of(pvc));
        Container job = new BackupJobs(new ResourceNames(cluster.namespace(), name), resource.getSpec(), "tools")
                .restore(new Owner(name, resource.getMetadata().getUid()).reference(), identity, false, BACKUP, 0)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst();
        Path volume = folder.resolve("claims/pvc-" + pvc.getMetadata().getUid());
        Object[] arguments = job.getArgs().stream()
                .filter(word -> !word.startsWith("--result-file"))
                .map(word -> word.replaceFirst("^/backups", folder.toString()).replace("=/data", "=" + volume))
                .toArray();
        Set<String> watched = Set.of(cluster.namespace(), shop.namespace());
        Path passwords = Files.writeString(
                folder.resolve("issued"),
                new IssuedPasswordReader(cluster.client(), new WatchedNamespaces(watched, watched))
                        .read(resource)
                        .text());
        Map<String, String> environment = job.getEnv().stream()
                .collect(Collectors.toMap(
                        EnvVar::getName,
                        each -> each.getName().equals(IssuedPasswords.VARIABLE)
                                ? passwords.toString()
                                : each.getValue()));
        CliRun.of(environment, arguments).assertExit(ExitCode.OK);
        return volume;
    }

    /** Returns the Pod of the restored member. */
    private String finishRestore() {
        PersistentVolumeClaim pvc = awaitEmptyPvc();
        RestoreResults.recordSuccess(cluster.client(), pvc, BACKUP.file());
        return pvc.getMetadata().getName().substring("data-".length());
    }

    private List<Event> events(String name, String reason) {
        return cluster.client().v1().events().list().getItems().stream()
                .filter(event -> event.getReason().equals(reason)
                        && event.getInvolvedObject().getName().equals(name))
                .toList();
    }

    private String awaitEvent(String name) {
        Event event = await().atMost(LoadedEnsemble.LIMIT)
                .until(() -> events(name, "CredentialsRestored"), found -> !found.isEmpty())
                .getFirst();
        assertThat(event.getType()).isEqualTo("Warning");
        return event.getMessage();
    }

    private void admin(String pod, Object... arguments) {
        String token = cluster.client()
                .secrets()
                .withName("zk-credentials")
                .require()
                .getData()
                .get("admin.token");
        CliRun.of(
                        Map.of(
                                "QUORATE_ENDPOINTS",
                                cluster.connectString(List.of(pod)).replace(":2181", ":8080"),
                                "QUORATE_TOKEN",
                                new String(Base64.getDecoder().decode(token), UTF_8)),
                        arguments)
                .assertExit(ExitCode.OK);
    }

    private boolean reads(String pod, String user, String password, String path) throws IOException {
        String server = cluster.connectString(List.of(pod));
        var run =
                CliRun.of(Map.of(), "ls", path, "-s", server, "--digest-user", user, "--password-file", file(password));
        assertThat(run.exitCode()).as(run.output()).isIn(ExitCode.OK.code(), ExitCode.DENIED.code());
        return run.exitCode() == ExitCode.OK.code();
    }

    private Path file(String password) throws IOException {
        return Files.writeString(folder.resolve("password"), password);
    }
}
