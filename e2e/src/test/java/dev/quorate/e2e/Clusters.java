package dev.quorate.e2e;

import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.localcluster.Cluster;
import dev.quorate.localcluster.LocalCluster;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Opens the cluster for an end-to-end test, and has helpers that build Ensembles, edit resources and list Warning
 * events. The system property {@code quorate.cluster} selects {@code local}, which is the default, or
 * {@code kubernetes}.
 */
public final class Clusters {
    private Clusters() {}

    /** A cluster without an operator. */
    public static Cluster open(Path folder) {
        try {
            return switch (System.getProperty("quorate.cluster", "local")) {
                case "local" -> LocalCluster.start(folder);
                case "kubernetes" -> KubernetesCluster.open();
                default -> throw new IllegalArgumentException("quorate.cluster must be local or kubernetes");
            };
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** An Ensemble resource that runs this build's server. The caller creates it. */
    public static Ensemble ensemble(Cluster cluster, String name, int replicas) {
        return ensemble(cluster.namespace(), name, spec(cluster, replicas, "1Gi"));
    }

    public static Ensemble ensemble(String namespace, String name, EnsembleSpec spec) {
        var ensemble = new Ensemble();
        ensemble.setMetadata(metadata(namespace, name));
        ensemble.setSpec(spec);
        return ensemble;
    }

    private static ObjectMeta metadata(String namespace, String name) {
        return new ObjectMetaBuilder().withNamespace(namespace).withName(name).build();
    }

    public static void createSecret(Cluster cluster, String namespace, String name, Map<String, String> data) {
        var secret = new SecretBuilder().withMetadata(metadata(namespace, name)).withStringData(data);
        cluster.client().resource(secret.build()).create();
    }

    /** A spec with volumes of the given size. */
    public static EnsembleSpec spec(Cluster cluster, int replicas, String size) {
        return EnsembleSpec.of(replicas, cluster.image(), StorageSpec.of(size, null, null));
    }

    /**
     * The Warning events of an Ensemble, each with its count. Every transition to Degraded adds to them. It leaves out
     * those about placement, because a test's cluster may have one node.
     */
    public static List<String> warnings(Cluster cluster, String name) {
        return cluster.client().v1().events().inNamespace(cluster.namespace()).list().getItems().stream()
                .filter(event -> "Warning".equals(event.getType())
                        && Ensemble.KIND.equals(event.getInvolvedObject().getKind())
                        && name.equals(event.getInvolvedObject().getName()))
                .filter(event -> !event.getReason().startsWith("Majority"))
                .map(event -> event.getCount() + " x " + event.getReason() + ": " + event.getMessage())
                .toList();
    }

    /** The CRD without upper bounds on numbers, as release 0.1.0 had it. */
    public static CustomResourceDefinition definitionWithoutBounds() {
        return Serialization.unmarshal(
                Ensemble.definitionYaml().replaceAll("(?m)^ +maximum: \\d+\n", ""), CustomResourceDefinition.class);
    }

    /** Edits a resource, and retries on a conflict. */
    public static <T> void edit(Resource<T> resource, UnaryOperator<T> change) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsMatching(
                        failed -> failed instanceof KubernetesClientException refused && refused.getCode() == 409)
                .until(() -> resource.edit(change) != null);
    }
}
