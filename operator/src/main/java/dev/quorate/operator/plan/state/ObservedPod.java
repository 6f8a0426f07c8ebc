package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.PodInputs;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Pod of a member.
 *
 * @param ours whether this Ensemble is its controller
 * @param ended whether Kubernetes starts nothing of it again: phase Failed or Succeeded. It proves no end of
 *     processes
 * @param stopped whether its node said that no container of it runs any more
 * @param ready its Ready condition
 * @param voterLabel value of the label that the disruption budget counts
 * @param unreadyMs for how long it is not Ready; 0 while it is
 * @param crashing whether its container ended several times in a row and is not ready
 * @param exitCode how its container ended last, where it is not ready since; null where it never did
 * @param trouble why it does not run, in the words of Kubernetes
 * @param inputs the fields of the spec that it was made by; null where it does not tell
 * @param claimUid the claim that it was made for; null where it does not tell
 * @param admission the ConfigMap without which it does not start; null where there is no such thing
 * @param begun whether its container has ever run
 */
public record ObservedPod(int id, String name, String uid, @Nullable String ip, @Nullable String node, boolean ours,
        boolean ended, boolean stopped, boolean terminating, boolean ready, @Nullable String inputHash,
        @Nullable String config, @Nullable String voterLabel, @Nullable String roleLabel, long unreadyMs,
        boolean crashing,
        @Nullable Integer exitCode, @Nullable String trouble, @Nullable PodInputs inputs, @Nullable String claimUid,
        @Nullable String admission, boolean begun) {
    /** A Pod that does not tell for which claim it was made. */
    public ObservedPod(int id, String name, String uid, @Nullable String ip, @Nullable String node, boolean ours,
            boolean ended, boolean stopped, boolean terminating, boolean ready, @Nullable String inputHash,
            @Nullable String config, @Nullable String voterLabel, @Nullable String roleLabel, long unreadyMs,
            boolean crashing, @Nullable Integer exitCode, @Nullable String trouble, @Nullable PodInputs inputs) {
        this(id, name, uid, ip, node, ours, ended, stopped, terminating, ready, inputHash, config, voterLabel,
                roleLabel, unreadyMs, crashing, exitCode, trouble, inputs, null, null, false);
    }

    /** Whether Kubernetes starts nothing of a Pod again. */
    public static boolean hasEnded(Pod pod) {
        return Set.of("Failed", "Succeeded").contains(Objects.toString(pod.getStatus().getPhase(), ""));
    }

    /** Whether the container of the member has ever run. */
    public static boolean hasBegun(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .filter(container -> Desired.CONTAINER.equals(container.getName()))
                .flatMap(container -> Stream.of(container.getState(), container.getLastState()))
                .anyMatch(state -> state != null && (state.getRunning() != null || state.getTerminated() != null));
    }

    /** Whether its node did not take it: it has ended without having run, and its trouble says why. */
    public boolean isRejected() {
        return ended && !terminating && trouble != null;
    }

    /** Whether the claim that it was made for is gone. Of the name there may be another one, null for none. */
    public boolean hasLost(@Nullable ObservedPvc claim) {
        return claim == null || (claimUid != null && !claimUid.equals(claim.uid()));
    }

    /** Whether the disruption budget counts it among the voters. */
    public boolean labelledVoter() {
        return "true".equals(voterLabel);
    }
}
