package dev.quorate.operator.reconcile.backup;

import dev.quorate.crds.BackupSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupSpec;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.MemberStatus;
import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsStatus;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.KubernetesApi;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.execute.JobPods;
import dev.quorate.operator.observe.ObservedStateMapper;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, updates or deletes the CronJob for {@code spec.backup.schedule}. It also creates an EnsembleBackup for each
 * Job that the CronJob starts, and deletes those beyond the retention limit.
 */
record BackupSchedule(KubernetesClient client, Ensemble ensemble, Owner owner, BackupJobs jobs, Provenance provenance) {
    private static final int FAILURES_KEPT = 3;

    /** Returns the members as the status shows them, or empty until the bootstrap and the provenance are known. */
    static Optional<BackupJobs.Members> members(Ensemble ensemble, Provenance provenance) {
        EnsembleStatus status = ensemble.getStatus();
        String clusterId = ensemble.getMetadata().getAnnotations().get(Labels.FOUNDED);
        if (status == null || clusterId == null || status.members().isEmpty() || !provenance.known()) {
            return Optional.empty();
        }
        TlsStatus tls = status.tls();
        return Optional.of(new BackupJobs.Members(
                clusterId,
                status.members().stream().map(MemberStatus::id).toList(),
                tls != null && tls.admin().equals(TlsSpec.AdminMode.Required.name()),
                provenance.copy()));
    }

    /** Returns {@code spec.backup} if it has a schedule. */
    static Optional<BackupSpec> of(Ensemble ensemble) {
        return Optional.ofNullable(ensemble.getSpec().backup()).filter(backup -> backup.schedule() != null);
    }

    /**
     * Makes the CronJob match the spec. A refused destination stops the schedule, because the CronJob may already write
     * to it.
     *
     * @param cached the ensemble's CronJobs in the cache
     * @return why {@code spec.backup} is not in effect
     */
    Optional<String> apply(Collection<CronJob> cached, AccessCheck access) {
        Optional<String> refusal = Optional.ofNullable(ensemble.getSpec().backup())
                .flatMap(backup -> access.ofJob(
                        jobs.names(), ensemble.getSpec(), "spec.backup.destination", backup.destination(), ""));
        if (refusal.isPresent()) {
            deleteCronJob(cached);
            return refusal;
        }
        return applyCronJob(cached)
                ? Optional.empty()
                : Optional.of("CronJob " + jobs.names().backupSchedule() + " has another owner: delete or rename it");
    }

    /**
     * Deletes the CronJob and the Jobs that came with a copy, because they write to the original's folder.
     *
     * @return whether there were any
     */
    boolean deleteRestored(Collection<CronJob> cronJobs, Collection<Job> cachedJobs) {
        if (provenance.equals(Provenance.ORIGINAL)) {
            return false;
        }
        List<HasMetadata> restored = Stream.<HasMetadata>concat(
                        cronJobs.stream().filter(this::isOurs), cachedJobs.stream())
                .filter(object -> object.getMetadata().getOwnerReferences().isEmpty() && !object.isMarkedForDeletion())
                .toList();
        restored.forEach(this::delete);
        return !restored.isEmpty();
    }

    /** The resource version is a precondition, because the cached object may have been changed or replaced. */
    private void delete(HasMetadata cached) {
        client.resource(cached)
                .lockResourceVersion(cached.getMetadata().getResourceVersion())
                .delete();
    }

    /** Returns false if another owner's CronJob has the name. */
    private boolean applyCronJob(Collection<CronJob> cached) {
        Optional<BackupSpec> backup = of(ensemble);
        if (backup.isEmpty()) {
            deleteCronJob(cached);
            return true;
        }
        Optional<BackupJobs.Members> members = members(ensemble, provenance);
        if (members.isEmpty()) {
            return true;
        }
        CronJob cronJob = jobs.schedule(owner.reference(), members.get(), backup.get());
        new JobPods(
                        new KubernetesApi(client, jobs.names().namespace()),
                        cronJob.getMetadata(),
                        cronJob.getSpec().getJobTemplate().getSpec())
                .adaptToOpenShift(ensemble.getSpec().podTemplate());
        var wanted = client.resource(cronJob);
        CronJob live = wanted.get();
        if (live != null && !isOurs(live)) {
            return false;
        }
        wanted.fieldManager(Actuator.FIELD_MANAGER).forceConflicts().serverSideApply();
        return true;
    }

