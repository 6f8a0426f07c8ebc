package dev.quorate.operator.observe;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.pod.AntiAffinity;
import dev.quorate.operator.desired.storage.StorageRequests;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.Flags;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedPvc.PvcOwner;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts Pods and PVCs into the planner's {@link ObservedPod} and {@link ObservedPvc}. From a Pod's status it derives
 * whether the Pod is crashing, has stopped or cannot start, and a message with the cause.
 */
public final class ObservedStateMapper {
    /** Waiting reasons of a container that indicate no problem. */
    private static final Set<String> NORMAL_WAITS = Set.of("ContainerCreating", "PodInitializing");

    /** A Pod that has not started after this time is stuck. Pulling a large image can take almost as long. */
    private static final long STUCK_MS = 300_000;

    private static final int CRASH_LOOP_RESTARTS = 2;

    /** After a container has run this long, Kubernetes also resets its crash back-off. */
    private static final Duration STABLE_RUN_TIME = Duration.ofMinutes(10);

    private static final Pattern TIMEOUT = Pattern.compile("timed out|deadline exceeded");
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");

    private ObservedStateMapper() {}

    /** Returns the members that the replace annotation lists, by id or by Pod name. Other values are ignored. */
    public static SortedSet<Integer> membersToReplace(HasMetadata ensemble) {
        return membersToReplace(ensemble.getMetadata().getName(), annotation(ensemble, Labels.REPLACE));
    }

    public static SortedSet<Integer> membersToReplace(String ensemble, @Nullable String annotation) {
        var ids = new TreeSet<Integer>();
        String pod = ensemble + "-";
        for (String member : Objects.requireNonNullElse(annotation, "").split(",")) {
            String id = member.strip().startsWith(pod) ? member.strip().substring(pod.length()) : member.strip();
            if (NUMBER.matcher(id).matches()) {
                ids.add(Integer.valueOf(id));
            }
        }
        return ids;
    }

    public static ObservedPvc pvc(int id, PersistentVolumeClaim pvc, Owner owner) {
        Set<ObservedPvc.Flag> flags = Flags.where(ObservedPvc.Flag.class, flag -> switch (flag) {
            case REMOVED -> annotation(pvc, Labels.REMOVED) != null;
            case TO_DELETE -> Labels.TO_DELETE.equals(annotation(pvc, Labels.REMOVED));
            case STAGED -> Labels.isStaged(pvc);
            case TERMINATING -> pvc.isMarkedForDeletion();
            case SEPARATE_LOG -> annotation(pvc, Labels.SEPARATE_LOG) != null;
            case FULL_MEMORY_REQUEST -> annotation(pvc, Labels.FULL_MEMORY_REQUEST) != null;
        });
        PodInputs inputs = owner.uid().equals(annotation(pvc, Labels.INPUTS_OF))
                ? PodInputs.parse(annotation(pvc, Labels.INPUTS)).orElse(null)
                : null;
        return new ObservedPvc(
                id,
                pvc.getMetadata().getName(),
                pvc.getMetadata().getUid(),
                flags,
                new ObservedPvc.Ownership(
                        pvcOwner(pvc, owner), pvc.getMetadata().getResourceVersion()),
                new ObservedPvc.Recorded(
                        ClusterIdentity.of(pvc),
                        annotation(pvc, Labels.FOUNDED),
                        inputs,
                        annotation(pvc, Labels.RESTORE),
                        annotation(pvc, Labels.RESTORED_FROM)),
                new ObservedPvc.Volume(
                        Objects.toString(
                                pvc.getSpec().getResources().getRequests().get("storage"), "0"),
                        capacity(pvc),
                        className(pvc),
                        PvcExpansion.stalled(pvc).orElse(null),
                        StorageRequests.isNeverBound(pvc) ? StorageRequests.of(pvc) : null),
                new ObservedPvc.Host(Labels.node(pvc), NodeState.NOT_READY));
    }

    private static @Nullable String className(PersistentVolumeClaim pvc) {
        String requested = annotation(pvc, Labels.STORAGE_CLASS);
        return requested == null ? pvc.getSpec().getStorageClassName() : requested;
    }

    private static @Nullable String capacity(PersistentVolumeClaim pvc) {
        return pvc.getStatus() == null || pvc.getStatus().getCapacity() == null
                ? null
                : Objects.toString(pvc.getStatus().getCapacity().get("storage"), null);
    }

