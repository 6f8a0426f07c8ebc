package dev.quorate.operator.desired;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.desired.network.ServiceTemplates;
import dev.quorate.operator.desired.network.Services;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.desired.storage.LogVolumes;
import dev.quorate.operator.desired.storage.Pvcs;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Kubernetes objects that an ensemble should consist of. This is the entry point to the builders in this package.
 *
 * @param seeds the member ids listed in zoo.cfg: the initial members before bootstrap, and afterwards the members
 *     through which a new member finds the ensemble
 * @param separateLogs the ids of the members that have a volume for their transaction log
 * @param fullMemoryRequest see {@link Labels#FULL_MEMORY_REQUEST}. It is no part of the input hash, so an operator that
 *     does not know it restarts no member
 * @param defaults what new PVCs record. The spec already includes them
 */
public record DesiredState(
        ResourceNames names,
        Owner owner,
        EnsembleSpec spec,
        ClusterIdentity identity,
        List<Integer> seeds,
        List<Integer> separateLogs,
        boolean fullMemoryRequest,
        Defaults defaults) {

    public DesiredState {
        seeds = List.copyOf(seeds);
        separateLogs = List.copyOf(separateLogs);
    }

    /** Creates the state of an ensemble without {@link Defaults}. */
    public DesiredState(
            ResourceNames names,
            Owner owner,
            EnsembleSpec spec,
            ClusterIdentity identity,
            List<Integer> seeds,
            List<Integer> separateLogs,
            boolean fullMemoryRequest) {
        this(names, owner, spec, identity, seeds, separateLogs, fullMemoryRequest, Defaults.NONE);
    }

    /** Returns a copy that builds Pods from the given inputs. */
    public DesiredState with(PodInputs inputs) {
        return new DesiredState(
                names, owner, inputs.into(spec), identity, seeds, separateLogs, fullMemoryRequest, defaults);
    }

    /** Returns the objects that must exist before a Pod starts, except for the credentials Secret. */
    public List<HasMetadata> prerequisites() {
        return ServiceTemplates.apply(
                names, spec, List.of(Services.serviceAccount(names, owner), Services.members(names, owner), config()));
    }

    /**
     * Returns the client, leader and metrics Services and the PodDisruptionBudget.
     *
     * @param voters the number of voters that the budget covers
     */
    public List<HasMetadata> supportingObjects(int voters) {
        List<HasMetadata> objects = List.of(
                Services.client(names, owner),
                Services.leader(names, owner),
                Services.metrics(names, owner),
                DisruptionBudgets.budget(names, owner, voters));
        return ServiceTemplates.apply(names, spec, objects);
    }

    /** Returns the immutable Secret that tells applications how to connect. */
    public Secret binding() {
        return BindingSecret.secret(names, owner);
    }

    /** Returns the ConfigMap with the members' zoo.cfg. */
    public ConfigMap config() {
        return ConfigMaps.config(this);
    }

    /** Returns the PVC of a member. */
    public PersistentVolumeClaim pvc(int id) {
        return Pvcs.pvc(names, owner, spec, identity, id, fullMemoryRequest, defaults);
    }

    /**
     * Returns a new member's PVCs in the order of their creation. The data PVC comes last, so a data PVC without its
     * log PVC means that the log was lost.
     */
    public Stream<PersistentVolumeClaim> withLogPvc(int id, PersistentVolumeClaim data) {
        return spec.storage().log() == null
                ? Stream.of(data)
                : Stream.of(LogVolumes.pvc(names.logPvc(id), data, spec.storage()), data);
    }

    /** Returns the PVC of a joining member. It is marked as bootstrapped from the start. */
    public PersistentVolumeClaim learnerPvc(int id) {
        return new PersistentVolumeClaimBuilder(pvc(id))
                .editMetadata()
                .addToAnnotations(Labels.FOUNDED, identity.clusterId())
                .endMetadata()
                .build();
    }

    /**
     * Returns the Pod of a member.
     *
     * @param pvcUid the uid of its PVC, from which the member detects a copied disk
     * @param bootstrapped whether the ensemble is known to have bootstrapped, so that an empty disk must not do so
     *     again
     * @param leaving the ids of members about to be removed, which anti-affinity ignores
     */
    public Pod pod(int id, String pvcUid, boolean bootstrapped, List<Integer> leaving) {
        return Pods.pod(this, id, pvcUid, bootstrapped, leaving);
    }

    /** Returns the part of the common metadata that the Pod's own template does not override. */
    public static CommonMetadata commonMetadata(CommonMetadata common, Pod pod) {
        return PodInputs.parse(pod.getMetadata().getAnnotations().get(Labels.INPUTS))
                .map(PodInputs::podTemplate)
                .map(template -> common.without(template.labels(), template.annotations()))
                .orElse(common);
    }

    /** Returns the uid of the PVC for which the Pod was created, or null if it is not recorded. */
    public static @Nullable String pvcUid(Pod pod) {
        return Pods.pvcUid(pod);
    }

    /** Returns the name of the ConfigMap that the Pod needs in order to start, or null if it needs none. */
    public static @Nullable String admission(Pod pod) {
        return PodStartGate.configMap(pod).orElse(null);
    }

    /** Returns the member's {@code server.N} line for a reconfiguration. */
    public MemberLine memberLine(int id, boolean voter, boolean advertised) {
        return ServerConfig.memberLine(names, id, voter, advertised);
    }

    /** Returns the address at which clients reach a member. */
    public static String clientEndpoint(ResourceNames names, int id) {
        return names.host(id) + ":" + ServerConfig.CLIENT_PORT;
    }
}
