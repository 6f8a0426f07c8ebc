package dev.quorate.operator.reconcile;

import dev.quorate.crds.BackupSpec;
import dev.quorate.crds.BackupStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.JobProgress;
import dev.quorate.operator.status.ProblemStatuses;
import dev.quorate.operator.status.StatusReason;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the state of an ensemble's backups to its status: {@code status.backup}, and the condition Degraded while its
 * schedule produces no backups. The reconciler of Jobs reports here, so the status keeps a single writer. Ready is not
 * affected, because the members serve.
 */
public final class BackupHealth {
    private static final String DEGRADED = "Degraded";
    private static final Set<String> REASONS =
            Set.of(StatusReason.BackupFailed.name(), StatusReason.ScheduleRefused.name());

    private record Report(List<EnsembleBackup> backups, Optional<String> refusal) {}

    /** A finished backup. */
    private record Outcome(String name, String time, String message) {}

    private final BooleanSupplier available;
    private volatile @Nullable Report lastReport;

    /** @param available whether this operator runs Jobs at all */
    BackupHealth(BooleanSupplier available) {
        this.available = available;
    }

    /** @param refusal why {@code spec.backup} is not in effect */
    public void report(Ensemble ensemble, Collection<EnsembleBackup> backups, Optional<String> refusal) {
        // Backups on request outlive an earlier Ensemble of the same name. They count if its cluster lives on.
        Instant created = instant(ensemble.getMetadata().getCreationTimestamp());
        Optional<String> clusterId = Labels.annotation(ensemble, Labels.FOUNDED);
        List<EnsembleBackup> own = backups.stream()
                .filter(backup -> backup.getStatus() != null
                        && (!instant(backup.getMetadata().getCreationTimestamp())
                                        .isBefore(created)
                                || clusterId
                                        .filter(id ->
                                                id.equals(backup.getStatus().clusterId()))
                                        .isPresent()))
                .sorted(Comparator.comparing(backup -> backup.getMetadata().getName()))
                .toList();
        lastReport = new Report(own, refusal);
    }

    /** Returns the new status with the state of the backups. */
    EnsembleStatus addTo(EnsembleStatus status, Ensemble ensemble, Instant now) {
        Report report = !available.getAsBoolean()
                ? new Report(
                        List.of(),
                        Optional.of("This operator runs no backups. Its log says why")
                                .filter(why -> hasSchedule(ensemble)))
                : lastReport;
        BackupStatus backup = summary(ensemble, report == null ? List.of() : report.backups());
        List<Condition> conditions = status.conditions().stream()
                .map(condition -> condition.type().equals(DEGRADED) && condition.status() == Status.False
                        ? degraded(condition, ensemble, report, backup, now)
                        : condition)
                .toList();
        // The list names a failed backup also while a fault of the members takes the condition.
        var sound = new Condition(DEGRADED, Status.False, StatusReason.Sound.name(), "", now.toString(), 0);
        List<ProblemStatus> problems = Stream.concat(
                        ProblemStatuses.of(status),
                        Stream.of(degraded(sound, ensemble, report, backup, now))
                                .filter(failed -> failed.status() == Status.True)
                                .map(failed -> ProblemStatuses.ofReason(failed.reason(), false, failed.message())))
                .toList();
        return new EnsembleStatus(
                status.observedGeneration(),
                status.clusterId(),
                status.leader(),
                status.readyMembers(),
                status.replicas(),
                status.selector(),
                status.version(),
                status.clientEndpoints(),
                status.binding(),
                status.members(),
                conditions,
                status.tls(),
                status.readyOfDesired(),
                backup,
                status.image(),
                status.replaced(),
                status.featureLevel(),
                problems.isEmpty() ? null : problems,
                status.tolerance(),
                status.operatorLease(),
                status.claimPolicy(),
                status.access(),
                status.restore());
    }

    /** The previous status counts too, because deleting an EnsembleBackup deletes no backup. */
    private static @Nullable BackupStatus summary(Ensemble ensemble, List<EnsembleBackup> backups) {
        Optional<BackupStatus> before =
                Optional.ofNullable(ensemble.getStatus()).map(EnsembleStatus::backup);
        // A backup of an earlier point in time does not protect the current data.
        Optional<Outcome> success = newest(
                        before.stream().flatMap(old -> outcome(old.lastSuccess(), old.lastSuccessTime(), "")),
                        in(backups, Phase.Completed)
                                .filter(backup -> backup.getSpec().at() == null)
                                .flatMap(backup -> outcome(
                                        backup.getMetadata().getName(),
                                        backup.getStatus().takenAt(),
                                        "")))
                // Nor does one of the data that a restore has replaced.
                .filter(newest -> !instant(newest.time()).isBefore(restoredAt(ensemble)));
        Optional<Outcome> failure = newest(
                before.stream()
                        .flatMap(old -> outcome(old.lastFailure(), old.lastFailureTime(), old.lastFailureMessage())),
                in(backups, Phase.Failed).flatMap(BackupHealth::readiness));
        return success.isEmpty() && failure.isEmpty()
                ? null
                : new BackupStatus(
                        success.map(Outcome::name).orElse(null),
                        success.map(Outcome::time).orElse(null),
                        failure.map(Outcome::name).orElse(null),
                        failure.map(Outcome::time).orElse(null),
                        failure.map(Outcome::message).orElse(null));
    }

