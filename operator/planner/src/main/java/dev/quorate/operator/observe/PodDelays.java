package dev.quorate.operator.observe;

import static dev.quorate.operator.observe.ObservedStateMapper.condition;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.util.List;
import java.util.Optional;

/** Finds what a Pod's status says about why it is terminating, restarting or not Ready yet. */
final class PodDelays {
    private PodDelays() {}

    static Optional<String> describe(Pod pod) {
        if (pod.isMarkedForDeletion()) {
            return termination(pod);
        }
        if (pod.getSpec().getNodeName() == null) {
            return Optional.ofNullable(pod.getSpec().getSchedulerName())
                    .filter(name -> !name.equals("default-scheduler"))
                    .map(name -> "its scheduler is " + name);
        }
        return lastExit(pod)
                .or(() -> otherContainer(pod))
                .or(() -> condition(pod, "Ready", "False")
                        .filter(ready -> !"ContainersNotReady".equals(ready.getReason()))
                        .map(PodCondition::getMessage));
    }

    private static Optional<String> termination(Pod pod) {
        List<String> finalizers = pod.getMetadata().getFinalizers();
        if (ObservedStateMapper.hasStopped(pod) && !finalizers.isEmpty()) {
            return Optional.of("it has stopped, and waits for the finalizer " + String.join(", ", finalizers));
        }
        return condition(pod, "DisruptionTarget", "True")
                .map(cause ->
                        "TerminationByKubelet".equals(cause.getReason()) ? cause.getMessage() : cause.getReason());
    }

    private static Optional<String> lastExit(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .filter(container ->
                        ObservedStateMapper.isServer(container) && !Boolean.TRUE.equals(container.getReady()))
                .flatMap(ObservedStateMapper::terminations)
                .findFirst()
                .map(ServerExit::describe);
    }

    private static Optional<String> otherContainer(Pod pod) {
        return ObservedStateMapper.allContainers(pod)
                .filter(container -> !ObservedStateMapper.isServer(container)
                        && !Boolean.TRUE.equals(container.getReady())
                        && container.getState() != null
                        && container.getState().getWaiting() == null)
                .findFirst()
                .map(container -> "container " + container.getName() + " is not ready");
    }
}
