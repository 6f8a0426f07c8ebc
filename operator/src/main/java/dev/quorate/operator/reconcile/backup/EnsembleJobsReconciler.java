package dev.quorate.operator.reconcile.backup;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.crds.BackupSpec;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.KubernetesApi;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.execute.RestoreJob;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.reconcile.BackupHealth;
import dev.quorate.operator.reconcile.Caches;
import dev.quorate.operator.reconcile.EnsembleReconciler;
import dev.quorate.operator.reconcile.EnsembleStates;
import dev.quorate.operator.reconcile.Events;
import dev.quorate.operator.status.StatusReason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.ResourceCache;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the Jobs of an Ensemble: its backup schedule and its restore. It runs beside {@link EnsembleReconciler},
 * so that a failing backup never holds up the members. It reports to {@link BackupHealth} instead of writing
 * the Ensemble's status.
 */
@ControllerConfiguration(
        name = "ensemble-jobs",
        generationAwareEventProcessing = false,
        fieldManager = Actuator.FIELD_MANAGER)
public final class EnsembleJobsReconciler implements Reconciler<Ensemble> {
    private static final Duration RESTORE_POLL = Duration.ofSeconds(2);
    private static final Duration SLOW_POLL = Duration.ofSeconds(10);
    private static final Duration REFUSAL_RETRY = Duration.ofMinutes(1);

    private final KubernetesClient client;
    private final String toolsImage;
    private final Events events;
    private final BackupMetrics metrics;
    private final AccessCheck access;
    private final EnsembleStates states;
    private final Function<Ensemble, IssuedPasswords> passwords;
    private final IgnoredRestores ignoredRestores = new IgnoredRestores(this::exists);
    private volatile @Nullable ResourceCache<Ensemble> ensembles;

    public EnsembleJobsReconciler(
            KubernetesClient client,
            String toolsImage,
            CollectorRegistry registry,
            AccessCheck access,
            EnsembleStates states,
            Function<Ensemble, IssuedPasswords> passwords) {
        this.passwords = passwords;
        this.access = access;
        this.states = states;
        this.client = client;
        this.toolsImage = toolsImage;
        this.events = new Events(client);
        this.metrics = new BackupMetrics(InstantSource.system(), this::exists).register(registry);
    }

    private boolean exists(ResourceNames names) {
        ResourceCache<Ensemble> cache = ensembles;
        return cache != null
                && cache.get(new ResourceID(names.ensemble(), names.namespace()))
                        .isPresent();
    }

    @Override
    public List<EventSource<?, Ensemble>> prepareEventSources(EventSourceContext<Ensemble> context) {
        ensembles = context.getPrimaryCache();
        var backups = InformerEventSourceConfiguration.from(EnsembleBackup.class, Ensemble.class)
                .withInformerListLimit(Caches.PAGE_SIZE)
                .withSecondaryToPrimaryMapper(backup -> backup.getSpec() == null
                        ? Set.of()
                        : Set.of(new ResourceID(
                                backup.getSpec().ensemble(),
                                backup.getMetadata().getNamespace())))
                .build();
        return List.of(
                labeled(CronJob.class, context),
                labeled(Job.class, context),
                new InformerEventSource<>(backups, context));
    }

    private static <T extends HasMetadata> InformerEventSource<T, Ensemble> labeled(
            Class<T> kind, EventSourceContext<Ensemble> context) {
        return new InformerEventSource<>(
                InformerEventSourceConfiguration.from(kind, Ensemble.class)
                        .withInformerListLimit(Caches.PAGE_SIZE)
                        .withLabelSelector(Labels.BACKUP_OF)
                        .withSecondaryToPrimaryMapper(object -> Set.of(new ResourceID(
                                object.getMetadata().getLabels().get(Labels.BACKUP_OF),
                                object.getMetadata().getNamespace())))
                        .build(),
                context);
    }

