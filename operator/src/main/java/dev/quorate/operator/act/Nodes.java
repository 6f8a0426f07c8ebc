package dev.quorate.operator.act;

import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.state.NodeTrouble;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads Nodes and volume attachments from the API server to determine whether a member's previous process may still be
 * running. It also looks up a node's zone, whether a node is not Ready or cordoned, and the node to which a volume is
 * tied. Only zones are cached.
 */
public final class Nodes {
    private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String HOSTNAME = "kubernetes.io/hostname";
    private static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

    private static final long PAGE_SIZE = 500;
    private static final Duration NO_ZONE_CACHE = Duration.ofMinutes(5);

    private record CachedZone(Optional<String> zone, long atNs) {}

    private final KubernetesClient client;
    private final Map<String, CachedZone> zones = new ConcurrentHashMap<>();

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
            return isAttachable(client.persistentVolumes().withName(volume).get()) && !isAttached(volume, node);
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                return false;
            }
            throw e;
        }
    }

    /** Reads in pages, because the API server cannot select attachments by volume and a cluster may have many. */
    private boolean isAttached(String volume, String node) {
        String next = null;
        do {
            VolumeAttachmentList page = client.storage()
                    .v1()
                    .volumeAttachments()
                    .list(new ListOptionsBuilder()
                            .withLimit(PAGE_SIZE)
                            .withContinue(next)
                            .build());
            if (page.getItems().stream()
                    .map(VolumeAttachment::getSpec)
                    .anyMatch(attachment -> node.equals(attachment.getNodeName())
                            && volume.equals(attachment.getSource().getPersistentVolumeName()))) {
                return true;
            }
            next = page.getMetadata() == null ? null : page.getMetadata().getContinue();
        } while (next != null && !next.isEmpty());
        return false;
    }

    private boolean isAttachable(@Nullable PersistentVolume volume) {
        String name = volume == null ? null : csiDriver(volume.getSpec());
        CSIDriver driver = name == null
                ? null
                : client.storage().v1().csiDrivers().withName(name).get();
        return driver != null && !Boolean.FALSE.equals(driver.getSpec().getAttachRequired());
    }

    /** A volume of a migrated in-tree class, such as gp2 on EKS, has the in-tree form although CSI attaches it. */
    private static @Nullable String csiDriver(PersistentVolumeSpec volume) {
        if (volume.getCsi() != null) {
            return volume.getCsi().getDriver();
        }
        if (volume.getAwsElasticBlockStore() != null) {
            return "ebs.csi.aws.com";
        }
        if (volume.getGcePersistentDisk() != null) {
            return "pd.csi.storage.gke.io";
        }
        if (volume.getAzureDisk() != null) {
            return "disk.csi.azure.com";
        }
        if (volume.getCinder() != null) {
            return "cinder.csi.openstack.org";
        }
        return volume.getVsphereVolume() == null ? null : "csi.vsphere.vmware.com";
    }

    /** Returns what keeps Pods from running on a node, or empty if nothing does or the node cannot be read. */
    public Optional<NodeTrouble> trouble(String name) {
        return ifReadable(() -> client.nodes().withName(name).get()).flatMap(node -> {
            if (!isReady(node)) {
                return Optional.of(new NodeTrouble(name, NodeTrouble.Kind.NOT_READY));
            }
            return node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable())
                    ? Optional.of(new NodeTrouble(name, NodeTrouble.Kind.CORDONED))
                    : Optional.empty();
        });
    }

    /**
     * Returns the trouble of the node to which a local volume is tied, or else of the node for which the volume was
     * provisioned. A zonal volume outlives that node.
     *
     * @param peers the nodes of the other members
     */
    public Optional<NodeTrouble> troubleOfVolume(PersistentVolumeClaim pvc, List<String> peers) {
        String selected = ObservedStateMapper.annotation(pvc, SELECTED_NODE);
        return localNode(pvc)
                .map(name -> troubleOfLocalNode(name, selected, peers))
                .orElseGet(() -> Optional.ofNullable(selected).flatMap(this::trouble));
    }

    /** Like {@link #troubleOfVolume}, but empty unless the volume allows only one node. */
    public Optional<NodeTrouble> troubleOfLocalVolume(PersistentVolumeClaim pvc, List<String> peers) {
        return localNode(pvc)
                .flatMap(name -> troubleOfLocalNode(name, ObservedStateMapper.annotation(pvc, SELECTED_NODE), peers));
    }

    private Optional<String> localNode(PersistentVolumeClaim pvc) {
        return ties(pvc).stream()
                .filter(tie -> isToOneNode(tie, ObservedStateMapper.annotation(pvc, SELECTED_NODE)))
                .map(tie -> tie.getValues().getFirst())
                .findFirst();
    }

    private Optional<NodeTrouble> troubleOfLocalNode(String name, @Nullable String selected, List<String> peers) {
        return trouble(name)
                .or(() -> isDeleted(name)
                                && (name.equals(selected) || peers.stream().anyMatch(this::isNamedByHostname))
                        ? Optional.of(new NodeTrouble(name, NodeTrouble.Kind.GONE))
                        : Optional.empty());
    }

    /** Whether the node is cordoned, and one of a Pod's volumes allows no other. False if either cannot be read. */
    public boolean isTiedToCordonedNode(String node, List<PersistentVolumeClaim> pvcs) {
        return trouble(node)
                        .filter(trouble -> trouble.kind() == NodeTrouble.Kind.CORDONED)
                        .isPresent()
                && pvcs.stream().flatMap(pvc -> ties(pvc).stream()).anyMatch(tie -> isToOneNode(tie, node));
    }

    /** CSI drivers for local volumes have labels of their own, whose value is the node's name. */
    private static boolean isToOneNode(NodeSelectorRequirement tie, @Nullable String node) {
        return HOSTNAME.equals(tie.getKey()) || tie.getValues().getFirst().equals(node);
    }

    /** Returns the requirements of a volume's node affinity that leave no choice. */
    private List<NodeSelectorRequirement> ties(PersistentVolumeClaim pvc) {
        return Optional.ofNullable(pvc.getSpec().getVolumeName())
                .flatMap(name -> ifReadable(
                        () -> client.persistentVolumes().withName(name).get()))
                .map(volume -> volume.getSpec().getNodeAffinity())
                .map(VolumeNodeAffinity::getRequired)
                .filter(required -> required.getNodeSelectorTerms().size() == 1)
                .map(required -> required.getNodeSelectorTerms().getFirst())
                .stream()
                .flatMap(term -> Stream.concat(term.getMatchExpressions().stream(), term.getMatchFields().stream()))
                .filter(match ->
                        "In".equals(match.getOperator()) && match.getValues().size() == 1)
                .toList();
    }

    private boolean isDeleted(String name) {
        return ifReadable(() -> client.nodes().withName(name).get() == null).orElse(false);
    }

    /** In some clusters a node's name differs from its hostname label. A missing Node of that name proves nothing there. */
    private boolean isNamedByHostname(String name) {
        return ifReadable(() -> client.nodes().withName(name).get())
                .filter(node -> name.equals(node.getMetadata().getLabels().get(HOSTNAME)))
                .isPresent();
    }

    /** For facts whose absence only delays a step or makes a message less specific. */
    private static <T> Optional<T> ifReadable(Supplier<@Nullable T> read) {
        try {
            return Optional.ofNullable(read.get());
        } catch (KubernetesClientException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the zone of a node, or empty if it has none or cannot be read. A zone is cached for good. Its absence is
     * cached for a while, because an administrator may add the label or the permission.
     */
    public Optional<String> zone(String name) {
        long nowNs = System.nanoTime();
        CachedZone known = zones.get(name);
        if (known != null && (known.zone().isPresent() || nowNs - known.atNs() < NO_ZONE_CACHE.toNanos())) {
            return known.zone();
        }
        try {
            Optional<String> zone =
                    Optional.ofNullable(client.nodes().withName(name).get()).flatMap(Nodes::zoneLabel);
            zones.put(name, new CachedZone(zone, nowNs));
            return zone;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                zones.put(name, new CachedZone(Optional.empty(), nowNs));
            }
            return Optional.empty();
        }
    }

    /** Returns the zone in the labels of a Node or a Pod. */
    public static Optional<String> zoneLabel(HasMetadata object) {
        return Optional.ofNullable(object.getMetadata().getLabels())
                .map(labels -> labels.get(ZONE))
                .filter(zone -> !zone.isEmpty());
    }

    /**
     * Returns whether a deleted Pod of this node has certainly stopped. That holds if the node is Ready, or has the
     * out-of-service taint, which Kubernetes requires to be set only on a node that is shut down.
     */
    static boolean hasStoppedDeletedPods(Node node) {
        boolean outOfService = node.getSpec() != null
                && node.getSpec().getTaints().stream().anyMatch(taint -> OUT_OF_SERVICE.equals(taint.getKey()));
        return outOfService || isReady(node);
    }

    private static boolean isReady(Node node) {
        return node.getStatus() != null
                && node.getStatus().getConditions().stream()
                        .anyMatch(condition -> condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }
}
