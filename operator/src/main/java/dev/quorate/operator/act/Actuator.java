package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.issuer.CertificateIssuer;
import dev.quorate.operator.plan.objects.Drift;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.SetPvcOwners.Ownership;
import dev.quorate.operator.plan.step.Step.StartMembers.Start;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Executes one planned step. Each step first checks its preconditions against live state, because the plan may rest on
 * stale caches. Each step is safe to repeat after a crash at any point.
 */
public final class Actuator {
    /** The operator's name in the managed fields of objects. */
    public static final String FIELD_MANAGER = "quorate-operator";

    /**
     * The field manager of labels that follow member status. They are managed apart from the fields that follow the
     * spec.
     */
    static final String LABELS_MANAGER = "quorate-operator-labels";

    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final KubernetesClient client;
    private final ApiCalls api;
    private final MemberSteps members;
    private final PvcAnnotations pvcAnnotations;
    private final SecretWrites secrets;
    private final Nodes nodes;
    private final ObjectMapper mapper = new ObjectMapper();

    /** The caller owns the clients and closes them. */
    public Actuator(KubernetesClient client, AdminClients admin) {
        this.client = client;
        this.api = new ApiCalls(client);
        this.pvcAnnotations = new PvcAnnotations(api);
        this.secrets = new SecretWrites(api);
        this.nodes = new Nodes(client);
        this.members = new MemberSteps(api, new MemberCommands(client, admin));
    }

    /** Returns whether the API server rejected an object, so that an immediate retry would fail too. */
    public static boolean isRefusal(KubernetesClientException e) {
        return ApiCalls.isRefusal(e);
    }

    /**
     * Executes the step.
     *
     * @param viewCheck a {@link ViewCheck}, which runs before each step that disrupts a member or cannot be undone
     * @return whether anything changed
     * @throws StaleViewException if the step was planned from stale state and was skipped
     * @throws StepRefusedException if the step is not possible now
     * @throws KubernetesClientException if a call to the API server failed
     */
    public boolean perform(Step step, ResourceNames names, Owner owner, Runnable viewCheck) {
        if (needsCurrentView(step)) {
            viewCheck.run();
        }
        return switch (step) {
            case Step.Bootstrap bootstrap -> bootstrap(bootstrap, names, owner);
            case Step.CreateCredentials credentials ->
                secrets.create(Credentials.secret(names, owner, randomSecret(), randomSecret()), names);
            case Step.IssueCertificate issue -> secrets.write(CertificateIssuer.issue(issue), names);
            case Step.OfferCredentials offer ->
                secrets.write(Credentials.withAlternates(offer.secret(), Actuator::randomSecret), names);
            case Step.WriteSecret write -> secrets.write(write.secret(), names);
            case Step.StartMembers start -> start(start.starts(), names, owner);
            case Step.ApplyObjects apply -> apply(apply.objects());
            case Step.LowerBudget lower -> lowerBudget(lower, names);
            case Step.CreateObject create -> api.create(create.object());
            case Step.DeleteObject delete -> delete(delete, names);
            case Step.MarkBootstrapped mark -> markBootstrapped(mark, names, owner);
            case Step.RecordNodes recording -> pvcAnnotations.recordNodes(recording, names, owner);
            case Step.RecordInputs recording -> pvcAnnotations.recordInputs(recording, names, owner);
            case Step.RecordNamespace recording -> recordNamespace(recording, names);
            case Step.SetPvcOwners own -> setOwners(own.pvcs(), names, owner);
            case Step.Adopt adopt -> new OwnerPatches(api).adopt(adopt, names, owner);
            case Step.UpdateMetadata update -> new MetadataPatches(client).update(update, names);
            case Step.StopMembers stop -> members.stopAll(stop, names);
            case Step.SwitchCluster change -> new RestoreSteps(api).switchCluster(change, names, owner);
            case Step.RecordEpoch record ->
                api.annotateEnsemble(Map.of(Labels.EPOCH, Long.toString(record.epoch())), names, owner);
            case Step.LabelPods label -> label(label, names);
            case Step.AddLearners add -> members.addLearners(add, names, owner);
            case Step.ChangeMembers change -> members.changeMembers(change, names);
            case Step.RecoverQuorum recover -> members.recover(recover, names);
            case Step.ChangeSettings change -> members.changeSettings(change, names);
            case Step.HandOverLeader handOver -> members.handOver(handOver, names);
            case Step.MoveLeader move -> members.moveLeader(move, names);
            case Step.RebalanceClients rebalance -> members.rebalance(rebalance, names);
            case Step.EvictMember evict -> members.evict(evict, names, viewCheck);
            case Step.RestartBroken restart -> members.restart(restart, names, viewCheck);
            case Step.RestartUnready restart -> members.restart(restart, names, viewCheck);
            case Step.DeleteRemovedPod deletion -> members.deleteRemovedPod(deletion, names);
            case Step.MarkPvcsRemoved markRemoved -> members.markPvcsRemoved(markRemoved, names);
            case Step.UnmarkPvcs unmark -> members.unmarkPvcs(unmark, names);
            case Step.DeletePvc delete -> members.deletePvc(delete, names);
            case Step.DeleteUnboundPvcs delete -> members.deleteUnboundPvcs(delete, names);
            case Step.ExpandPvc expand -> members.expandPvc(expand, names);
            case Step.RequestBackup request -> requestBackup(request);
            case Step.RaiseFeatureLevel raise -> members.raiseLevel(raise, names);
            case Step.Wait wait -> false;
            case Step.Done done -> false;
        };
    }

