package dev.quorate.operator.reconcile;

import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.ObservedPod;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out why a node does not start a Pod. The Pod's status only says {@code ContainerCreating}, and the kubelet
 * reports a failed mount or sandbox as an Event.
 */
final class PodWarnings {
    /** Attaching a volume that moves between nodes may fail for a while in a healthy start. */
    private static final long PATIENCE_MS = 60_000;

    /** Listing Events is expensive for the API server. */
    private static final long REUSE_MS = 25_000;

    private static final Set<String> OBSTACLES = Set.of("FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox");
    private static final Logger LOG = LoggerFactory.getLogger(PodWarnings.class);

    private record Lookup(long atMs, Optional<Event> obstacle) {}

    private final Function<ObjectReference, List<Event>> events;
    private final Map<String, Lookup> lookupsByPodUid = new ConcurrentHashMap<>();

    /** @param events lists the Events of an object */
    PodWarnings(Function<ObjectReference, List<Event>> events) {
        this.events = events;
    }

    /** Returns the Pod with the kubelet's warning as its trouble, if that is what keeps it from starting. */
    ObservedPod addTo(ObservedPod pod, String namespace, long nowMs) {
        lookupsByPodUid.values().removeIf(lookup -> nowMs - lookup.atMs() > REUSE_MS);
        if (pod.node() == null
                || pod.started()
                || pod.terminal()
                || pod.terminating()
                || pod.status().unreadyMs() < PATIENCE_MS) {
            return pod;
        }
        Lookup lookup = lookupsByPodUid.get(pod.uid());
        if (lookup == null) {
            lookup = new Lookup(nowMs, obstacle(pod, namespace));
            lookupsByPodUid.put(pod.uid(), lookup);
        }
        return lookup.obstacle()
                .map(event -> pod.withTrouble(Explanation.of("node " + pod.node() + " cannot start the Pod ("
                        + event.getReason() + "): " + event.getMessage())))
                .orElse(pod);
    }

    /** Any later Event, such as the start of an image pull, means that the obstacle is gone. */
    private Optional<Event> obstacle(ObservedPod pod, String namespace) {
        try {
            return events
                    .apply(new ObjectReferenceBuilder()
                            .withNamespace(namespace)
                            .withUid(pod.uid())
                            .build())
                    .stream()
                    .filter(event -> event.getLastTimestamp() != null)
                    .max(Comparator.comparing(Event::getLastTimestamp))
                    .filter(event -> OBSTACLES.contains(String.valueOf(event.getReason())));
        } catch (KubernetesClientException e) {
            LOG.debug("Failed to list the Events of Pod {}/{}", namespace, pod.name(), e);
            return Optional.empty();
        }
    }
}
