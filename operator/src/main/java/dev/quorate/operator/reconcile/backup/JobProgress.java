package dev.quorate.operator.reconcile.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of a backup or restore Job from the Job and its Pods: its result, why it failed, or why its Pod
 * cannot start. The Job runs the command-line tool, which leaves its result or its error as JSON in the container's
 * termination message.
 *
 * @param pods the Job's Pods, newest first
 */
record JobProgress(Job job, List<Pod> pods) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_MESSAGE_CHARS = 600;
    private static final Set<String> NORMAL_WAITS = Set.of("ContainerCreating", "PodInitializing");

    static JobProgress read(KubernetesClient client, Job job) {
        List<Pod> pods = client
                .pods()
                .inNamespace(job.getMetadata().getNamespace())
                .withLabel(
                        "batch.kubernetes.io/controller-uid", job.getMetadata().getUid())
                .list()
                .getItems()
                .stream()
                .sorted(Comparator.comparing((Pod pod) -> pod.getMetadata().getCreationTimestamp())
                        .reversed())
                .toList();
        return new JobProgress(job, pods);
    }

    boolean hasSucceeded() {
        return condition("Complete").isPresent();
    }

    boolean isFinished() {
        return hasSucceeded() || condition("Failed").isPresent();
    }

    /** Returns the result of the newest successful run of a container. */
    Optional<JsonNode> result(String container) {
        return statuses()
                .filter(status -> status.getName().equals(container))
                .flatMap(JobProgress::exit)
                .filter(exit -> exit.getExitCode() == 0)
                .flatMap(exit -> parse(exit.getMessage()).stream())
                .findFirst();
    }

    /** Returns why a finished Job failed. */
    String failure() {
        return shorten(statuses()
                .flatMap(JobProgress::exit)
                .filter(exit -> exit.getExitCode() != 0)
                .map(JobProgress::describe)
                .findFirst()
                .or(() -> condition("Failed").map(JobCondition::getMessage))
                .orElse("The Job's Pod is gone, and its result with it"));
    }

    /** Returns why the newest Pod cannot start, if Kubernetes says so in its status. */
    Optional<String> obstacle() {
        return pods.stream()
                .limit(1)
                .flatMap(pod -> Stream.concat(
                        pod.getStatus().getConditions().stream()
                                .filter(condition -> "Unschedulable".equals(condition.getReason()))
                                .map(condition -> String.valueOf(condition.getMessage())),
                        statuses(pod)
                                .flatMap(status ->
                                        Stream.ofNullable(status.getState().getWaiting()))
                                .filter(wait -> !NORMAL_WAITS.contains(String.valueOf(wait.getReason())))
                                .map(wait -> wait.getReason() + ": " + wait.getMessage())))
                .findFirst()
                .map(JobProgress::shorten);
    }

    private static String describe(ContainerStateTerminated exit) {
        if ("OOMKilled".equals(exit.getReason())) {
            return "The Job ran out of memory. It has the memory limit of a member, so raise that";
        }
        String text = Objects.requireNonNullElse(exit.getMessage(), "").strip();
        return parse(text)
                .map(json -> json.path("error").asText())
                .orElse("Exit code " + exit.getExitCode() + (text.isEmpty() ? "" : ": " + text));
    }

    private Optional<JobCondition> condition(String type) {
        return Stream.ofNullable(job.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(condition -> type.equals(condition.getType()) && "True".equals(condition.getStatus()))
                .findFirst();
    }

    private Stream<ContainerStatus> statuses() {
        return pods.stream().flatMap(JobProgress::statuses);
    }

    private static Stream<ContainerStatus> statuses(Pod pod) {
        return Stream.concat(
                pod.getStatus().getInitContainerStatuses().stream(), pod.getStatus().getContainerStatuses().stream());
    }

    private static Stream<ContainerStateTerminated> exit(ContainerStatus status) {
        return Stream.ofNullable(status.getState().getTerminated());
    }

    private static Optional<JsonNode> parse(@Nullable String message) {
        try {
            return Optional.of(JSON.readTree(Objects.requireNonNullElse(message, "")))
                    .filter(JsonNode::isObject);
        } catch (JsonProcessingException logLines) {
            return Optional.empty();
        }
    }

    private static String shorten(String text) {
        String line = text.replaceAll("\\p{Cntrl}+", " ");
        return line.length() <= MAX_MESSAGE_CHARS ? line : line.substring(0, MAX_MESSAGE_CHARS) + "...";
    }
}
