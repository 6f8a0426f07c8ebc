package dev.quorate.cli.kube;

import dev.quorate.cli.terminal.Table;
import dev.quorate.crds.BackupStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.crds.TlsStatus;
import dev.quorate.crds.ToleranceStatus;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One row for each Ensemble, the worst first. It asks no member, so it shows what the operator has last seen. */
record FleetReport(List<Row> ensembles) {
    /** The worst first. The names are public API. */
    enum Health {
        Critical,
        /** No operator is active, so the status is outdated. */
        Unknown,
        Degraded,
        NotReady,
        Warning,
        Hibernated,
        Healthy;

        boolean failsStatus() {
            return compareTo(NotReady) <= 0;
        }
    }

    /**
     * @param lastBackupTime after a restore, the time of its switch until the new cluster has a backup
     * @param reason the code of the worst problem, or else why the Ensemble is not Ready
     */
    record Row(
            String namespace,
            String name,
            Health health,
            @Nullable String version,
            @Nullable ToleranceStatus tolerance,
            @Nullable String lastBackupTime,
            @Nullable String certificateNotAfter,
            @Nullable String reason,
            List<ProblemStatus> problems) {}

    static FleetReport fetch(KubernetesClient client, boolean allNamespaces) {
        var resources = client.resources(Ensemble.class);
        var absenceByLease = new HashMap<Optional<String>, Optional<String>>();
        return new FleetReport((allNamespaces ? resources.inAnyNamespace().list() : resources.list())
                .getItems().stream()
                        .map(ensemble -> row(
                                ensemble,
                                absenceByLease.computeIfAbsent(
                                        Optional.ofNullable(ensemble.getStatus())
                                                .map(EnsembleStatus::operatorLease),
                                        lease -> Optional.ofNullable(OperatorLease.absence(client, ensemble)))))
                        .sorted(Comparator.comparing(Row::health)
                                .thenComparing(Row::namespace)
                                .thenComparing(Row::name))
                        .toList());
    }

    private static Row row(Ensemble ensemble, Optional<String> operatorAbsence) {
        Optional<EnsembleStatus> status = Optional.ofNullable(ensemble.getStatus());
        List<ProblemStatus> problems =
                Verdict.of(null, ensemble, operatorAbsence.orElse(null)).problems();
        Optional<String> notReady = KubeCommand.conditions(ensemble).stream()
                .filter(condition -> condition.type().equals("Ready") && condition.status() != Condition.Status.True)
                .map(Condition::reason)
                .findFirst();
        return new Row(
                ensemble.getMetadata().getNamespace(),
                ensemble.getMetadata().getName(),
                operatorAbsence.isPresent() ? Health.Unknown : health(ensemble, problems, notReady),
                status.map(EnsembleStatus::version).orElse(null),
                status.map(EnsembleStatus::tolerance).orElse(null),
                status.map(EnsembleStatus::backup)
                        .map(BackupStatus::lastSuccessTime)
                        .or(() -> Labels.restoredAt(ensemble).map(Instant::toString))
                        .orElse(null),
                status.map(EnsembleStatus::tls)
                        .filter(FleetReport::usesCertificate)
                        .map(TlsStatus::notAfter)
                        .orElse(null),
                problems.isEmpty() ? notReady.orElse(null) : problems.getFirst().code(),
                problems);
    }

    private static boolean usesCertificate(TlsStatus tls) {
        return !Stream.of(tls.peers(), tls.admin(), tls.clients()).allMatch("Disabled"::equals);
    }

    private static Health health(Ensemble ensemble, List<ProblemStatus> problems, Optional<String> notReady) {
        if (problems.stream().anyMatch(Verdict::isCritical)) {
            return Health.Critical;
        } else if (KubeCommand.condition(ensemble, "Degraded", Condition.Status.True)
                .isPresent()) {
            return Health.Degraded;
        } else if (!EnsembleStatusCommand.isReady(ensemble)) {
            return notReady.equals(Optional.of("Hibernated")) ? Health.Hibernated : Health.NotReady;
        }
        return problems.isEmpty() ? Health.Healthy : Health.Warning;
    }

    long failing() {
        return ensembles.stream().filter(row -> row.health().failsStatus()).count();
    }

    Table table(Instant now) {
        var table =
                new Table("NAMESPACE", "NAME", "HEALTH", "VERSION", "TOLERATES", "BACKUP", "CERTIFICATE", "PROBLEM");
        for (Row row : ensembles) {
            table.row(
                    row.namespace(),
                    row.name(),
                    row.health(),
                    row.version(),
                    row.tolerance() == null ? null : row.tolerance().members(),
                    relative(row.lastBackupTime(), now),
                    relative(row.certificateNotAfter(), now),
                    row.reason());
        }
        return table;
    }

    /** Returns a text such as {@code 5h ago} or {@code in 89d}. */
    private static @Nullable String relative(@Nullable String time, Instant now) {
        if (time == null) {
            return null;
        }
        try {
            Duration ahead = Duration.between(now, Instant.parse(time));
            Duration span = ahead.abs();
            String text = span.toDays() >= 2
                    ? span.toDays() + "d"
                    : span.toHours() >= 2
                            ? span.toHours() + "h"
                            : span.toMinutes() >= 2 ? span.toMinutes() + "m" : span.toSeconds() + "s";
            return ahead.isPositive() ? "in " + text : text + " ago";
        } catch (DateTimeParseException edited) {
            return time;
        }
    }
}
