package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.BackupStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what an Ensemble's status says about its backups. */
class BackupHealthTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final Condition SOUND =
            new Condition("Degraded", Condition.Status.False, "Sound", "Nothing is broken", NOW.toString(), 1);
    private static final EnsembleStatus MEMBERS = new EnsembleStatus(
            1,
            null,
            null,
            3,
            3,
            null,
            null,
            List.of(),
            null,
            List.of(),
            List.of(SOUND),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null);

    private boolean available = true;
    private BackupHealth health = new BackupHealth(() -> available);
    private final Ensemble ensemble = Serialization.unmarshal("""
            metadata: {name: zk, uid: cr, creationTimestamp: '2026-03-01T01:00:00Z'}
            spec: {backup: {schedule: '@hourly', destination: {pvc: {claimName: c}}}}
            """, Ensemble.class);

    @Test
    void failedScheduledBackupDegradesUntilOneSucceeds() {
        Condition degraded = report(backup(2, "Completed", true), backup(3, "Failed", true));
        assertThat(degraded.status()).isEqualTo(Condition.Status.True);
        assertThat(degraded.reason()).isEqualTo("BackupFailed");
        assertThat(degraded.message()).contains("b3", "HTTP 403");
        assertThat(ensemble.getStatus().backup()).isEqualTo(new BackupStatus("b2", time(2), "b3", time(3), "HTTP 403"));

        health = new BackupHealth(() -> available);
        assertThat(write()).as("after a restart of the operator").isEqualTo(degraded);

        assertThat(report(backup(3, "Failed", true), backup(4, "Completed", false)))
                .isEqualTo(SOUND);
        report();
        assertThat(ensemble.getStatus().backup()).isEqualTo(new BackupStatus("b4", time(4), "b3", time(3), "HTTP 403"));
    }

    @Test
    void failedRequestIsMentionedWithoutAnAlert() {
        Condition degraded = report(backup(2, "Failed", false));
        assertThat(degraded.status()).isEqualTo(Condition.Status.False);
        assertThat(degraded.message()).contains("b2", "HTTP 403").doesNotContain("Nothing is broken");
    }

    @Test
    void backupThatCannotStartIsMentioned() {
        assertThat(report(backup(2, "Running", true, "The Pod of Job b2 cannot start"))
                        .message())
                .contains("b2 cannot start");
    }

    @Test
    void backupOfAnEarlierEnsembleDoesNotCount() {
        assertThat(report(backup(0, "Completed", false), backup(0, "Failed", false)))
                .isEqualTo(SOUND);
        assertThat(ensemble.getStatus().backup()).isNull();
    }

    @Test
    void backupOfTheSameClusterCountsAfterTheEnsembleIsRecreated() {
        ensemble.getMetadata().getAnnotations().put(Labels.FOUNDED, "another");
        report(backup(0, "Completed", false));
        assertThat(ensemble.getStatus().backup()).isNull();

        ensemble.getMetadata().getAnnotations().put(Labels.FOUNDED, "first");
        report(backup(0, "Completed", false));
        assertThat(ensemble.getStatus().backup()).isEqualTo(new BackupStatus("b0", time(0), null, null, null));
    }

    @Test
    void backupOfReplacedDataDoesNotCount() {
        report(backup(2, "Failed", true), backup(3, "Completed", true));
        ensemble.getMetadata().getAnnotations().put(Labels.RESTORED_AT, time(4));

        assertThat(report(backup(2, "Failed", true), backup(3, "Completed", true)))
                .isEqualTo(SOUND);
        assertThat(ensemble.getStatus().backup()).isEqualTo(new BackupStatus(null, null, "b2", time(2), "HTTP 403"));
        report(backup(5, "Completed", true));
        assertThat(ensemble.getStatus().backup())
                .extracting(BackupStatus::lastSuccess)
                .isEqualTo("b5");
    }

    @Test
    void scheduleThatIsNotInEffectDegrades() {
        health.report(ensemble, List.of(), Optional.of("It is refused"));
        assertThat(write().reason()).isEqualTo("ScheduleRefused");
        available = false;
        assertThat(write().message()).contains("runs no backups");
    }

    private Condition report(EnsembleBackup... backups) {
        health.report(ensemble, List.of(backups), Optional.empty());
        return write();
    }

    private Condition write() {
        ensemble.setStatus(health.addTo(MEMBERS, ensemble, NOW));
        return ensemble.getStatus().conditions().getFirst();
    }

    private static String time(int hour) {
        return "2026-03-01T%02d:00:00Z".formatted(hour);
    }

    private static EnsembleBackup backup(int hour, String phase, boolean scheduled) {
        return backup(hour, phase, scheduled, "HTTP 403");
    }

    private static EnsembleBackup backup(int hour, String phase, boolean scheduled, String message) {
        return Serialization.unmarshal(
                """
                metadata: {name: b%1$d, creationTimestamp: '%2$s', labels: {%3$s}}
                spec: {ensemble: zk}
                status: {phase: %4$s, clusterId: first, takenAt: '%2$s', conditions: [
                  {type: Ready, status: 'False', reason: R, message: %5$s, lastTransitionTime: '%2$s'}]}
                """.formatted(hour, time(hour), scheduled ? "quorate.dev/scheduled: 'true'" : "", phase, message),
                EnsembleBackup.class);
    }
}
