package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.Credentials;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.Drift;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.SetPvcOwners.Ownership;
import dev.quorate.operator.plan.step.Step.StartMembers.Start;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Performs exactly one step. Each begins with a look at live state for what must not be decided on old news, and can be
 * repeated after a crash at any point.
 */
public final class Actuator {
    /** Who the operator is in the managed fields of objects. */
    public static final String FIELD_MANAGER = "quorate-operator";

    /** Labels that follow what members say are managed apart from what the spec says. */
    static final String LABELS_MANAGER = "quorate-operator-labels";

    private static final int SECRET_BYTES = 32;

    private final KubernetesClient client;
    private final ApiCalls api;
    private final MemberSteps members;
    private final PvcAnnotations notes;
    private final Nodes nodes;
    private final SecureRandom random = new SecureRandom();
    private final ObjectMapper mapper = new ObjectMapper();

    /** The client stays open; it belongs to the caller. */
    public Actuator(KubernetesClient client, MemberClient admin) {
        this.client = client;
        this.api = new ApiCalls(client);
        this.notes = new PvcAnnotations(api);
        this.nodes = new Nodes(client);
        this.members = new MemberSteps(api, new MemberCommands(client, admin));
    }

    /** Whether the API server does not want what a step makes, now or later. */
    public static boolean isRefusal(KubernetesClientException e) {
        return ApiCalls.isRefusal(e);
    }

    /**
     * Performs the step.
     *
     * @return whether anything changed
     * @throws StaleViewException if the step was decided on old news; nothing was done
     * @throws StepRefusedException if it can't be done now
     * @throws KubernetesClientException if the API server refused
     */
    public boolean perform(Step step, ResourceNames names, Owner owner) {
        return switch (step) {
            case Step.Bootstrap bootstrap -> bootstrap(bootstrap, names, owner);
            case Step.CreateCredentials credentials -> api.create(
                    Credentials.secret(names, owner, randomText(), randomText()));
            case Step.StartMembers start -> start(start.starts(), names, owner);
            case Step.ApplyObjects apply -> apply(apply.objects());
            case Step.LowerBudget lower -> lowerBudget(lower, names);
            case Step.CreateObject create -> api.create(create.object());
            case Step.DeleteObject delete -> delete(delete, names);
            case Step.MarkBootstrapped mark -> markFounded(mark, names, owner);
            case Step.RecordNodes note -> notes.nodes(note, names);
            case Step.RecordInputs note -> notes.inputs(note, names, owner);
            case Step.SetPvcOwners own -> own(own.pvcs(), names);
            case Step.LabelPods label -> label(label, names);
            case Step.AddLearners add -> members.add(add, names, owner);
            case Step.ChangeMembers change -> members.change(change, names);
            case Step.RecoverQuorum recover -> members.recover(recover, names);
            case Step.ChangeSettings change -> members.changeSettings(change, names);
            case Step.HandOverLeader handOver -> members.handOver(handOver, names);
            case Step.EvictMember evict -> members.evict(evict, names);
            case Step.RestartBroken restart -> members.restart(restart, names);
            case Step.RestartUnready restart -> members.restart(restart, names);
            case Step.DeleteRemovedPod end -> members.end(end, names);
            case Step.MarkPvcsRemoved giveUp -> members.giveUp(giveUp, names);
            case Step.UnmarkPvcs keep -> members.keep(keep, names);
            case Step.DeletePvc delete -> members.deleteClaim(delete, names);
            case Step.ExpandPvc grow -> members.grow(grow, names);
            case Step.RaiseFeatureLevel raise -> members.raiseLevel(raise, names);
            case Step.Wait wait -> false;
            case Step.Done done -> false;
        };
    }