    private static PvcOwner pvcOwner(PersistentVolumeClaim pvc, Owner owner) {
        if (owner.controls(pvc.getMetadata())) {
            return PvcOwner.THIS_ENSEMBLE;
        }
        return pvc.getMetadata().getOwnerReferences().isEmpty() ? PvcOwner.NONE : PvcOwner.ANOTHER;
    }

    /** @param unreadyMs how long the Pod has not been Ready */
    public static ObservedPod pod(int id, Pod pod, Owner owner, long unreadyMs) {
        boolean terminal = ObservedPod.isTerminal(pod);
        boolean terminating = pod.getMetadata().getDeletionTimestamp() != null;
        PodInputs inputs = PodInputs.parse(annotation(pod, Labels.INPUTS)).orElse(null);
        String createdAt = pod.getMetadata().getCreationTimestamp();
        Set<ObservedPod.Flag> flags = Flags.where(ObservedPod.Flag.class, flag -> switch (flag) {
            case OURS -> owner.controls(pod.getMetadata());
            case OWNERLESS -> pod.getMetadata().getOwnerReferences().isEmpty();
            case READY -> isReady(pod);
            case STARTED -> ObservedPod.hasStarted(pod);
            case CRASHING -> isCrashing(pod);
            case REPELLED ->
                condition(pod, "PodScheduled", "False")
                        .filter(scheduled -> SchedulingFailure.blamesAntiAffinity(scheduled.getMessage()))
                        .isPresent();
            case AWAITS_VOLUME ->
                condition(pod, "PodScheduled", "False")
                        .filter(scheduled -> SchedulingFailure.blamesVolume(scheduled.getMessage()))
                        .isPresent();
            case TERMINATING -> terminating;
            case TERMINAL -> terminal;
            case STOPPED -> hasStopped(pod);
        });
        return new ObservedPod(
                id,
                pod.getMetadata().getName(),
                pod.getMetadata().getUid(),
                pod.getSpec().getNodeName(),
                flags,
                new ObservedPod.Origin(
                        createdAt == null ? Instant.EPOCH : Instant.parse(createdAt),
                        annotation(pod, Labels.INPUT_HASH),
                        inputs,
                        config(pod),
                        DesiredState.pvcUid(pod),
                        DesiredState.admission(pod),
                        AntiAffinity.placement(pod, inputs)),
                new ObservedPod.Status(
                        pod.getStatus().getPodIP(),
                        unreadyMs,
                        exitCode(pod),
                        terminating ? null : (terminal ? rejection(pod) : trouble(pod, unreadyMs)).orElse(null),
                        PodDelays.describe(pod).orElse(null),
                        null,
                        null),
                new ObservedPod.MemberLabels(label(pod, Labels.VOTER), label(pod, Labels.ROLE)));
    }

    public static boolean isReady(Pod pod) {
        return condition(pod, "Ready", "True").isPresent();
    }

    /** Returns since when the member is known to serve. Beside a failing sidecar, Kubernetes records no time for that. */
    public static Optional<Instant> servingSince(Pod pod, Instant now) {
        return condition(pod, "Ready", "True")
                .map(ready ->
                        ready.getLastTransitionTime() == null ? now : Instant.parse(ready.getLastTransitionTime()))
                .or(() -> Optional.of(now)
                        .filter(time ->
                                condition(pod, "ContainersReady", "False").isPresent()
                                        && pod.getStatus().getContainerStatuses().stream()
                                                .anyMatch(container -> isServer(container)
                                                        && Boolean.TRUE.equals(container.getReady()))));
    }

    /**
     * Returns whether a container has failed repeatedly, the last time soon after its start, and has not been Ready
     * since.
     */
    private static boolean isCrashing(Pod pod) {
        Optional<Instant> unreadySince = condition(pod, "Ready", "False")
                .map(PodCondition::getLastTransitionTime)
                .map(Instant::parse);
        return allContainers(pod)
                .filter(container -> !Boolean.TRUE.equals(container.getReady())
                        && Objects.requireNonNullElse(container.getRestartCount(), 0) >= CRASH_LOOP_RESTARTS
                        && terminations(container)
                                .findFirst()
                                .filter(ObservedStateMapper::failedSoonAfterStart)
                                .isPresent())
                .anyMatch(container -> container.getState() == null
                        || container.getState().getRunning() == null
                        || unreadySince
                                .filter(Instant.parse(
                                        container.getState().getRunning().getStartedAt())::isBefore)
                                .isEmpty());
    }

