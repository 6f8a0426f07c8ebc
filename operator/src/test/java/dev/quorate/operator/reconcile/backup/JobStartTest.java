package dev.quorate.operator.reconcile.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.quorate.admin.IssuedPasswords;
import dev.quorate.crds.BackupSource;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.JvmSpec;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.access.AccessPolicy;
import dev.quorate.operator.act.KubernetesApi;
import dev.quorate.operator.act.StubApiServer;
import dev.quorate.operator.act.StubApiServer.Reply;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.execute.JobProgress;
import dev.quorate.operator.execute.RestoreJob;
import dev.quorate.operator.reconcile.EnsembleReconciler;
import dev.quorate.operator.reconcile.fleet.Fleet;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the start of backup and restore Jobs against a stub API server: refusals, obstacles and OpenShift. */
class JobStartTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");
    private static final Owner OWNER = new Owner("zk", "cr");
    private static final String STORAGE = "{s3: {bucket: good}}";

    private static final IssuedPasswords PASSWORDS =
            new IssuedPasswords(List.of(new IssuedPasswords.Entry("shop.app", "uid", List.of("hash"))));

    /** The bodies of all writes except dry runs, after their methods. */
    private final List<String> writes = new CopyOnWriteArrayList<>();

    private final Map<String, String> objects = new ConcurrentHashMap<>(Map.of(
            "pods", "{\"items\": []}",
            "zk-credentials", "{\"kind\": \"Secret\", \"apiVersion\": \"v1\", \"data\": {\"admin.token\": \"eA==\"}}"));
    private volatile String podRefusal = "";
    private final StubApiServer api;
    private final AccessCheck access = new AccessCheck(
            AccessPolicy.fromEnvironment(Map.of("QUORATE_RESTRICTIONS", """
                    {"ownServiceAccounts": ["operator"], "backupDestinations": [{"bucket": "good"}]}"""), "ns"), name -> Optional.empty());

    JobStartTest() throws IOException {
        api = new StubApiServer(this::respond);
    }

    @AfterEach
    void close() {
        api.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{s3: {bucket: other}}", "{s3: {bucket: good}, serviceAccountName: operator}"})
    void refusedStorageGetsNoJob(String storage) {
        objects.put("operator", "{\"kind\": \"ServiceAccount\", \"apiVersion\": \"v1\"}");
        EnsembleBackupStatus status = backUp(ensemble(storage, ""));
        assertThat(status.phase()).isEqualTo(Phase.Failed);
        assertThat(writes).isEmpty();

        restore(ensemble(storage, ""));
        assertThat(writes).singleElement().asString().startsWith("PATCH").contains("spec.bootstrap.fromBackup.source");
    }

    @Test
    void refusedDestinationStopsTheExistingSchedule() {
        Ensemble ensemble = ensemble("{s3: {bucket: other}}", "");
        CronJob live = jobs(ensemble)
                .schedule(
                        OWNER.reference(),
                        BackupSchedule.members(ensemble, Provenance.ORIGINAL).orElseThrow(),
                        Objects.requireNonNull(ensemble.getSpec().backup()));
        live.getMetadata().setResourceVersion("7");
        assertThat(schedule(ensemble).apply(List.of(live), access))
                .get()
                .asString()
                .contains("use bucket good at Amazon S3");
        assertThat(writes).singleElement().asString().startsWith("DELETE").contains("\"resourceVersion\":\"7\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{s3: {bucket: good}, encryptionSecretName: gone}",
                "{s3: {bucket: good, caSecretName: gone}}",
                "{s3: {bucket: good, credentialsSecretName: gone}}",
                "{s3: {bucket: good}, serviceAccountName: gone}"
            })
    void missingObjectIsNamed(String storage) {
        Ensemble ensemble = ensemble(storage, "");
        assertThat(backUp(ensemble).conditions().getFirst().message()).contains("gone does not exist");
        assertThat(obstacle(ensemble, NOW)).contains("gone does not exist");
        restore(ensemble);
        assertThat(writes).singleElement().asString().contains("gone does not exist");
    }

    @Test
    void passwordsOfTenantsComeAndGoWithTheRestoreJob() {
        Ensemble ensemble = ensemble(STORAGE, "");
        ensemble.setSpec(ensemble.getSpec().toBuilder()
                .tenants(TenantsSpec.of(List.of("shop")))
                .build());
        restore(ensemble);
        String secret = writes.get(0).substring("PATCH ".length());
        String job = writes.get(1).substring("POST ".length());
        assertThat(secret).contains("zk-restore-cr", BindingSecret.encode(PASSWORDS.text()));
        assertThat(job).contains("zk-restore-cr", IssuedPasswords.VARIABLE).doesNotContain("shop.app");

        writes.clear();
        objects.put("zk-restore-cr", stored(secret, "secret"));
        objects.put("zk-restore", stored(job, "job"));
        restore(ensemble, pvc("1", "", NOW));
        assertThat(writes).hasSize(2).allMatch(write -> write.startsWith("DELETE"));
        assertThat(writes.getLast()).contains("\"resourceVersion\":\"secret\"");
    }

    private static String stored(String json, String version) {
        var object = Serialization.unmarshal(json, GenericKubernetesResource.class);
        object.getMetadata().setUid(version);
        object.getMetadata().setResourceVersion(version);
        object.getMetadata().setCreationTimestamp(NOW.toString());
        return Serialization.asJson(object);
    }

    @Test
    void restoreChecksTheMemoryLimitUnlessTheUserSizesTheHeap() {
        Ensemble ensemble = ensemble(STORAGE, "");
        restore(ensemble);
        assertThat(writes).anyMatch(write -> write.contains("--member-memory=" + (1 << 30)));

        writes.clear();
        ensemble.setSpec(ensemble.getSpec().toBuilder()
                .jvm(new JvmSpec(null, List.of("-Xmx800m")))
                .build());
        restore(ensemble);
        assertThat(writes)
                .anyMatch(write -> write.contains("--if-absent"))
                .noneMatch(write -> write.contains("--member-memory"));
    }

    @Test
    void jobOfLargeMembersGetsALargerShareOfItsMemoryAsHeap() {
        Ensemble ensemble = ensemble(STORAGE, "");
        assertThat(Serialization.asJson(job(ensemble))).doesNotContain("MaxRAMPercentage");
        ensemble.setSpec(ensemble.getSpec().toBuilder()
                .resources(new ResourceSpec(null, Map.of("memory", "16Gi")))
                .build());
        assertThat(Serialization.asJson(job(ensemble))).contains("-XX:MaxRAMPercentage=85");
    }

    @Test
    void missingKeyIsNamed() {
        assertThat(obstacle(ensemble("{s3: {bucket: good}, encryptionSecretName: zk-credentials}", ""), NOW))
                .contains("has no key backup.key");
    }

    @Test
    void refusedPodIsExplained() {
        podRefusal = "exceeded quota: compute";
        assertThat(obstacle(ensemble(STORAGE, ""), NOW)).contains(podRefusal);
    }

    @Test
    void unexplainedWaitIsReportedAfterFiveMinutes() {
        assertThat(obstacle(ensemble(STORAGE, ""), NOW.plusSeconds(60))).isEmpty();
        assertThat(obstacle(ensemble(STORAGE, ""), NOW.plusSeconds(301))).contains("kubectl -n ns describe job b");
    }

    @Test
    void causeOutlivesTheDeadline() {
        EnsembleBackup backup = request();
        Job job = job(ensemble(STORAGE, ""));
        backup.setStatus(
                new BackupStatuses(backup, NOW).of(new JobProgress(job, List.of(), Optional.of("exceeded quota"))));
        Job expired = job.edit()
                .withNewStatus()
                .addNewCondition()
                .withType("Failed")
                .withStatus("True")
                .withMessage("Too long")
                .withLastTransitionTime("2026-03-01T13:00:00Z")
                .endCondition()
                .endStatus()
                .build();
        Condition ready = new BackupStatuses(backup, NOW)
                .of(new JobProgress(expired, List.of()))
                .conditions()
                .getFirst();
        assertThat(ready.message()).contains("Too long", "exceeded quota");
        assertThat(ready.lastTransitionTime()).isEqualTo("2026-03-01T13:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "securityContext: {runAsNonRoot: true}"})
    void everyJobDropsTheDefaultIdsThatOpenShiftRefuses(String podTemplate) {
        podRefusal = "unable to validate against any security context constraint";
        assertThat(startAllJobs(podTemplate))
                .hasSize(3)
                .allMatch(job -> job.contains("runAsNonRoot") && !job.contains("runAsUser"));
    }

    @Test
    void otherRefusalKeepsTheDefaultIds() {
        podRefusal = "exceeded quota";
        assertThat(startAllJobs("securityContext: {runAsNonRoot: true}"))
                .hasSize(3)
                .allMatch(job -> job.contains("runAsUser"));
    }

    @Test
    void everyJobGetsThePriorityOfTheMembers() {
        assertThat(startAllJobs("priorityClassName: high"))
                .hasSize(3)
                .allMatch(job -> job.contains("\"priorityClassName\":\"high\""));
    }

    @Test
    void everyJobGetsTheRuntimeOfTheMembers() {
        assertThat(startAllJobs("runtimeClassName: gvisor, schedulerName: volcano, hostUsers: false"))
                .hasSize(3)
                .allSatisfy(job -> assertThat(job).contains("gvisor", "volcano", "hostUsers"));
    }

    @Test
    void stagedPvcIsFilledOnlyForItsOwnRequestAndAboveTheRecordedEpoch() {
        Ensemble ensemble = ensemble(STORAGE, "");
        var backup = new BackupSource(
                ensemble.getSpec().backupToRestore().orElseThrow().source(), "requested.qbk");
        PersistentVolumeClaim pvc = pvc("1", ", quorate.dev/restore: pending, quorate.dev/removed: staged", NOW);
        ensemble.getMetadata().getAnnotations().put(Labels.EPOCH, Integer.toString(0x4000001));

        restore(ensemble, pvc);
        ensemble.setSpec(ensemble.getSpec().toBuilder()
                .restore(new RestoreSpec(backup, "cr", null))
                .build());
        restore(ensemble, pvc);
        assertThat(writes).singleElement().asString().contains(Labels.RESTORE_REQUEST);

        RestoreRequest.of(ensemble.getSpec(), OWNER, ensemble.getMetadata().getAnnotations())
                .ifPresent(request -> pvc.getMetadata().getAnnotations().put(Labels.CLUSTER_ID, request.clusterId()));
        restore(ensemble, pvc);
        assertThat(writes)
                .last()
                .asString()
                .contains("requested.qbk", "--after-zxid=0x400000100000000", "\"suspend\":true");
    }

    @Test
    void restoreThatIsAddedToARunningEnsembleIsReportedOnce() {
        var restores = new IgnoredRestores(names -> true);
        Ensemble ensemble = ensemble(STORAGE, "");
        EnsembleSpec withRestore = ensemble.getSpec();
        ensemble.setSpec(withRestore.toBuilder().bootstrap(null).build());
        assertThat(restores.isNewlyIgnored(ensemble, List.of())).isFalse();
        ensemble.setSpec(withRestore);
        assertThat(restores.isNewlyIgnored(ensemble, List.of(pvc("1", "", NOW))))
                .isTrue();
        assertThat(restores.isNewlyIgnored(ensemble, List.of(pvc("1", "", NOW))))
                .isFalse();
    }

    @Test
    void restoreOverEarlierDataIsReportedButAFinishedOneIsNot() {
        Ensemble ensemble = ensemble(STORAGE, "");
        assertThat(new IgnoredRestores(names -> true)
                        .isNewlyIgnored(ensemble, List.of(pvc("1", "", NOW.minusSeconds(9)))))
                .isTrue();
        assertThat(new IgnoredRestores(names -> true).isNewlyIgnored(ensemble, List.of(pvc("1,2,3", "", NOW))))
                .isTrue();
        assertThat(new IgnoredRestores(names -> true).isNewlyIgnored(ensemble, List.of(pvc("1", "", NOW))))
                .isFalse();
    }

    @Test
    void copyInAnotherClusterNeverUsesTheFoldersOfTheOriginal() {
        String uid = "11111111-2222-3333-4444-555555555555";
        objects.put(
                "ns",
                "{\"kind\": \"Namespace\", \"apiVersion\": \"v1\", \"metadata\": {\"name\": \"ns\", \"uid\": \"" + uid
                        + "\"}}");
        Ensemble copy = ensemble(STORAGE, "");
        Job restored = job(copy);
        restored.getMetadata().setOwnerReferences(List.of());
        restored.getMetadata().setResourceVersion("1");
        copy.getMetadata().setUid("copy");

        listPvc(", quorate.dev/namespace: ns/other");
        assertThat(backUp(copy).phase()).isEqualTo(Phase.Pending);
        schedule(copy).apply(List.of(), access);
        schedule(copy).deleteRestored(List.of(), List.of(restored));
        assertThat(writes).singleElement().asString().startsWith("DELETE");

        writes.clear();
        listPvc(", quorate.dev/namespace: ns/" + uid + ", quorate.dev/copy-of: ns");
        backUp(copy);
        schedule(copy).apply(List.of(), access);
        String folder = "restored-" + uid + "/";
        assertThat(Pattern.compile("s3://good/([^\"]*)")
                        .matcher(writes.toString())
                        .results()
                        .map(match -> match.group(1)))
                .containsExactly(folder, "scheduled/" + folder, "scheduled/" + folder);
        assertThat(BackupJobs.file("s3://good/" + folder + "a.qbk", false)).isEqualTo(folder + "a.qbk");

        writes.clear();
        listPvc(", quorate.dev/namespace: ns/" + uid);
        schedule(copy).apply(List.of(), access);
        assertThat(writes)
                .as("after a restore in place")
                .singleElement()
                .asString()
                .doesNotContain("restored-");
    }

    private void listPvc(String annotations) {
        PersistentVolumeClaim pvc = pvc("1", annotations, NOW);
        pvc.getMetadata().setLabels(Map.of(Labels.MEMBER_ID, "1"));
        objects.put("persistentvolumeclaims", "{\"items\": [" + Serialization.asJson(pvc) + "]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {Labels.SCHEDULED, Labels.RESTORED_BY_VELERO})
    void restoredBackupStaysFinished(String label) {
        var ready = new Condition("Ready", Condition.Status.True, "BackupCompleted", "Wrote", NOW.toString(), 1);
        var finished =
                new EnsembleBackupStatus(1, Phase.Completed, List.of(ready), "a.qbk", "0x1", "t", "t", "cr", 1L, 2L);
        String patch = SavedResults.toSave(request(), finished).orElseThrow();
        EnsembleBackup restored = request();
        restored.getMetadata().setLabels(Map.of(label, "true"));
        restored.getMetadata()
                .setAnnotations(Serialization.unmarshal(patch, EnsembleBackup.class)
                        .getMetadata()
                        .getAnnotations());

        assertThat(backUp(ensemble(STORAGE, ""), restored)).isEqualTo(finished);
        assertThat(SavedResults.isEmptyRecord(restored)).isFalse();
        assertThat(writes).isEmpty();

        restored.getMetadata().setName("another");
        assertThat(backUp(ensemble(STORAGE, ""), restored).file()).isNull();
    }

    @Test
    void backupThatWasRestoredWithoutAResultDoesNotRun() {
        EnsembleBackup restored = request();
        restored.getMetadata().setLabels(Map.of(Labels.RESTORED_BY_VELERO, "drill"));
        assertThat(backUp(ensemble(STORAGE, ""), restored).phase()).isEqualTo(Phase.Failed);
        assertThat(writes).isEmpty();

        restored.getMetadata().setLabels(Map.of(Labels.SCHEDULED, "true"));
        assertThat(SavedResults.isEmptyRecord(restored)).isTrue();
    }

    private List<String> startAllJobs(String podTemplate) {
        Ensemble ensemble = ensemble(STORAGE, podTemplate);
        backUp(ensemble);
        restore(ensemble);
        schedule(ensemble).apply(List.of(), access);
        return writes.stream().filter(write -> write.contains("batch/v1")).toList();
    }

    private EnsembleBackupStatus backUp(Ensemble ensemble) {
        return backUp(ensemble, request());
    }

    private EnsembleBackupStatus backUp(Ensemble ensemble, EnsembleBackup request) {
        objects.put("zk", Serialization.asJson(ensemble));
        try (var ensembles = new EnsembleReconciler(
                api.client(),
                new CollectorRegistry(),
                Duration.ofHours(1),
                Duration.ofHours(1),
                "",
                access,
                new Fleet(api.client(), "default", false),
                new WatchedNamespaces(Set.of(), Set.of()))) {
            return new BackupReconciler(api.client(), "tools", ensembles, access)
                    .advance(request, new BackupStatuses(request, NOW));
        }
    }

    private void restore(Ensemble ensemble) {
        restore(ensemble, pvc("1", ", quorate.dev/restore: earlier", NOW));
    }

    private void restore(Ensemble ensemble, PersistentVolumeClaim pvc) {
        objects.put("zk", Serialization.asJson(ensemble));
        objects.put("data-zk-1", Serialization.asJson(pvc));
        new RestoreJob(cluster(), NAMES, OWNER, "tools", access, live -> PASSWORDS, List.of(pvc), NOW)
                .advance(restored -> {});
    }

    private KubernetesApi cluster() {
        return new KubernetesApi(api.client(), "ns");
    }

    private BackupSchedule schedule(Ensemble ensemble) {
        return new BackupSchedule(
                api.client(), ensemble, OWNER, jobs(ensemble), Provenance.read(api.client(), ensemble));
    }

    /** Returns the obstacle of a Job that exists and has no Pod. */
    private String obstacle(Ensemble ensemble, Instant now) {
        return JobProgress.read(cluster(), job(ensemble), now).obstacle().orElse("");
    }

    private static Job job(Ensemble ensemble) {
        Job job = jobs(ensemble)
                .backup(
                        "b",
                        OWNER.reference(),
                        BackupSchedule.members(ensemble, Provenance.ORIGINAL).orElseThrow(),
                        Objects.requireNonNull(ensemble.getSpec().backup()).destination(),
                        null);
        job.getMetadata().setUid("job");
        job.getMetadata().setCreationTimestamp(NOW.toString());
        return job;
    }

    private static BackupJobs jobs(Ensemble ensemble) {
        return new BackupJobs(NAMES, ensemble.getSpec(), "tools");
    }

    private static EnsembleBackup request() {
        return Serialization.unmarshal(
                "metadata: {name: b, namespace: ns, uid: b, generation: 1}\nspec: {ensemble: zk}",
                EnsembleBackup.class);
    }

    private static Ensemble ensemble(String storage, String podTemplate) {
        return Serialization.unmarshal("""
                metadata: {name: zk, namespace: ns, uid: cr, creationTimestamp: '%s', annotations: {quorate.dev/founded: cr}}
                spec:
                  backup: {schedule: '@hourly', destination: %s}
                  bootstrap: {fromBackup: {file: a.qbk, source: %s}}
                  podTemplate: {%s}
                status: {readyMembers: 1, members: [{id: 1, pod: zk-1, role: leader, ready: true}]}
                """.formatted(NOW, storage, storage, podTemplate), Ensemble.class);
    }

    private static PersistentVolumeClaim pvc(String initialMembers, String annotations, Instant created) {
        return Serialization.unmarshal(
                """
                metadata: {name: data-zk-1, namespace: ns, uid: pvc, resourceVersion: '1', creationTimestamp: '%s',
                  annotations: {quorate.dev/cluster-id: cr, quorate.dev/founders: '%s'%s}}
                """.formatted(created, initialMembers, annotations), PersistentVolumeClaim.class);
    }

    private Reply respond(HttpExchange request) throws IOException {
        String path = request.getRequestURI().getPath();
        String object = objects.get(path.substring(path.lastIndexOf('/') + 1));
        if (request.getRequestMethod().equals("GET")) {
            return object == null ? Reply.refusal(404) : Reply.ok(object);
        }
        String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (String.valueOf(request.getRequestURI().getQuery()).contains("dryRun=All")) {
            return podRefusal.isEmpty() ? Reply.ok(body) : Reply.refusal(403, podRefusal);
        }
        writes.add(request.getRequestMethod() + " " + body);
        return request.getRequestMethod().equals("DELETE")
                ? Reply.refusal(404)
                : Reply.ok(object == null ? body : object);
    }
}
