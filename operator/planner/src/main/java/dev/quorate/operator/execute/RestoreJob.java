package dev.quorate.operator.execute;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.quorate.admin.IssuedPasswords;
import dev.quorate.crds.BackupSource;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.backup.RestoreRecord;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.observe.SchedulingFailure;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Job that restores a backup into a member's PVC. The planner requests this with the PVC annotation {@link
 * Labels#RESTORE}, and this class reports obstacles in its value. Only the success of a Job that was created for this
 * very PVC removes the annotation. An instance makes one pass.
 *
 * <p>The Job of {@code spec.bootstrap} replaces no data, so it runs again after each change of the spec. The Job of
 * {@code spec.restore} is suspended unless the {@link RestoreRecord} names it. Its failure thus ends the request even if
 * the Job is deleted before an operator has seen it.
 */
public final class RestoreJob {
    /** The order of a map differs between processes, and must not change the Job's hash. */
    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    private final ClusterApi api;
    private final Owner owner;
    private final Ensemble ensemble;
    private final BackupJobs jobs;
    private final AccessCheck access;
    private final Function<Ensemble, IssuedPasswords> passwords;
    private final List<PersistentVolumeClaim> pvcs;
    private final @Nullable Job found;
    private final Optional<JobProgress> own;
    private final RestoreTracker tracker;

    /** Why a deleted Job does not go away. The next one needs its name. */
    private final Optional<String> stuckJob;

    /**
     * Reads the live Ensemble and Job.
     *
     * @param passwords reads those of the tenants, right before a Job is created
     * @param pvcs the ensemble's live PVCs
     */
    public RestoreJob(
            ClusterApi api,
            ResourceNames names,
            Owner owner,
            String toolsImage,
            AccessCheck access,
            Function<Ensemble, IssuedPasswords> passwords,
            List<PersistentVolumeClaim> pvcs,
            Instant now) {
        var live = new LiveObjects(api, names, owner);
        this.api = api;
        this.owner = owner;
        this.access = access;
        this.passwords = passwords;
        this.pvcs = pvcs;
        this.ensemble = live.ensemble();
        if (ensemble.getSpec() == null) {
            throw new StaleViewException("The spec of Ensemble " + names.ensemble() + " is no longer readable");
        }
        this.jobs = new BackupJobs(names, ensemble.getSpec(), toolsImage);
        this.found = api.get(Job.class, names.restoreJob());
        this.own = Optional.ofNullable(found)
                .filter(job -> owner.controls(job.getMetadata()))
                .map(job -> JobProgress.read(api, job, now));
        this.stuckJob = Optional.ofNullable(found)
                .filter(Job::isMarkedForDeletion)
                .flatMap(job -> own.orElseGet(() -> JobProgress.read(api, job, now))
                        .stuckPod(now)
                        .map(obstacle -> JobProgress.cannotStart(job, obstacle)));
        this.tracker = new RestoreTracker(live, ensemble, pvcs, own, now);
    }

    /** Whether the Ensemble has a {@code spec.restore} for its cluster, or the record of one that is not closed. */
    public static boolean isRequested(Ensemble ensemble, Owner owner) {
        Map<String, String> annotations = ensemble.getMetadata().getAnnotations();
        return RestoreRequest.of(ensemble.getSpec(), owner, annotations).isPresent()
                || RestoreRecord.of(annotations)
                        .filter(record -> record.ended() == null)
                        .isPresent();
    }

    static boolean isStagedFor(PersistentVolumeClaim pvc, RestoreRequest request) {
        return Labels.isStaged(pvc)
                && Labels.annotation(pvc, Labels.CLUSTER_ID).equals(Optional.of(request.clusterId()));
    }