    /** A restart runs the check itself, after its dry runs. Deleting a Pod that does not run is part of a repair. */
    private static boolean needsCurrentView(Step step) {
        return step instanceof Step.ChangeMembers
                || step instanceof Step.RecoverQuorum
                || step instanceof Step.StopMembers
                || step instanceof Step.SwitchCluster
                || step instanceof Step.RecordEpoch
                || step instanceof Step.DeleteRemovedPod
                || step instanceof Step.MarkPvcsRemoved
                || step instanceof Step.DeletePvc
                || step instanceof Step.DeleteUnboundPvcs
                || step instanceof Step.AddLearners
                || step instanceof Step.ExpandPvc
                || step instanceof Step.RaiseFeatureLevel;
    }

    /** Checks live state, because a stale cache could otherwise cause a second bootstrap of the same ensemble. */
    private boolean bootstrap(Step.Bootstrap step, ResourceNames names, Owner owner) {
        Ensemble ensemble = api.liveEnsemble(names, owner);
        String clusterId = step.identity().clusterId();
        if (clusterId.equals(ApiCalls.annotation(ensemble, Labels.FOUNDED))) {
            throw new StaleViewException("Cluster " + clusterId + " is already bootstrapped");
        }
        for (PersistentVolumeClaim pvc : api.livePvcs(names)) {
            boolean foreign = !step.identity().equals(ClusterIdentity.of(pvc))
                    && (ApiCalls.annotation(pvc, Labels.REMOVED) == null
                            || belongsToInitialMember(pvc, step.identity(), names));
            if (foreign || clusterId.equals(ApiCalls.annotation(pvc, Labels.FOUNDED))) {
                throw new StaleViewException("PVC " + pvc.getMetadata().getName() + " was not in the planner's view");
            }
        }
        boolean changed = false;
        for (PersistentVolumeClaim pvc : step.missing()) {
            changed |= api.create(pvc);
        }
        return changed;
    }

    /** Writes the PVCs last, because the step repeats until one of them has the record. */
    private boolean recordNamespace(Step.RecordNamespace step, ResourceNames names) {
        if (step.credentials() != null) {
            secrets.write(Credentials.withNewValues(step.credentials(), Actuator::randomSecret), names);
        }
        return pvcAnnotations.recordNamespace(step, names);
    }

    /** A refusal only holds the level. The members are healthy. */
    private boolean requestBackup(Step.RequestBackup step) {
        try {
            return api.create(step.backup());
        } catch (KubernetesClientException e) {
            throw new StepRefusedException(
                    Reason.LevelHeld,
                    "Feature level " + step.level() + " waits for EnsembleBackup "
                            + step.backup().getMetadata().getName()
                            + ", which cannot be created: "
                            + (e.getStatus() == null
                                    ? "no response"
                                    : e.getStatus().getMessage()));
        }
    }

    private static boolean belongsToInitialMember(
            PersistentVolumeClaim pvc, ClusterIdentity identity, ResourceNames names) {
        return identity.initialMembers().stream()
                .map(names::pvc)
                .anyMatch(pvc.getMetadata().getName()::equals);
    }

