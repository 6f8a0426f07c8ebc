package dev.quorate.operator.execute;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.ClusterApi.Codes;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** The reads and writes of one ensemble's objects that several steps share. */
record LiveObjects(ClusterApi api, ResourceNames names, Owner owner) {
    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            Pod.class,
            PersistentVolumeClaim.class,
            Service.class,
            ServiceAccount.class,
            ConfigMap.class,
            Secret.class,
            PodDisruptionBudget.class,
            NetworkPolicy.class,
            Certificate.class);

    /** Returns the class of a kind that a step names. */
    static Class<? extends HasMetadata> type(String kind) {
        return KINDS.stream()
                .filter(type -> type.getSimpleName().equals(kind))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("No rule changes a " + kind));
    }

    /** @throws StaleViewException if the Ensemble was deleted or replaced, so that nothing may be started for it */
    Ensemble ensemble() {
        Ensemble ensemble = api.get(Ensemble.class, names.ensemble());
        if (ensemble == null
                || !ensemble.getMetadata().getUid().equals(owner.uid())
                || ensemble.getMetadata().getDeletionTimestamp() != null) {
            throw new StaleViewException("Ensemble " + names.ensemble() + " was deleted");
        }
        return ensemble;
    }

    /** Lists the data PVCs of current and former members. */
    List<PersistentVolumeClaim> pvcs() {
        return ofMembers(PersistentVolumeClaim.class, names::pvc);
    }

    /** Lists the Pods of current and former members. */
    List<Pod> pods() {
        return ofMembers(Pod.class, names::pod);
    }

    private <T extends HasMetadata> List<T> ofMembers(Class<T> kind, IntFunction<String> nameOf) {
        return api.list(kind, Map.of(Labels.ENSEMBLE, names.ensemble())).stream()
                .filter(object -> Labels.memberId(object, nameOf).isPresent())
                .toList();
    }

    /** @throws StaleViewException unless the PVC exists and still is as the step expects */
    PersistentVolumeClaim requirePvc(String name, Predicate<PersistentVolumeClaim> isAsPlanned) {
        PersistentVolumeClaim pvc = api.get(PersistentVolumeClaim.class, name);
        if (pvc == null || !isAsPlanned.test(pvc)) {
            throw new StaleViewException("PVC " + name + " has changed");
        }
        return pvc;
    }

    /** @throws StaleViewException if the Pod is gone, terminating, or another one of its name */
    Pod requirePod(String name, String uid) {
        Pod pod = api.get(Pod.class, name);
        if (pod == null || !hasUid(pod, uid) || pod.isMarkedForDeletion()) {
            throw new StaleViewException("Pod " + name + " was deleted or replaced");
        }
        return pod;
    }

    /**
     * Creates an object, and returns false if it exists. An earlier attempt may have created it, and the next
     * reconciliation checks its owner.
     */
    boolean create(HasMetadata object) {
        try {
            api.create(object);
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != Codes.CONFLICT) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the result, or empty if the PVC does not exist. */
    Optional<PersistentVolumeClaim> patchPvc(String name, MetadataPatch patch) {
        return Optional.ofNullable(api.patch(PersistentVolumeClaim.class, name, patch));
    }

    /** @throws StaleViewException if the Ensemble is gone. Another one of its name fails the precondition */
    void patchEnsemble(MetadataPatch patch) {
        if (api.patch(Ensemble.class, names.ensemble(), patch.ifUid(owner.uid())) == null) {
            throw new StaleViewException("Ensemble " + names.ensemble() + " was deleted");
        }
    }

    static boolean hasUid(HasMetadata object, String uid) {
        return object.getMetadata().getUid().equals(uid);
    }

    /** Runs the write for each item, and returns whether one changed anything. A failure does not block the others. */
    static <T> boolean forEach(List<T> items, Predicate<T> write) {
        boolean changed = false;
        KubernetesClientException failure = null;
        for (T item : items) {
            try {
                changed |= write.test(item);
            } catch (KubernetesClientException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return changed;
    }
}