    /**
     * Takes the next step. Returns false if no PVC waits for a backup that the spec names.
     *
     * @param onRestored gets a description of the backup that {@code spec.bootstrap} has restored
     */
    public boolean advance(Consumer<String> onRestored) {
        Optional<RestoreRequest> request = tracker.update();
        if (found != null && isOrphan(found) && !found.isMarkedForDeletion()) {
            api.delete(found);
        }
        Optional<PersistentVolumeClaim> marked = pvcs.stream()
                .filter(pvc -> Labels.annotation(pvc, Labels.RESTORE).isPresent()
                        && backupFor(pvc, request).isPresent())
                .min(Comparator.comparing(PersistentVolumeClaim::isMarkedForDeletion));
        if (marked.isPresent() && stuckJob.isPresent()) {
            mark(marked.get(), stuckJob.get());
        } else if (marked.isPresent() && !marked.get().isMarkedForDeletion()) {
            advance(backupFor(marked.get(), request).orElseThrow(), marked.get(), onRestored);
        } else {
            own.filter(job -> !showsFailure(job)).ifPresent(this::retire);
        }
        return marked.isPresent();
    }

    /** Nothing else deletes the Job of an earlier Ensemble, whose Pod keeps its PVC. */
    private boolean isOrphan(Job job) {
        return job.getMetadata().getOwnerReferences().isEmpty()
                && owner.name().equals(job.getMetadata().getLabels().get(Labels.BACKUP_OF));
    }

    /** A failed Job stays for its log, unless its Pod keeps a PVC from being deleted. */
    private boolean showsFailure(JobProgress job) {
        return job.hasFailed()
                && tracker.hasEndedRequest()
                && pvcs.stream().noneMatch(pvc -> pvc.isMarkedForDeletion() && job.mounts(pvc));
    }

    private Optional<BackupSource> backupFor(PersistentVolumeClaim pvc, Optional<RestoreRequest> request) {
        return Labels.isStaged(pvc)
                ? request.filter(each -> isStagedFor(pvc, each)).map(RestoreRequest::backup)
                : jobs.spec().backupToRestore();
    }

    private void advance(BackupSource backup, PersistentVolumeClaim pvc, Consumer<String> onRestored) {
        ClusterIdentity identity = ClusterIdentity.of(pvc);
        if (identity == null) {
            return; // the planner reports it
        }
        String field = Labels.isStaged(pvc) ? "spec.restore" : "spec.bootstrap";
        Optional<String> refusal =
                access.ofJob(jobs.names(), jobs.spec(), field + ".fromBackup.source", backup.source(), backup.file());
        if (refusal.isPresent()) {
            own.ifPresent(this::retire);
            mark(pvc, refusal.get());
            return;
        }
        boolean separateLog = Labels.annotation(pvc, Labels.SEPARATE_LOG).isPresent();
        long afterEpoch = RestoreRequest.recordedEpoch(ensemble.getMetadata().getAnnotations());
        Job wanted = jobs.restore(owner.reference(), identity, separateLog, backup, afterEpoch);
        String hash = InputHash.ofText(pvc.getMetadata().getUid() + JSON.valueToTree(wanted.getSpec()));
        if (found == null) {
            create(pvc, wanted, hash);
        } else if (own.isEmpty()) {
            mark(pvc, "Job " + jobs.names().restoreJob() + " has another owner. Wait until it is gone, or delete it");
        } else if (found.isMarkedForDeletion()
                || !(Labels.annotation(found, Labels.INPUT_HASH).equals(Optional.of(hash))
                        || hasBegun(own.get(), pvc, identity))) {
            retire(own.get());
        } else {
            follow(pvc, backup, own.get(), onRestored);
        }
    }

    /** A Job of {@code spec.restore} that has begun to fill this PVC goes on, whatever else changes. */
    private static boolean hasBegun(JobProgress job, PersistentVolumeClaim pvc, ClusterIdentity identity) {
        return Labels.isStaged(pvc)
                && (job.hasRun() || job.isFinished())
                && job.mounts(pvc)
                && job.arguments().contains(BackupJobs.clusterIdOption(identity.clusterId()));
    }