    /** Starts the Pods. A rejected Pod does not block the others. */
    private boolean start(List<Start> starts, ResourceNames names, Owner owner) {
        api.liveEnsemble(names, owner);
        boolean changed = false;
        KubernetesClientException refusal = null;
        for (Start start : starts) {
            PersistentVolumeClaim pvc = client.persistentVolumeClaims()
                    .inNamespace(names.namespace())
                    .withName(start.pvc())
                    .get();
            if (pvc == null
                    || !pvc.getMetadata().getUid().equals(start.pvcUid())
                    || pvc.getMetadata().getDeletionTimestamp() != null
                    || ApiCalls.annotation(pvc, Labels.REMOVED) != null
                    || !Objects.equals(Labels.node(pvc), start.pvcNode())) {
                throw new StaleViewException("PVC " + start.pvc() + " has changed");
            }
            // Since the plan was made, another operator may have started the member on that node, and the node may have
            // failed.
            if (start.pvcNode() != null
                    && nodes.state(start.pvcNode(), pvc.getSpec().getVolumeName()) != NodeState.READY) {
                throw new StaleViewException("Node " + start.pvcNode() + " is no longer ready");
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
            return OpenShiftFallback.send(PodStartGate.addTo(start.pod(), admission), api::create);
        } catch (KubernetesClientException e) {
            if (start.former() == null || !ApiCalls.isRefusal(e)) {
                throw e;
            }
            return OpenShiftFallback.send(PodStartGate.addTo(start.former(), admission), api::create);
        }
    }

    /** Applies the objects. A rejected object does not block the others. */
    private boolean apply(List<HasMetadata> objects) {
        boolean changed = false;
        KubernetesClientException refusal = null;
        var held = new ArrayList<String>();
        for (HasMetadata object : objects) {
            try {
                changed |= apply(object, held);
            } catch (KubernetesClientException e) {
                if (object instanceof Certificate && e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                    throw new StepRefusedException(
                            Reason.StepFailed,
                            "spec.tls.issuerRef needs cert-manager, but the cluster has no Certificate resource. "
                                    + "Install cert-manager, or remove issuerRef to use the operator's CA");
                }
                if (!ApiCalls.isRefusal(e)) {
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

    private boolean lowerBudget(Step.LowerBudget step, ResourceNames names) {
        members.checkVoters(step, names);
        var held = new ArrayList<String>();
        return failIfOnlyHeldFields(
                patch(step.budget(), client.resource(step.budget()).get(), held), held);
    }

    private boolean apply(HasMetadata object, List<String> held) {
        HasMetadata before = client.resource(object).get();
        if (VoterBudget.isLowered(object, before)) {
            throw new StaleViewException("The disruption budget now covers more voters than planned");
        }
        if (object instanceof Service desired && before instanceof Service live) {
            restorePortNumbers(desired, live);
        }
        return patch(object, before, held);
    }

    /** An apply identifies a port by its number, so it would add a second port with the name of an edited one. */
    private void restorePortNumbers(Service desired, Service live) {
        boolean edited = false;
        for (ServicePort wanted : desired.getSpec().getPorts()) {
            for (ServicePort port : live.getSpec().getPorts()) {
                if (wanted.getName().equals(port.getName()) && !wanted.getPort().equals(port.getPort())) {
                    port.setPort(wanted.getPort());
                    edited = true;
                }
            }
        }
        if (edited) {
            ObjectNode patch = mapper.createObjectNode();
            ApiCalls.metadata(patch).put("resourceVersion", live.getMetadata().getResourceVersion());
            patch.putObject("spec")
                    .set("ports", mapper.valueToTree(live.getSpec().getPorts()));
            client.resource(live).patch(ApiCalls.merge(FIELD_MANAGER), patch.toString());
        }
    }

    /**
     * Applies an object, and returns whether it changed.
     *
     * @param held collects the fields that still differ from the desired object
     */
    private boolean patch(HasMetadata object, @Nullable HasMetadata before, List<String> held) {
        HasMetadata after = client.resource(object)
                .patch(new PatchContext.Builder()
                        .withPatchType(PatchType.SERVER_SIDE_APPLY)
                        .withFieldManager(FIELD_MANAGER)
                        .withForce(true)
                        .build());
        Drift.field(object, after)
                .ifPresent(field -> held.add(field + " of " + object.getKind() + " "
                        + object.getMetadata().getName()));
        return before == null
                || !before.getMetadata()
                        .getResourceVersion()
                        .equals(after.getMetadata().getResourceVersion());
    }

    private boolean delete(Step.DeleteObject step, ResourceNames names) {
        HasMetadata live = switch (step.kind()) {
            case "Pod" ->
                client.pods()
                        .inNamespace(names.namespace())
                        .withName(step.name())
                        .get();
            case "ConfigMap" ->
                client.configMaps()
                        .inNamespace(names.namespace())
                        .withName(step.name())
                        .get();
            case "NetworkPolicy" -> policyToDelete(step.name(), names);
            case "Certificate" ->
                client.resources(Certificate.class)
                        .inNamespace(names.namespace())
                        .withName(step.name())
                        .get();
            case "PersistentVolumeClaim" -> new RestoreSteps(api).discardable(step.name(), names);
            default -> throw new IllegalStateException("No rule deletes a " + step.kind());
        };
        if (live == null || !live.getMetadata().getUid().equals(step.uid())) {
            return false;
        }
        if (live instanceof Pod pod && mayRun(pod) && !isCopied(pod, names)) {
            throw new StaleViewException("Pod " + step.name() + " may be running now");
        }
        // The resource version is a precondition of the deletion, and it implies the UID.
        client.resource(live)
                .lockResourceVersion(live.getMetadata().getResourceVersion())
                .delete();
        return true;
    }

    /** An operator that cannot list policies has not seen those that depend on the default one, and must fail here. */
    private @Nullable NetworkPolicy policyToDelete(String name, ResourceNames names) {
        var policies = client.resources(NetworkPolicy.class).inNamespace(names.namespace());
        return name.equals(names.defaultNetworkPolicy())
                ? policies.withField("metadata.name", name).list().getItems().stream()
                        .findFirst()
                        .orElse(null)
                : policies.withName(name).get();
    }

    /** Whether the Pod has no owner, and was created for another PVC than the one that it mounts. */
    private boolean isCopied(Pod pod, ResourceNames names) {
        String createdFor = DesiredState.pvcUid(pod);
        return createdFor != null
                && pod.getMetadata().getOwnerReferences().isEmpty()
                && Labels.memberId(pod, names::pod)
                        .map(id -> client.persistentVolumeClaims()
                                .inNamespace(names.namespace())
                                .withName(names.pvc(id))
                                .get())
                        .filter(pvc -> !createdFor.equals(pvc.getMetadata().getUid()))
                        .isPresent();
    }

    private boolean mayRun(Pod pod) {
        String admission = DesiredState.admission(pod);
        return !ObservedPod.isTerminal(pod)
                && pod.getSpec().getNodeName() != null
                && (admission == null
                        || ObservedPod.hasStarted(pod)
                        || client.configMaps()
                                        .inNamespace(pod.getMetadata().getNamespace())
                                        .withName(admission)
                                        .get()
                                != null);
    }

    /**
     * Marks the Ensemble first, because its mark prevents a second bootstrap. Marks the PVCs last, because the step
     * repeats while a PVC lacks the mark.
     */
    private boolean markBootstrapped(Step.MarkBootstrapped step, ResourceNames names, Owner owner) {
        if (step.ensemble()) {
            api.annotateEnsemble(
                    Defaults.stored(Map.of(), api.livePvcs(names))
                            .map(Defaults::text)
                            .map(text -> Map.of(Labels.FOUNDED, step.clusterId(), Labels.DEFAULTS, text))
                            .orElse(Map.of(Labels.FOUNDED, step.clusterId())),
                    names,
                    owner);
        }
        String bootstrappedPatch = api.annotationPatch(Labels.FOUNDED, "true").toString();
        client
                .pods()
                .inNamespace(names.namespace())
                .withLabel(Labels.ENSEMBLE, names.ensemble())
                .list()
                .getItems()
                .stream()
                .filter(pod -> !"true".equals(ApiCalls.annotation(pod, Labels.FOUNDED)))
                .forEach(pod -> ApiCalls.ignoreNotFound(
                        () -> client.resource(pod).patch(ApiCalls.merge(FIELD_MANAGER), bootstrappedPatch)));
        for (String pvc : step.pvcs()) {
            api.patchPvc(names, pvc, api.annotationPatch(Labels.FOUNDED, step.clusterId()));
        }
        return true;
    }

    private boolean setOwners(List<Ownership> ownerships, ResourceNames names, Owner ensemble) {
        if (ownerships.stream().anyMatch(ownership -> ownership.owner() != null)) {
            EnsembleStatus status =
                    api.liveEnsembleThatDeletesPvcs(names, ensemble).getStatus();
            // The admission policy reads the status, so that must announce an owner before a PVC with data gets one.
            if (status != null && status.claimPolicy() == ClaimPolicy.Retain) {
                throw new StaleViewException("status.claimPolicy is not Delete yet");
            }
        }
        for (Ownership ownership : ownerships) {
            ObjectNode patch = mapper.createObjectNode();
            // The patch replaces the whole list, so it must fail if the list has changed since it was read.
            ApiCalls.metadata(patch).put("resourceVersion", ownership.resourceVersion());
            var owner = ownership.owner();
            ApiCalls.metadata(patch)
                    .set("ownerReferences", mapper.valueToTree(owner == null ? List.of() : List.of(owner)));
            api.patchPvc(names, ownership.pvc(), patch);
        }
        return true;
    }

    private boolean label(Step.LabelPods step, ResourceNames names) {
        members.checkBudget(step, names);
        members.checkFormerVoters(step, names);
        step.labelsByPod().forEach((pod, labels) -> {
            ObjectNode patch = mapper.createObjectNode();
            labels.forEach((label, value) ->
                    ApiCalls.metadata(patch).withObjectProperty("labels").put(label, value));
            ApiCalls.ignoreNotFound(() -> client.pods()
                    .inNamespace(names.namespace())
                    .withName(pod)
                    .patch(ApiCalls.merge(LABELS_MANAGER), patch.toString()));
        });
        return true;
    }

    static String randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
