package dev.quorate.operator.execute;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.observe.ObservedStateMapper;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of a backup or restore Job from the Job and its Pods: its result, why it failed, or why its Pod
 * cannot start. The Job runs the command-line tool, which leaves its result or its error as JSON in the container's
 * termination message. A container that a mesh has added counts neither as the Job's run nor as its result.
 *
 * @param pods the Job's Pods, newest first
 * @param hiddenObstacle why no Pod starts, if the status of no Pod says so
 */
public record JobProgress(Job job, List<Pod> pods, Optional<String> hiddenObstacle) {
    /** How the message for a Job begins whose Pod cannot start. */
    public static final String CANNOT_START = "The Pod of Job ";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_MESSAGE_CHARS = 600;
    private static final Set<String> OWN_CONTAINERS = Set.of(BackupJobs.BACKUP, BackupJobs.PRUNE, BackupJobs.RESTORE);
    private static final Set<String> NORMAL_WAITS = Set.of("ContainerCreating", "PodInitializing");

    /** Longer than a healthy start takes, with a new volume and the pull of the image. */
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    /** How long after the end of its grace period a healthy node has removed a Pod. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    public JobProgress(Job job, List<Pod> pods) {
        this(job, pods, Optional.empty());
    }

    public static JobProgress read(ClusterApi api, Job job, Instant now) {
        var progress = new JobProgress(job, pods(api, job));
        boolean awaitsStart = !(progress.isFinished() || progress.isSuspended() || progress.hasStarted());
        return new JobProgress(
                job,
                progress.pods,
                progress.stuckPod(now).or(() -> awaitsStart ? progress.findObstacle(api, now) : Optional.empty()));
    }

    /** A Pod on a lost node stays terminating. Until it is gone, its Job neither replaces it, nor ends, nor goes away. */
    Optional<String> stuckPod(Instant now) {
        return pods.stream()
                .filter(pod -> time(pod.getMetadata().getDeletionTimestamp())
                        .filter(due -> due.plus(STOP_LIMIT).isBefore(now))
                        .isPresent())
                .findFirst()
                .map(pod -> "the earlier Pod " + pod.getMetadata().getName() + " is still terminating on node "
                        + pod.getSpec().getNodeName() + ". Bring that node back. Only if it is powered off: kubectl -n "
                        + job.getMetadata().getNamespace() + " delete pod --force "
                        + pod.getMetadata().getName());
    }

    private Optional<String> findObstacle(ClusterApi api, Instant now) {
        var check = new JobPods(api, job.getMetadata(), job.getSpec());
        // The Job's own Pod may have been created meanwhile, and used up the quota.
        return check.missingObject()
                .or(() -> hasPod(pods) ? Optional.empty() : check.refusal().filter(refusal -> !hasPod(pods(api, job))))
                .or(() -> overdue(now));
    }

    private Optional<String> overdue(Instant now) {
        ObjectMeta newest = pods.isEmpty() ? job.getMetadata() : pods.getFirst().getMetadata();
        boolean waits = pods.isEmpty() || hasPod(pods);
        return waits
                        && Instant.parse(newest.getCreationTimestamp())
                                .plus(START_LIMIT)
                                .isBefore(now)
                ? Optional.of(
                        "it has waited for over " + START_LIMIT.toMinutes() + " minutes. See the Events: kubectl -n "
                                + job.getMetadata().getNamespace() + " describe " + (pods.isEmpty() ? "job " : "pod ")
                                + newest.getName())
                : Optional.empty();
    }

    /** A Pod is Pending while its init container takes the backup. */
    private boolean hasStarted() {
        return pods.stream()
                .filter(JobProgress::isAttempting)
                .flatMap(JobProgress::statuses)
                .anyMatch(JobProgress::hasStarted);
    }

    private static boolean hasStarted(ContainerStatus status) {
        return status.getState().getRunning() != null || status.getState().getTerminated() != null;
    }

    /** Whether a container has started, also in an attempt that has failed. */
    boolean hasRun() {
        return statuses().anyMatch(JobProgress::hasStarted);
    }

