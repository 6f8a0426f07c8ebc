package dev.quorate.operator.reconcile.tenant;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.act.StaleViewException;
import dev.quorate.operator.act.TenantCommands;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.tenant.TenantGrants;
import dev.quorate.operator.plan.tenant.TenantListing;
import dev.quorate.operator.plan.tenant.TenantState;
import dev.quorate.operator.reconcile.shared.SharedEnsembles.Shared;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks each tenant of an ensemble whose EnsembleTenant is gone, or whose namespace is no longer allowed. The members
 * then close its sessions, and keep its data. It starts from the ensemble's list of tenants, so it also finds resources
 * that were deleted while no operator ran, and passwords that a restore has brought back.
 */
@ControllerConfiguration(name = "tenant-revoker")
public final class TenantRevoker implements Reconciler<Ensemble> {
    private static final Duration PERIOD = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration NEXT_TENANT = Duration.ofMillis(10);
    private static final Logger LOG = LoggerFactory.getLogger(TenantRevoker.class);

    private final TenantResources resources;

    public TenantRevoker(TenantResources resources) {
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
        if (!resources.shared.wasShared(names)) {
            return UpdateControl.noUpdate();
        }
        Duration next = resources
                .shared
                .get(names, Instant.now())
                .filter(shared -> shared.facts().level() >= TenantState.REQUIRED_LEVEL)
                .map(shared -> lockNext(names, shared))
                .orElse(PERIOD);
        return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(next);
    }

    /** The resources are read after the listing, so a tenant that has just got its access is never locked. */
    private Duration lockNext(ResourceNames names, Shared shared) {
        TenantCommands.Listed listed = shared.commands().list().orElse(null);
        if (listed == null) {
            return RETRY;
        }
        Optional<TenantListing.Entry> revoked = resources
                .liveEnsemble(names)
                .filter(live ->
                        live.getMetadata().getUid().equals(shared.facts().uid()))
                .flatMap(TenantRevoker::grants)
                .flatMap(grants -> listed.listing().tenants().values().stream()
                        .filter(entry -> grants.resourceOf(entry.spec())
                                .filter(name -> !grants.allows(name.namespace()) || resources.isGone(name, names))
                                .isPresent())
                        .findFirst());
        if (revoked.isEmpty()) {
            return PERIOD;
        }
        try {
            shared.commands().set(revoked.get().locked(), listed);
        } catch (StaleViewException e) {
            LOG.debug("Planning the revocation again: {}", e.getMessage());
            return RETRY;
        }
        LOG.info(
                "{}/{}: Revoked the access of tenant {}, because its EnsembleTenant is deleted or not allowed",
                names.namespace(),
                names.ensemble(),
                revoked.get().spec().name());
        return NEXT_TENANT;
    }

    private static Optional<TenantGrants> grants(Ensemble ensemble) {
        return Optional.ofNullable(ensemble.getSpec())
                .map(spec -> TenantGrants.of(spec.tenants(), ensemble.getMetadata()));
    }
}
