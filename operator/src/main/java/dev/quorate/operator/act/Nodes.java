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

/** Reads live Nodes to determine whether a member's previous process may still be running. Only zones are cached. */
public final class Nodes {
    private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

    private static final String ZONE = "topology.kubernetes.io/zone";

    private final KubernetesClient client;
    private final Map<String, Optional<String>> zones = new ConcurrentHashMap<>();

    /** The caller owns the client and closes it. */
    public Nodes(KubernetesClient client) {
        this.client = client;
    }

    /**
     * Returns the state of a node.
     *
     * @param volume the PersistentVolume that a process on the node may use, or null if it is unknown
     */
    public NodeState state(String name, @Nullable String volume) {
        try {
            Node node = client.nodes().withName(name).get();
            if (node == null) {
                return volume != null && isDetached(volume, name) ? NodeState.READY : NodeState.GONE;
            }
            return hasStoppedDeletedPods(node) ? NodeState.READY : NodeState.NOT_READY;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                return NodeState.UNREADABLE;
            }
            throw e;
        }
    }

    /**
     * Returns whether Kubernetes has detached a volume from a node. It does so when the Pod terminates, or by force
     * some minutes after the node is lost. A surviving process can then no longer write to the volume. A missing
     * attachment proves nothing for a volume that is never attached, such as a local one.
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
        CSIDriver driver = client.storage()
                .v1()
                .csiDrivers()
                .withName(volume.getSpec().getCsi().getDriver())
                .get();
        return driver != null && !Boolean.FALSE.equals(driver.getSpec().getAttachRequired());
    }

    /** Returns the zone of a node, or empty if it has none or cannot be read. The result is cached. */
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

    /**
     * Returns whether a deleted Pod of this node has certainly stopped. That holds if the node is Ready, or has the
     * out-of-service taint, which Kubernetes requires to be set only on a node that is shut down.
     */
    static boolean hasStoppedDeletedPods(Node node) {
        boolean outOfService = node.getSpec() != null
                && node.getSpec().getTaints().stream().anyMatch(taint -> OUT_OF_SERVICE.equals(taint.getKey()));
        return outOfService
                || (node.getStatus() != null
                        && node.getStatus().getConditions().stream()
                                .anyMatch(condition -> condition.getType().equals("Ready")
                                        && condition.getStatus().equals("True")));
    }
}
