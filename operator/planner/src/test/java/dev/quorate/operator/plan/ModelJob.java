package dev.quorate.operator.plan;

import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStateTerminatedBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Job controller, the scheduler and the kubelet for the restore Job of a {@link ClusterModel}. */
final class ModelJob {
    private static final String KEY = "Job/" + ClusterModel.NAMES.restoreJob();

    private final ClusterModel cluster;
    private final List<Pod> pods = new ArrayList<>();

    /** While true, the scheduler finds no node for the Job's Pod. */
    boolean unschedulable;

    /** While true, the Job's container waits for its image. */
    boolean imageMissing;

    /** Whether new Pods get a native sidecar, which runs from the start, and exits with an error at the end. */
    boolean hasSidecar;

    ModelJob(ClusterModel cluster) {
        this.cluster = cluster;
    }

    Optional<Job> job() {
        return Optional.ofNullable((Job) cluster.objects.get(KEY));
    }

    /** The Pods go with their Job. */
    List<Pod> pods() {
        String uid = job().map(job -> job.getMetadata().getUid()).orElse("");
        pods.removeIf(pod -> !pod.getMetadata().getLabels().containsValue(uid));
        return pods;
    }

    /** Returns the value of the Job's argument {@code --NAME=}. */
    Optional<String> option(String name) {
        return arguments()
                .filter(each -> each.startsWith(name + "="))
                .map(each -> each.substring(name.length() + 1))
                .findFirst();
    }

    String file() {
        return arguments().toList().get(1).substring("/backups/".length());
    }

    private Stream<String> arguments() {
        return job().stream()
                .flatMap(job -> job.getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs().stream());
    }

    Optional<ModelPvc> pvc() {
        return option("--id").map(id -> cluster.pvcs.get(Integer.valueOf(id)));
    }

    /** Whether a Pod of the Job keeps the PVC from being deleted. */
    boolean holds(ModelPvc pvc) {
        return !pods().isEmpty() && pvc().equals(Optional.of(pvc));
    }

    boolean hasFailed() {
        return job().map(Job::getStatus)
                .filter(status -> status.getConditions().getFirst().getType().equals("Failed"))
                .isPresent();
    }

    /** Whether the container runs, as far as Kubernetes knows. */
    boolean runs() {
        return active().filter(ObservedStateMapper::isReady).isPresent();
    }

    private Optional<Pod> active() {
        return pods().stream()
                .filter(pod ->
                        List.of("Pending", "Running").contains(pod.getStatus().getPhase()))
                .findFirst();
    }

    /** Returns the Pod that was deleted on a lost node. */
    Optional<Pod> terminating() {
        return pods().stream().filter(Pod::isMarkedForDeletion).findFirst();
    }

    private boolean isOnReadyNode(Pod pod) {
        return cluster.nodeState(pod.getSpec().getNodeName()) == NodeState.READY;
    }

    private void stop(Pod pod) {
        if (isOnReadyNode(pod)) {
            pods.remove(pod);
        } else if (!pod.isMarkedForDeletion()) {
            pod.getMetadata().setDeletionTimestamp(cluster.now().toString());
        }
    }

    /** Starts or stops the Job's Pod, and returns whether a container has started. */
    boolean settle() {
        terminating().ifPresent(this::stop);
        active().filter(pod -> !isOnReadyNode(pod) && ObservedStateMapper.isReady(pod))
                .ifPresent(pod -> setReady(pod, "False"));
        Job job = job().orElse(null);
        if (job != null && job.isMarkedForDeletion() && pods.isEmpty()) {
            delete();
        }
        ModelPvc pvc = pvc().orElse(null);
        if (job == null || job.isMarkedForDeletion() || job.getStatus() != null || pvc == null) {
            return false;
        }
        if (Boolean.TRUE.equals(job.getSpec().getSuspend())) {
            active().ifPresent(this::stop);
            return false;
        }
        String node = Objects.requireNonNullElse(
                pvc.home, "node" + option("--id").map(Integer::valueOf).orElseThrow() % cluster.nodeCount);
        if (cluster.nodeState(node) != NodeState.READY) {
            return false;
        }
        // The Pod of a node that has returned was evicted meanwhile.
        active().filter(pod -> pod.getStatus().getPhase().equals("Running") && !ObservedStateMapper.isReady(pod))
                .ifPresent(this::stop);
        if (active().isEmpty() && !unschedulable && !pvc.pending() && !pvc.terminating()) {
            pvc.home = node;
            pods.add(pod(job, node));
        }
        Pod pending = active().filter(
                        pod -> pod.getStatus().getPhase().equals("Pending") && !imageMissing && isOnReadyNode(pod))
                .orElse(null);
        if (pending != null) {
            pending.getStatus().setPhase("Running");
            pending.getStatus().getContainerStatuses().getFirst().setState(runningFromNow());
            setReady(pending, "True");
        }
        return pending != null;
    }

