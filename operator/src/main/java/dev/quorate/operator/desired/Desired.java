package dev.quorate.operator.desired;

import dev.quorate.crds.EnsembleSpec;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Kubernetes objects that an ensemble should consist of. This is the entry point to the builders in this package.
 *
 * @param seeds the member ids listed in zoo.cfg: the initial members before bootstrap, and afterwards the members
 *     through which a new member finds the ensemble
 */
public record Desired(Names names, Owner owner, EnsembleSpec spec, Identity identity, List<Integer> seeds) {
    /** The name of the member's container. Admission webhooks may add other containers. */
    public static final String CONTAINER = Pods.CONTAINER;

    public Desired {
        seeds = List.copyOf(seeds);
    }

    /** Returns a copy that builds Pods from the given inputs. */
    public Desired with(PodInputs inputs) {
        return new Desired(names, owner, inputs.into(spec), identity, seeds);
    }

    /** Returns the objects that must exist before a Pod starts, except for the credentials Secret. */
    public List<HasMetadata> prerequisites() {
        return List.of(Access.serviceAccount(names, owner), Access.members(names, owner), config());
    }

    /**
     * Returns the client, leader and metrics Services and the PodDisruptionBudget.
     *
     * @param voters the number of voters that the budget covers
     */
    public List<HasMetadata> surroundings(int voters) {
        return List.of(Access.client(names, owner), Access.leader(names, owner), Access.metrics(names, owner),
                Budgets.budget(names, owner, voters));
    }

    /** Returns the immutable Secret that tells applications how to connect. */
    public Secret binding() {
        return Binding.secret(names, owner);
    }

    /** Returns the ConfigMap with the members' zoo.cfg. */
    public ConfigMap config() {
        return Configs.config(names, owner, spec, seeds);
    }

    /** Returns the PVC of a member. */
    public PersistentVolumeClaim claim(int id) {
        return Pvcs.claim(names, owner, spec, identity, id);
    }

    /** Returns the PVC of a joining member. It is marked as bootstrapped from the start. */
    public PersistentVolumeClaim learnersClaim(int id) {
        return new PersistentVolumeClaimBuilder(claim(id)).editMetadata()
                .addToAnnotations(Labels.FOUNDED, identity.clusterId()).endMetadata().build();
    }

    /**
     * Returns the Pod of a member.
     *
     * @param pvcUid the uid of its PVC, from which the member detects a copied disk
     * @param bootstrapped whether the ensemble is known to have bootstrapped, so that an empty disk must not do so
     *     again
     * @param leaving the ids of members about to be removed, which anti-affinity ignores
     */
    public Pod pod(int id, String claimUid, boolean founded, List<Integer> leaving) {
        return Pods.pod(this, id, claimUid, founded, leaving);
    }

    /** Returns the uid of the PVC for which the Pod was created, or null if it is not recorded. */
    public static @Nullable String claimUid(Pod pod) {
        return Pods.claimUid(pod);
    }

    /**
     * Returns a copy of the Pod that cannot start until it is {@link #admission admitted}.
     *
     * @param admission a ConfigMap name that has never been used
     */
    public static Pod askingFor(Pod pod, String admission) {
        return PodStartGate.asking(pod, admission);
    }

    /** Returns the name of the ConfigMap that the Pod needs in order to start, or null if it needs none. */
    public static @Nullable String admission(Pod pod) {
        return PodStartGate.configMap(pod).orElse(null);
    }

    /** Returns the ConfigMap that lets a Pod start. The Pod owns it. */
    public static ConfigMap admission(Names names, String name, String pod, String podUid) {
        return PodStartGate.configMap(names, name, pod, podUid);
    }

    /** Returns the member's {@code server.N} line for a reconfiguration. */
    public String memberLine(int id, boolean voter) {
        return ServerConfig.memberLine(names, id, voter);
    }

    /** Returns the address at which clients reach a member. */
    public static String clientEndpoint(Names names, int id) {
        return names.host(id) + ":" + ServerConfig.CLIENT_PORT;
    }

    /** Returns the port of the members' admin API. */
    public static int adminPort() {
        return ServerConfig.ADMIN_PORT;
    }
}
