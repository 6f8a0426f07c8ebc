package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.AntiAffinity.Placement;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.PodInputs;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a member's Pod.
 *
 * @param ours whether this Ensemble is its controller
 * @param terminal whether its phase is Failed or Succeeded, so that Kubernetes never restarts it; this does not prove
 *     that its processes have exited
 * @param stopped whether its node reported that none of its containers is running
 * @param ready its Ready condition
 * @param voterLabel the value of the label that the PodDisruptionBudget selects
 * @param unreadyMs how long it has not been Ready, or 0
 * @param crashing whether its container has exited several times in a row and is not ready
 * @param exitCode the container's last exit code if it has not been ready since, or null
 * @param trouble the reason from Kubernetes why it is not running, or null
 * @param inputs the spec fields from which it was created, or null if not recorded
 * @param pvcUid the uid of the PVC for which it was created, or null if not recorded
 * @param admission the name of the ConfigMap that it needs in order to start, or null
 * @param started whether its container has ever run
 * @param placement the members next to which it may run
 * @param createdAt its creation time, on the API server's clock
 */
public record ObservedPod(
        int id,
        String name,
        String uid,
        @Nullable String ip,
        @Nullable String node,
        boolean ours,
        boolean terminal,
        boolean stopped,
        boolean terminating,
        boolean ready,
        @Nullable String inputHash,
        @Nullable String config,
        @Nullable String voterLabel,
        @Nullable String roleLabel,
        long unreadyMs,
        boolean crashing,
        @Nullable Integer exitCode,
        @Nullable String trouble,
        @Nullable PodInputs inputs,
        @Nullable String pvcUid,
        @Nullable String admission,
        boolean started,
        Placement placement,
        Instant createdAt) {
    /** Creates a Pod with no recorded PVC uid and no start gate. */
    public ObservedPod(
            int id,
            String name,
            String uid,
            @Nullable String ip,
            @Nullable String node,
            boolean ours,
            boolean terminal,
            boolean stopped,
            boolean terminating,
            boolean ready,
            @Nullable String inputHash,
            @Nullable String config,
            @Nullable String voterLabel,
            @Nullable String roleLabel,
            long unreadyMs,
            boolean crashing,
            @Nullable Integer exitCode,
            @Nullable String trouble,
            @Nullable PodInputs inputs) {
        this(
                id,
                name,
                uid,
                ip,
                node,
                ours,
                terminal,
                stopped,
                terminating,
                ready,
                inputHash,
                config,
                voterLabel,
                roleLabel,
                unreadyMs,
                crashing,
                exitCode,
                trouble,
                inputs,
                null,
                null,
                false,
                Placement.ANYWHERE,
                Instant.EPOCH);
    }

    /** Whether the Pod is in a terminal phase, so that Kubernetes never restarts it. */
    public static boolean isTerminal(Pod pod) {
        return Set.of("Failed", "Succeeded")
                .contains(Objects.toString(pod.getStatus().getPhase(), ""));
    }

    /** Whether the member's container has ever run. */
    public static boolean hasStarted(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .filter(container -> DesiredState.CONTAINER.equals(container.getName()))
                .flatMap(container -> Stream.of(container.getState(), container.getLastState()))
                .anyMatch(state -> state != null && (state.getRunning() != null || state.getTerminated() != null));
    }

    /** Whether the node rejected the Pod, which then failed without running. {@link #trouble} gives the reason. */
    public boolean isRejected() {
        return terminal && !terminating && trouble != null;
    }

    /** Whether the PVC for which the Pod was created is gone, given the PVC that has its name now (null for none). */
    public boolean hasLost(@Nullable ObservedPvc pvc) {
        return pvc == null || (pvcUid != null && !pvcUid.equals(pvc.uid()));
    }

    /** Whether the PodDisruptionBudget counts the Pod as a voter. */
    public boolean isLabeledVoter() {
        return "true".equals(voterLabel);
    }
}