    /** Founding is decided on live state only: what a cache has not seen yet would be founded a second time. */
    private boolean bootstrap(Step.Bootstrap step, ResourceNames names, Owner owner) {
        Ensemble ensemble = api.live(names, owner);
        String clusterId = step.identity().clusterId();
        if (clusterId.equals(ApiCalls.annotation(ensemble, Labels.FOUNDED))) {
            throw new StaleViewException("cluster " + clusterId + " is founded already");
        }
        for (PersistentVolumeClaim claim : api.claims(names)) {
            boolean foreign = !step.identity().equals(ClusterIdentity.of(claim))
                    && (ApiCalls.annotation(claim, Labels.REMOVED) == null || isFounder(claim, step.identity(), names));
            if (foreign || clusterId.equals(ApiCalls.annotation(claim, Labels.FOUNDED))) {
                throw new StaleViewException("claim " + claim.getMetadata().getName() + " was not known");
            }
        }
        boolean changed = false;
        for (PersistentVolumeClaim claim : step.missing()) {
            changed |= api.create(claim);
        }
        return changed;
    }

    private static boolean isFounder(PersistentVolumeClaim claim, ClusterIdentity identity, ResourceNames names) {
        return identity.initialMembers().stream().map(names::pvc).anyMatch(claim.getMetadata().getName()::equals);
    }

