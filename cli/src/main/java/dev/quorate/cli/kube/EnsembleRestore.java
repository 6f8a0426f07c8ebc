package dev.quorate.cli.kube;

import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.DurationConverter;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupSpec;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The mixin with which {@code kubectl quorate restore} selects a backup, requests it in {@code spec.restore}, and waits. */
public final class EnsembleRestore {
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(10);

    @Option(names = "--latest", description = "Replace all data with the newest completed EnsembleBackup.")
    private boolean latest;

    @Option(names = "--backup", paramLabel = "NAME", description = "Replace all data with this EnsembleBackup.")
    private @Nullable String name;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Replace all data with this file, relative to the folder of spec.backup.destination.")
    private @Nullable String file;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.OrZero.class,
            description =
                    "How long to wait until all data is replaced and the members serve. 0 does not wait. Default: 10m.")
    private @Nullable Duration wait;

    /** @param served whether the restore has succeeded and its members serve. If not, it was not awaited */
    public record Outcome(RestoreSpec request, boolean served) {}

    public boolean hasWait() {
        return wait != null;
    }

    /** Returns how many of the options that select a backup are given. */
    public long given() {
        return Stream.of(latest, name != null, file != null).filter(set -> set).count();
    }

    /** Shows the backup, asks, writes the request, and waits for its result. */
    public Outcome run(KubeTarget kube, Terminal terminal, ConfirmOption confirm) throws InterruptedException {
        Ensemble ensemble = kube.ensemble();
        String clusterId = Labels.annotation(ensemble, Labels.FOUNDED)
                .orElseThrow(() -> new CliException(
                        ExitCode.CONFLICT,
                        kube.name() + " has no data to replace yet. A new Ensemble takes spec.bootstrap.fromBackup"));
        Optional<EnsembleBackup> record = select(kube);
        BackupSource source = source(ensemble, record);

        terminal.note("Backup: " + source.file()
                + record.map(backup -> describe(backup, clusterId))
                        .orElse(", of unknown age, because no EnsembleBackup names it"));
        terminal.note("Lost: every write after that backup, and all sessions with their ephemeral znodes");
        if (ensemble.getSpec().tenants() != null) {
            terminal.note("Revived: credentials that you added with 'quorate tenant' and revoked after that backup");
            terminal.note("Passwords: each EnsembleTenant gets those that its Secret has when the restore starts");
        }
        terminal.note("Kept: the present data on its PVCs. The members stop only once the backup is verified");
        int added =
                ensemble.getSpec().replicas() * (ensemble.getSpec().storage().log() == null ? 1 : 2);
        terminal.note("Added: " + Units.count(added, "PVC")
                + " for the new members. The old ones stay until you delete them");
        confirm.require(
                terminal,
                "Replace all data of " + kube.client().getNamespace() + "/" + kube.name() + " with this backup?");

        var request = new RestoreSpec(
                source, clusterId, Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        GenericKubernetesResource stored = kube.setSpecField("restore", request);
        if (stored.get("spec", "restore") == null) {
            throw new CliException(
                    ExitCode.CONFLICT, "The cluster's CRD lacks spec.restore: upgrade the CRDs and the operator");
        }
        Duration limit = Objects.requireNonNullElse(wait, DEFAULT_WAIT);
        Optional<String> obstacle = whyNotAwaited(ensemble);
        if (limit.isZero() || obstacle.isPresent()) {
            obstacle.ifPresent(why -> terminal.note("Not waiting, because " + why));
            return new Outcome(request, false);
        }
        terminal.note("Requested the restore. An interrupt ends only the wait");
        Optional.ofNullable(OperatorLease.absence(kube.client(), ensemble)).ifPresent(terminal::note);
        // The operator sees the request with the API server's defaults.
        RestoreSpec seen = kube.client()
                .getKubernetesSerialization()
                .convertValue(stored.get("spec", "restore"), RestoreSpec.class);
        boolean served =
                new RestoreFollower(kube, terminal, seen, stored.getMetadata().getGeneration()).await(limit);
        if (!served) {
            terminal.note("Not waiting, because the operator reports no result. Upgrade it and its CRDs to get one");
        }
        return new Outcome(request, served);
    }

    private static Optional<String> whyNotAwaited(Ensemble ensemble) {
        if (ensemble.getSpec().paused()) {
            return Optional.of(
                    "the Ensemble is paused. The operator waits for up to an hour until spec.paused is false");
        }
        if (Boolean.TRUE.equals(ensemble.getSpec().hibernated())) {
            return Optional.of("the Ensemble is hibernated. The restored members start once spec.hibernated is false");
        }
        return ensemble.getStatus() == null || ensemble.getStatus().observedGeneration() < 1
                ? Optional.of("no operator reports on this Ensemble")
                : Optional.empty();
    }

    private Optional<EnsembleBackup> select(KubeTarget kube) {
        if (file != null
                && (!file.matches("[^/].*[^/]") || file.contains("://") || ("/" + file + "/").contains("/../"))) {
            throw CliException.usage(
                    "--file must be relative to the destination's folder, without '..', as in scheduled/NAME.qbk");
        }
        List<EnsembleBackup> all =
                kube.client().resources(EnsembleBackup.class).list().getItems();
        if (name != null) {
            EnsembleBackup named = all.stream()
                    .filter(backup -> backup.getMetadata().getName().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new CliException(
                            ExitCode.NOT_FOUND,
                            "The namespace " + kube.client().getNamespace() + " has no EnsembleBackup " + name));
            if (!isCompleted(named)) {
                throw new CliException(ExitCode.CONFLICT, "EnsembleBackup " + name + " is not Completed");
            }
            return Optional.of(named);
        }
        Stream<EnsembleBackup> own = all.stream()
                .filter(backup ->
                        isCompleted(backup) && backup.getSpec().ensemble().equals(kube.name()));
        if (file != null) {
            return own.filter(backup -> Objects.equals(backup.getStatus().file(), file))
                    .findFirst();
        }
        // A backup of an earlier point in time is not the latest state, however new it is.
        return Optional.of(own.filter(backup -> backup.getSpec().at() == null)
                .max(Comparator.comparing(EnsembleRestore::stateTime))
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        kube.name() + " has no completed EnsembleBackup. Name a file of its destination with --file")));
    }

    private static boolean isCompleted(EnsembleBackup backup) {
        EnsembleBackupStatus status = backup.getStatus();
        return backup.getSpec() != null
                && status != null
                && status.phase() == EnsembleBackupStatus.Phase.Completed
                && Stream.of(status.file(), status.takenAt(), status.treeTime()).allMatch(Objects::nonNull);
    }

    /** Returns the time from which a completed backup's age counts. The tree of a quiet ensemble may be much older. */
    private static Instant stateTime(EnsembleBackup backup) {
        EnsembleBackupStatus status = backup.getStatus();
        return Instant.parse(backup.getSpec().at() == null ? status.takenAt() : status.treeTime());
    }

    private BackupSource source(Ensemble ensemble, Optional<EnsembleBackup> record) {
        BackupStorage storage = record.filter(backup -> file == null)
                .map(backup -> backup.getSpec().destination())
                .or(() -> Optional.ofNullable(ensemble.getSpec().backup()).map(BackupSpec::destination))
                .orElseThrow(() -> new CliException(
                        ExitCode.CONFLICT, "Set spec.backup.destination of the Ensemble to where the backup is kept"));
        return new BackupSource(
                storage,
                Objects.requireNonNull(
                        record.map(backup -> backup.getStatus().file()).orElse(file)));
    }

    private static String describe(EnsembleBackup backup, String clusterId) {
        EnsembleBackupStatus status = backup.getStatus();
        Duration age = Duration.between(stateTime(backup), Instant.now());
        return ", with " + Units.count(Objects.requireNonNullElse(status.znodes(), 0L), "znode") + " as of "
                + status.treeTime() + (backup.getSpec().at() == null ? ", taken " : ", ")
                + (age.toMinutes() < 1
                        ? "less than a minute"
                        : age.toHours() < 2
                                ? Units.count(age.toMinutes(), "minute")
                                : Units.count(age.toHours(), "hour"))
                + " ago"
                + (clusterId.equals(status.clusterId())
                        ? ""
                        : ". It is from another cluster of " + backup.getSpec().ensemble() + ": " + status.clusterId());
    }
}
