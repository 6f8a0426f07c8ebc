package dev.quorate.operator.reconcile.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.JobProgress;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests how the outcomes of backup Jobs appear in the status and the metrics, and which backup records are retained.
 */
class BackupReportingTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final String WRITTEN = """
            {name: backup, state: {terminated: {exitCode: 0, message: '{"location": "s3://b/p/scheduled/a.qbk",
              "znodes": 5, "created": "2026-03-01T11:00:00Z"}'}}}""";

    @Test
    void backupCountsAlthoughRetentionFailed() {
        var status = status("Failed", WRITTEN + """
                , {name: prune, state: {terminated: {exitCode: 5, message: '{"error": "Access denied"}'}}}""");

        assertThat(status.phase()).isEqualTo(Phase.Completed);
        assertThat(status.file()).isEqualTo("scheduled/a.qbk");
        assertThat(status.conditions().getLast())
                .extracting(Condition::reason, Condition::message)
                .containsExactly("PruneFailed", "Access denied");
    }

    @Test
    void failureNamesItsCause() {
        var status = status("Failed", "{name: backup, state: {terminated: {exitCode: 137, reason: OOMKilled}}}");

        assertThat(status.phase()).isEqualTo(Phase.Failed);
        assertThat(status.conditions().getFirst().message()).contains("out of memory");
    }

    @Test
    void podThatCannotStartIsExplained() {
        var status = status("Other", "{name: backup, state: {waiting: {reason: ErrImagePull, message: not found}}}");

        assertThat(status.phase()).isEqualTo(Phase.Running);
        assertThat(status.conditions().getFirst().message()).contains("ErrImagePull: not found");
    }

    @Test
    void sidecarIsNamedOnlyIfItKeepsOurContainerFromStarting() {
        String exited = "{name: mesh, state: {terminated: {exitCode: 143}}}";
        String waits = "{name: mesh, state: {waiting: {reason: ErrImagePull, message: not found}}}";

        assertThat(message("Failed", exited + ", {name: backup, state: {terminated: {exitCode: 1}}}"))
                .isEqualTo("Exit code 1");
        assertThat(message("Failed", exited)).contains("did not start", "container mesh");
        assertThat(message("Other", waits)).contains("container mesh: ErrImagePull");
    }

    private static String message(String jobCondition, String containers) {
        return status(jobCondition, containers).conditions().getFirst().message();
    }

    @Test
    void failuresDoNotPushOutTheRecordsOfGoodBackups() {
        var oldest = backup(1, Phase.Completed);
        var backups = List.of(oldest, backup(2, Phase.Completed), backup(3, Phase.Failed), backup(4, Phase.Running));

        assertThat(BackupSchedule.expired(backups, 1, "present")).containsExactly(oldest);
        assertThat(BackupSchedule.expired(backups, 1, "restored"))
                .as("of a replaced cluster")
                .isEmpty();
    }

    @Test
    void ageCountsFromTheLastGoodBackupOrElseFromTheSchedule() {
        var names = new ResourceNames("ns", "zk");
        Set<ResourceNames> existing = new HashSet<>(Set.of(names));
        var registry = new CollectorRegistry();
        BackupMetrics metrics = new BackupMetrics(InstantSource.fixed(NOW), existing::contains).register(registry);
        Instant scheduled = NOW.minus(Duration.ofDays(1));

        metrics.report(names, List.of(backup(3, Phase.Failed)), scheduled, null, Duration.ofHours(26));
        assertThat(age(registry)).isEqualTo(86_400);
        metrics.report(names, List.of(backup(10, Phase.Completed), backup(11, Phase.Failed)), scheduled, null, null);
        assertThat(age(registry)).isEqualTo(7200);

        metrics.report(names, List.of(backup(10, Phase.Completed)), scheduled, NOW.minusSeconds(5400), null);
        assertThat(age(registry)).as("since a restore").isEqualTo(5400);
        metrics.report(names, List.of(backup(11, Phase.Completed)), scheduled, NOW.minusSeconds(5400), null);
        assertThat(age(registry)).isEqualTo(3600);
        existing.clear();
        assertThat(age(registry)).isNull();
    }

    private static @Nullable Double age(CollectorRegistry registry) {
        return registry.getSampleValue(
                "quorate_ensemble_backup_age_seconds", new String[] {"namespace", "ensemble"}, new String[] {"ns", "zk"
                });
    }

    private static EnsembleBackupStatus status(String jobCondition, String containers) {
        Job job = Serialization.unmarshal(
                "kind: Job\nmetadata: {name: b}\nstatus: {conditions: [{type: " + jobCondition + ", status: 'True'}]}",
                Job.class);
        Pod pod = Serialization.unmarshal("kind: Pod\nstatus: {containerStatuses: [" + containers + "]}", Pod.class);
        return new BackupStatuses(backup(1, Phase.Running), NOW).of(new JobProgress(job, List.of(pod)));
    }

    private static EnsembleBackup backup(int hour, Phase phase) {
        String time = "'2026-03-01T%02d:00:00Z'".formatted(hour);
        return Serialization.unmarshal("""
                metadata: {name: b%d, generation: 1, creationTimestamp: %s, labels: {quorate.dev/scheduled: 'true'}}
                spec: {ensemble: zk}
                status: {phase: %s, takenAt: %s, clusterId: present}
                """.formatted(hour, time, phase, time), EnsembleBackup.class);
    }

    @Test
    void failedRetentionIsExportedUntilALaterBackupPrunes() {
        var names = new ResourceNames("ns", "zk");
        var registry = new CollectorRegistry();
        BackupMetrics metrics = new BackupMetrics(InstantSource.fixed(NOW), any -> true).register(registry);
        EnsembleBackup unpruned = backup(10, Phase.Completed);
        unpruned.setStatus(status("Failed", """
                {name: backup, state: {terminated: {exitCode: 0, message: '{"created": "2026-03-01T10:00:00Z"}'}}},
                {name: prune, state: {terminated: {exitCode: 5, message: '{"error": "Denied"}'}}}"""));
        Supplier<Double> failed = () -> registry.getSampleValue(
                "quorate_ensemble_backup_prune_failed", new String[] {"namespace", "ensemble"}, new String[] {"ns", "zk"
                });

        metrics.report(names, List.of(backup(9, Phase.Completed), unpruned, backup(11, Phase.Failed)), NOW, null, null);
        assertThat(failed.get()).isEqualTo(1);
        metrics.report(names, List.of(unpruned, backup(11, Phase.Completed)), NOW, null, null);
        assertThat(failed.get()).isEqualTo(0);
    }
}