    /** @param sound the condition as far as the members are concerned */
    private static Condition degraded(
            Condition sound, Ensemble ensemble, @Nullable Report report, @Nullable BackupStatus backup, Instant now) {
        Optional<Condition> before = Stream.ofNullable(ensemble.getStatus())
                .flatMap(status -> status.conditions().stream())
                .filter(old -> old.type().equals(DEGRADED) && old.status() == Status.True)
                .findFirst();
        if (report == null) { // The operator has just started.
            return before.filter(old -> REASONS.contains(old.reason())).orElse(sound);
        }
        String since = before.map(Condition::lastTransitionTime).orElse(now.toString());
        if (report.refusal().isPresent()) {
            return broken(
                    sound,
                    StatusReason.ScheduleRefused,
                    "No scheduled backups are taken. " + report.refusal().get(),
                    since);
        }
        Instant lastSuccess = backup == null || backup.lastSuccessTime() == null
                ? restoredAt(ensemble)
                : instant(backup.lastSuccessTime());
        Optional<Outcome> scheduled = newest(
                        Stream.empty(),
                        in(report.backups(), Phase.Failed)
                                .filter(each -> hasSchedule(ensemble)
                                        && each.getMetadata().getLabels().containsKey(Labels.SCHEDULED))
                                .flatMap(BackupHealth::readiness))
                .filter(failure -> instant(failure.time()).isAfter(lastSuccess));
        if (scheduled.isPresent()) {
            return broken(sound, StatusReason.BackupFailed, describe(scheduled.get()), since);
        }
        // A failed request or a Pod that waits is mentioned, but raises no alert.
        return Stream.concat(
                        Stream.concat(in(report.backups(), Phase.Pending), in(report.backups(), Phase.Running))
                                .flatMap(BackupHealth::readiness)
                                .map(Outcome::message)
                                .filter(message -> message.startsWith(JobProgress.CANNOT_START)),
                        Stream.ofNullable(backup)
                                .flatMap(last ->
                                        outcome(last.lastFailure(), last.lastFailureTime(), last.lastFailureMessage()))
                                .filter(failure -> instant(failure.time()).isAfter(lastSuccess))
                                .map(BackupHealth::describe))
                .findFirst()
                .map(note -> new Condition(
                        DEGRADED,
                        Status.False,
                        sound.reason(),
                        "No member is broken. " + note,
                        sound.lastTransitionTime(),
                        sound.observedGeneration()))
                .orElse(sound);
    }

    private static Condition broken(Condition sound, StatusReason reason, String message, String since) {
        return new Condition(DEGRADED, Status.True, reason.name(), message, since, sound.observedGeneration());
    }

    private static String describe(Outcome failure) {
        return "Backup " + failure.name() + " failed at " + failure.time() + ", and none has succeeded since: "
                + failure.message();
    }

    private static Instant restoredAt(Ensemble ensemble) {
        return Labels.restoredAt(ensemble).orElse(Instant.MIN);
    }

    private static boolean hasSchedule(Ensemble ensemble) {
        BackupSpec backup = ensemble.getSpec().backup();
        return backup != null && backup.schedule() != null;
    }

    private static Stream<EnsembleBackup> in(List<EnsembleBackup> backups, Phase phase) {
        return backups.stream().filter(backup -> backup.getStatus().phase() == phase);
    }

    private static Stream<Outcome> readiness(EnsembleBackup backup) {
        return backup.getStatus().conditions().stream()
                .filter(condition -> condition.type().equals("Ready"))
                .flatMap(ready -> outcome(backup.getMetadata().getName(), ready.lastTransitionTime(), ready.message()));
    }

    private static Stream<Outcome> outcome(@Nullable String name, @Nullable String time, @Nullable String message) {
        return name == null || time == null || message == null
                ? Stream.empty()
                : Stream.of(new Outcome(name, time, message));
    }

    private static Optional<Outcome> newest(Stream<Outcome> earlier, Stream<Outcome> current) {
        return Stream.concat(earlier, current).max(Comparator.comparing(outcome -> instant(outcome.time())));
    }

    /** An absent or edited time is older than all others. */
    private static Instant instant(@Nullable String time) {
        try {
            return time == null ? Instant.MIN : Instant.parse(time);
        } catch (DateTimeParseException edited) {
            return Instant.MIN;
        }
    }
}
