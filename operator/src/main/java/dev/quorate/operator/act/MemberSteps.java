package dev.quorate.operator.act;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Contact;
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

/** The steps by which members come, go and are restarted. Each asks first whether it is still right. */
final class MemberSteps {
    private final ApiCalls api;
    private final MemberCommands commands;

    MemberSteps(ApiCalls api, MemberCommands commands) {
        this.api = api;
        this.commands = commands;
    }

    /** A claim of a cluster that is gone would make it unclear which one the ensemble is. */
    boolean add(Step.AddLearners step, ResourceNames names, Owner owner) {
        api.live(names, owner);
        for (PersistentVolumeClaim claim : api.claims(names)) {
            if (ApiCalls.annotation(claim, Labels.REMOVED) == null && !step.identity().equals(ClusterIdentity.of(claim))) {
                throw new StaleViewException("claim " + claim.getMetadata().getName() + " is of another cluster");
            }
        }
        boolean changed = false;
        for (PersistentVolumeClaim claim : step.pvcs()) {
            changed |= api.create(claim);
        }
        return changed;
    }

    /** Nobody becomes a member whose claim was given up in between. */
    boolean change(Step.ChangeMembers step, ResourceNames names) {
        for (String name : step.pvcs()) {
            PersistentVolumeClaim claim = api.client().persistentVolumeClaims().inNamespace(names.namespace())
                    .withName(name).get();
            if (claim == null || ApiCalls.annotation(claim, Labels.REMOVED) != null
                    || claim.getMetadata().getDeletionTimestamp() != null) {
                throw new StaleViewException("claim " + name + " has changed");
            }
        }
        commands.change(step, names);
        return true;
    }

    /** Whoever votes, or is labelled because it soon will, is counted by the disruption budget. */
    void checkVoters(Step.LowerBudget step, ResourceNames names) {
        int counted = VoterBudget.voters(step.budget()).orElseThrow();
        MemberReport now = commands.askLeader(step.leader());
        if (now.committed().changing() || now.committed().voters().size() > counted
                || labelledVoters(names).size() > counted) {
            throw new StaleViewException("more members vote by now than the disruption budget would stand for");
        }
    }

    /** The disruption budget is ahead of the labels: one that counts fewer Pods would let several of them go. */
    void checkBudget(Step.LabelPods step, ResourceNames names) {
        if (step.voters().isEmpty()) {
            return;
        }
        Set<String> voters = labelledVoters(names);
        voters.addAll(step.voters());
        HasMetadata budget = api.client().policy().v1().podDisruptionBudget().inNamespace(names.namespace())
                .withName(names.disruptionBudget()).get();
        if (VoterBudget.voters(budget).orElse(0) < voters.size()) {
            throw new StaleViewException("the disruption budget stands for fewer voters by now");
        }
    }

    /** No budget stands guard over the Pod of a voter without a label. */
    void checkDismissed(Step.LabelPods step, ResourceNames names) {
        if (step.leader() == null || step.formerVoters().isEmpty()) {
            return;
        }
        MemberReport.Committed now = commands.askLeader(step.leader()).committed();
        if (now.changing() || now.voters().stream().map(names::pod).anyMatch(step.formerVoters()::contains)) {
            throw new StaleViewException("one of " + step.formerVoters() + " votes by now, or may soon");
        }
    }

