package dev.quorate.operator.execute;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.execute.ClusterApi.Codes;
import dev.quorate.operator.plan.objects.Drift;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Executes the steps that apply, adopt, label and delete the ensemble's other objects. None may leave a voter that the
 * PodDisruptionBudget does not cover.
 */
record ObjectSteps(LiveObjects live, MemberSteps members) {
    /** Applies the objects. A rejected object does not block the others. */
    boolean apply(Step.ApplyObjects step) {
        boolean changed = false;
        KubernetesClientException refusal = null;
        var held = new ArrayList<String>();
        for (HasMetadata object : step.objects()) {
            try {
                HasMetadata before = get(object);
                if (VoterBudget.isLowered(object, before)) {
                    throw new StaleViewException("The disruption budget now covers more voters than planned");
                }
                changed |= apply(object, before, held);
            } catch (KubernetesClientException e) {
                if (object instanceof Certificate && e.getCode() == Codes.NOT_FOUND) {
                    throw new StepRefusedException(
                            Reason.StepFailed,
                            "spec.tls.issuerRef needs cert-manager, but the cluster has no Certificate resource. "
                                    + "Install cert-manager, or remove issuerRef to use the operator's CA");
                }
                if (!ClusterApi.isRefusal(e)) {
                    throw e;
                }
                refusal = e;
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return failIfOnlyHeldFields(changed, held);
    }

    private @Nullable HasMetadata get(HasMetadata like) {
        return live.api().get(like.getClass(), like.getMetadata().getName());
    }

    /**
     * Applies an object, and returns whether it changed.
     *
     * @param held collects the fields that still differ from the desired object
     */
    private boolean apply(HasMetadata object, @Nullable HasMetadata before, List<String> held) {
        HasMetadata after = live.api().apply(object, before);
        Drift.field(object, after)
                .ifPresent(field -> held.add(field + " of " + object.getKind() + " "
                        + object.getMetadata().getName()));
        return before == null
                || !Objects.equals(
                        before.getMetadata().getResourceVersion(),
                        after.getMetadata().getResourceVersion());
    }

    private static boolean failIfOnlyHeldFields(boolean changed, List<String> held) {
        if (!changed && !held.isEmpty()) {
            throw new StepRefusedException(
                    Reason.FieldHeld,
                    "Another writer, such as an admission policy, overrides " + String.join(", ", held)
                            + " with a value that the operator did not set"
                            + (held.stream().anyMatch(field -> field.startsWith("spec.trafficDistribution "))
                                    ? ". Kubernetes before 1.31 drops trafficDistribution"
                                    : ""));
        }
        return changed;
    }

    /** The lowered budget must cover every voter, and every Pod that is labeled as a future voter. */
    boolean lowerBudget(Step.LowerBudget step) {
        int counted = VoterBudget.voters(step.budget()).orElseThrow();
        MemberReport.Committed now = members.leaderReport(step.leader()).committed();
        if (now.changing() || now.voters().size() > counted || labeledVoters().size() > counted) {
            throw new StaleViewException("There are now more voters than the lowered disruption budget would cover");
        }
        var held = new ArrayList<String>();
        return failIfOnlyHeldFields(apply(step.budget(), get(step.budget()), held), held);
    }

    /** A budget for fewer Pods than are labeled would allow several evictions at once. It protects no unlabeled Pod. */
    boolean labelVoters(Step.LabelPods step) {
        if (!step.voters().isEmpty()) {
            Set<String> voters = labeledVoters();
            voters.addAll(step.voters());
            HasMetadata budget =
                    live.api().get(PodDisruptionBudget.class, live.names().disruptionBudget());
            if (VoterBudget.voters(budget).orElse(0) < voters.size()) {
                throw new StaleViewException("The disruption budget now covers too few voters");
            }
        }
        if (step.leader() != null && !step.formerVoters().isEmpty()) {
            MemberReport.Committed now = members.leaderReport(step.leader()).committed();
            if (now.changing()
                    || now.voters().stream().map(live.names()::pod).anyMatch(step.formerVoters()::contains)) {
                throw new StaleViewException("One of " + step.formerVoters() + " is a voter, or may become one");
            }
        }
        step.labelsByPod().forEach((pod, labels) -> {
            var patch = new MetadataPatch().followingMembers();
            labels.forEach(patch::label);
            live.api().patch(Pod.class, pod, patch);
        });
        return true;
    }

    /** Returns the names of the Pods that the disruption budget counts. */
    private Set<String> labeledVoters() {
        return live
                .api()
                .list(Pod.class, Map.of(Labels.ENSEMBLE, live.names().ensemble(), Labels.VOTER, "true"))
                .stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .map(pod -> pod.getMetadata().getName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean adopt(Step.Adopt step) {
        // The objects may be orphans because this Ensemble is being deleted. They would then be deleted with it.
        live.ensemble();
        boolean changed = false;
        for (Step.Adopt.Orphan orphan : step.orphans()) {
            HasMetadata found = live.api().get(LiveObjects.type(orphan.kind()), orphan.name());
            if (found != null
                    && LiveObjects.hasUid(found, orphan.uid())
                    && found.getMetadata().getOwnerReferences().isEmpty()) {
                var patch = new MetadataPatch().ifVersion(found.getMetadata().getResourceVersion());
                live.api()
                        .patch(
                                found.getClass(),
                                orphan.name(),
                                patch.ownedBy(live.owner().reference()));
                changed = true;
            }
        }
        if (!changed) {
            throw new StaleViewException("The objects have an owner now, or are gone");
        }
        return true;
    }

    boolean updateMetadata(Step.UpdateMetadata step) {
        var held = new ArrayList<String>();
        for (Step.UpdateMetadata.Change change : step.changes()) {
            var patch = new MetadataPatch().ifUid(change.uid());
            change.patch().labels().forEach(patch::label);
            change.patch().annotations().forEach(patch::annotate);
            HasMetadata after = live.api().patch(LiveObjects.type(change.kind()), change.name(), patch);
            if (after != null && !patch.isIn(after.getMetadata())) {
                held.add(change.kind() + " " + change.name());
            }
        }
        if (!held.isEmpty()) {
            throw new StepRefusedException(
                    Reason.FieldHeld,
                    "Another writer, such as an admission policy, overrides the common labels or annotations of "
                            + String.join(", ", held));
        }
        return true;
    }

    boolean delete(Step.DeleteObject step) {
        HasMetadata found = switch (step.kind()) {
            case "NetworkPolicy" -> policyToDelete(step.name());
            case "PersistentVolumeClaim" -> new RestoreSteps(live).discardable(step.name());
            default -> live.api().get(LiveObjects.type(step.kind()), step.name());
        };
        if (found == null || !LiveObjects.hasUid(found, step.uid())) {
            return false;
        }
        if (found instanceof Pod pod && mayRun(pod) && !isCopied(pod)) {
            throw new StaleViewException("Pod " + step.name() + " may be running now");
        }
        live.api().delete(found);
        return true;
    }

    /** An operator that cannot list policies has not seen those that depend on the default one, and must fail here. */
    private @Nullable NetworkPolicy policyToDelete(String name) {
        return name.equals(live.names().defaultNetworkPolicy())
                ? live.api().list(NetworkPolicy.class, Map.of()).stream()
                        .filter(policy -> policy.getMetadata().getName().equals(name))
                        .findFirst()
                        .orElse(null)
                : live.api().get(NetworkPolicy.class, name);
    }

    /** Whether the Pod has no owner, and was created for another PVC than the one that it mounts. */
    private boolean isCopied(Pod pod) {
        String createdFor = DesiredState.pvcUid(pod);
        return createdFor != null
                && pod.getMetadata().getOwnerReferences().isEmpty()
                && Labels.memberId(pod, live.names()::pod)
                        .map(id -> live.api()
                                .get(PersistentVolumeClaim.class, live.names().pvc(id)))
                        .filter(pvc -> !LiveObjects.hasUid(pvc, createdFor))
                        .isPresent();
    }

    private boolean mayRun(Pod pod) {
        String admission = DesiredState.admission(pod);
        return !ObservedPod.isTerminal(pod)
                && pod.getSpec().getNodeName() != null
                && (admission == null
                        || ObservedPod.hasStarted(pod)
                        || live.api().get(ConfigMap.class, admission) != null);
    }

    /** A refusal only holds the level. The members are healthy. */
    boolean requestBackup(Step.RequestBackup step) {
        try {
            return live.create(step.backup());
        } catch (KubernetesClientException e) {
            throw new StepRefusedException(
                    Reason.LevelHeld,
                    "Feature level " + step.level() + " waits for EnsembleBackup "
                            + step.backup().getMetadata().getName() + ", which cannot be created: "
                            + (e.getStatus() == null ? "no response" : ClusterApi.message(e)));
        }
    }
}
