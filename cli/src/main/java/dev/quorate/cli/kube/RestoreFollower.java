package dev.quorate.cli.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.operator.desired.backup.RestoreHistory;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.backup.RestoreResult;
import dev.quorate.operator.status.StatusReason;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Waits for the result of one request in {@code spec.restore}, and shows its progress. It only reads. */
final class RestoreFollower {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final KubeTarget kube;
    private final Terminal terminal;
    private final RestoreSpec request;
    private final long generation;
    private boolean hasSucceeded;
    private String shown = "";

    /** @param generation that of the Ensemble with the request */
    RestoreFollower(KubeTarget kube, Terminal terminal, RestoreSpec request, long generation) {
        this.kube = kube;
        this.terminal = terminal;
        this.request = request;
        this.generation = generation;
    }

    /** Returns true once the restored members serve, and false if the operator reports no result. */
    boolean await(Duration limit) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            Ensemble ensemble = read().filter(this::hasSeenRequest).orElse(null);
            if (ensemble != null) {
                RestoreStatus last = ensemble.getStatus().restore();
                hasSucceeded |= isRecordedAsSuccess(ensemble);
                if (hasSucceeded) {
                    if (restoredMembersServe(ensemble)) {
                        return true;
                    }
                } else if (last != null && isOwn(last)) {
                    requireRunning(last);
                } else if (!request.equals(ensemble.getSpec().restore())) {
                    throw replaced(ensemble);
                } else if (last == null) {
                    return false;
                }
                ready(ensemble).ifPresent(ready -> show(ready.reason() + ": " + ready.message()));
            }
            if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) >= 0) {
                throw new CliException(
                        ExitCode.OUTCOME_UNKNOWN,
                        (hasSucceeded
                                        ? "The data is replaced, but the restored members do not all serve yet"
                                        : "The restore has no result yet, and may still replace the data")
                                + ". Follow it with '" + kube.commandLine("status") + " --watch'");
            }
            Thread.sleep(POLL);
        }
    }

    /** The restore goes on while the API server is away, so the wait does too. */
    private Optional<Ensemble> read() {
        try {
            return Optional.of(kube.ensemble());
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_UNAUTHORIZED || e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            show("Cannot read the Ensemble, and trying again: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** An operator that cannot reconcile the Ensemble updates only its conditions. */
    private boolean hasSeenRequest(Ensemble ensemble) {
        Optional<Condition> failure =
                ready(ensemble).filter(ready -> ready.reason().equals(StatusReason.ReconcileFailed.name()));
        failure.ifPresent(ready -> show(ready.message()));
        return ensemble.getSpec() != null
                && ensemble.getStatus() != null
                && ensemble.getStatus().observedGeneration() >= generation
                && failure.isEmpty();
    }

    private boolean isOwn(RestoreStatus status) {
        return Objects.equals(status.requestedAt(), request.requestedAt())
                && request.replacesClusterId().equals(status.replacesClusterId())
                && request.fromBackup().file().equals(status.file());
    }

    /** The annotation is ahead of the status, and keeps a success that another request has followed between two reads. */
    private boolean isRecordedAsSuccess(Ensemble ensemble) {
        Map<String, String> annotations = ensemble.getMetadata().getAnnotations();
        String key = RestoreRequest.keyOf(request);
        return RestoreResult.of(annotations)
                .filter(result -> result.request().equals(key)
                        ? result.status().phase() == RestoreStatus.Phase.Succeeded
                        : result.closed().contains(key)
                                && !RestoreHistory.endedKeys(annotations).contains(key))
                .isPresent();
    }

    private static void requireRunning(RestoreStatus own) {
        switch (own.phase()) {
            case Running, Succeeded -> {}
            case Failed -> throw new CliException(ExitCode.FAILED, "Nothing was restored. " + own.message());
            case Withdrawn -> throw new CliException(ExitCode.CONFLICT, "The restore was withdrawn: " + own.message());
            case Ignored -> throw new CliException(ExitCode.CONFLICT, "The restore is ignored. " + own.message());
        }
    }

    /** Only an operator that reports results can tell whether the switch had begun. */
    private CliException replaced(Ensemble ensemble) {
        String changed = "spec.restore of " + kube.name() + " was changed, for example by a sync from Git";
        return ensemble.getStatus().restore() == null
                ? new CliException(ExitCode.OUTCOME_UNKNOWN, changed + ", and the operator reports no result")
                : new CliException(ExitCode.CONFLICT, "The restore was withdrawn: " + changed);
    }

    /** A fault that came with the data, such as a full tree, keeps the Ensemble from being Ready although all serve. */
    private boolean restoredMembersServe(Ensemble ensemble) {
        EnsembleStatus status = ensemble.getStatus();
        return !request.replacesClusterId().equals(status.clusterId())
                && (KubeCommand.condition(ensemble, "Ready", Condition.Status.True)
                                .isPresent()
                        || (status.readyMembers() >= ensemble.getSpec().replicas()
                                && KubeCommand.condition(ensemble, "Progressing", Condition.Status.False)
                                        .isPresent()));
    }

    private static Optional<Condition> ready(Ensemble ensemble) {
        return KubeCommand.conditions(ensemble).stream()
                .filter(condition -> condition.type().equals("Ready"))
                .findFirst();
    }

    private void show(String line) {
        if (!line.equals(shown)) {
            shown = line;
            terminal.note(line);
        }
    }
}
