package dev.quorate.e2e;

import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Map;
import java.util.Objects;
import org.opentest4j.TestAbortedException;

/** The classes of volumes that a cluster has. */
public final class StorageClasses {
    private static final String DEFAULT = "storageclass.kubernetes.io/is-default-class";

    private StorageClasses() {}

    /** The one of claims that name none; a cluster without one skips the test. */
    public static StorageClass defaultOne(KubernetesClient client) {
        return client.storage().v1().storageClasses().list().getItems().stream().filter(StorageClasses::isDefault)
                .findFirst().orElseThrow(() -> new TestAbortedException("skipped: no StorageClass is the default"));
    }

    /** Makes another one, whose volumes do not grow. {@link Cluster#offerVolumes} has some for it. */
    public static StorageClass makeFixed(KubernetesClient client, String name) {
        return client.resource(new StorageClassBuilder().withNewMetadata().withName(name).endMetadata()
                .withProvisioner("kubernetes.io/no-provisioner").withVolumeBindingMode("WaitForFirstConsumer")
                .withAllowVolumeExpansion(false).build()).create();
    }

    /** Makes the one of claims that name none; its volumes grow, if somebody has them grow. */
    public static void makeDefault(KubernetesClient client, String name) {
        client.resource(new StorageClassBuilder().withNewMetadata().withName(name).addToAnnotations(DEFAULT, "true")
                .endMetadata().withProvisioner("kubernetes.io/no-provisioner").withAllowVolumeExpansion(true).build())
                .create();
    }

    private static boolean isDefault(StorageClass each) {
        return "true".equals(Objects
                .requireNonNullElse(each.getMetadata().getAnnotations(), Map.<String, String>of()).get(DEFAULT));
    }
}