    /** Returns how long the containers have run within a period. */
    Duration runTime(Instant from, Instant to) {
        return pods.stream()
                .flatMap(pod -> statuses(pod).map(status -> runTime(pod, status.getState(), from, to)))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** On a lost node a container seems to run for ever, but its Pod is no longer Ready. */
    private static Duration runTime(Pod pod, ContainerState state, Instant from, Instant to) {
        ContainerStateTerminated exit = state.getTerminated();
        Instant start = time(exit != null
                        ? exit.getStartedAt()
                        : state.getRunning() != null ? state.getRunning().getStartedAt() : null)
                .orElse(to);
        Instant end = exit != null
                ? time(exit.getFinishedAt()).orElse(start)
                : ObservedStateMapper.condition(pod, "Ready", "False")
                        .flatMap(lost -> time(lost.getLastTransitionTime()))
                        .filter(start::isBefore)
                        .orElse(to);
        Duration ran = Duration.between(Collections.max(List.of(start, from)), Collections.min(List.of(end, to)));
        return ran.isNegative() ? Duration.ZERO : ran;
    }

    /** A container that could not start has the start time 1970. */
    private static Optional<Instant> time(@Nullable String text) {
        return Optional.ofNullable(text).map(Instant::parse).filter(time -> !time.equals(Instant.EPOCH));
    }

    String uid() {
        return job.getMetadata().getUid();
    }

    /** Returns the arguments of all containers, because an admission webhook may have added its own. */
    List<String> arguments() {
        return job.getSpec().getTemplate().getSpec().getContainers().stream()
                .flatMap(container -> container.getArgs().stream())
                .toList();
    }

    /** Whether the Job writes to this PVC, and not to an earlier one of its name. */
    boolean mounts(PersistentVolumeClaim pvc) {
        return !Instant.parse(job.getMetadata().getCreationTimestamp())
                        .isBefore(Instant.parse(pvc.getMetadata().getCreationTimestamp()))
                && job.getSpec().getTemplate().getSpec().getVolumes().stream()
                        .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                        .anyMatch(source ->
                                source.getClaimName().equals(pvc.getMetadata().getName()));
    }

    boolean isSuspended() {
        return Boolean.TRUE.equals(job.getSpec().getSuspend());
    }

    boolean hasFailed() {
        return condition("Failed").isPresent();
    }

    private static boolean hasPod(List<Pod> pods) {
        return pods.stream().anyMatch(JobProgress::isAttempting);
    }

    private static boolean isAttempting(Pod pod) {
        return !"Failed".equals(pod.getStatus().getPhase());
    }

    private static List<Pod> pods(ClusterApi api, Job job) {
        return api
                .list(
                        Pod.class,
                        Map.of(
                                "batch.kubernetes.io/controller-uid",
                                job.getMetadata().getUid()))
                .stream()
                .sorted(Comparator.comparing((Pod pod) -> pod.getMetadata().getCreationTimestamp())
                        .reversed())
                .toList();
    }

    public boolean hasSucceeded() {
        return condition("Complete").isPresent();
    }

    public boolean isFinished() {
        return hasSucceeded() || hasFailed();
    }

    /** Returns the result of the newest successful run of a container. */
    public Optional<JsonNode> result(String container) {
        return statuses()
                .filter(status -> status.getName().equals(container))
                .flatMap(JobProgress::exit)
                .filter(exit -> exit.getExitCode() == 0)
                .flatMap(exit -> parse(exit.getMessage()).stream())
                .findFirst();
    }

    /** Returns why a finished Job failed. */
    public String failure() {
        return shorten(statuses()
                .flatMap(JobProgress::exit)
                .filter(exit -> exit.getExitCode() != 0)
                .map(JobProgress::describe)
                .findFirst()
                .or(this::failedStart)
                .or(() -> condition("Failed").map(JobCondition::getMessage))
                .orElse("The Job's Pod is gone, and its result with it"));
    }

    /** Returns the added container whose failure has kept ours from starting. */
    private Optional<String> failedStart() {
        return pods.stream()
                .filter(pod -> !hasRun())
                .flatMap(JobProgress::allStatuses)
                .flatMap(status -> exit(status)
                        .filter(exit -> exit.getExitCode() != 0)
                        .map(exit -> "The Job did not start, because its added container " + status.getName()
                                + " exited with code " + exit.getExitCode()))
                .findFirst();
    }

    /** Returns when the Job failed, as Kubernetes recorded it. */
    public Optional<String> failureTime() {
        return condition("Failed").map(JobCondition::getLastTransitionTime);
    }

    /** Returns the message for a Job whose Pod cannot start. */
    public static String cannotStart(Job job, String obstacle) {
        return CANNOT_START + job.getMetadata().getName() + " cannot start: " + obstacle;
    }

    /** Returns why the newest Pod cannot start, or why there is none. */
    public Optional<String> obstacle() {
        return pods.stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .limit(1)
                .flatMap(pod -> Stream.concat(
                        pod.getStatus().getConditions().stream()
                                .filter(condition -> "Unschedulable".equals(condition.getReason()))
                                .map(condition -> String.valueOf(condition.getMessage())),
                        allStatuses(pod).flatMap(JobProgress::abnormalWait)))
                .findFirst()
                .or(() -> hiddenObstacle)
                .map(JobProgress::shorten);
    }

    private static Stream<String> abnormalWait(ContainerStatus status) {
        return Stream.ofNullable(status.getState().getWaiting())
                .filter(wait -> !NORMAL_WAITS.contains(String.valueOf(wait.getReason())))
                .map(wait -> (OWN_CONTAINERS.contains(status.getName()) ? "" : "container " + status.getName() + ": ")
                        + wait.getReason() + ": " + wait.getMessage());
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
        return allStatuses(pod).filter(status -> OWN_CONTAINERS.contains(status.getName()));
    }

    private static Stream<ContainerStatus> allStatuses(Pod pod) {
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
