package dev.quorate.localcluster.kubelet;

import dev.quorate.testkit.Folders;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The local StorageClass. It binds a PVC to a directory when a Pod first uses it, and deletes the directory with the
 * PVC.
 */
final class VolumeProvisioner {
    private final KubernetesClient client;
    private final Path folder;
    private final String node;

    VolumeProvisioner(KubernetesClient client, Path folder, String node) {
        this.client = client;
        this.folder = folder;
        this.node = node;
    }

    /** Creates the StorageClass as the default. */
    void define() {
        client.resource(new StorageClassBuilder()
                        .withNewMetadata()
                        .withName("local")
                        .addToAnnotations("storageclass.kubernetes.io/is-default-class", "true")
                        .endMetadata()
                        .withProvisioner("quorate.dev/local")
                        .withReclaimPolicy("Delete")
                        .withVolumeBindingMode("WaitForFirstConsumer")
                        .withAllowVolumeExpansion(true)
                        .build())
                .createOr(existing -> existing.update());
    }

    /**
     * Returns the directory of a PVC, and binds the PVC first if needed.
     *
     * @throws Volumes.MissingDependency if the PVC does not exist
     */
    synchronized Path bind(String namespace, String name) throws IOException, Volumes.MissingDependency {
        var pvc = client.persistentVolumeClaims()
                .inNamespace(namespace)
                .withName(name)
                .get();
        if (pvc == null || pvc.getMetadata().getDeletionTimestamp() != null) {
            throw new Volumes.MissingDependency("persistentvolumeclaim \"" + name + "\" not found");
        }
        var path = folder(pvc);
        if (!isBound(pvc)) {
            Files.createDirectories(path);
            client.resource(volume(pvc, path)).createOr(existing -> existing.update());
            // Patches, because other clients update the PVC concurrently.
            client.resource(pvc)
                    .edit(now -> new PersistentVolumeClaimBuilder(now)
                            .editMetadata()
                            .addToAnnotations("volume.kubernetes.io/selected-node", node)
                            .endMetadata()
                            .editSpec()
                            .withVolumeName(volumeName(pvc))
                            .endSpec()
                            .build());
            client.resource(pvc)
                    .editStatus(now -> new PersistentVolumeClaimBuilder(now)
                            .withNewStatus()
                            .withPhase("Bound")
                            .withAccessModes(pvc.getSpec().getAccessModes())
                            .withCapacity(pvc.getSpec().getResources().getRequests())
                            .endStatus()
                            .build());
        }
        return path;
    }

    /** Reports the requested size as the capacity. A directory has no limit. */
    void grow(PersistentVolumeClaim pvc) {
        var wanted = pvc.getSpec().getResources().getRequests();
        if (isBound(pvc) && !pvc.getStatus().getCapacity().equals(wanted)) {
            client.resource(pvc)
                    .editStatus(now -> new PersistentVolumeClaimBuilder(now)
                            .editStatus()
                            .withCapacity(wanted)
                            .endStatus()
                            .build());
        }
    }

    private static boolean isBound(PersistentVolumeClaim pvc) {
        return "Bound".equals(pvc.getStatus().getPhase());
    }

    /** Deletes the volume of a deleted PVC. */
    void reclaim(PersistentVolumeClaim pvc) throws IOException {
        client.persistentVolumes().withName(volumeName(pvc)).delete();
        Folders.delete(folder(pvc));
    }

    private PersistentVolume volume(PersistentVolumeClaim pvc, Path path) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(volumeName(pvc))
                .endMetadata()
                .withNewSpec()
                .withCapacity(pvc.getSpec().getResources().getRequests())
                .withAccessModes(pvc.getSpec().getAccessModes())
                .withPersistentVolumeReclaimPolicy("Delete")
                .withStorageClassName(pvc.getSpec().getStorageClassName())
                .withClaimRef(new ObjectReferenceBuilder()
                        .withApiVersion("v1")
                        .withKind("PersistentVolumeClaim")
                        .withName(pvc.getMetadata().getName())
                        .withNamespace(pvc.getMetadata().getNamespace())
                        .withUid(pvc.getMetadata().getUid())
                        .build())
                .withNewHostPath()
                .withPath(path.toString())
                .endHostPath()
                .withNewNodeAffinity()
                .withNewRequired()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey("kubernetes.io/hostname")
                .withOperator("In")
                .withValues(node)
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequired()
                .endNodeAffinity()
                .endSpec()
                .build();
    }

    private Path folder(PersistentVolumeClaim pvc) {
        return folder.resolve(volumeName(pvc));
    }

    private static String volumeName(PersistentVolumeClaim pvc) {
        return "pvc-" + pvc.getMetadata().getUid();
    }
}