    private Pod pod(Job job, String node) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("zk-restore-" + cluster.uid())
                .withCreationTimestamp(cluster.now().toString())
                .addToLabels(
                        "batch.kubernetes.io/controller-uid", job.getMetadata().getUid())
                .endMetadata()
                .withNewSpec()
                .withNodeName(node)
                .endSpec()
                .withNewStatus()
                .withPhase("Pending")
                .addNewContainerStatus()
                .withName(BackupJobs.RESTORE)
                .withNewState()
                .withNewWaiting("not found", "ImagePullBackOff")
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();
        if (hasSidecar) {
            pod.getStatus()
                    .setInitContainerStatuses(List.of(new ContainerStatusBuilder()
                            .withName("mesh")
                            .withState(runningFromNow())
                            .build()));
        }
        setReady(pod, "False");
        return pod;
    }

    private ContainerState runningFromNow() {
        return new ContainerStateBuilder()
                .withNewRunning(cluster.now().toString())
                .build();
    }

    private void setReady(Pod pod, String status) {
        pod.getStatus()
                .setConditions(List.of(new PodConditionBuilder()
                        .withType("Ready")
                        .withStatus(status)
                        .withLastTransitionTime(cluster.now().toString())
                        .build()));
    }

    /**
     * Lets the container exit, and returns false if none runs.
     *
     * @param failure null for a success
     * @param retried whether the Job tries again after this failure
     */
    boolean exit(@Nullable String failure, boolean retried) {
        if (!runs()) {
            return false;
        }
        Pod pod = active().orElseThrow();
        terminate(
                pod.getStatus().getContainerStatuses().getFirst(),
                failure == null ? 0 : 5,
                failure == null ? "{}" : "{\"error\": \"" + failure + "\"}");
        pod.getStatus().getInitContainerStatuses().forEach(sidecar -> terminate(sidecar, 143, "The proxy was stopped"));
        pod.getStatus().setPhase(failure == null ? "Succeeded" : "Failed");
        if (!retried) {
            cluster.api.update(job().orElseThrow()
                    .edit()
                    .withNewStatus()
                    .addNewCondition()
                    .withType(failure == null ? "Complete" : "Failed")
                    .withStatus("True")
                    .endCondition()
                    .endStatus()
                    .build());
        }
        return true;
    }

    private void terminate(ContainerStatus container, int code, String message) {
        ContainerState state = container.getState();
        state.setTerminated(new ContainerStateTerminatedBuilder()
                .withExitCode(code)
                .withMessage(message)
                .withStartedAt(state.getRunning().getStartedAt())
                .withFinishedAt(cluster.now().toString())
                .build());
        state.setRunning(null);
    }

    /** The Job stays for as long as its Pod does. */
    void deleteInForeground() {
        active().ifPresent(this::stop);
        pods.removeIf(pod -> !pod.isMarkedForDeletion());
        if (pods.isEmpty()) {
            delete();
        } else {
            cluster.api.update(job().orElseThrow()
                    .edit()
                    .editMetadata()
                    .withDeletionTimestamp(cluster.now().toString())
                    .endMetadata()
                    .build());
        }
    }

    /** Deletes the terminating Pod by force. */
    void forcePodOut() {
        terminating().ifPresent(pods::remove);
    }

    void delete() {
        cluster.objects.remove(KEY);
    }
}
