package dev.quorate.e2e;

import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Map;
import java.util.Objects;
import org.opentest4j.TestAbortedException;

/** Finds and creates StorageClasses. */
public final class StorageClasses {
    private static final String DEFAULT = "storageclass.kubernetes.io/is-default-class";

    private StorageClasses() {}

    /** Returns the default StorageClass, or skips the test if there is none. */
    public static StorageClass defaultOne(KubernetesClient client) {
        return client.storage().v1().storageClasses().list().getItems().stream()
                .filter(StorageClasses::isDefault)
                .findFirst()
                .orElseThrow(() -> new TestAbortedException("skipped: no StorageClass is the default"));
    }

    /** Creates a StorageClass without volume expansion. {@link Cluster#offerVolumes} provides its volumes. */
    public static StorageClass makeFixed(KubernetesClient client, String name) {
        return client.resource(new StorageClassBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .withProvisioner("kubernetes.io/no-provisioner")
                        .withVolumeBindingMode("WaitForFirstConsumer")
                        .withAllowVolumeExpansion(false)
                        .build())
                .create();
    }

    /** Creates a default StorageClass that allows volume expansion. */
    public static void makeDefault(KubernetesClient client, String name) {
        client.resource(new StorageClassBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToAnnotations(DEFAULT, "true")
                        .endMetadata()
                        .withProvisioner("kubernetes.io/no-provisioner")
                        .withAllowVolumeExpansion(true)
                        .build())
                .create();
    }

    private static boolean isDefault(StorageClass each) {
        return "true"
                .equals(Objects.requireNonNullElse(each.getMetadata().getAnnotations(), Map.<String, String>of())
                        .get(DEFAULT));
    }
}
