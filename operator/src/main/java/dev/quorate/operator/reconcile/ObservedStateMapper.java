package dev.quorate.operator.reconcile;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.desired.PodInputs;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.PvcOwner;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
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

/** Translates live objects into what the planner looks at. */
final class ObservedStateMapper {
    /** States of a container in which it waits for nothing but its turn. */
    private static final Set<String> NORMAL_WAITS = Set.of("ContainerCreating", "PodInitializing");

    /** A large image may take as long. */
    private static final long STUCK_MS = 300_000;
    private static final int CRASHES = 2;

    /** After as long a life of a container Kubernetes, too, forgets that it crashed before. */
    private static final Duration SOUND_LIFE = Duration.ofMinutes(10);
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");

    private ObservedStateMapper() {}

    /** Members that somebody asked to replace, by their ids or their Pods' names; what is neither is nobody. */
    static SortedSet<Integer> replace(HasMetadata ensemble) {
        var ids = new TreeSet<Integer>();
        String pod = ensemble.getMetadata().getName() + "-";
        for (String member : Objects.requireNonNullElse(annotation(ensemble, Labels.REPLACE), "").split(",")) {
            String id = member.strip().startsWith(pod) ? member.strip().substring(pod.length()) : member.strip();
            if (NUMBER.matcher(id).matches()) {
                ids.add(Integer.valueOf(id));
            }
        }
        return ids;
    }

    static ObservedPvc claim(int id, PersistentVolumeClaim claim, Owner owner) {
        return new ObservedPvc(id, claim.getMetadata().getName(), claim.getMetadata().getUid(),
                claim.getMetadata().getResourceVersion(), ClusterIdentity.of(claim), annotation(claim, Labels.FOUNDED),
                annotation(claim, Labels.REMOVED) != null,
                Labels.TO_DELETE.equals(annotation(claim, Labels.REMOVED)),
                claim.getMetadata().getDeletionTimestamp() != null,
                claimOwner(claim, owner), Labels.node(claim), NodeState.NOT_READY,
                Objects.toString(claim.getSpec().getResources().getRequests().get("storage"), "0"), capacity(claim),
                className(claim), owner.uid().equals(annotation(claim, Labels.INPUTS_OF))
                        ? PodInputs.parse(annotation(claim, Labels.INPUTS)).orElse(null)
                        : null);
    }

    private static @Nullable String className(PersistentVolumeClaim claim) {
        String askedFor = annotation(claim, Labels.STORAGE_CLASS);
        return askedFor == null ? claim.getSpec().getStorageClassName() : askedFor;
    }

    private static @Nullable String capacity(PersistentVolumeClaim claim) {
        return claim.getStatus() == null || claim.getStatus().getCapacity() == null
                ? null
                : Objects.toString(claim.getStatus().getCapacity().get("storage"), null);
    }

    static ObservedPvc withNode(ObservedPvc claim, NodeState node) {
        return new ObservedPvc(claim.id(), claim.name(), claim.uid(), claim.resourceVersion(), claim.identity(),
                claim.bootstrapMark(), claim.removed(), claim.toDelete(), claim.terminating(), claim.owner(),
                claim.node(), node,
                claim.size(), claim.capacity(), claim.className(), claim.inputs());
    }

    private static PvcOwner claimOwner(PersistentVolumeClaim claim, Owner owner) {
        if (owner.controls(claim.getMetadata())) {
            return PvcOwner.THIS_ENSEMBLE;
        }
        return claim.getMetadata().getOwnerReferences().isEmpty() ? PvcOwner.NONE : PvcOwner.ANOTHER;
    }