    /** A Pod that is refused holds no other one up. */
    private boolean start(List<Start> starts, ResourceNames names, Owner owner) {
        api.live(names, owner);
        boolean changed = false;
        KubernetesClientException refusal = null;
        for (Start start : starts) {
            PersistentVolumeClaim claim = client.persistentVolumeClaims().inNamespace(names.namespace())
                    .withName(start.pvc()).get();
            if (claim == null || !claim.getMetadata().getUid().equals(start.pvcUid())
                    || claim.getMetadata().getDeletionTimestamp() != null
                    || ApiCalls.annotation(claim, Labels.REMOVED) != null
                    || !Objects.equals(Labels.node(claim), start.pvcNode())) {
                throw new StaleViewException("claim " + start.pvc() + " has changed");
            }
            // Since the decision another operator may have started the member there, and the node may have gone.
            if (start.pvcNode() != null
                    && nodes.of(start.pvcNode(), claim.getSpec().getVolumeName()) != NodeState.READY) {
                throw new StaleViewException("node " + start.pvcNode() + " does not answer any more");
            }
            try {
                changed |= start(start, names.admission(UUID.randomUUID().toString()));
            } catch (KubernetesClientException e) {
                refusal = e;
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return changed;
    }

    private boolean start(Start start, String admission) {
        try {
            return api.create(DesiredState.withStartGate(start.pod(), admission));
        } catch (KubernetesClientException e) {
            if (start.former() == null || !ApiCalls.isRefusal(e)) {
                throw e;
            }
            return api.create(DesiredState.withStartGate(start.former(), admission));
        }
    }

    /** An object that is refused holds no other one up. */
    private boolean apply(List<HasMetadata> objects) {
        boolean changed = false;
        KubernetesClientException refusal = null;
        var held = new ArrayList<String>();
        for (HasMetadata object : objects) {
            try {
                changed |= apply(object, held);
            } catch (KubernetesClientException e) {
                if (!ApiCalls.isRefusal(e)) {
                    throw e;
                }
                refusal = e;
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return checkedForHeld(changed, held);
    }

    private static boolean checkedForHeld(boolean changed, List<String> held) {
        if (!changed && !held.isEmpty()) {
            throw new StepRefusedException(Reason.FieldHeld, "Somebody else, for example an admission policy, sets "
                    + String.join(", ", held) + " to another value than the operator does");
        }
        return changed;
    }

    private boolean lowerBudget(Step.LowerBudget step, ResourceNames names) {
        members.checkVoters(step, names);
        var held = new ArrayList<String>();
        return checkedForHeld(patch(step.budget(), client.resource(step.budget()).get(), held), held);
    }

    private boolean apply(HasMetadata object, List<String> held) {
        HasMetadata before = client.resource(object).get();
        if (VoterBudget.isLowered(object, before)) {
            throw new StaleViewException("the disruption budget stands for more voters by now");
        }
        return patch(object, before, held);
    }

    /** @param held takes what is not as desired even now */
    private boolean patch(HasMetadata object, @Nullable HasMetadata before, List<String> held) {
        HasMetadata after = client.resource(object).patch(new PatchContext.Builder()
                .withPatchType(PatchType.SERVER_SIDE_APPLY).withFieldManager(FIELD_MANAGER).withForce(true)
                .build());
        Drift.field(object, after).ifPresent(
                field -> held.add(field + " of " + object.getKind() + " " + object.getMetadata().getName()));
        return before == null || !before.getMetadata().getResourceVersion()
                .equals(after.getMetadata().getResourceVersion());
    }

    private boolean delete(Step.DeleteObject step, ResourceNames names) {
        HasMetadata live = switch (step.kind()) {
            case "Pod" -> client.pods().inNamespace(names.namespace()).withName(step.name()).get();
            case "ConfigMap" -> client.configMaps().inNamespace(names.namespace()).withName(step.name()).get();
            default -> throw new IllegalStateException("no rule deletes a " + step.kind());
        };
        if (live == null || !live.getMetadata().getUid().equals(step.uid())) {
            return false;
        }
        if (live instanceof Pod pod && mayRun(pod)) {
            throw new StaleViewException("Pod " + step.name() + " may run by now");
        }
        // The version that was just read, and with it the uid, is a precondition.
        client.resource(live).lockResourceVersion(live.getMetadata().getResourceVersion()).delete();
        return true;
    }

    private boolean mayRun(Pod pod) {
        String admission = DesiredState.admission(pod);
        return !ObservedPod.isTerminal(pod) && pod.getSpec().getNodeName() != null
                && (admission == null || ObservedPod.hasStarted(pod)
                        || client.configMaps().inNamespace(pod.getMetadata().getNamespace())
                                .withName(admission).get() != null);
    }

    /** The Ensemble first: it is what would found again. Claims last: as long as one lacks the mark this is repeated. */
    private boolean markFounded(Step.MarkBootstrapped step, ResourceNames names, Owner owner) {
        if (step.ensemble()) {
            ObjectNode patch = api.annotations(Labels.FOUNDED, step.clusterId());
            ApiCalls.metadata(patch).put("uid", owner.uid());
            client.resources(Ensemble.class).inNamespace(names.namespace()).withName(names.ensemble())
                    .patch(ApiCalls.merge(FIELD_MANAGER), patch.toString());
        }
        String founded = api.annotations(Labels.FOUNDED, "true").toString();
        client.pods().inNamespace(names.namespace()).withLabel(Labels.ENSEMBLE, names.ensemble()).list().getItems()
                .stream().filter(pod -> !"true".equals(ApiCalls.annotation(pod, Labels.FOUNDED)))
                .forEach(pod -> ApiCalls.unlessGone(
                        () -> client.resource(pod).patch(ApiCalls.merge(FIELD_MANAGER), founded)));
        for (String claim : step.pvcs()) {
            api.patchClaim(names, claim, api.annotations(Labels.FOUNDED, step.clusterId()));
        }
        return true;
    }

    private boolean own(List<Ownership> claims, ResourceNames names) {
        for (Ownership ownership : claims) {
            ObjectNode patch = mapper.createObjectNode();
            // The list is replaced as a whole, so nobody may have changed it since it was read.
            ApiCalls.metadata(patch).put("resourceVersion", ownership.resourceVersion());
            var owner = ownership.owner();
            ApiCalls.metadata(patch).set("ownerReferences",
                    mapper.valueToTree(owner == null ? List.of() : List.of(owner)));
            api.patchClaim(names, ownership.pvc(), patch);
        }
        return true;
    }

    private boolean label(Step.LabelPods step, ResourceNames names) {
        members.checkBudget(step, names);
        members.checkDismissed(step, names);
        step.labelsByPod().forEach((pod, labels) -> {
            ObjectNode patch = mapper.createObjectNode();
            labels.forEach((label, value) -> ApiCalls.metadata(patch).withObjectProperty("labels").put(label, value));
            ApiCalls.unlessGone(() -> client.pods().inNamespace(names.namespace()).withName(pod)
                    .patch(ApiCalls.merge(LABELS_MANAGER), patch.toString()));
        });
        return true;
    }

    private String randomText() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