    /** The Pods that the disruption budget counts. */
    private Set<String> labelledVoters(ResourceNames names) {
        return api.client().pods().inNamespace(names.namespace()).withLabel(Labels.ENSEMBLE, names.ensemble())
                .withLabel(Labels.VOTER, "true").list().getItems().stream().map(Pod::getMetadata)
                .filter(pod -> pod.getDeletionTimestamp() == null).map(ObjectMeta::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean recover(Step.RecoverQuorum step, ResourceNames names) {
        commands.recover(step, names);
        return true;
    }

    /** The answers that it was decided on may be older than the last such step. */
    boolean changeSettings(Step.ChangeSettings step, ResourceNames names) {
        boolean changed = false;
        for (Step.Contact member : step.members()) {
            changed |= commands.changeSettings(member, step.settings(), names);
        }
        if (!changed) {
            throw new StaleViewException("the settings are changed already");
        }
        return true;
    }

    boolean handOver(Step.HandOverLeader step, ResourceNames names) {
        commands.handOver(step.leader(), names);
        return true;
    }

    /** A Pod that is going already is not taken a second time, nor another one of the same name. */
    boolean evict(Step.EvictMember step, ResourceNames names) {
        Pod present = pod(names, step.pod(), step.uid());
        try {
            checkNext(step.next(), present, names);
        } catch (KubernetesClientException e) {
            if (!ApiCalls.isRefusal(e)) {
                throw e;
            }
            throw new StepRefusedException(Problem.Reason.InvalidSpec, "The API server refuses the Pod that the spec "
                    + "asks for, so " + step.pod() + " is not restarted: " + e.getStatus().getMessage()
                    + ". Correct the spec");
        }
        var eviction = new EvictionBuilder().withNewMetadata().withName(step.pod()).withNamespace(names.namespace())
                .endMetadata().withDeleteOptions(new DeleteOptionsBuilder().withNewPreconditions()
                        .withUid(step.uid()).endPreconditions().build())
                .build();
        boolean evicted = api.once(client -> client.pods().inNamespace(names.namespace()).withName(step.pod())
                .evict(eviction));
        if (!evicted) {
            throw new StepRefusedException(Problem.Reason.EvictionRefused, "The disruption budget does not allow the "
                    + "restart of " + step.pod() + " now: it waits until all voters are Ready");
        }
        return true;
    }

    /**
     * The API server checks a new Pod before it finds that its name is taken. The Pod also needs what lets it start.
     *
     * @throws KubernetesClientException if it does not want this one, or can't tell: then the present one stays
     */
    private void checkNext(Pod next, Pod present, ResourceNames names) {
        check(next, present);
        check(DesiredState.admission(names, names.admission("next"), next.getMetadata().getName(), "next"), present);
    }

    private void check(HasMetadata wanted, Pod present) {
        Optional<KubernetesClientException> objection = objection(wanted);
        if (objection.filter(e -> !ApiCalls.isRefusal(e)).isPresent()) {
            // Asked in the next round only, all checks and the restart itself would have to come through in a row.
            objection = objection(wanted);
        }
        objection.filter(e -> !ExceededQuota.hasRoomWithout(present, message(e))).ifPresent(e -> {
            throw e;
        });
    }

    private Optional<KubernetesClientException> objection(HasMetadata wanted) {
        try {
            api.once(client -> client.resource(wanted).dryRun().create());
            return Optional.empty();
        } catch (KubernetesClientException e) {
            boolean untold = message(e).contains("does not support dry run");
            return e.getCode() == HttpURLConnection.HTTP_CONFLICT || untold ? Optional.empty() : Optional.of(e);
        }
    }

    private static String message(KubernetesClientException e) {
        return e.getStatus() == null ? "" : String.valueOf(e.getStatus().getMessage());
    }

    /** In a Pod that is not Ready it may be in sync by now: then the quorum may need it. */
    boolean restart(Step.RestartBroken step, ResourceNames names) {
        Pod pod = unready(step.pod(), step.uid(), step.next(), names);
        String ip = pod.getStatus().getPodIP();
        if (!step.newcomer() && ip != null && commands.isInSync(new Contact(step.id(), step.uid(), ip))) {
            throw new StaleViewException("member " + step.id() + " is in sync by now");
        }
        delete(pod);
        return true;
    }

    /** The disruption budget does not stand guard over the quorum here, so the other members are asked. */
    boolean restart(Step.RestartUnready step, ResourceNames names) {
        Pod pod = unready(step.pod(), step.uid(), step.next(), names);
        commands.checkInSync(step.others());
        delete(pod);
        return true;
    }

    /** The Pod that is to make room for the next one. It may be Ready by now: then it is left alone. */
    private Pod unready(String name, String uid, Pod next, ResourceNames names) {
        Pod pod = pod(names, name, uid);
        boolean ready = pod.getStatus().getConditions().stream()
                .anyMatch(condition -> condition.getType().equals("Ready") && condition.getStatus().equals("True"));
        if (ready) {
            throw new StaleViewException("Pod " + name + " is Ready by now");
        }
        checkNext(next, pod, names);
        return pod;
    }

    boolean end(Step.DeleteRemovedPod step, ResourceNames names) {
        checkNoMembers(List.of(step.id()), step.leader());
        delete(pod(names, step.pod(), step.uid()));
        return true;
    }

    private Pod pod(ResourceNames names, String name, String uid) {
        Pod pod = api.client().pods().inNamespace(names.namespace()).withName(name).get();
        if (pod == null || !pod.getMetadata().getUid().equals(uid)
                || pod.getMetadata().getDeletionTimestamp() != null) {
            throw new StaleViewException("Pod " + name + " is another one by now");
        }
        return pod;
    }

    /** The version that was just read, and with it the uid, is a precondition. */
    private void delete(HasMetadata live) {
        api.client().resource(live).lockResourceVersion(live.getMetadata().getResourceVersion()).delete();
    }

    /** Whoever is a member by now, or may become one by a change under way, keeps its claim. */
    boolean giveUp(Step.MarkPvcsRemoved step, ResourceNames names) {
        checkNoMembers(step.ids(), step.leader());
        step.pvcs().forEach(claim -> api.patchClaim(names, claim,
                api.annotations(Labels.REMOVED, step.kept() ? Labels.KEPT : Labels.TO_DELETE)));
        return true;
    }

    boolean keep(Step.UnmarkPvcs step, ResourceNames names) {
        step.pvcs().forEach(claim -> api.patchClaim(names, claim, api.annotations(Labels.REMOVED, null)));
        return true;
    }

    boolean deleteClaim(Step.DeletePvc step, ResourceNames names) {
        checkNoMembers(List.of(step.id()), step.leader());
        PersistentVolumeClaim claim = api.client().persistentVolumeClaims().inNamespace(names.namespace())
                .withName(step.pvc()).get();
        if (claim == null || !claim.getMetadata().getUid().equals(step.uid())
                || ApiCalls.annotation(claim, Labels.REMOVED) == null) {
            throw new StaleViewException("claim " + step.pvc() + " has changed");
        }
        delete(claim);
        return true;
    }

    /** The storage has the last word, and says what it lacks. */
    boolean grow(Step.ExpandPvc step, ResourceNames names) {
        PersistentVolumeClaim claim = api.client().persistentVolumeClaims().inNamespace(names.namespace())
                .withName(step.pvc()).get();
        if (claim == null || !claim.getMetadata().getUid().equals(step.uid())
                || bytes(claim.getSpec().getResources().getRequests().get("storage"))
                        .compareTo(bytes(Quantity.parse(step.size()))) >= 0) {
            throw new StaleViewException("claim " + step.pvc() + " is another one by now, or has grown");
        }
        try {
            api.patchClaim(names, step.pvc(), api.request("storage", step.size()));
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN && e.getCode() != ApiCalls.UNPROCESSABLE) {
                throw e;
            }
            throw new StepRefusedException(Problem.Reason.VolumeCannotGrow, "Volume claim " + step.pvc()
                    + " can't grow to " + step.size() + ": " + e.getStatus().getMessage()
                    + ". Set spec.storage.size back, or "
                    + "spec.storage.className to a class that allows it, which replaces the members one by one");
        }
    }

    private static BigDecimal bytes(@Nullable Quantity quantity) {
        return quantity == null ? BigDecimal.ZERO : Quantity.getAmountInBytes(quantity);
    }

    boolean raiseLevel(Step.RaiseFeatureLevel step, ResourceNames names) {
        commands.raiseLevel(step.leader(), step.level(), names);
        return true;
    }

    private void checkNoMembers(List<Integer> ids, Contact leader) {
        MemberReport now = commands.askLeader(leader);
        if (now.committed().changing() || ids.stream().anyMatch(now.committed()::contains)) {
            throw new StaleViewException("one of " + ids + " is a member, or may become one");
        }
    }
}