    /** @param unreadyMs for how long it is not Ready */
    static ObservedPod pod(int id, Pod pod, Owner owner, long unreadyMs) {
        boolean ended = ObservedPod.isTerminal(pod);
        boolean terminating = pod.getMetadata().getDeletionTimestamp() != null;
        return new ObservedPod(id, pod.getMetadata().getName(), pod.getMetadata().getUid(), pod.getStatus().getPodIP(),
                pod.getSpec().getNodeName(), owner.controls(pod.getMetadata()), ended,
                (ended || terminating) && isStopped(pod), terminating, isReady(pod),
                annotation(pod, Labels.INPUT_HASH), config(pod), label(pod, Labels.VOTER), label(pod, Labels.ROLE),
                unreadyMs, isCrashing(pod), exitCode(pod),
                terminating ? null : (ended ? rejection(pod) : trouble(pod, unreadyMs)).orElse(null),
                PodInputs.parse(annotation(pod, Labels.INPUTS)).orElse(null), DesiredState.pvcUid(pod),
                DesiredState.admission(pod), ObservedPod.hasStarted(pod));
    }

    static boolean isReady(Pod pod) {
        return condition(pod, "Ready", "True").isPresent();
    }

    /** Whether a container has failed more than once, the last time soon after its start, and was not Ready since. */
    private static boolean isCrashing(Pod pod) {
        Optional<Instant> unreadySince = condition(pod, "Ready", "False").map(PodCondition::getLastTransitionTime)
                .map(Instant::parse);
        return pod.getStatus().getContainerStatuses().stream()
                .filter(container -> !Boolean.TRUE.equals(container.getReady())
                        && Objects.requireNonNullElse(container.getRestartCount(), 0) >= CRASHES
                        && ends(container).findFirst().filter(ObservedStateMapper::endedSoon).isPresent())
                .anyMatch(container -> container.getState() == null || container.getState().getRunning() == null
                        || unreadySince
                                .filter(Instant.parse(container.getState().getRunning().getStartedAt())::isBefore)
                                .isEmpty());
    }

    /** A node that was switched off tells no times. */
    private static boolean endedSoon(ContainerStateTerminated failure) {
        return !Objects.equals(failure.getExitCode(), 0) && failure.getStartedAt() != null
                && failure.getFinishedAt() != null && Instant.parse(failure.getStartedAt()).plus(SOUND_LIFE)
                        .isAfter(Instant.parse(failure.getFinishedAt()));
    }

