package dev.quorate.operator.act;

import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.desired.storage.StorageRequests;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.math.BigDecimal;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Executes the planner's steps that act on members: adding, removing, restarting and stopping them, marking, expanding
 * and deleting their PVCs, and admin commands such as hand-over and quorum recovery. It checks a step's preconditions
 * against live state first. It also checks that the PodDisruptionBudget still covers all voters before the budget or
 * the voter labels change.
 */
final class MemberSteps {
    private final ApiCalls api;
    private final MemberCommands commands;

    MemberSteps(ApiCalls api, MemberCommands commands) {
        this.api = api;
        this.commands = commands;
    }

    /** Creates the PVCs of new learners. PVCs of two clusters would make the ensemble's identity ambiguous. */
    boolean addLearners(Step.AddLearners step, ResourceNames names, Owner owner) {
        api.liveEnsemble(names, owner);
        for (PersistentVolumeClaim pvc : api.livePvcs(names)) {
            if (ApiCalls.annotation(pvc, Labels.REMOVED) == null
                    && !step.identity().equals(ClusterIdentity.of(pvc))) {
                throw new StaleViewException("PVC " + pvc.getMetadata().getName() + " belongs to another cluster");
            }
        }
        boolean changed = false;
        for (PersistentVolumeClaim pvc : step.pvcs()) {
            changed |= api.create(pvc);
        }
        return changed;
    }

    /** Changes the membership, unless a joining member's PVC was deleted or marked as removed in the meantime. */
    boolean changeMembers(Step.ChangeMembers step, ResourceNames names) {
        for (String name : step.pvcs()) {
            PersistentVolumeClaim pvc = api.client()
                    .persistentVolumeClaims()
                    .inNamespace(names.namespace())
                    .withName(name)
                    .get();
            if (pvc == null
                    || ApiCalls.annotation(pvc, Labels.REMOVED) != null
                    || pvc.getMetadata().getDeletionTimestamp() != null) {
                throw new StaleViewException("PVC " + name + " has changed");
            }
        }
        requirePods(names, step.counted());
        commands.change(step, names);
        return true;
    }

    /**
     * Checks that the lowered disruption budget covers every voter, and every Pod that is labeled as a future voter.
     */
    void checkVoters(Step.LowerBudget step, ResourceNames names) {
        int counted = VoterBudget.voters(step.budget()).orElseThrow();
        MemberReport now = commands.fetchLeaderReport(step.leader());
        if (now.committed().changing()
                || now.committed().voters().size() > counted
                || labelledVoters(names).size() > counted) {
            throw new StaleViewException("There are now more voters than the lowered disruption budget would cover");
        }
    }

    /**
     * Checks that the disruption budget was raised before more Pods are labeled. A budget for fewer Pods would allow
     * several evictions at once.
     */
    void checkBudget(Step.LabelPods step, ResourceNames names) {
        if (step.voters().isEmpty()) {
            return;
        }
        Set<String> voters = labelledVoters(names);
        voters.addAll(step.voters());
        HasMetadata budget = api.client()
                .policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(names.namespace())
                .withName(names.disruptionBudget())
                .get();
        if (VoterBudget.voters(budget).orElse(0) < voters.size()) {
            throw new StaleViewException("The disruption budget now covers too few voters");
        }
    }

    /** Checks that no voter loses its label, because the disruption budget does not protect unlabeled Pods. */
    void checkFormerVoters(Step.LabelPods step, ResourceNames names) {
        if (step.leader() == null || step.formerVoters().isEmpty()) {
            return;
        }
        MemberReport.Committed now = commands.fetchLeaderReport(step.leader()).committed();
        if (now.changing() || now.voters().stream().map(names::pod).anyMatch(step.formerVoters()::contains)) {
            throw new StaleViewException("One of " + step.formerVoters() + " is a voter, or may become one");
        }
    }