    private void create(PersistentVolumeClaim pvc, Job wanted, String hash) {
        var pods = new JobPods(api, wanted.getMetadata(), wanted.getSpec());
        Optional<String> missing = pods.missingObject(jobs.names().restorePasswords(owner.uid()));
        if (missing.isPresent()) {
            mark(pvc, JobProgress.cannotStart(wanted, missing.get()));
            return;
        }
        if (jobs.spec().tenants() != null) {
            Secret secret = jobs.restorePasswords(owner, passwords.apply(ensemble));
            if (isRefused(pvc, "the Job's Secret", () -> api.apply(secret, null))) {
                return;
            }
        }
        pods.adaptToOpenShift(jobs.spec().podTemplate());
        wanted.getSpec().setSuspend(Labels.isStaged(pvc) ? true : null);
        Job job = wanted.edit()
                .editMetadata()
                .addToAnnotations(Labels.INPUT_HASH, hash)
                .endMetadata()
                .build();
        if (!isRefused(pvc, "the Job", () -> api.create(job))) {
            mark(pvc, Labels.RESTORE_PENDING);
        }
    }

    /** Makes a write, and reports a refusal on the PVC. */
    private boolean isRefused(PersistentVolumeClaim pvc, String object, Runnable write) {
        try {
            write.run();
            return false;
        } catch (KubernetesClientException e) {
            if (!ClusterApi.isRefusal(e) || e.getStatus() == null) {
                throw e;
            }
            mark(pvc, "The API server refused " + object + ": " + ClusterApi.message(e));
            return true;
        }
    }

    private void follow(
            PersistentVolumeClaim pvc, BackupSource backup, JobProgress progress, Consumer<String> onRestored) {
        if (Labels.isStaged(pvc)) {
            tracker.recordJob(progress.hasSucceeded() ? null : progress.uid());
        }
        if (progress.hasSucceeded()) {
            annotate(
                    pvc,
                    new MetadataPatch().annotate(Labels.RESTORE, null).annotate(Labels.RESTORED_FROM, backup.file()));
            // A spec.restore can still be withdrawn, so the RestoreReporter announces its end.
            if (!Labels.isStaged(pvc)) {
                onRestored.accept(progress.result(BackupJobs.RESTORE)
                        .map(result -> result.path("backup"))
                        .filter(summary -> summary.isObject())
                        .map(summary -> "Restored " + summary.path("znodes").asLong() + " znodes from "
                                + summary.path("location").asText())
                        .orElse("Restored the backup"));
            }
        } else if (progress.hasFailed()) {
            // The next pass ends a spec.restore.
            if (!Labels.isStaged(pvc)) {
                mark(
                        pvc,
                        progress.failure() + ". Correct spec.bootstrap, or remove the cause and try again: "
                                + BackupJobs.retryRestoreCommand(jobs.names()));
            }
        } else if (progress.isSuspended()) {
            api.suspend(progress.job(), false);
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
        if (!Labels.annotation(pvc, Labels.RESTORE).equals(Optional.of(state))) {
            annotate(pvc, new MetadataPatch().annotate(Labels.RESTORE, state));
        }
    }

    /** The resource version makes the patch fail on a PVC that was changed or recreated meanwhile. */
    private void annotate(PersistentVolumeClaim pvc, MetadataPatch patch) {
        api.patch(
                PersistentVolumeClaim.class,
                pvc.getMetadata().getName(),
                patch.ifVersion(pvc.getMetadata().getResourceVersion()));
    }

    /** Deletes a Job without ending its request. One that is recorded and may still fail is suspended first. */
    private void retire(JobProgress progress) {
        if (progress.uid().equals(tracker.recordedJob()) && !progress.isFinished() && !progress.isSuspended()) {
            api.suspend(progress.job(), true);
        } else if (!progress.job().isMarkedForDeletion()) {
            tracker.recordJob(null);
            api.delete(progress.job());
            Optional.ofNullable(api.get(Secret.class, jobs.names().restorePasswords(owner.uid())))
                    .ifPresent(api::delete);
        }
    }
}
