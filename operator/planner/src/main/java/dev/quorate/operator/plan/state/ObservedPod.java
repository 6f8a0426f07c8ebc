package dev.quorate.operator.plan.state;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.pod.AntiAffinity.Placement;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a member's Pod.
 *
 * @param node null until the Pod is scheduled
 */
public record ObservedPod(
        int id,
        String name,
        String uid,
        @Nullable String node,
        Set<Flag> flags,
        Origin origin,
        Status status,
        MemberLabels labels) {
    /** What may be true of a Pod. */
    public enum Flag {
        /** This Ensemble is its controller. */
        OURS,
        /** It has no owner reference, as after an orphaning deletion of its Ensemble. */
        OWNERLESS,
        /** Its Ready condition is true. */
        READY,
        /** Its container has run at some time. */
        STARTED,
        /** Its container has exited several times in a row and is not ready. */
        CRASHING,
        /** The scheduler names anti-affinity as a cause of why it has no node. */
        REPELLED,
        /** The scheduler names a PVC without a volume as a cause of why it has no node. */
        AWAITS_VOLUME,
        TERMINATING,
        /** Its phase is Failed or Succeeded, so it never restarts. This does not prove that its processes have exited. */
        TERMINAL,
        /** Its node reported that none of its containers is running. */
        STOPPED
    }

    /**
     * What was fixed when the Pod was created.
     *
     * @param createdAt on the API server's clock
     * @param inputs the spec fields from which it was created, or null if not recorded
     * @param config the name of its ConfigMap with zoo.cfg
     * @param pvcUid the uid of the PVC for which it was created, or null if not recorded
     * @param admission the name of the ConfigMap that it needs in order to start, or null
     * @param placement the members next to which it may run
     */
    public record Origin(
            Instant createdAt,
            @Nullable String inputHash,
            @Nullable PodInputs inputs,
            @Nullable String config,
            @Nullable String pvcUid,
            @Nullable String admission,
            Placement placement) {}

    /**
     * What Kubernetes reports about the Pod, and what is wrong with its replies.
     *
     * @param unreadyMs how long it has not been Ready, or 0
     * @param exitCode the container's last exit code if it has not been ready since, or null
     * @param trouble why it is not running, or null if Kubernetes gives no reason
     * @param detail what Kubernetes says about a delay that is no trouble yet, or null
     * @param invalidReply why the member's replies to status requests cannot be used, or null if they can or it sends none
     * @param oldRelease the member's release if that is too old for the operator to read its status, or null
     */
    public record Status(
            @Nullable String ip,
            long unreadyMs,
            @Nullable Integer exitCode,
            @Nullable Explanation trouble,
            @Nullable String detail,
            @Nullable String invalidReply,
            @Nullable String oldRelease) {}

    /** The values of the voter label, which the PodDisruptionBudget selects, and of the role label. */
    public record MemberLabels(
            @Nullable String voter, @Nullable String role) {}

    public ObservedPod {
        flags = Set.copyOf(flags);
    }

    public ObservedPod withTrouble(Explanation trouble) {
        var troubled = new Status(
                status.ip,
                status.unreadyMs,
                status.exitCode,
                trouble,
                status.detail,
                status.invalidReply,
                status.oldRelease);
        return new ObservedPod(id, name, uid, node, flags, origin, troubled, labels);
    }

    public ObservedPod withInvalidReply(String cause, @Nullable String oldRelease) {
        var invalid = new Status(
                status.ip, status.unreadyMs, status.exitCode, status.trouble, status.detail, cause, oldRelease);
        return new ObservedPod(id, name, uid, node, flags, origin, invalid, labels);
    }

    public boolean ours() {
        return flags.contains(Flag.OURS);
    }

    /** Whether this is a member whose release is too old for the operator to read its status. */
    public boolean runsOldRelease() {
        return ours() && status.oldRelease != null;
    }

    public boolean ready() {
        return flags.contains(Flag.READY);
    }

    public boolean started() {
        return flags.contains(Flag.STARTED);
    }

    public boolean crashing() {
        return flags.contains(Flag.CRASHING);
    }

    public boolean terminating() {
        return flags.contains(Flag.TERMINATING);
    }

    public boolean terminal() {
        return flags.contains(Flag.TERMINAL);
    }

    public boolean stopped() {
        return flags.contains(Flag.STOPPED);
    }

    /** Whether the Pod is in a terminal phase, so that Kubernetes never restarts it. */
    public static boolean isTerminal(Pod pod) {
        return Set.of("Failed", "Succeeded")
                .contains(Objects.toString(pod.getStatus().getPhase(), ""));
    }

    /** Whether the member's container has ever run. */
    public static boolean hasStarted(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .filter(container -> EnsembleNames.MEMBER_CONTAINER.equals(container.getName()))
                .flatMap(container -> Stream.of(container.getState(), container.getLastState()))
                .anyMatch(state -> state != null && (state.getRunning() != null || state.getTerminated() != null));
    }

    /** Whether the node rejected the Pod, which then failed without running. Its trouble gives the reason. */
    public boolean isRejected() {
        return terminal() && !terminating() && status.trouble != null;
    }

    /** Whether the PVC for which the Pod was created is gone, given the PVC that has its name now (null for none). */
    public boolean hasLost(@Nullable ObservedPvc pvc) {
        return pvc == null || (origin.pvcUid != null && !origin.pvcUid.equals(pvc.uid()));
    }

    /** Whether the PodDisruptionBudget counts the Pod as a voter. */
    public boolean isLabeledVoter() {
        return "true".equals(labels.voter);
    }
}