    /** How a container that is not ready ended last. */
    private static @Nullable Integer exitCode(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .filter(container -> !Boolean.TRUE.equals(container.getReady())).flatMap(ObservedStateMapper::ends)
                .map(ContainerStateTerminated::getExitCode).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** How a container ended, the last time first. */
    private static Stream<ContainerStateTerminated> ends(ContainerStatus container) {
        return Stream.of(container.getState(), container.getLastState()).filter(Objects::nonNull)
                .map(ContainerState::getTerminated).filter(Objects::nonNull);
    }

    /**
     * Whether the node said that all containers have ended. The phase proves nothing: once a Node is gone, or is
     * tainted as out of service, the garbage collector of Pods sets Failed by itself while processes live on; and what
     * the node said before may be old then.
     */
    private static boolean isStopped(Pod pod) {
        List<ContainerStatus> containers = pod.getStatus().getContainerStatuses();
        return !containers.isEmpty() && containers.stream()
                .allMatch(container -> container.getState() != null && container.getState().getTerminated() != null)
                && condition(pod, "DisruptionTarget", "True")
                        .filter(disruption -> "DeletionByPodGC".equals(disruption.getReason())).isEmpty();
    }

    private static @Nullable String config(Pod pod) {
        // Others may add volumes of theirs.
        return pod.getSpec().getVolumes().stream().filter(volume -> "config".equals(volume.getName()))
                .map(Volume::getConfigMap).filter(Objects::nonNull)
                .map(config -> config.getName()).findFirst().orElse(null);
    }

    /** Why its node did not take a Pod. One that ran has ended for reasons of its own, and is started again at once. */
    private static Optional<String> rejection(Pod pod) {
        boolean ran = pod.getStatus().getContainerStatuses().stream().map(ContainerStatus::getState)
                .anyMatch(state -> state != null && (state.getRunning() != null
                        || (state.getTerminated() != null && state.getTerminated().getStartedAt() != null)));
        return ran || pod.getStatus().getReason() == null
                ? Optional.empty()
                : Optional.of("its node " + pod.getSpec().getNodeName() + " does not take it ("
                        + pod.getStatus().getReason() + "): " + pod.getStatus().getMessage());
    }

    /** Why a Pod can't run, where Kubernetes says so. */
    private static Optional<String> trouble(Pod pod, long unreadyMs) {
        return condition(pod, "PodScheduled", "False").map(scheduled -> "can't be scheduled: " + scheduled.getMessage())
                .or(() -> isStuck(pod, unreadyMs)
                        ? Optional.of("its node " + pod.getSpec().getNodeName() + " has not begun to start it for "
                                + STUCK_MS / 60_000 + " minutes, often for a volume that is in use elsewhere or can't "
                                + "be mounted: kubectl -n " + pod.getMetadata().getNamespace() + " describe pod "
                                + pod.getMetadata().getName() + " says why")
                        : Optional.empty())
                .or(() -> pod.getStatus().getContainerStatuses().stream().flatMap(c -> waiting(pod, c).stream())
                        .findFirst());
    }

    /** Only events tell why: volumes come before containers. */
    private static boolean isStuck(Pod pod, long unreadyMs) {
        return pod.getSpec().getNodeName() != null && unreadyMs > STUCK_MS
                && pod.getStatus().getContainerStatuses().stream()
                        .allMatch(container -> Objects.requireNonNullElse(container.getRestartCount(), 0) == 0
                                && container.getState() != null && container.getState().getWaiting() != null
                                && NORMAL_WAITS.contains(container.getState().getWaiting().getReason()));
    }

    private static Optional<String> waiting(Pod pod, ContainerStatus container) {
        String reason = container.getState() == null || container.getState().getWaiting() == null
                ? null
                : container.getState().getWaiting().getReason();
        if (reason == null || NORMAL_WAITS.contains(reason)
                || Objects.toString(container.getState().getWaiting().getMessage(), "")
                        .contains(Objects.toString(DesiredState.admission(pod), "no admission"))) {
            return Optional.empty();
        }
        ContainerStateTerminated last = container.getLastState() == null
                ? null
                : container.getLastState().getTerminated();
        if (reason.contains("ImagePull")) {
            // Kubernetes goes back and forth between two reasons while it tries.
            return Optional.of("the image " + container.getImage() + " can't be pulled");
        }
        // The message of Kubernetes counts up its back-off, and a status must not move by itself.
        return Optional.of(last == null ? reason : reason + ": " + exit(last.getExitCode()));
    }

    /** The exit codes of the server, in words. */
    private static String exit(@Nullable Integer code) {
        return switch (code == null ? -1 : code) {
            case 2 -> "the server refuses its configuration (exit code 2); see the log of the container";
            case 3 -> "the server ran out of heap (exit code 3): raise spec.resources.limits.memory";
            case 10 -> "the server met an error of its disk (exit code 10); see the log of the container";
            case 11 -> "the server refuses the data on its volume (exit code 11); see the log of the container";
            case 13 -> "the build is older than the level of rules that the ensemble follows (exit code 13)";
            case 137 -> "the container was killed (exit code 137), often for lack of memory";
            default -> "the container ended with exit code " + code + "; see its log";
        };
    }

    private static Optional<PodCondition> condition(Pod pod, String type, String status) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals(type) && condition.getStatus().equals(status))
                .findFirst();
    }

    static @Nullable String annotation(HasMetadata object, String key) {
        return value(object.getMetadata().getAnnotations(), key);
    }

    private static @Nullable String label(HasMetadata object, String key) {
        return value(object.getMetadata().getLabels(), key);
    }

    private static @Nullable String value(@Nullable Map<String, String> map, String key) {
        return map == null ? null : map.get(key);
    }
}
