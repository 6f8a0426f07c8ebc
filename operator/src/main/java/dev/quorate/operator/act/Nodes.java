package dev.quorate.operator.act;

import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Nodes as the API server knows them now; from a cache only their zones. They tell whether an old process may still run. */
public final class Nodes {
    private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

    private static final String ZONE = "topology.kubernetes.io/zone";

    private final KubernetesClient client;
    private final Map<String, Optional<String>> zones = new ConcurrentHashMap<>();

    /** The client stays open; it belongs to the caller. */
    public Nodes(KubernetesClient client) {
        this.client = client;
    }

    /**
     * What is known of a node.
     *
     * @param volume that a process there may use; null where none is known
     */
    public NodeState of(String name, @Nullable String volume) {
        try {
            Node node = client.nodes().withName(name).get();
            if (node == null) {
                return volume != null && isDetached(volume, name) ? NodeState.READY : NodeState.GONE;
            }
            return hasEndedWhatIsGone(node) ? NodeState.READY : NodeState.NOT_READY;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                return NodeState.UNREADABLE;
            }
            throw e;
        }
    }

    /**
     * Whether Kubernetes took a volume from a node. It does so when the Pod has ended, or by force some minutes after
     * the node was lost; what still runs there can't write to it any more. That no attachment is there proves nothing
     * of a volume that never has one, such as a local one.
     */
    private boolean isDetached(String volume, String node) {
        try {
            return isAttachable(client.persistentVolumes().withName(volume).get())
                    && client.storage().v1().volumeAttachments().list().getItems().stream()
                            .map(VolumeAttachment::getSpec)
                            .noneMatch(attachment -> node.equals(attachment.getNodeName())
                                    && volume.equals(attachment.getSource().getPersistentVolumeName()));
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                return false;
            }
            throw e;
        }
    }

    private boolean isAttachable(@Nullable PersistentVolume volume) {
        if (volume == null || volume.getSpec().getCsi() == null) {
            return false;
        }
        CSIDriver driver = client.storage().v1().csiDrivers().withName(volume.getSpec().getCsi().getDriver()).get();
        return driver != null && !Boolean.FALSE.equals(driver.getSpec().getAttachRequired());
    }

    /** The zone of a node, which is asked for once; empty where it has none, or may not be looked at. */
    public Optional<String> zone(String name) {
        Optional<String> known = zones.get(name);
        if (known != null) {
            return known;
        }
        try {
            Node node = client.nodes().withName(name).get();
            Optional<String> zone = node == null
                    ? Optional.empty()
                    : Optional.ofNullable(node.getMetadata().getLabels()).map(labels -> labels.get(ZONE));
            zones.put(name, zone);
            return zone;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                zones.put(name, Optional.empty());
            }
            return Optional.empty();
        }
    }

    /** Whoever taints a node as out of service has made sure that it is switched off, as Kubernetes demands. */
    static boolean hasEndedWhatIsGone(Node node) {
        boolean outOfService = node.getSpec() != null
                && node.getSpec().getTaints().stream().anyMatch(taint -> OUT_OF_SERVICE.equals(taint.getKey()));
        return outOfService || (node.getStatus() != null && node.getStatus().getConditions().stream().anyMatch(
                condition -> condition.getType().equals("Ready") && condition.getStatus().equals("True")));
    }
}
