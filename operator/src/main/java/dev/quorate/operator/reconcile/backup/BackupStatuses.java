package dev.quorate.operator.reconcile.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.JobProgress;
import dev.quorate.operator.status.StatusReason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the status of an EnsembleBackup. */
record BackupStatuses(EnsembleBackup backup, Instant now) {
    static @Nullable Phase phase(EnsembleBackup backup) {
        return backup.getStatus() == null ? null : backup.getStatus().phase();
    }

    static boolean isScheduled(EnsembleBackup backup) {
        return backup.getMetadata().getLabels().containsKey(Labels.SCHEDULED);
    }

    EnsembleBackupStatus pending(String message) {
        return withoutResult(Phase.Pending, StatusReason.BackupPending, message);
    }

    EnsembleBackupStatus failed(String message) {
        return failed(message, now.toString());
    }

    /** The condition has the time of the failure, which the Ensemble's status compares with that of other backups. */
    private EnsembleBackupStatus failed(String message, String time) {
        return withoutResult(
                Phase.Failed,
                new Condition(
                        "Ready",
                        Status.False,
                        StatusReason.BackupFailed.name(),
                        message,
                        time,
                        backup.getMetadata().getGeneration()));
    }

    EnsembleBackupStatus of(JobProgress progress) {
        if (!progress.isFinished()) {
            String name = progress.job().getMetadata().getName();
            return withoutResult(
                    Phase.Running,
                    StatusReason.BackupRunning,
                    progress.obstacle()
                            .map(obstacle -> JobProgress.cannotStart(progress.job(), obstacle))
                            .orElse("Job " + name + " is taking the backup. If this lasts, see: kubectl -n "
                                    + backup.getMetadata().getNamespace() + " describe pods -l job-name=" + name));
        }
        Optional<JsonNode> result = progress.result(BackupJobs.BACKUP);
        return result.isPresent()
                ? completed(result.get(), progress)
                : failed(
                        progress.failure() + lastObstacle(progress),
                        progress.failureTime().orElse(now.toString()));
    }

    /** At its deadline a Job deletes the Pod that never started, and says only that the time is up. */
    private String lastObstacle(JobProgress progress) {
        return Stream.ofNullable(backup.getStatus())
                .flatMap(before -> before.conditions().stream())
                .map(Condition::message)
                .filter(message -> progress.pods().isEmpty() && message.startsWith(JobProgress.CANNOT_START))
                .findFirst()
                .map(message -> ". " + message)
                .orElse("");
    }

    private EnsembleBackupStatus completed(JsonNode result, JobProgress progress) {
        String location = result.path("location").asText();
        var conditions = new ArrayList<>(List.of(
                condition("Ready", Status.True, StatusReason.BackupCompleted, "Wrote and verified " + location)));
        if (isScheduled(backup)) {
            conditions.add(progress.result(BackupJobs.PRUNE)
                    .map(pruned -> condition("Pruned", Status.True, StatusReason.BackupsPruned, describePruned(pruned)))
                    .orElseGet(() -> condition("Pruned", Status.False, StatusReason.PruneFailed, progress.failure())));
        }
        return new EnsembleBackupStatus(
                backup.getMetadata().getGeneration(),
                Phase.Completed,
                conditions,
                BackupJobs.file(location, isScheduled(backup)),
                result.path("zxid").asText(),
                result.path("time").asText(),
                result.path("created").asText(),
                result.path("clusterId").asText(),
                result.path("znodes").asLong(),
                result.path("bytes").asLong());
    }

    private static String describePruned(JsonNode result) {
        int unreadable = result.path("unreadable").asInt();
        return "Older backups deleted: " + result.path("deleted").asInt()
                + (unreadable == 0 ? "" : ". Kept because they are archived or unreadable: " + unreadable);
    }

    private EnsembleBackupStatus withoutResult(Phase phase, StatusReason reason, String message) {
        return withoutResult(phase, condition("Ready", Status.False, reason, message));
    }

    private EnsembleBackupStatus withoutResult(Phase phase, Condition ready) {
        return new EnsembleBackupStatus(
                backup.getMetadata().getGeneration(), phase, List.of(ready), null, null, null, null, null, null, null);
    }

    private Condition condition(String type, Status status, StatusReason reason, String message) {
        String since = Stream.ofNullable(backup.getStatus())
                .flatMap(before -> before.conditions().stream())
                .filter(old -> old.type().equals(type) && old.status() == status)
                .map(Condition::lastTransitionTime)
                .findFirst()
                .orElse(now.toString());
        return new Condition(
                type,
                status,
                reason.name(),
                message,
                since,
                backup.getMetadata().getGeneration());
    }
}
