package dev.quorate.operator.desired.storage;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the members' PVCs. They outlive all other objects, so their annotations hold the durable state. */
public final class Pvcs {
    private Pvcs() {}

    public static PersistentVolumeClaim pvc(
            ResourceNames names,
            Owner owner,
            EnsembleSpec spec,
            ClusterIdentity identity,
            int id,
            boolean fullMemoryRequest,
            Defaults defaults) {
        List<OwnerReference> owners =
                spec.storage().claimPolicy() == ClaimPolicy.Delete ? List.of(owner.reference()) : List.of();
        var annotations = new TreeMap<>(
                Map.of(Labels.CLUSTER_ID, identity.clusterId(), Labels.FOUNDERS, identity.initialMembersText()));
        annotations.put(Labels.STORAGE_REQUEST, StorageRequests.ofData(spec.storage()));
        if (spec.storage().className() != null) {
            annotations.put(Labels.STORAGE_CLASS, spec.storage().className());
        }
        if (spec.storage().log() != null) {
            annotations.put(Labels.SEPARATE_LOG, "true");
        }
        if (fullMemoryRequest) {
            annotations.put(Labels.FULL_MEMORY_REQUEST, "true");
        }
        if (defaults.text() != null) {
            annotations.put(Labels.DEFAULTS, defaults.text());
        }
        var labels = new TreeMap<>(Map.of(Labels.ENSEMBLE, names.ensemble(), Labels.MEMBER_ID, Integer.toString(id)));

        ObjectMeta metadata = new ObjectMetaBuilder()
                .withName(names.pvc(id))
                .withNamespace(names.namespace())
                .withLabels(labels)
                .withAnnotations(annotations)
                .withOwnerReferences(owners)
                .build();
        return new PersistentVolumeClaimBuilder()
                .withMetadata(owner.common().addTo(metadata))
                .withNewSpec()
                .withAccessModes(StorageRequests.accessMode(spec.storage()))
                .withStorageClassName(spec.storage().className())
                .withNewResources()
                .withRequests(Map.of("storage", new Quantity(spec.storage().size())))
                .endResources()
                .endSpec()
                .build();
    }
}