    private void deleteCronJob(Collection<CronJob> cached) {
        cached.stream().filter(this::isOurs).forEach(this::delete);
    }

    /** An orphaned CronJob of an earlier Ensemble counts too. Applying it adopts it. */
    private boolean isOurs(CronJob cronJob) {
        ObjectMeta metadata = cronJob.getMetadata();
        return owner.controls(metadata)
                || (metadata.getOwnerReferences().isEmpty()
                        && metadata.getName().equals(jobs.names().backupSchedule())
                        && owner.name().equals(metadata.getLabels().get(Labels.BACKUP_OF)));
    }

    /** Creates the record of each new Job, and deletes the records of backups that retention has deleted. */
    void recordRuns(Collection<Job> cachedJobs, Collection<EnsembleBackup> backups) {
        Set<String> runs = names(cachedJobs.stream()
                .filter(job ->
                        job.getMetadata().getLabels().containsKey(Labels.SCHEDULED) && !job.isMarkedForDeletion()));
        Set<String> recorded = names(backups.stream());
        runs.stream().filter(name -> !recorded.contains(name)).forEach(this::createRecord);
        of(ensemble)
                .ifPresent(backup ->
                        expired(backups, backup.keep(), ObservedStateMapper.annotation(ensemble, Labels.FOUNDED))
                                .stream()
                                .filter(old -> !runs.contains(old.getMetadata().getName()))
                                .forEach(this::delete));
    }

    /**
     * Returns the finished scheduled backups beyond the newest {@code keep} and the newest few failures. The files of
     * other clusters are never pruned, so their records stay too.
     */
    static List<EnsembleBackup> expired(Collection<EnsembleBackup> backups, int keep, @Nullable String clusterId) {
        List<EnsembleBackup> own = backups.stream()
                .filter(backup -> backup.getStatus() != null
                        && Objects.equals(backup.getStatus().clusterId(), clusterId))
                .toList();
        return Stream.concat(beyond(own, Phase.Completed, keep), beyond(backups, Phase.Failed, FAILURES_KEPT))
                .toList();
    }

    private static Stream<EnsembleBackup> beyond(Collection<EnsembleBackup> backups, Phase phase, int count) {
        return backups.stream()
                .filter(backup -> BackupStatuses.isScheduled(backup) && BackupStatuses.phase(backup) == phase)
                .sorted(Comparator.comparing(
                                (EnsembleBackup backup) -> backup.getMetadata().getCreationTimestamp())
                        // Restored records are created at once. Their names end with the scheduled time.
                        .thenComparing(backup -> backup.getMetadata().getName())
                        .reversed())
                .skip(count);
    }

    private void createRecord(String name) {
        var backup = new EnsembleBackup();
        backup.setMetadata(owner.common()
                .addTo(new ObjectMetaBuilder()
                        .withName(name)
                        .withNamespace(jobs.names().namespace())
                        .withLabels(Map.of(Labels.BACKUP_OF, owner.name(), Labels.SCHEDULED, "true"))
                        .withOwnerReferences(owner.reference())
                        .build()));
        backup.setSpec(new EnsembleBackupSpec(
                owner.name(), of(ensemble).map(BackupSpec::destination).orElse(null), null));
        try {
            client.resource(backup).create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
        }
    }

    private static Set<String> names(Stream<? extends HasMetadata> objects) {
        return objects.map(object -> object.getMetadata().getName()).collect(Collectors.toSet());
    }
}
