package dev.quorate.operator.reconcile.tenant;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.plan.tenant.TenantGrants;
import dev.quorate.operator.reconcile.EnsembleStates;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.ResourceCache;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.function.Predicate;

/** What {@link TenantReconciler} and {@link TenantRevoker} share: it finds their resources, and wakes them. */
public final class TenantResources {
    final Trigger<EnsembleTenant> tenants = new Trigger<>();
    final Trigger<Ensemble> ensembles = new Trigger<>();
    final EnsembleStates states;
    final WatchedNamespaces namespaces;

    private final KubernetesClient client;

    public TenantResources(KubernetesClient client, WatchedNamespaces namespaces, EnsembleStates states) {
        this.client = client;
        this.namespaces = namespaces;
        this.states = states;
        states.onSharedChange(this::onEnsembleChanged);
    }

    private void onEnsembleChanged(ResourceNames ensemble) {
        revokeSoon(ensemble);
        tenants.cache().stream()
                .flatMap(ResourceCache::list)
                .filter(tenant -> tenant.getSpec() != null && names(tenant, ensemble))
                .forEach(tenant -> tenants.reconcile(ResourceID.fromResource(tenant)));
    }

    void revokeSoon(ResourceNames ensemble) {
        ensembles.reconcile(new ResourceID(ensemble.ensemble(), ensemble.namespace()));
    }

    /** Reads an Ensemble without a cache. It is empty if this operator does not manage one of that name. */
    Optional<Ensemble> liveEnsemble(ResourceNames names) {
        return namespaces.isWatched(names.namespace())
                ? read(Ensemble.class, new ResourceID(names.ensemble(), names.namespace()), ensembles)
                        .filter(ensemble -> !ensemble.isMarkedForDeletion())
                : Optional.empty();
    }

    /**
     * Reads a namespace's labels without a cache, if the grants depend on them.
     *
     * @throws KubernetesClientException if that fails
     */
    TenantGrants withLabels(TenantGrants grants, String namespace) {
        if (!grants.needsLabels(namespace)) {
            return grants;
        }
        Namespace found = client.namespaces().withName(namespace).get();
        return grants.withLabels(
                namespace, found == null ? null : found.getMetadata().getLabels());
    }

    /**
     * Whether no EnsembleTenant of this name uses the ensemble any more. That is unknown, and so false, in a namespace
     * that is not watched: a missing Role must not cut off a running application.
     */
    boolean isGone(TenantName name, ResourceNames ensemble) {
        var id = new ResourceID(name.name(), name.namespace());
        Predicate<EnsembleTenant> uses =
                tenant -> !tenant.isMarkedForDeletion() && (tenant.getSpec() == null || names(tenant, ensemble));
        return namespaces.isWatched(name.namespace())
                && tenants.cache()
                        .filter(cache -> cache.get(id).filter(uses).isEmpty())
                        .isPresent()
                && read(EnsembleTenant.class, id, tenants).filter(uses).isEmpty();
    }

    static boolean names(EnsembleTenant tenant, ResourceNames ensemble) {
        return (ensemble.namespace() + "/" + ensemble.ensemble())
                .equals(tenant.getSpec().ensemble());
    }

    /** Deleting a namespace deletes the operator's Role there. A watch that is already open still reports deletions. */
    private <T extends HasMetadata> Optional<T> read(Class<T> kind, ResourceID id, Trigger<T> watch) {
        try {
            return Optional.ofNullable(client.resources(kind)
                    .inNamespace(id.getNamespace().orElseThrow())
                    .withName(id.getName())
                    .get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            return watch.cache().orElseThrow(() -> e).get(id);
        }
    }
}
