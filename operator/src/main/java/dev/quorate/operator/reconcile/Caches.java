package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.meta.Labels;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Informer caches of the Pods, PVCs, Services, ConfigMaps, ServiceAccounts and PodDisruptionBudgets that have an
 * ensemble label. Any change triggers a reconciliation of that ensemble. A lookup that misses the cache goes to the API
 * server, because the object may be new or lack the label.
 */
public final class Caches {
    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            Pod.class,
            PersistentVolumeClaim.class,
            Service.class,
            ConfigMap.class,
            ServiceAccount.class,
            PodDisruptionBudget.class);

    /** Bounds the memory that a list needs beyond its cache. An informer without pages would accept a stale first list. */
    public static final long PAGE_SIZE = 200;

    private final KubernetesClient client;
    private final ExitedPods exits;
    private final Map<String, InformerEventSource<? extends HasMetadata, Ensemble>> sources = new TreeMap<>();

    Caches(EventSourceContext<Ensemble> context, ExitedPods exits) {
        this.exits = exits;
        this.client = context.getClient();
        KINDS.forEach(kind -> sources.put(HasMetadata.getKind(kind), source(kind, context)));
    }

    private <T extends HasMetadata> InformerEventSource<T, Ensemble> source(
            Class<T> kind, EventSourceContext<Ensemble> context) {
        return new LeanCache<>(
                InformerEventSourceConfiguration.from(kind, Ensemble.class)
                        .withName(HasMetadata.getKind(kind))
                        .withLabelSelector(Labels.ENSEMBLE)
                        .withInformerListLimit(PAGE_SIZE)
                        .withSecondaryToPrimaryMapper(Caches::ensembleOf)
                        .build(),
                context);
    }

    /**
     * Drops the managed fields, which no decision needs and which take more memory than the rest of an object. An item
     * store cannot do that: the informers of all namespaces would share it, and each list would empty it for the others.
     */
    private final class LeanCache<T extends HasMetadata> extends InformerEventSource<T, Ensemble> {
        LeanCache(InformerEventSourceConfiguration<T> configuration, EventSourceContext<Ensemble> context) {
            super(configuration, context);
        }

        @Override
        public void onAdd(T object) {
            object.getMetadata().setManagedFields(new ArrayList<>());
            trackExit(object);
            super.onAdd(object);
        }

        @Override
        public void onUpdate(T before, T object) {
            object.getMetadata().setManagedFields(new ArrayList<>());
            trackExit(object);
            super.onUpdate(before, object);
        }

        @Override
        public void onBeforeList(String lastVersion) {
            if (resourceType().equals(Pod.class)) {
                exits.onEventsMissed();
            }
            super.onBeforeList(lastVersion);
        }

        private void trackExit(T object) {
            if (object instanceof Pod pod) {
                exits.onEvent(pod);
            }
        }
    }

    private static Set<ResourceID> ensembleOf(HasMetadata object) {
        return Set.of(new ResourceID(
                object.getMetadata().getLabels().get(Labels.ENSEMBLE),
                object.getMetadata().getNamespace()));
    }

    List<EventSource<?, Ensemble>> eventSources() {
        return new ArrayList<>(sources.values());
    }

    /** Returns the cached objects of one kind that have the ensemble's label. */
    <T extends HasMetadata> List<T> all(Class<T> kind, Ensemble ensemble) {
        return source(kind).getSecondaryResources(ensemble).stream()
                .map(kind::cast)
                .toList();
    }

    /** Returns an object of a watched kind from the cache, or else from the API server. */
    <T extends HasMetadata> Optional<T> find(Class<T> kind, String namespace, String name) {
        return source(kind)
                .get(new ResourceID(name, namespace))
                .<T>map(kind::cast)
                .or(() -> Optional.ofNullable(client.resources(kind)
                        .inNamespace(namespace)
                        .withName(name)
                        .get()));
    }

    private InformerEventSource<? extends HasMetadata, Ensemble> source(Class<? extends HasMetadata> kind) {
        var source = sources.get(HasMetadata.getKind(kind));
        if (source == null) {
            throw new IllegalStateException(kind + " is not watched");
        }
        return source;
    }
}