    @Override
    public UpdateControl<Ensemble> reconcile(Ensemble ensemble, Context<Ensemble> context) {
        if (ensemble.getSpec() == null || ensemble.isMarkedForDeletion()) {
            return UpdateControl.noUpdate();
        }
        var names = new ResourceNames(
                ensemble.getMetadata().getNamespace(), ensemble.getMetadata().getName());
        var owner = new Owner(names.ensemble(), ensemble.getMetadata().getUid(), CommonMetadata.of(ensemble.getSpec()));
        var jobs = new BackupJobs(names, ensemble.getSpec(), toolsImage);
        reportAge(ensemble, names, context);
        var api = new KubernetesApi(client, names.namespace());
        boolean requested = RestoreJob.isRequested(ensemble, owner);
        boolean hasJob = context.getSecondaryResources(Job.class).stream()
                .anyMatch(job -> job.getMetadata().getName().equals(names.restoreJob()));
        List<PersistentVolumeClaim> pvcs =
                requested || hasJob || ensemble.getSpec().backupToRestore().isPresent()
                        ? api.list(PersistentVolumeClaim.class, Map.of(Labels.ENSEMBLE, owner.name()))
                        : List.of();
        if (ignoredRestores.isNewlyIgnored(ensemble, pvcs)) {
            String message = "spec.bootstrap.fromBackup is ignored, because the ensemble already has PVCs. Remove the"
                    + " field. To replace the data with a backup, run kubectl quorate restore";
            events.warn(
                    ensemble,
                    condition("Restored", Condition.Status.False, Problem.Reason.RestoreIgnored, message),
                    now());
        }
        if (requested
                || hasJob
                || pvcs.stream()
                        .anyMatch(pvc -> Labels.annotation(pvc, Labels.RESTORE).isPresent())) {
            try {
                // The old members of spec.restore still serve, so their backups continue.
                if (new RestoreJob(api, names, owner, toolsImage, access, passwords, pvcs, now())
                                .advance(message -> onRestored(ensemble, message))
                        && !requested) {
                    return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(RESTORE_POLL);
                }
            } catch (StaleViewException e) {
                return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(RESTORE_POLL);
            }
        }
        boolean hasJobs = BackupSchedule.of(ensemble).isPresent()
                || !context.getSecondaryResources(Job.class).isEmpty();
        Provenance provenance = hasJobs ? Provenance.read(client, ensemble) : Provenance.ORIGINAL;
        Optional<String> refusal = keepSchedule(new BackupSchedule(client, ensemble, owner, jobs, provenance), context);
        states.of(ensemble).backups().report(ensemble, context.getSecondaryResources(EnsembleBackup.class), refusal);
        if (refusal.isEmpty()) {
            return provenance.known() && !requested
                    ? UpdateControl.noUpdate()
                    : UpdateControl.<Ensemble>noUpdate().rescheduleAfter(SLOW_POLL);
        }
        events.warn(
                ensemble,
                condition("BackupScheduled", Condition.Status.False, StatusReason.ScheduleRefused, refusal.get()),
                now());
        return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(REFUSAL_RETRY);
    }

    private void onRestored(Ensemble ensemble, String message) {
        events.inform(ensemble, condition("Restored", Condition.Status.True, StatusReason.Restored, message), now());
    }

    /** Returns why {@code spec.backup} is not in effect. */
    private Optional<String> keepSchedule(BackupSchedule schedule, Context<Ensemble> context) {
        try {
            if (schedule.deleteRestored(
                    context.getSecondaryResources(CronJob.class), context.getSecondaryResources(Job.class))) {
                return Optional.empty(); // The deletion triggers the next reconciliation.
            }
            schedule.recordRuns(
                    context.getSecondaryResources(Job.class), context.getSecondaryResources(EnsembleBackup.class));
            return schedule.apply(context.getSecondaryResources(CronJob.class), access);
        } catch (KubernetesClientException e) {
            if (!ClusterApi.isRefusal(e) || e.getStatus() == null) {
                throw e;
            }
            return Optional.of(
                    "The API server refused spec.backup: " + e.getStatus().getMessage());
        }
    }

    /** A schedule that has no CronJob counts from the Ensemble's creation, so that its failure raises the alert. */
    private void reportAge(Ensemble ensemble, ResourceNames names, Context<Ensemble> context) {
        Optional<BackupSpec> scheduled = BackupSchedule.of(ensemble);
        HasMetadata began = context.getSecondaryResources(CronJob.class).stream()
                .<HasMetadata>map(cronJob -> cronJob)
                .findFirst()
                .orElse(ensemble);
        metrics.report(
                names,
                context.getSecondaryResources(EnsembleBackup.class),
                scheduled.isPresent() ? Instant.parse(began.getMetadata().getCreationTimestamp()) : null,
                Labels.restoredAt(ensemble).orElse(null),
                scheduled
                        .filter(backup ->
                                !Boolean.TRUE.equals(ensemble.getSpec().hibernated()))
                        .map(backup -> Duration.ofHours(backup.maxAgeHours()))
                        .orElse(null));
    }

    private static Condition condition(String type, Condition.Status status, Enum<?> reason, String message) {
        return new Condition(type, status, reason.name(), message, now().toString(), 0);
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }
}