    /** Returns the names of the Pods that the disruption budget counts. */
    private Set<String> labelledVoters(ResourceNames names) {
        return api
                .client()
                .pods()
                .inNamespace(names.namespace())
                .withLabel(Labels.ENSEMBLE, names.ensemble())
                .withLabel(Labels.VOTER, "true")
                .list()
                .getItems()
                .stream()
                .map(Pod::getMetadata)
                .filter(pod -> pod.getDeletionTimestamp() == null)
                .map(ObjectMeta::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean recover(Step.RecoverQuorum step, ResourceNames names) {
        commands.recover(step, names);
        return true;
    }

    /** The plan may rest on reports from before the previous settings change, so each member is checked again. */
    boolean changeSettings(Step.ChangeSettings step, ResourceNames names) {
        boolean changed = false;
        for (Step.Contact member : step.members()) {
            changed |= commands.changeSettings(member, step.settings(), names);
        }
        if (!changed) {
            throw new StaleViewException("The settings are already applied");
        }
        return true;
    }

    boolean handOver(Step.HandOverLeader step, ResourceNames names) {
        commands.handOver(step.leader(), names);
        return true;
    }

    boolean moveLeader(Step.MoveLeader step, ResourceNames names) {
        commands.moveLeader(step, names);
        return true;
    }

    /** Returns whether a member has closed a connection. None does while it waits for its next round. */
    boolean rebalance(Step.RebalanceClients step, ResourceNames names) {
        int closed = 0;
        for (Step.Contact member : step.members()) {
            closed += commands.rebalance(member, step.targetConnections(), names);
        }
        return closed > 0;
    }

    /** Evicts a Pod, unless it is already terminating or was replaced by another Pod of the same name. */
    boolean evict(Step.EvictMember step, ResourceNames names, Runnable viewCheck) {
        Pod current = requirePod(names, step.pod(), step.uid());
        try {
            validateReplacement(step.next(), current, names);
        } catch (KubernetesClientException e) {
            if (!ApiCalls.isRefusal(e)) {
                throw e;
            }
            throw new StepRefusedException(
                    Problem.Reason.InvalidSpec,
                    "The API server rejects the Pod that the spec defines, so " + step.pod() + " is not restarted: "
                            + e.getStatus().getMessage() + ". Correct the spec");
        }
        viewCheck.run();
        evict(step.pod(), step.uid(), names);
        return true;
    }

    private void evict(String pod, String uid, ResourceNames names) {
        var eviction = new EvictionBuilder()
                .withNewMetadata()
                .withName(pod)
                .withNamespace(names.namespace())
                .endMetadata()
                .withDeleteOptions(new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(uid)
                        .endPreconditions()
                        .build())
                .build();
        // The client's typed call hides why the API server responded with 429.
        String path = "/api/v1/namespaces/" + names.namespace() + "/pods/" + pod + "/eviction";
        try {
            api.noRetries(client -> client.raw(path, "POST", eviction));
        } catch (KubernetesClientException e) {
            if (e.getCode() != ApiFailures.TOO_MANY_REQUESTS || !message(e).contains("disruption budget")) {
                throw e;
            }
            throw new StepRefusedException(
                    Problem.Reason.EvictionRefused,
                    "The disruption budget does not allow the restart of " + pod
                            + " now. The restart waits until all voters are Ready");
        }
    }

    /**
     * Dry-runs the creation of the replacement Pod and of its admission ConfigMap. The API server validates a Pod
     * before it checks whether the name is taken, so a conflict means that the Pod is valid.
     *
     * @throws KubernetesClientException if the API server rejects an object or cannot validate it; the current Pod must
     *     then stay
     */
    private void validateReplacement(Pod next, Pod current, ResourceNames names) {
        validate(next, current);
        ConfigMap admission = PodStartGate.configMap(
                names, names.admission("next"), next.getMetadata().getName(), "next");
        admission.setMetadata(CommonMetadata.givenTo(next.getMetadata()).addTo(admission.getMetadata()));
        validate(admission, current);
    }

    private void validate(HasMetadata object, Pod current) {
        Optional<KubernetesClientException> objection = dryRun(object);
        if (objection
                .filter(e -> !ApiCalls.isRefusal(e) && !ApiFailures.isTimeout(e))
                .isPresent()) {
            // Retry at once. Otherwise all dry runs and the restart would have to succeed in one later reconciliation.
            objection = dryRun(object);
        }
        objection.filter(e -> !ExceededQuota.fitsWithout(current, message(e))).ifPresent(e -> {
            throw e;
        });
    }

    private Optional<KubernetesClientException> dryRun(HasMetadata object) {
        try {
            OpenShiftFallback.send(
                    object,
                    each -> api.noRetries(
                            client -> client.resource(each).dryRun().create()));
            return Optional.empty();
        } catch (KubernetesClientException e) {
            boolean dryRunUnsupported = message(e).contains("does not support dry run");
            return e.getCode() == HttpURLConnection.HTTP_CONFLICT || dryRunUnsupported
                    ? Optional.empty()
                    : Optional.of(e);
        }
    }

    private static String message(KubernetesClientException e) {
        return e.getStatus() == null ? "" : String.valueOf(e.getStatus().getMessage());
    }

    /**
     * Deletes the Pod of a broken member. The member may be in sync although its Pod is not Ready, and then the quorum
     * may need it.
     */
    boolean restart(Step.RestartBroken step, ResourceNames names, Runnable viewCheck) {
        Pod pod = requireUnreadyPod(step.pod(), step.uid(), step.next(), names);
        viewCheck.run();
        String ip = pod.getStatus().getPodIP();
        if (!step.newcomer() && ip != null && commands.isInSync(new Contact(step.id(), step.uid(), ip))) {
            throw new StaleViewException("Member " + step.id() + " is in sync now");
        }
        delete(pod);
        return true;
    }

    /** Deletion bypasses the disruption budget, so the other members must confirm that they are in sync. */
    boolean restart(Step.RestartUnready step, ResourceNames names, Runnable viewCheck) {
        Pod pod = requireUnreadyPod(step.pod(), step.uid(), step.next(), names);
        requirePods(names, step.others());
        viewCheck.run();
        commands.checkInSync(step.others());
        delete(pod);
        return true;
    }

    /**
     * Returns the live Pod that is to be replaced, after checking that it is still not Ready and that its replacement
     * is valid.
     */
    private Pod requireUnreadyPod(String name, String uid, Pod next, ResourceNames names) {
        Pod pod = requirePod(names, name, uid);
        boolean ready = pod.getStatus().getConditions().stream()
                .anyMatch(condition -> condition.getType().equals("Ready")
                        && condition.getStatus().equals("True"));
        if (ready) {
            throw new StaleViewException("Pod " + name + " is Ready now");
        }
        validateReplacement(next, pod, names);
        return pod;
    }

    boolean deleteRemovedPod(Step.DeleteRemovedPod step, ResourceNames names) {
        checkNotMembers(List.of(step.id()), step.leader());
        delete(requirePod(names, step.pod(), step.uid()));
        return true;
    }

    boolean stopAll(Step.StopMembers step, ResourceNames names) {
        step.uidsByPod().forEach((pod, uid) -> delete(requirePod(names, pod, uid)));
        return true;
    }

    /** A member whose Pod is terminating still reports that it is in sync. */
    private void requirePods(ResourceNames names, List<Contact> members) {
        members.forEach(member -> requirePod(names, names.pod(member.id()), member.podUid()));
    }

    private Pod requirePod(ResourceNames names, String name, String uid) {
        Pod pod = api.client()
                .pods()
                .inNamespace(names.namespace())
                .withName(name)
                .get();
        if (pod == null
                || !pod.getMetadata().getUid().equals(uid)
                || pod.getMetadata().getDeletionTimestamp() != null) {
            throw new StaleViewException("Pod " + name + " was deleted or replaced");
        }
        return pod;
    }

    /** The resource version is a precondition of the deletion, and it implies the UID. */
    private void delete(HasMetadata live) {
        api.client()
                .resource(live)
                .lockResourceVersion(live.getMetadata().getResourceVersion())
                .delete();
    }

    /** Marks PVCs as removed, unless one belongs to a member or a reconfiguration is in progress. */
    boolean markPvcsRemoved(Step.MarkPvcsRemoved step, ResourceNames names) {
        checkNotMembers(step.ids(), step.leader());
        step.pvcs()
                .forEach(pvc -> api.patchPvc(
                        names, pvc, api.annotationPatch(Labels.REMOVED, step.kept() ? Labels.KEPT : Labels.TO_DELETE)));
        return true;
    }

    boolean unmarkPvcs(Step.UnmarkPvcs step, ResourceNames names) {
        step.pvcs().forEach(pvc -> api.patchPvc(names, pvc, api.annotationPatch(Labels.REMOVED, null)));
        return true;
    }

    boolean deletePvc(Step.DeletePvc step, ResourceNames names) {
        checkNotMembers(List.of(step.id()), step.leader());
        PersistentVolumeClaim pvc = api.client()
                .persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withName(step.pvc())
                .get();
        if (pvc == null
                || !pvc.getMetadata().getUid().equals(step.uid())
                || ApiCalls.annotation(pvc, Labels.REMOVED) == null) {
            throw new StaleViewException("PVC " + step.pvc() + " has changed");
        }
        delete(pvc);
        return true;
    }

    /** The deletion names the resource version, so it fails if the PVC gets a volume after the check. */
    boolean deleteUnboundPvcs(Step.DeleteUnboundPvcs step, ResourceNames names) {
        step.uidsByPvc().forEach((name, uid) -> {
            PersistentVolumeClaim pvc = api.client()
                    .persistentVolumeClaims()
                    .inNamespace(names.namespace())
                    .withName(name)
                    .get();
            if (pvc == null || !pvc.getMetadata().getUid().equals(uid) || !StorageRequests.isNeverBound(pvc)) {
                throw new StaleViewException("PVC " + name + " was replaced or has a volume now");
            }
            delete(pvc);
        });
        return true;
    }

    /**
     * Raises a PVC's storage request. If the storage class does not allow that, the API server's reason is reported.
     */
    boolean expandPvc(Step.ExpandPvc step, ResourceNames names) {
        PersistentVolumeClaim pvc = api.client()
                .persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withName(step.pvc())
                .get();
        if (pvc == null
                || !pvc.getMetadata().getUid().equals(step.uid())
                || bytes(pvc.getSpec().getResources().getRequests().get("storage"))
                                .compareTo(bytes(Quantity.parse(step.size())))
                        >= 0) {
            throw new StaleViewException("PVC " + step.pvc() + " was replaced or is already expanded");
        }
        try {
            api.patchPvc(names, step.pvc(), api.resourceRequestPatch("storage", step.size()));
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN && e.getCode() != ApiCalls.UNPROCESSABLE) {
                throw e;
            }
            throw new StepRefusedException(
                    Problem.Reason.VolumeCannotGrow, step.refusal(e.getStatus().getMessage()));
        }
    }

    private static BigDecimal bytes(@Nullable Quantity quantity) {
        return quantity == null ? BigDecimal.ZERO : Quantity.getAmountInBytes(quantity);
    }

    boolean raiseLevel(Step.RaiseFeatureLevel step, ResourceNames names) {
        commands.raiseLevel(step.leader(), step.level(), names);
        return true;
    }

    private void checkNotMembers(List<Integer> ids, Contact leader) {
        MemberReport now = commands.fetchLeaderReport(leader);
        if (now.committed().changing() || ids.stream().anyMatch(now.committed()::contains)) {
            throw new StaleViewException("One of " + ids + " is a member, or may become one");
        }
    }
}
