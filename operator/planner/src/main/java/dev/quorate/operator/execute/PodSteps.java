package dev.quorate.operator.execute;

import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.execute.ClusterApi.Codes;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Executes the steps that start, restart and stop the Pods of members. */
record PodSteps(LiveObjects live, MemberSteps members) {
    boolean start(Step.StartMembers step, Supplier<String> uniqueName) {
        live.ensemble();
        return LiveObjects.forEach(step.starts(), start -> {
            PersistentVolumeClaim pvc = live.requirePvc(
                    start.pvc(),
                    found -> LiveObjects.hasUid(found, start.pvcUid())
                            && PvcSteps.isUsable(found)
                            && Objects.equals(Labels.node(found), start.pvcNode()));
            // Since the plan, another operator may have started the member on that node, and the node may have failed.
            if (start.pvcNode() != null
                    && live.api().nodeState(start.pvcNode(), pvc.getSpec().getVolumeName()) != NodeState.READY) {
                throw new StaleViewException("Node " + start.pvcNode() + " is no longer ready");
            }
            return create(start, live.names().admission(uniqueName.get()));
        });
    }

    private boolean create(Step.StartMembers.Start start, String admission) {
        try {
            return OpenShiftFallback.send(PodStartGate.addTo(start.pod(), admission), live::create);
        } catch (KubernetesClientException e) {
            if (start.former() == null || !ClusterApi.isRefusal(e)) {
                throw e;
            }
            return OpenShiftFallback.send(PodStartGate.addTo(start.former(), admission), live::create);
        }
    }

    /** Evicts a Pod, unless it is already terminating or was replaced by another Pod of the same name. */
    boolean evict(Step.EvictMember step, Runnable viewCheck) {
        Pod current = live.requirePod(step.pod(), step.uid());
        try {
            validateReplacement(step.next(), current);
        } catch (KubernetesClientException e) {
            if (!ClusterApi.isRefusal(e)) {
                throw e;
            }
            throw new StepRefusedException(
                    Problem.Reason.InvalidSpec,
                    "The API server rejects the Pod that the spec defines, so " + step.pod() + " is not restarted: "
                            + ClusterApi.message(e) + ". Correct the spec");
        }
        viewCheck.run();
        if (!live.api().evict(step.pod(), step.uid())) {
            throw new StepRefusedException(
                    Problem.Reason.EvictionRefused,
                    "The disruption budget does not allow the restart of " + step.pod()
                            + " now. The restart waits until all voters are Ready");
        }
        return true;
    }

    /**
     * Dry-runs the creation of the replacement Pod and of its admission ConfigMap. The API server validates a Pod
     * before it checks whether the name is taken, so a conflict means that the Pod is valid.
     *
     * @throws KubernetesClientException if the API server rejects an object or cannot validate it; the current Pod must
     *     then stay
     */
    private void validateReplacement(Pod next, Pod current) {
        validate(next, current);
        ConfigMap admission = PodStartGate.configMap(
                live.names(), live.names().admission("next"), next.getMetadata().getName(), "next");
        admission.setMetadata(CommonMetadata.givenTo(next.getMetadata()).addTo(admission.getMetadata()));
        validate(admission, current);
    }

    private void validate(HasMetadata object, Pod current) {
        Optional<KubernetesClientException> objection = dryRun(object);
        if (objection
                .filter(e -> !ClusterApi.isRefusal(e) && !live.api().isTimeout(e))
                .isPresent()) {
            // Retry at once. Otherwise all dry runs and the restart would have to succeed in one later reconciliation.
            objection = dryRun(object);
        }
        objection
                .filter(e -> !ExceededQuota.fitsWithout(current, ClusterApi.message(e)))
                .ifPresent(e -> {
                    throw e;
                });
    }

    private Optional<KubernetesClientException> dryRun(HasMetadata object) {
        try {
            OpenShiftFallback.send(object, each -> {
                live.api().dryRun(each);
                return true;
            });
            return Optional.empty();
        } catch (KubernetesClientException e) {
            boolean dryRunUnsupported = ClusterApi.message(e).contains("does not support dry run");
            return e.getCode() == Codes.CONFLICT || dryRunUnsupported ? Optional.empty() : Optional.of(e);
        }
    }

    /**
     * Deletes the Pod of a broken member. The member may be in sync although its Pod is not Ready, and then the quorum
     * may need it.
     */
    boolean restart(Step.RestartBroken step, Runnable viewCheck) {
        Pod pod = requireUnreadyPod(step.pod(), step.uid(), step.next());
        viewCheck.run();
        String ip = pod.getStatus().getPodIP();
        if (!step.newcomer() && ip != null && members.isInSync(new Contact(step.id(), step.uid(), ip))) {
            throw new StaleViewException("Member " + step.id() + " is in sync now");
        }
        live.api().delete(pod);
        return true;
    }

    /** Deletion bypasses the disruption budget, so the other members must confirm that they are in sync. */
    boolean restart(Step.RestartUnready step, Runnable viewCheck) {
        Pod pod = requireUnreadyPod(step.pod(), step.uid(), step.next());
        members.requirePods(step.others());
        viewCheck.run();
        members.requireInSync(step.others());
        live.api().delete(pod);
        return true;
    }

    /** Returns the Pod that is to be replaced, if it is still not Ready and its replacement is valid. */
    private Pod requireUnreadyPod(String name, String uid, Pod next) {
        Pod pod = live.requirePod(name, uid);
        if (ObservedStateMapper.isReady(pod)) {
            throw new StaleViewException("Pod " + name + " is Ready now");
        }
        validateReplacement(next, pod);
        return pod;
    }

    boolean deleteRemoved(Step.DeleteRemovedPod step) {
        members.requireRemoved(List.of(step.id()), step.leader());
        live.api().delete(live.requirePod(step.pod(), step.uid()));
        return true;
    }

    boolean stopAll(Step.StopMembers step) {
        step.uidsByPod().forEach((pod, uid) -> live.api().delete(live.requirePod(pod, uid)));
        return true;
    }
}
