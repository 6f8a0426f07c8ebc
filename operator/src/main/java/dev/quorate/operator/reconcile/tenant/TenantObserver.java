package dev.quorate.operator.reconcile.tenant;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.operator.act.TenantActuator.Members;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.plan.tenant.TenantGrants;
import dev.quorate.operator.plan.tenant.TenantListing;
import dev.quorate.operator.plan.tenant.TenantState;
import dev.quorate.operator.plan.tenant.TenantState.Served;
import dev.quorate.operator.reconcile.shared.SharedEnsemble.Facts;
import dev.quorate.operator.reconcile.shared.SharedEnsemble.Shared;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the planner's view of one EnsembleTenant. Its timers cover only what this operator has observed, so a restart
 * can only delay the end of a rotation.
 */
final class TenantObserver {
    /** The planner's view, and what a step needs besides. */
    record Observed(
            TenantState state,
            @Nullable Ensemble ensemble,
            @Nullable Members members) {}

    private final KubernetesClient client;
    private final TenantResources resources;
    private final String uid;

    /** It cannot change while the resource exists. */
    private final String namespaceUid;

    private @Nullable Long unusedSinceNanos;
    private long servedAtNanos = System.nanoTime();

    TenantObserver(KubernetesClient client, TenantResources resources, EnsembleTenant tenant) {
        this.client = client;
        this.resources = resources;
        this.uid = tenant.getMetadata().getUid();
        this.namespaceUid = client.namespaces()
                .withName(tenant.getMetadata().getNamespace())
                .require()
                .getMetadata()
                .getUid();
    }

    boolean isOf(EnsembleTenant tenant) {
        return uid.equals(tenant.getMetadata().getUid());
    }

    /**
     * Reads the Ensemble and the Secret after the listing. A change that is based on them is then refused if a
     * revocation has happened in between.
     */
    Observed observe(EnsembleTenant tenant) {
        var name = TenantName.of(tenant.getMetadata());
        ResourceNames names = TenantName.ensembleOf(tenant.getSpec());
        Optional<Shared> shared =
                resources.states.named(names).flatMap(state -> state.shared().get(Instant.now()));
        Members members = shared.filter(known -> known.facts().level() >= TenantState.REQUIRED_LEVEL)
                .flatMap(known -> known.commands().list().map(listed -> new Members(known.commands(), listed)))
                .orElse(null);
        Optional<Ensemble> ensemble = resources.liveEnsemble(names);
        Optional<Served> served = shared.filter(known -> ensemble.filter(live ->
                                live.getMetadata().getUid().equals(known.facts().uid()))
                        .isPresent())
                .flatMap(known -> served(known, members));
        Secret secret = client.secrets()
                .inNamespace(name.namespace())
                .withName(name.secret())
                .get();
        var state = new TenantState(
                tenant.getMetadata(),
                tenant.getSpec(),
                namespaceUid,
                secret == null ? null : new TenantSecret(secret),
                ensemble.map(live -> resources.withLabels(grants(live), name.namespace()))
                        .orElse(null),
                served.orElse(null),
                updateTimers(served, name));
        if (ensemble.isPresent() && state.ownSecret().isPresent()) {
            resources.states.of(ensemble.get()).shared().markShared();
        }
        return new Observed(state, ensemble.orElse(null), members);
    }

    private static Optional<Served> served(Shared shared, @Nullable Members members) {
        Facts facts = shared.facts();
        Optional<TenantListing> listing = facts.level() < TenantState.REQUIRED_LEVEL
                ? Optional.of(new TenantListing(0, new TreeMap<>()))
                : Optional.ofNullable(members).map(known -> known.listed().listing());
        return listing.map(known -> new Served(facts.level(), facts.tls(), facts.caSwitch(), known, shared.problems()));
    }

    private static TenantGrants grants(Ensemble ensemble) {
        if (ensemble.getSpec() == null) {
            throw new IllegalStateException(
                    "Cannot read the spec of Ensemble " + ensemble.getMetadata().getName());
        }
        return TenantGrants.of(ensemble.getSpec().tenants(), ensemble.getMetadata());
    }

    /** Returns for how long the previous password has been unused. */
    private @Nullable Duration updateTimers(Optional<Served> served, TenantName name) {
        long nowNanos = System.nanoTime();
        if (served.map(Served::tls).isPresent()) {
            servedAtNanos = nowNanos;
        }
        if (served.flatMap(known -> known.entry(name))
                .filter(TenantListing.Entry::previousPasswordUnused)
                .isEmpty()) {
            unusedSinceNanos = null;
            return null;
        }
        if (unusedSinceNanos == null) {
            unusedSinceNanos = nowNanos;
        }
        return Duration.ofNanos(nowNanos - unusedSinceNanos);
    }

    /** Must precede every change of the tenant, because it may make another password the previous one. */
    void restartOverlap() {
        unusedSinceNanos = null;
    }

    /** Returns for how long no member has responded, or the CA has been unknown. */
    Duration silence() {
        return Duration.ofNanos(System.nanoTime() - servedAtNanos);
    }
}
