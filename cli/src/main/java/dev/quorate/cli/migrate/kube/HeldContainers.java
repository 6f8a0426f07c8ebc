package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.migrate.live.Quorums;
import dev.quorate.cli.migrate.live.SourceControl.State;
import dev.quorate.cli.migrate.live.SourceServer;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops ZooKeeper's container without deleting its Pod, which has the server's data. The container gets an
 * image name that is invalid, so the kubelet terminates it, pulls nothing, and cannot start it again.
 */
final class HeldContainers {
    /** An admission webhook may have put a registry in front. */
    private static final Pattern HOLD = Pattern.compile("^.*stopped by quorate migrate \\((\\d+)[^)]*\\) ");

    private HeldContainers() {}

    /**
     * The name includes the original one, and a version that no earlier hold had.
     *
     * @param position how many servers the Job has stopped, including this one
     */
    static void hold(KubernetesClient client, Pod pod, String container, long position) {
        String mark = "stopped by quorate migrate (" + position + "-"
                + pod.getMetadata().getResourceVersion() + ") ";
        if (!isHeld(pod, container)) {
            setImage(client, pod, container, mark + image(pod, container));
        }
    }

    static void release(KubernetesClient client, Pod pod, String container) {
        setImage(client, pod, container, HOLD.matcher(image(pod, container)).replaceFirst(""));
    }

    /**
     * Returns the server whose container may start now. Only the follower that stopped last has every acknowledged write,
     * so no other one starts before it. Containers may also have lost their data, so those that are starting must never
     * be a quorum by themselves.
     */
    static Optional<SourceServer> nextToRelease(
            Map<SourceServer, Pod> held,
            String container,
            Quorums quorums,
            List<SourceServer> serving,
            List<SourceServer> starting) {
        return held.entrySet().stream()
                .max(Comparator.comparingLong(each -> position(each.getValue(), container)))
                .filter(last -> quorums.isQuorum(serving)
                        || (state(last.getValue(), container, null) != State.RUNNING
                                && !quorums.isQuorum(Stream.concat(starting.stream(), Stream.of(last.getKey()))
                                        .toList())))
                .map(Map.Entry::getKey);
    }

    private static long position(Pod pod, String container) {
        return Long.parseLong(HOLD.matcher(image(pod, container))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    static boolean isHeld(Pod pod, String container) {
        return HOLD.matcher(image(pod, container)).find();
    }

    /**
     * Returns the image name if the kubelet reports it as invalid, which it does only after the container has terminated.
     * That report alternates with CrashLoopBackOff, so the caller must remember it.
     */
    static @Nullable String proof(Pod pod, String container) {
        String image = image(pod, container);
        boolean reported = states(pod, container)
                .map(ContainerState::getWaiting)
                .anyMatch(waiting -> waiting != null
                        && "InvalidImageName".equals(waiting.getReason())
                        && String.valueOf(waiting.getMessage()).contains(image));
        return reported ? image : null;
    }

    /**
     * Returns the state of a held container. Without a proof it may only have crashed, and start once more.
     *
     * @param proof the latest {@link #proof} for this Pod, or null
     */
    static State state(Pod pod, String container, @Nullable String proof) {
        if (states(pod, container).anyMatch(state -> state.getRunning() != null)) {
            return State.RUNNING;
        }
        return image(pod, container).equals(proof) ? State.STOPPED : State.UNKNOWN;
    }

    private static Stream<ContainerState> states(Pod pod, String container) {
        return pod.getStatus().getContainerStatuses().stream()
                .filter(status -> status.getName().equals(container))
                .map(ContainerStatus::getState);
    }

    private static String image(Pod pod, String container) {
        return pod.getSpec().getContainers().stream()
                .filter(each -> each.getName().equals(container))
                .findFirst()
                .orElseThrow()
                .getImage();
    }

    private static void setImage(KubernetesClient client, Pod pod, String container, String image) {
        var change = Map.of("spec", Map.of("containers", List.of(Map.of("name", container, "image", image))));
        client.resource(pod)
                .patch(
                        PatchContext.of(PatchType.STRATEGIC_MERGE),
                        client.getKubernetesSerialization().asJson(change));
    }
}
