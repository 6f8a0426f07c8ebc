package dev.quorate.cli.kube;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What Kubernetes knows about an Ensemble: the operator's conditions, the members' Pods, and the fleet's rollout.
 *
 * @param nextStep the message of the most urgent condition
 * @param rollout null unless the Ensemble follows one
 * @param operatorAbsence the sentence that no operator is active, or null
 */
public record OperatorView(
        List<Condition> conditions,
        String nextStep,
        List<MemberPod> pods,
        @Nullable RolloutView rollout,
        @JsonIgnore Ensemble ensemble,
        @JsonIgnore @Nullable String operatorAbsence) {
    /** @param state {@code Ready}, {@code Terminating}, why the container waits, or else the Pod's phase */
    public record MemberPod(
            String name,
            String state,
            String image,
            @Nullable String node,
            int restarts,
            String created) {}

    public static OperatorView fetch(KubeTarget kube) {
        Ensemble ensemble = kube.ensemble();
        return of(
                ensemble,
                kube.client()
                        .pods()
                        .withLabels(EnsembleNames.memberLabels(kube.name()))
                        .list()
                        .getItems(),
                RolloutView.fetch(kube.client(), ensemble),
                OperatorLease.absence(kube.client(), ensemble));
    }

    static OperatorView of(
            Ensemble ensemble, List<Pod> pods, @Nullable RolloutView rollout, @Nullable String operatorAbsence) {
        return new OperatorView(
                KubeCommand.conditions(ensemble),
                operatorAbsence == null ? EnsembleStatusCommand.nextStep(ensemble, true) : "None.",
                pods.stream()
                        .map(OperatorView::describe)
                        .sorted(Comparator.comparingInt(
                                        (MemberPod pod) -> pod.name().length())
                                .thenComparing(MemberPod::name))
                        .toList(),
                rollout,
                ensemble,
                operatorAbsence);
    }

    private static MemberPod describe(Pod pod) {
        List<ContainerStatus> containers =
                pod.getStatus() == null ? List.of() : pod.getStatus().getContainerStatuses();
        ContainerStatus member = containers.stream()
                .filter(container -> EnsembleNames.MEMBER_CONTAINER.equals(container.getName()))
                .findFirst()
                .orElseGet(ContainerStatus::new);
        return new MemberPod(
                pod.getMetadata().getName(),
                state(pod, member),
                pod.getSpec().getContainers().stream()
                        .filter(container -> EnsembleNames.MEMBER_CONTAINER.equals(container.getName()))
                        .map(Container::getImage)
                        .findFirst()
                        .orElse(""),
                pod.getSpec().getNodeName(),
                Objects.requireNonNullElse(member.getRestartCount(), 0),
                pod.getMetadata().getCreationTimestamp());
    }

    private static String state(Pod pod, ContainerStatus member) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return "Terminating";
        } else if (Readiness.isPodReady(pod)) {
            return "Ready";
        } else if (member.getState() != null && member.getState().getWaiting() != null) {
            return Objects.requireNonNullElse(member.getState().getWaiting().getReason(), "Waiting");
        }
        return pod.getStatus() == null ? "Pending" : pod.getStatus().getPhase();
    }
}
