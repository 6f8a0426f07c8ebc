package dev.quorate.e2e;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.localcluster.Cluster;
import dev.quorate.operator.plan.state.ObservedPod;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The objects and volumes of Ensemble {@code zk}, with its old names, at one moment. It stands in for Velero and a CSI driver. */
final class NamespaceSnapshot {
    /** In the order in which Velero restores them. */
    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            PersistentVolumeClaim.class,
            ServiceAccount.class,
            Secret.class,
            ConfigMap.class,
            Pod.class,
            Endpoints.class,
            Service.class,
            CronJob.class,
            EndpointSlice.class,
            EnsembleBackup.class,
            Ensemble.class,
            EnsembleTenant.class,
            PodDisruptionBudget.class);

    private record Volume(PersistentVolume original, String node, String path) {}

    private final KubernetesNodes nodes = KubernetesNodes.running();
    private final KubernetesClient client;
    private final List<HasMetadata> objects = new ArrayList<>();
    private final Map<String, Volume> volumes = new TreeMap<>();

    /** Stops the members' processes while it copies their files, which may cause an election. */
    NamespaceSnapshot(Cluster cluster) {
        client = cluster.client();
        for (var kind : KINDS) {
            client.resources(kind).inNamespace(cluster.namespace()).list().getItems().stream()
                    .filter(object -> object.getMetadata().getName().matches("(data-)?zk.*|zookeeper.*"))
                    .filter(object -> !(object instanceof Pod pod && ObservedPod.isTerminal(pod)))
                    .forEach(objects::add);
        }
        for (Pod pod : cluster.pods("zk")) {
            var pvc = pvc("data-" + pod.getMetadata().getName());
            var original = client.persistentVolumes()
                    .withName(pvc.getSpec().getVolumeName())
                    .require();
            var volume = new Volume(original, pod.getSpec().getNodeName(), "/var/lib/snapshot-" + UUID.randomUUID());
            var source = original.getSpec();
            String container = pod.getStatus()
                    .getContainerStatuses()
                    .getFirst()
                    .getContainerID()
                    .replace("containerd://", "");
            nodes.signal(volume.node, container, "SIGSTOP");
            nodes.run(
                    volume.node,
                    "cp",
                    "-a",
                    source.getLocal() == null
                            ? source.getHostPath().getPath()
                            : source.getLocal().getPath(),
                    volume.path);
            nodes.signal(volume.node, container, "SIGCONT");
            volumes.put(pvc.getMetadata().getName(), volume);
        }
    }

    PersistentVolumeClaim pvc(String name) {
        return (PersistentVolumeClaim) objects.stream()
                .filter(object -> object.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Creates a volume with the snapshot's files, to which the PVC of this name will bind. */
    void provision(String namespace, String pvc) {
        Volume volume = Objects.requireNonNull(volumes.get(pvc));
        String name = namespace + "-" + pvc;
        nodes.run(volume.node, "cp", "-a", volume.path, "/var/lib/" + name);
        client.resource(volume.original
                        .edit()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .editSpec()
                        .withLocal(null)
                        .withNewHostPath("/var/lib/" + name, "Directory")
                        .withPersistentVolumeReclaimPolicy("Retain")
                        .withNewClaimRef()
                        .withNamespace(namespace)
                        .withName(pvc)
                        .endClaimRef()
                        .endSpec()
                        .build())
                .create();
    }

    /** Returns the resources that the manual's command for a drill excludes. */
    static Set<String> excludedByTheManual() throws IOException {
        return Pattern.compile("velero restore create[^`]*?(--exclude-resources (\\S+)|`)")
                .matcher(Files.readString(Path.of("../docs/operate/restore-drill.md")))
                .results()
                .findFirst()
                .map(command -> command.group(2))
                .map(resources -> Set.of(resources.split(",")))
                .orElse(Set.of());
    }

    /**
     * Velero restores EndpointSlices with their addresses. The application knows its Services by then, which is the worst case.
     *
     * @param excluded the values of {@code --exclude-resources}
     */
    void restoreAsVelero(String namespace, Set<String> excluded, RestoredApplication application) {
        for (var kind : KINDS) {
            if (kind == EndpointSlice.class) {
                application.awaitServices();
            }
            restore(
                    namespace,
                    object -> kind.isInstance(object)
                            && !excluded.contains(object.getPlural())
                            && !"true".equals(object.getMetadata().getLabels().get("velero.io/exclude-from-backup")),
                    Map.of("velero.io/restore-name", "drill"));
        }
    }

    /** Creates the objects without their owners, statuses and whatever the cluster has assigned. */
    void restore(String namespace, Predicate<HasMetadata> selected, Map<String, String> labels) {
        for (HasMetadata saved : objects.stream().filter(selected).toList()) {
            HasMetadata object = client.getKubernetesSerialization().clone(saved);
            ObjectMeta before = object.getMetadata();
            before.getAnnotations().keySet().removeIf(key -> key.startsWith("pv.") || key.startsWith("volume."));
            object.setMetadata(new ObjectMetaBuilder()
                    .withNamespace(namespace)
                    .withName(before.getName())
                    .withLabels(before.getLabels())
                    .addToLabels(labels)
                    .withAnnotations(before.getAnnotations())
                    .build());
            if (object instanceof PersistentVolumeClaim pvc) {
                provision(namespace, before.getName());
                pvc.getSpec().setVolumeName(null);
            } else if (object instanceof EndpointSlice) {
                // The controller would delete it within seconds, and an application would use it only by chance.
                object.getMetadata()
                        .getLabels()
                        .remove("endpointslice.kubernetes.io/managed-by", "endpointslice-controller.k8s.io");
            } else if (object instanceof Pod pod) {
                pod.getSpec().setNodeName(null);
            } else if (object instanceof Service service
                    && !"None".equals(service.getSpec().getClusterIP())) {
                service.getSpec().setClusterIP(null);
                service.getSpec().setClusterIPs(List.of());
            }
            client.resource(object).createOr(existing -> object);
        }
    }
}