    /** The timestamps are missing if the node was powered off. */
    private static boolean failedSoonAfterStart(ContainerStateTerminated failure) {
        return !Objects.equals(failure.getExitCode(), 0)
                && failure.getStartedAt() != null
                && failure.getFinishedAt() != null
                && Instant.parse(failure.getStartedAt())
                        .plus(STABLE_RUN_TIME)
                        .isAfter(Instant.parse(failure.getFinishedAt()));
    }

    /** Returns the containers in the order in which they start. Sidecars are among the init containers. */
    static Stream<ContainerStatus> allContainers(Pod pod) {
        return Stream.concat(
                pod.getStatus().getInitContainerStatuses().stream(), pod.getStatus().getContainerStatuses().stream());
    }

    static boolean isServer(ContainerStatus container) {
        return EnsembleNames.MEMBER_CONTAINER.equals(container.getName());
    }

    /** Returns the server's last exit code if it is not ready, or null. */
    private static @Nullable Integer exitCode(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .filter(container -> isServer(container) && !Boolean.TRUE.equals(container.getReady()))
                .flatMap(ObservedStateMapper::terminations)
                .map(ContainerStateTerminated::getExitCode)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns a container's terminations, the latest first. */
    static Stream<ContainerStateTerminated> terminations(ContainerStatus container) {
        return Stream.of(container.getState(), container.getLastState())
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(Objects::nonNull);
    }

    /**
     * Returns whether the kubelet has reported all containers as terminated. The phase proves nothing: if a Node is
     * deleted or tainted as out of service, the Pod garbage collector sets Failed while processes may still run. The
     * kubelet's last report may then be stale too.
     */
    public static boolean hasStopped(Pod pod) {
        boolean terminal = ObservedPod.isTerminal(pod);
        List<ContainerStatus> containers = pod.getStatus().getContainerStatuses();
        boolean exited = !containers.isEmpty() && containers.stream().allMatch(ObservedStateMapper::isTerminated);
        // The containers behind an unfinished init container stay waiting.
        boolean neverInitialized = terminal
                && condition(pod, "Initialized", "False").isPresent()
                && allContainers(pod).anyMatch(ObservedStateMapper::isTerminated)
                && allContainers(pod)
                        .allMatch(container -> container.getState() != null
                                && container.getState().getRunning() == null);
        return (terminal || pod.isMarkedForDeletion())
                && (exited || neverInitialized)
                && condition(pod, "DisruptionTarget", "True")
                        .filter(disruption -> "DeletionByPodGC".equals(disruption.getReason()))
                        .isEmpty();
    }

    private static boolean isTerminated(ContainerStatus container) {
        return container.getState() != null && container.getState().getTerminated() != null;
    }

    private static @Nullable String config(Pod pod) {
        // Admission webhooks may add other ConfigMap volumes.
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> "config".equals(volume.getName()))
                .map(Volume::getConfigMap)
                .filter(Objects::nonNull)
                .map(config -> config.getName())
                .findFirst()
                .orElse(null);
    }

    /** Returns why the node rejected a Pod. A Pod that has run was not rejected, and is restarted at once. */
    private static Optional<Explanation> rejection(Pod pod) {
        boolean ran = pod.getStatus().getContainerStatuses().stream()
                .map(ContainerStatus::getState)
                .anyMatch(state -> state != null
                        && (state.getRunning() != null
                                || (state.getTerminated() != null
                                        && state.getTerminated().getStartedAt() != null)));
        return ran || pod.getStatus().getReason() == null
                ? Optional.empty()
                : Optional.of(Explanation.of("node " + pod.getSpec().getNodeName() + " rejected the Pod ("
                        + pod.getStatus().getReason() + "): " + pod.getStatus().getMessage()));
    }

    /** Returns why a Pod cannot run, if Kubernetes reports a cause. */
    private static Optional<Explanation> trouble(Pod pod, long unreadyMs) {
        return condition(pod, "PodScheduled", "False")
                .flatMap(scheduled -> SchedulingFailure.describe(scheduled.getMessage(), unreadyMs))
                .map(Explanation::of)
                .or(() -> allContainers(pod)
                        .filter(container -> unreadyMs > STUCK_MS || !awaitsBusyNode(container))
                        .flatMap(container -> waiting(pod, container).stream())
                        .findFirst())
                .or(() -> unreadyMs > STUCK_MS ? blockingInitContainer(pod) : Optional.empty())
                .or(() -> isStuck(pod, unreadyMs)
                        ? Optional.of(
                                Explanation.of("node " + pod.getSpec().getNodeName() + " has not started the Pod for "
                                                + STUCK_MS / 60_000
                                                + " minutes, often because a volume is in use elsewhere or cannot"
                                                + " be mounted. For the cause, run ")
                                        .thenCommand(kubectl(pod) + "describe pod "
                                                + pod.getMetadata().getName()))
                        : Optional.empty());
    }

