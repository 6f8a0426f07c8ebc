package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Prints the logs of the migration Job's Pods until the Job has a result, and returns its exit code. It polls, so a
 * broken connection loses no line.
 */
final class JobFollower {
    /** A migration logs a few lines for each step. */
    private static final int MAX_LOG_BYTES = 8 << 20;

    private static final Duration POLL = Duration.ofMillis(500);
    private static final int POLLS_BEFORE_HINT = 40;

    private final KubernetesClient client;
    private final MigrationNames names;
    private final Terminal terminal;
    private final Map<String, Integer> printedChars = new HashMap<>();
    private final Set<String> noted = new HashSet<>();

    JobFollower(KubernetesClient client, MigrationNames names, Terminal terminal) {
        this.client = client;
        this.names = names;
        this.terminal = terminal;
    }

    ExitCode follow() throws InterruptedException {
        Resource<Job> resource = client.batch().v1().jobs().withName(names.bridge());
        String uid = resource.require().getMetadata().getUid();
        for (int polls = 0; ; polls++) {
            Job job = resource.get();
            if (job == null
                    || job.isMarkedForDeletion()
                    || !job.getMetadata().getUid().equals(uid)) {
                throw new CliException(ExitCode.OUTCOME_UNKNOWN, "The Job " + names.bridge() + " was deleted");
            }
            List<Pod> pods = client.pods().withLabels(names.bridgeLabels()).list().getItems().stream()
                    .filter(pod -> pod.hasOwnerReferenceFor(job))
                    .sorted(Comparator.comparing(pod -> pod.getMetadata().getCreationTimestamp()))
                    .toList();
            for (Pod pod : pods) {
                Optional<ExitCode> result = report(pod);
                if (result.isPresent()) {
                    return result.get();
                }
            }
            if (hasCondition(job, "Complete") || hasCondition(job, "Failed")) {
                return hasCondition(job, "Complete") ? ExitCode.OK : ExitCode.FAILED;
            }
            if (pods.isEmpty() && polls == POLLS_BEFORE_HINT) {
                terminal.note("The Job has no Pod yet: see 'kubectl describe job -n " + names.namespace() + " "
                        + names.bridge() + "'");
            }
            Thread.sleep(POLL);
        }
    }

    private static boolean hasCondition(Job job, String type) {
        return job.getStatus().getConditions().stream()
                .anyMatch(condition -> condition.getType().equals(type)
                        && condition.getStatus().equals("True"));
    }

    /** Reads the result from the container, because a mesh's sidecar can keep the Job from ever completing. */
    private Optional<ExitCode> report(Pod pod) {
        String name = pod.getMetadata().getName();
        ContainerState state = pod.getStatus().getContainerStatuses().stream()
                .filter(status -> status.getName().equals(BridgeJob.CONTAINER))
                .map(ContainerStatus::getState)
                .findFirst()
                .orElse(null);
        if (state == null || state.getWaiting() != null) {
            Stream.concat(
                            pod.getStatus().getConditions().stream()
                                    .filter(condition -> condition.getType().equals("PodScheduled"))
                                    .map(PodCondition::getMessage),
                            Stream.ofNullable(state)
                                    .map(waiting -> waiting.getWaiting().getMessage()))
                    .filter(Objects::nonNull)
                    .forEach(reason -> noteOnce("The Pod " + name + " cannot start yet: " + reason));
            return Optional.empty();
        }
        printNewLines(name);
        if (state.getTerminated() == null) {
            return Optional.empty();
        }
        int code = state.getTerminated().getExitCode();
        Optional<ExitCode> result = Stream.concat(Stream.of(ExitCode.OK), BridgeJob.FINAL_FAILURES.stream())
                .filter(each -> each.code() == code)
                .findFirst();
        if (result.isEmpty()) {
            noteOnce("The Pod " + name + " exited with code " + code + " ("
                    + state.getTerminated().getReason() + ")");
        }
        return result;
    }

    private void printNewLines(String pod) {
        String log;
        try {
            log = client.pods()
                    .withName(pod)
                    .inContainer(BridgeJob.CONTAINER)
                    .limitBytes(MAX_LOG_BYTES)
                    .withReadyWaitTimeout(0)
                    .getLog();
        } catch (KubernetesClientException e) {
            noteOnce("Cannot read the log of the Pod " + pod + ": "
                    + KubernetesErrors.explain(e).getMessage());
            return;
        }
        int end = log.lastIndexOf('\n') + 1;
        int start = Math.min(printedChars.getOrDefault(pod, 0), end);
        log.substring(start, end)
                .lines()
                .filter(line -> !line.startsWith("Picked up JAVA_TOOL_OPTIONS"))
                .forEach(terminal::println);
        printedChars.put(pod, end);
        terminal.flush();
    }

    private void noteOnce(String line) {
        if (noted.add(line)) {
            terminal.note(line);
        }
    }
}
