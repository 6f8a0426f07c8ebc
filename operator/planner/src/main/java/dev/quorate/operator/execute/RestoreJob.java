package dev.quorate.operator.execute;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.crds.BackupSource;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.observe.SchedulingFailure;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Job that restores a backup into a member's PVC. The planner requests this with the PVC annotation {@link
 * Labels#RESTORE}, and this class reports failures in its value. Only the success of a Job that was created for this
 * very PVC removes the annotation.
 *
 * @param afterEpoch see {@link BackupJobs#restore}
 * @param onRestored gets a description of the restored backup
 */
public record RestoreJob(
        ClusterApi api,
        Owner owner,
        BackupJobs jobs,
        AccessCheck access,
        long afterEpoch,
        Consumer<String> onRestored) {
    /** Lists the ensemble's PVCs. */
    public List<PersistentVolumeClaim> pvcs() {
        return api.list(PersistentVolumeClaim.class, Map.of(Labels.ENSEMBLE, owner.name()));
    }

    /** Takes the next step. Returns false if no PVC waits for a backup that the spec names. */
    public boolean advance(Optional<RestoreRequest> request, List<PersistentVolumeClaim> pvcs, Instant now) {
        Optional<PersistentVolumeClaim> marked = pvcs.stream()
                .filter(pvc -> pvc.getMetadata().getAnnotations().containsKey(Labels.RESTORE)
                        && backupFor(pvc, request).isPresent())
                .min(Comparator.comparing(PersistentVolumeClaim::isMarkedForDeletion));
        Job live = api.get(Job.class, jobs.names().restoreJob());
        if (marked.isPresent() && !marked.get().isMarkedForDeletion()) {
            advance(backupFor(marked.get(), request).orElseThrow(), marked.get(), live, now);
        } else if (live != null && owner.controls(live.getMetadata())) {
            delete(live); // its Pod would keep the PVC from ever being deleted
        }
        return marked.isPresent();
    }

    private Optional<BackupSource> backupFor(PersistentVolumeClaim pvc, Optional<RestoreRequest> request) {
        return Labels.isStaged(pvc)
                ? request.filter(each ->
                                Labels.annotation(pvc, Labels.CLUSTER_ID).equals(Optional.of(each.clusterId())))
                        .map(RestoreRequest::backup)
                : jobs.spec().backupToRestore();
    }

    private void advance(BackupSource backup, PersistentVolumeClaim pvc, @Nullable Job live, Instant now) {
        ClusterIdentity identity = ClusterIdentity.of(pvc);
        if (identity == null) {
            return; // the planner reports it
        }
        String field = Labels.isStaged(pvc) ? "spec.restore" : "spec.bootstrap";
        Optional<String> refusal =
                access.ofJob(jobs.names(), jobs.spec(), field + ".fromBackup.source", backup.source(), backup.file());
        if (refusal.isPresent()) {
            if (live != null && owner.controls(live.getMetadata())) {
                delete(live);
            }
            mark(pvc, refusal.get());
            return;
        }
        boolean separateLog = pvc.getMetadata().getAnnotations().containsKey(Labels.SEPARATE_LOG);
        Job wanted = jobs.restore(owner.reference(), identity, separateLog, backup, afterEpoch);
        String hash = InputHash.ofText(pvc.getMetadata().getUid() + new ObjectMapper().valueToTree(wanted.getSpec()));
        String name = jobs.names().restoreJob();
        if (live == null) {
            create(pvc, wanted, hash);
        } else if (!owner.controls(live.getMetadata())) {
            mark(pvc, "Job " + name + " has another owner. Wait until it is gone, or delete it");
        } else if (!hash.equals(live.getMetadata().getAnnotations().get(Labels.INPUT_HASH))) {
            delete(live);
        } else {
            follow(pvc, backup, JobProgress.read(api, live, now));
        }
    }

    private void create(PersistentVolumeClaim pvc, Job wanted, String hash) {
        var pods = new JobPods(api, wanted.getMetadata(), wanted.getSpec());
        Optional<String> missing = pods.missingObject();
        if (missing.isPresent()) {
            mark(pvc, JobProgress.cannotStart(wanted, missing.get()));
            return;
        }
        pods.adaptToOpenShift(jobs.spec().podTemplate());
        try {
            api.create(new JobBuilder(wanted)
                    .editMetadata()
                    .addToAnnotations(Labels.INPUT_HASH, hash)
                    .endMetadata()
                    .build());
        } catch (KubernetesClientException e) {
            if (!ClusterApi.isRefusal(e) || e.getStatus() == null) {
                throw e;
            }
            mark(pvc, "The API server refused the Job: " + e.getStatus().getMessage());
            return;
        }
        mark(pvc, Labels.RESTORE_PENDING);
    }

    private void follow(PersistentVolumeClaim pvc, BackupSource backup, JobProgress progress) {
        if (progress.hasSucceeded()) {
            annotate(
                    pvc,
                    new MetadataPatch().annotate(Labels.RESTORE, null).annotate(Labels.RESTORED_FROM, backup.file()));
            onRestored.accept(progress.result(BackupJobs.RESTORE)
                    .map(result -> result.path("backup"))
                    .filter(summary -> summary.isObject())
                    .map(summary -> "Restored " + summary.path("znodes").asLong() + " znodes from "
                            + summary.path("location").asText())
                    .orElse("Restored the backup"));
        } else if (progress.isFinished() && Labels.isStaged(pvc)) {
            mark(pvc, progress.failure());
        } else if (progress.isFinished()) {
            mark(
                    pvc,
                    progress.failure() + ". Correct spec.bootstrap, or remove the cause and try again: "
                            + BackupJobs.retryRestoreCommand(jobs.names()));
        } else {
            // The scheduler reports a PVC that is still being provisioned as an obstacle too.
            mark(
                    pvc,
                    progress.obstacle()
                            .filter(obstacle -> progress.hiddenObstacle().isPresent()
                                    || !SchedulingFailure.isProvisioning(obstacle))
                            .map(obstacle -> JobProgress.cannotStart(progress.job(), obstacle))
                            .orElse(Labels.RESTORE_PENDING));
        }
    }

    private void mark(PersistentVolumeClaim pvc, String state) {
        if (!state.equals(pvc.getMetadata().getAnnotations().get(Labels.RESTORE))) {
            annotate(pvc, new MetadataPatch().annotate(Labels.RESTORE, state));
        }
    }

    /** The resource version in the patch makes it fail on a PVC that was changed or recreated meanwhile. */
    private void annotate(PersistentVolumeClaim pvc, MetadataPatch patch) {
        api.patch(
                PersistentVolumeClaim.class,
                pvc.getMetadata().getName(),
                patch.ifVersion(pvc.getMetadata().getResourceVersion()));
    }

    private void delete(Job job) {
        if (!job.isMarkedForDeletion()) {
            api.delete(job);
        }
    }
}