    /** A busy kubelet or container runtime times out while it creates a container, and tries again. */
    private static boolean awaitsBusyNode(ContainerStatus container) {
        return Optional.ofNullable(container.getState())
                .map(ContainerState::getWaiting)
                .filter(waiting -> String.valueOf(waiting.getReason()).startsWith("CreateContainer"))
                .filter(waiting ->
                        TIMEOUT.matcher(String.valueOf(waiting.getMessage())).find())
                .isPresent();
    }

    /** Reports the init container that the server waits for. Once one has run, the volumes are mounted. */
    private static Optional<Explanation> blockingInitContainer(Pod pod) {
        return pod.getStatus().getInitContainerStatuses().stream()
                .filter(container -> !ObservedPod.hasStarted(pod)
                        && !Boolean.TRUE.equals(container.getReady())
                        && container.getState() != null
                        && container.getState().getWaiting() == null)
                .reduce((earlier, later) -> later)
                .map(container -> Explanation.of("container " + container.getName()
                                + " has kept the server from starting for " + STUCK_MS / 60_000 + " minutes; see ")
                        .thenCommand(logCommand(pod, container)));
    }

    private static String logCommand(Pod pod, ContainerStatus container) {
        return kubectl(pod) + "logs " + pod.getMetadata().getName() + " -c " + container.getName();
    }

    private static String kubectl(Pod pod) {
        return "kubectl -n " + pod.getMetadata().getNamespace() + " ";
    }

    /** Volumes are mounted before containers start, and only Events report why a mount fails. */
    private static boolean isStuck(Pod pod, long unreadyMs) {
        return pod.getSpec().getNodeName() != null
                && unreadyMs > STUCK_MS
                && pod.getStatus().getContainerStatuses().stream()
                        .allMatch(container -> Objects.requireNonNullElse(container.getRestartCount(), 0) == 0
                                && container.getState() != null
                                && container.getState().getWaiting() != null
                                && NORMAL_WAITS.contains(
                                        container.getState().getWaiting().getReason()));
    }

    private static Optional<Explanation> waiting(Pod pod, ContainerStatus container) {
        String reason = container.getState() == null || container.getState().getWaiting() == null
                ? null
                : container.getState().getWaiting().getReason();
        if (reason == null
                || NORMAL_WAITS.contains(reason)
                || Objects.toString(container.getState().getWaiting().getMessage(), "")
                        .contains(Objects.toString(DesiredState.admission(pod), "no admission"))) {
            return Optional.empty();
        }
        ContainerStateTerminated last = container.getLastState() == null
                ? null
                : container.getLastState().getTerminated();
        if (reason.contains("ImagePull")) {
            // Kubernetes alternates between ErrImagePull and ImagePullBackOff.
            return Optional.of(Explanation.of("the image " + container.getImage() + " cannot be pulled"));
        }
        // Kubernetes' own message contains the growing back-off, which would keep changing the status.
        if (!isServer(container)) {
            Explanation cause = Explanation.of(reason + ": container " + container.getName());
            return Optional.of(
                    last == null
                            ? cause.then(" cannot start")
                            : cause.then(" terminated with exit code " + last.getExitCode() + "; see ")
                                    .thenCommand(logCommand(pod, container)));
        }
        return Optional.of(Explanation.of(last == null ? reason : reason + ": " + ServerExit.describe(last)));
    }

    public static Optional<PodCondition> condition(Pod pod, String type, String status) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals(type)
                        && condition.getStatus().equals(status))
                .findFirst();
    }

    public static @Nullable String annotation(HasMetadata object, String key) {
        return value(object.getMetadata().getAnnotations(), key);
    }

    private static @Nullable String label(HasMetadata object, String key) {
        return value(object.getMetadata().getLabels(), key);
    }

    private static @Nullable String value(@Nullable Map<String, String> map, String key) {
        return map == null ? null : map.get(key);
    }
}
