package dev.quorate.operator.reconcile.tenant;

import dev.quorate.admin.TenantSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.act.TenantActuator;
import dev.quorate.operator.act.TenantCommands;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.plan.tenant.RestoredCredentials;
import dev.quorate.operator.plan.tenant.TenantGrants;
import dev.quorate.operator.plan.tenant.TenantListing;
import dev.quorate.operator.plan.tenant.TenantOwners;
import dev.quorate.operator.plan.tenant.TenantState;
import dev.quorate.operator.reconcile.EnsembleState;
import dev.quorate.operator.reconcile.Events;
import dev.quorate.operator.reconcile.shared.SharedEnsemble;
import dev.quorate.operator.reconcile.shared.SharedEnsemble.Shared;
import dev.quorate.operator.status.StatusReason;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks each tenant of an ensemble whose EnsembleTenant is gone, or whose namespace is no longer allowed. The members
 * then close its sessions, and keep its data. It starts from the ensemble's list of tenants, so it also finds resources
 * that were deleted while no operator ran, and passwords that a restore has brought back. For the same reason it is
 * the one that keeps the two records of {@link TenantOwners} complete, and that names the credentials that stay after a
 * restore.
 */
@ControllerConfiguration(name = "tenant-revoker")
public final class TenantRevoker implements Reconciler<Ensemble> {
    private static final Duration PERIOD = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration NEXT_TENANT = Duration.ofMillis(10);
    private static final Logger LOG = LoggerFactory.getLogger(TenantRevoker.class);

    private final KubernetesClient client;
    private final TenantResources resources;

    public TenantRevoker(KubernetesClient client, TenantResources resources) {
        this.client = client;
        this.resources = resources;
    }

    @Override
    public List<EventSource<?, Ensemble>> prepareEventSources(EventSourceContext<Ensemble> context) {
        return resources.ensembles.attach(context);
    }

    @Override
    public UpdateControl<Ensemble> reconcile(Ensemble ensemble, Context<Ensemble> context) {
        var names = new ResourceNames(
                ensemble.getMetadata().getNamespace(), ensemble.getMetadata().getName());
        Optional<SharedEnsemble> known = resources
                .states
                .find(ensemble)
                .map(EnsembleState::shared)
                .filter(each -> each.wasShared() || each.awaitsRestoreReview());
        if (known.isEmpty()) {
            return UpdateControl.noUpdate();
        }
        Duration next = known.flatMap(each -> each.get(Instant.now()))
                .filter(shared -> shared.facts().level() >= TenantState.REQUIRED_LEVEL)
                .map(shared -> advance(names, known.get(), shared))
                .orElse(PERIOD);
        return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(next);
    }

    /** The resources are read after the listing, so a tenant that has just got its access is never locked. */
    private Duration advance(ResourceNames names, SharedEnsemble state, Shared shared) {
        TenantCommands.Listed listed = shared.commands().list().orElse(null);
        if (listed == null) {
            return RETRY;
        }
        Ensemble live = resources
                .liveEnsemble(names)
                .filter(found ->
                        found.getMetadata().getUid().equals(shared.facts().uid()) && found.getSpec() != null)
                .orElse(null);
        if (live == null) {
            return PERIOD;
        }
        var grants = withLabels(TenantGrants.of(live.getSpec().tenants(), live.getMetadata()), listed.listing());
        try {
            if (state.wasShared()
                    && (lockNext(names, grants, shared, listed) || recordNextOwner(live, grants, shared, listed))) {
                return NEXT_TENANT;
            }
        } catch (StaleViewException e) {
            LOG.debug("Planning the tenants of {} again: {}", names, e.getMessage());
            return RETRY;
        }
        // The members may have been replaced since they were listed.
        if (state.awaitsRestoreReview()
                && state.get(Instant.now())
                        .filter(now -> now.commands().equals(shared.commands()))
                        .isPresent()) {
            RestoredCredentials.message(
                            listed.listing(),
                            namespace -> grants.allows(namespace) && resources.namespaces.isWatched(namespace))
                    .ifPresent(message -> warn(live, StatusReason.CredentialsRestored, message));
            RestoredCredentials.locked(listed.listing())
                    .ifPresent(message -> warn(live, StatusReason.TenantsLocked, message));
            state.finishRestoreReview();
        }
        return PERIOD;
    }

    private void warn(Ensemble ensemble, StatusReason reason, String message) {
        new Events(client).warn(ensemble, reason.name(), message, Instant.now().truncatedTo(ChronoUnit.SECONDS));
    }

    /** A namespace that cannot be read keeps its access, and does not hold up the others. */
    private TenantGrants withLabels(TenantGrants grants, TenantListing listing) {
        List<String> namespaces = listing.tenants().values().stream()
                .filter(entry -> !entry.spec().passwordHashes().isEmpty())
                .flatMap(entry -> TenantName.ofUser(entry.spec().name()).stream())
                .map(TenantName::namespace)
                .distinct()
                .filter(resources.namespaces::isWatched)
                .toList();
        TenantGrants known = grants;
        for (String namespace : namespaces) {
            try {
                known = resources.withLabels(known, namespace);
            } catch (KubernetesClientException e) {
                LOG.warn("Cannot read namespace {}, so its tenants keep their access: {}", namespace, e.getMessage());
            }
        }
        return known;
    }

    private boolean lockNext(ResourceNames names, TenantGrants grants, Shared shared, TenantCommands.Listed listed) {
        TenantSpec revoked = listed.listing().tenants().values().stream()
                .map(TenantListing.Entry::spec)
                .filter(tenant -> grants.resourceOf(tenant)
                        .filter(name -> grants.denies(name.namespace()) || resources.isGone(name, names))
                        .isPresent())
                .findFirst()
                .orElse(null);
        if (revoked == null) {
            return false;
        }
        shared.commands().set(revoked.locked(), listed);
        LOG.info(
                "{}/{}: Revoked the access of tenant {}, because its EnsembleTenant is deleted or not allowed",
                names.namespace(),
                names.ensemble(),
                revoked.name());
        return true;
    }

    private boolean recordNextOwner(Ensemble live, TenantGrants grants, Shared shared, TenantCommands.Listed listed) {
        Map<String, String> annotations = TenantOwners.missingAnnotations(grants, listed.listing());
        if (!annotations.isEmpty()) {
            TenantActuator.annotate(client, live, annotations);
            return true;
        }
        Optional<TenantSpec> marked = TenantOwners.nextToMark(grants, listed.listing());
        marked.ifPresent(tenant -> shared.commands().set(tenant, listed));
        return marked.isPresent();
    }
}
