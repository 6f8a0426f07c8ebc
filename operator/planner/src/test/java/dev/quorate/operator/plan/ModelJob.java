package dev.quorate.operator.plan;

import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminatedBuilder;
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
        return running().filter(ObservedStateMapper::isReady).isPresent();
    }

    private Optional<Pod> running() {
        return pods().stream()
                .filter(pod -> pod.getStatus().getPhase().equals("Running"))
                .findFirst();
    }

    /** Starts or stops the Job's Pod, and returns whether a container has started. */
    boolean settle() {
        Job job = job().orElse(null);
        ModelPvc pvc = pvc().orElse(null);
        if (job == null || job.getStatus() != null || pvc == null) {
            return false;
        }
        if (Boolean.TRUE.equals(job.getSpec().getSuspend())) {
            running().ifPresent(pods::remove);
            return false;
        }
        String node = Objects.requireNonNullElse(
                pvc.home, "node" + option("--id").map(Integer::valueOf).orElseThrow() % cluster.nodeCount);
        if (cluster.nodeState(node) != NodeState.READY) {
            running().filter(ObservedStateMapper::isReady).ifPresent(pod -> setReady(pod, "False"));
            return false;
        }
        // The Pod of a node that has returned was evicted meanwhile.
        running().filter(pod -> !ObservedStateMapper.isReady(pod)).ifPresent(pods::remove);
        if (running().isPresent() || unschedulable || pvc.pending() || pvc.terminating()) {
            return false;
        }
        pvc.home = node;
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withCreationTimestamp(cluster.now().toString())
                .addToLabels(
                        "batch.kubernetes.io/controller-uid", job.getMetadata().getUid())
                .endMetadata()
                .withNewStatus()
                .withPhase("Running")
                .addNewContainerStatus()
                .withName(BackupJobs.RESTORE)
                .withNewState()
                .withNewRunning(cluster.now().toString())
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();
        setReady(pod, "True");
        pods.add(pod);
        return true;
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
        Pod pod = running().orElseThrow();
        ContainerState state = pod.getStatus().getContainerStatuses().getFirst().getState();
        state.setTerminated(new ContainerStateTerminatedBuilder()
                .withExitCode(failure == null ? 0 : 5)
                .withMessage(failure == null ? "{}" : "{\"error\": \"" + failure + "\"}")
                .withStartedAt(state.getRunning().getStartedAt())
                .withFinishedAt(cluster.now().toString())
                .build());
        state.setRunning(null);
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

    void delete() {
        cluster.objects.remove(KEY);
    }
}
