package dev.quorate.operator.reconcile.backup;

import dev.quorate.crds.BackupSpec;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.KubernetesApi;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.JobPods;
import dev.quorate.operator.execute.JobProgress;
import dev.quorate.operator.reconcile.EnsembleReconciler;
import dev.quorate.operator.reconcile.Events;
import dev.quorate.operator.reconcile.FaultIsolation;
import dev.quorate.operator.reconcile.StatusWrites;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles an EnsembleBackup: starts a Job of the same name, and reports its result in the status. For a scheduled
 * backup the CronJob starts the Job, and this class only reports on it. A finished backup never runs again.
 */
@ControllerConfiguration(name = "backup", fieldManager = Actuator.FIELD_MANAGER)
public final class BackupReconciler implements Reconciler<EnsembleBackup> {
    private static final Duration RUNNING_POLL = Duration.ofSeconds(2);
    private static final Duration PENDING_POLL = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final String toolsImage;
    private final AccessCheck access;
    private final Events events;
    private final FaultIsolation<EnsembleBackup> faults;

    /** @param ensembles the reconciler whose error metric this one shares */
    public BackupReconciler(
            KubernetesClient client, String toolsImage, EnsembleReconciler ensembles, AccessCheck access) {
        this.access = access;
        this.client = client;
        this.toolsImage = toolsImage;
        this.events = new Events(client);
        this.faults =
                new FaultIsolation<>(client, ensembles.metrics(), Map.of("Ready", Condition.Status.False), each -> {});
    }

    @Override
    public UpdateControl<EnsembleBackup> reconcile(EnsembleBackup backup, Context<EnsembleBackup> context) {
        return faults.run(backup, context, () -> reconcileDecoded(backup, context));
    }

    private UpdateControl<EnsembleBackup> reconcileDecoded(EnsembleBackup backup, Context<EnsembleBackup> context) {
        if (isFinal(backup.getStatus())) {
            saveResult(backup, backup.getStatus());
            return UpdateControl.noUpdate();
        }
        if (SavedResults.isEmptyRecord(backup)) {
            client.resource(backup)
                    .lockResourceVersion(backup.getMetadata().getResourceVersion())
                    .delete();
            return UpdateControl.noUpdate();
        }
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        EnsembleBackupStatus status = advance(backup, new BackupStatuses(backup, now));
        if (!status.equals(backup.getStatus())) {
            var update = new EnsembleBackup();
            update.setStatus(status);
            if (StatusWrites.apply(backup, update, context).isEmpty()) {
                return UpdateControl.noUpdate();
            }
        }
        if (isFinal(status)) {
            saveResult(backup, status);
            for (Condition condition : status.conditions()) {
                if (condition.status() == Condition.Status.True) {
                    events.inform(backup, condition, now);
                } else {
                    events.warn(backup, condition, now);
                }
            }
            return UpdateControl.noUpdate();
        }
        return UpdateControl.<EnsembleBackup>noUpdate()
                .rescheduleAfter(status.phase() == Phase.Running ? RUNNING_POLL : PENDING_POLL);
    }

    private void saveResult(EnsembleBackup backup, EnsembleBackupStatus status) {
        var merge = new PatchContext.Builder()
                .withPatchType(PatchType.JSON_MERGE)
                .withFieldManager(Actuator.FIELD_MANAGER)
                .build();
        SavedResults.toSave(backup, status)
                .ifPresent(patch -> client.resource(backup).patch(merge, patch));
    }

    private static boolean isFinal(@Nullable EnsembleBackupStatus status) {
        return status != null && (status.phase() == Phase.Completed || status.phase() == Phase.Failed);
    }

    /** Takes the next step, and returns the new status. */
    EnsembleBackupStatus advance(EnsembleBackup backup, BackupStatuses statuses) {
        Optional<EnsembleBackupStatus> restored = SavedResults.restore(backup, statuses);
        if (restored.isPresent()) {
            return restored.get();
        }
        String name = backup.getMetadata().getName();
        Job job = client.batch()
                .v1()
                .jobs()
                .inNamespace(backup.getMetadata().getNamespace())
                .withName(name)
                .get();
        boolean scheduled = BackupStatuses.isScheduled(backup);
        if (job == null) {
            return scheduled || BackupStatuses.phase(backup) == Phase.Running
                    ? statuses.failed("Job " + name + " was deleted before its result was recorded")
                    : start(backup, statuses);
        }
        boolean isOwn = scheduled
                ? job.getMetadata().getLabels().containsKey(Labels.SCHEDULED)
                : job.hasOwnerReferenceFor(backup);
        return isOwn
                ? statuses.of(JobProgress.read(
                        new KubernetesApi(client, job.getMetadata().getNamespace()), job, statuses.now()))
                : statuses.pending("Another Job is named " + name + ". Delete it, or give the backup another name");
    }

    private EnsembleBackupStatus start(EnsembleBackup backup, BackupStatuses statuses) {
        var names = new ResourceNames(
                backup.getMetadata().getNamespace(), backup.getSpec().ensemble());
        Ensemble ensemble = client.resources(Ensemble.class)
                .inNamespace(names.namespace())
                .withName(names.ensemble())
                .get();
        if (ensemble == null || ensemble.getSpec() == null) {
            return statuses.pending("This namespace has no readable Ensemble " + names.ensemble());
        }
        Optional<BackupStorage> destination = Optional.ofNullable(
                        backup.getSpec().destination())
                .or(() -> Optional.ofNullable(ensemble.getSpec().backup()).map(BackupSpec::destination));
        if (destination.isEmpty()) {
            return statuses.pending("Set spec.destination, or spec.backup.destination of the Ensemble");
        }
        String field =
                backup.getSpec().destination() == null ? "The Ensemble's spec.backup.destination" : "spec.destination";
        Optional<String> refusal = access.ofJob(names, ensemble.getSpec(), field, destination.get(), "");
        if (refusal.isPresent()) {
            return statuses.failed(refusal.get());
        }
        Optional<BackupJobs.Members> members = BackupSchedule.members(ensemble, Provenance.read(client, ensemble));
        if (members.isEmpty() || ensemble.getStatus().readyMembers() == 0) {
            return statuses.pending("Waiting for a member of Ensemble " + names.ensemble() + " to be ready");
        }
        Job job = new BackupJobs(names, ensemble.getSpec(), toolsImage)
                .backup(
                        backup.getMetadata().getName(),
                        new OwnerReferenceBuilder()
                                .withApiVersion(backup.getApiVersion())
                                .withKind(backup.getKind())
                                .withName(backup.getMetadata().getName())
                                .withUid(backup.getMetadata().getUid())
                                .withController(true)
                                .build(),
                        members.get(),
                        destination.get(),
                        backup.getSpec().at());
        var pods = new JobPods(new KubernetesApi(client, names.namespace()), job.getMetadata(), job.getSpec());
        Optional<String> missing = pods.missingObject();
        if (missing.isPresent()) {
            return statuses.pending(JobProgress.cannotStart(job, missing.get()));
        }
        pods.adaptToOpenShift(ensemble.getSpec().podTemplate());
        return statuses.of(new JobProgress(client.resource(job).create(), List.of()));
    }
}
