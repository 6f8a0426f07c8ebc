package dev.quorate.operator.reconcile.backup;

import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.status.StatusReason;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Exports how old each ensemble's last good backup is, how old it may be, and whether its retention works. */
public final class BackupMetrics extends Collector {
    private static final List<String> LABELS = List.of("namespace", "ensemble");

    private record Freshness(Instant since, @Nullable Duration maxAge, boolean pruneFailed) {}

    private final Map<ResourceNames, Freshness> ensembles = new ConcurrentHashMap<>();
    private final InstantSource clock;
    private final Predicate<ResourceNames> exists;

    /** @param exists whether the Ensemble of these names still exists */
    public BackupMetrics(InstantSource clock, Predicate<ResourceNames> exists) {
        this.clock = clock;
        this.exists = exists;
    }

    /**
     * @param scheduledSince when the schedule began, which counts until there is a backup; null without a schedule
     * @param restoredAt when a restore has replaced the data, which counts until the new cluster has a backup, or null
     * @param maxAge null if no backup is due
     */
    void report(
            ResourceNames names,
            Collection<EnsembleBackup> backups,
            @Nullable Instant scheduledSince,
            @Nullable Instant restoredAt,
            @Nullable Duration maxAge) {
        Optional<Instant> since = backups.stream()
                // A backup of an earlier point in time does not protect the current data.
                .filter(backup -> BackupStatuses.phase(backup) == Phase.Completed
                        && backup.getSpec().at() == null)
                .flatMap(backup -> parse(backup.getStatus().takenAt()))
                .max(Comparator.naturalOrder())
                .or(() -> Optional.ofNullable(scheduledSince))
                .map(time -> restoredAt != null && restoredAt.isAfter(time) ? restoredAt : time);
        boolean pruneFailed = scheduledSince != null && hasLastPruneFailed(backups);
        since.ifPresentOrElse(
                time -> ensembles.put(names, new Freshness(time, maxAge, pruneFailed)), () -> ensembles.remove(names));
    }

    private static boolean hasLastPruneFailed(Collection<EnsembleBackup> backups) {
        return backups.stream()
                .filter(backup -> BackupStatuses.phase(backup) == Phase.Completed && BackupStatuses.isScheduled(backup))
                .max(Comparator.comparing(backup ->
                        parse(backup.getStatus().takenAt()).findFirst().orElse(Instant.MIN)))
                .stream()
                .flatMap(backup -> backup.getStatus().conditions().stream())
                .anyMatch(condition -> condition.reason().equals(StatusReason.PruneFailed.name()));
    }

    private static Stream<Instant> parse(@Nullable String time) {
        try {
            return time == null ? Stream.empty() : Stream.of(Instant.parse(time));
        } catch (DateTimeParseException edited) {
            return Stream.empty();
        }
    }

    @Override
    public List<MetricFamilySamples> collect() {
        var age = new GaugeMetricFamily(
                "quorate_ensemble_backup_age_seconds",
                "Seconds since the last good backup was taken. Without one, since the schedule began or a restore replaced the data.",
                LABELS);
        var maxAge = new GaugeMetricFamily(
                "quorate_ensemble_backup_max_age_seconds",
                "The value of spec.backup.maxAgeHours in seconds. Absent without a schedule, and in hibernation.",
                LABELS);
        var pruneFailed = new GaugeMetricFamily(
                "quorate_ensemble_backup_prune_failed",
                "1 if the last scheduled backup could not delete the backups beyond spec.backup.keep.",
                LABELS);
        ensembles.keySet().removeIf(exists.negate());
        ensembles.forEach((names, freshness) -> {
            List<String> labels = List.of(names.namespace(), names.ensemble());
            age.addMetric(labels, (double)
                    Duration.between(freshness.since(), clock.instant()).toSeconds());
            pruneFailed.addMetric(labels, freshness.pruneFailed() ? 1 : 0);
            if (freshness.maxAge() != null) {
                maxAge.addMetric(labels, (double) freshness.maxAge().toSeconds());
            }
        });
        return List.of(age, maxAge, pruneFailed);
    }
}
