package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the labels by which Services, the disruption budget and the operator's caches find a member's Pod and PVCs.
 * This precedes planning, because the planner would take a PVC without them for a lost one.
 */
public final class IdentifyingLabels {
    private static final Logger LOG = LoggerFactory.getLogger(IdentifyingLabels.class);

    private final KubernetesClient client;

    /** The caller owns the client and closes it. */
    public IdentifyingLabels(KubernetesClient client) {
        this.client = client;
    }

    /**
     * Returns the objects whose observed state is outdated: a label was restored, or the cache does not show that yet.
     */
    public List<String> restore(ObservedState observed) {
        var outdated = new ArrayList<String>();
        for (ObservedPod pod : observed.pods().values()) {
            if (pod.ours() && !pod.terminating()) {
                if (restorePod(observed, pod)) {
                    outdated.add("Pod " + pod.name());
                }
                outdated.addAll(restorePvcs(observed, pod.id()));
            }
        }
        return outdated;
    }

    /** A paused ensemble lets an administrator take a Pod out of its Services. */
    private boolean restorePod(ObservedState observed, ObservedPod pod) {
        var labels = new TreeMap<>(Labels.common(observed.names()));
        labels.put(Labels.MEMBER_ID, Integer.toString(pod.id()));
        return !observed.spec().paused()
                && find(observed, Pod.class, pod.name())
                        .filter(live -> observed.owner().controls(live.getMetadata()))
                        .map(live -> restore(live, labels))
                        .orElse(false);
    }

    private List<String> restorePvcs(ObservedState observed, int id) {
        Optional<HasMetadata> data = findPvc(observed, observed.names().pvc(id));
        Optional<HasMetadata> log = data.filter(pvc -> ObservedStateMapper.annotation(pvc, Labels.SEPARATE_LOG) != null)
                .flatMap(pvc -> findPvc(observed, observed.names().logPvc(id)));
        var labels = Map.of(Labels.ENSEMBLE, observed.names().ensemble(), Labels.MEMBER_ID, Integer.toString(id));
        boolean dataUnseen = !observed.pvcs().containsKey(id);
        // Log PVCs are observed only once the cluster identity is known.
        boolean logUnseen = !observed.planningInputs().logPvcs().containsKey(id)
                && IdentityResolver.of(observed).isPresent();
        return Stream.of(
                        data.filter(pvc -> has(pvc, labels) ? dataUnseen : restore(pvc, labels)),
                        log.filter(pvc -> has(pvc, labels) ? logUnseen : restore(pvc, labels)))
                .flatMap(Optional::stream)
                .map(pvc -> "PVC " + pvc.getMetadata().getName())
                .toList();
    }

    private Optional<HasMetadata> findPvc(ObservedState observed, String name) {
        String clusterId = observed.ensemble().bootstrappedClusterId();
        return clusterId == null
                ? Optional.empty()
                : find(observed, PersistentVolumeClaim.class, name)
                        .filter(pvc -> clusterId.equals(ObservedStateMapper.annotation(pvc, Labels.CLUSTER_ID)));
    }

    /** An object without the ensemble's label is in no cache. */
    private Optional<HasMetadata> find(ObservedState observed, Class<? extends HasMetadata> kind, String name) {
        return observed.live(HasMetadata.getKind(kind), name)
                .or(() -> Optional.ofNullable(client.resources(kind)
                        .inNamespace(observed.names().namespace())
                        .withName(name)
                        .get()));
    }

    /** A policy that refuses or overrides the labels must not stop the reconciliation. */
    private boolean restore(HasMetadata live, Map<String, String> labels) {
        if (has(live, labels)) {
            return false;
        }
        String name = live.getKind() + " " + live.getMetadata().getNamespace() + "/"
                + live.getMetadata().getName();
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata =
                ApiCalls.metadata(patch).put("uid", live.getMetadata().getUid());
        labels.forEach(metadata.withObjectProperty("labels")::put);
        try {
            boolean restored =
                    has(client.resource(live).patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch.toString()), labels);
            if (restored) {
                LOG.info("Restored the labels of {}", name);
            }
            return restored;
        } catch (KubernetesClientException e) {
            LOG.warn("Failed to restore the labels of {}: {}", name, e.getMessage());
            return false;
        }
    }

    private static boolean has(HasMetadata object, Map<String, String> labels) {
        return object.getMetadata().getLabels().entrySet().containsAll(labels.entrySet());
    }
}
