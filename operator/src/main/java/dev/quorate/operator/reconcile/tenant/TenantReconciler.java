package dev.quorate.operator.reconcile.tenant;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.crds.EnsembleTenantStatus;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.TenantActuator;
import dev.quorate.operator.desired.tenant.TenantName;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.tenant.TenantPlanner;
import dev.quorate.operator.plan.tenant.TenantReason;
import dev.quorate.operator.plan.tenant.TenantState;
import dev.quorate.operator.plan.tenant.TenantStep;
import dev.quorate.operator.plan.tenant.TenantStep.Report;
import dev.quorate.operator.reconcile.EnsembleReconciler;
import dev.quorate.operator.reconcile.Events;
import dev.quorate.operator.reconcile.FaultIsolation;
import dev.quorate.operator.reconcile.StatusWrites;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles an EnsembleTenant: observes it, and performs the next step or writes the status. It runs on a timer as
 * well, because no watch reports the usage or a change of the Secret.
 */
@ControllerConfiguration(
        name = "tenant",
        generationAwareEventProcessing = false,
        triggerReconcilerOnAllEvents = true,
        fieldManager = Actuator.FIELD_MANAGER)
public final class TenantReconciler implements Reconciler<EnsembleTenant> {
    private static final Duration PERIOD = Duration.ofSeconds(30);
    private static final Duration BUSY_PERIOD = Duration.ofSeconds(5);
    private static final Duration STALE_DELAY = Duration.ofMillis(500);
    private static final Duration NEXT_STEP = Duration.ofMillis(10);

    /** An election, or the start of an operator, should not show in the status of every tenant. */
    private static final Duration TOLERATED_SILENCE = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(TenantReconciler.class);

    private final KubernetesClient client;
    private final TenantResources resources;
    private final Events events;
    private final FaultIsolation<EnsembleTenant> faults;
    private final Map<ResourceID, TenantObserver> observers = new ConcurrentHashMap<>();

    /** @param ensembles the reconciler whose error metric this one shares */
    public TenantReconciler(KubernetesClient client, TenantResources resources, EnsembleReconciler ensembles) {
        this.client = client;
        this.resources = resources;
        this.events = new Events(client);
        this.faults = new FaultIsolation<>(
                client, ensembles.metrics(), Map.of("Ready", Condition.Status.False), tenant -> {});
    }

    @Override
    public List<EventSource<?, EnsembleTenant>> prepareEventSources(EventSourceContext<EnsembleTenant> context) {
        return resources.tenants.attach(context);
    }

    @Override
    public UpdateControl<EnsembleTenant> reconcile(EnsembleTenant tenant, Context<EnsembleTenant> context) {
        if (tenant.getSpec() != null && (context.isPrimaryResourceDeleted() || tenant.isMarkedForDeletion())) {
            resources.revokeSoon(TenantName.ensembleOf(tenant.getSpec()));
        }
        if (context.isPrimaryResourceDeleted()) {
            var id = ResourceID.fromResource(tenant);
            observers.remove(id);
            resources.tenants.reconcileSuccessor(id);
            return UpdateControl.noUpdate();
        }
        if (resources.namespaces.hasLostAccess(tenant.getMetadata().getNamespace())) {
            return UpdateControl.<EnsembleTenant>noUpdate().rescheduleAfter(PERIOD); // Its Ensemble reports that.
        }
        return faults.run(
                tenant,
                context,
                () -> UpdateControl.<EnsembleTenant>noUpdate().rescheduleAfter(advance(tenant, context)));
    }

    /** Returns the delay before the next reconciliation. */
    private Duration advance(EnsembleTenant tenant, Context<EnsembleTenant> context) {
        var id = ResourceID.fromResource(tenant);
        TenantObserver observer = observers.get(id);
        if (observer == null || !observer.isOf(tenant)) {
            observer = new TenantObserver(client, resources, tenant);
            observers.put(id, observer);
        }
        TenantObserver.Observed observed = observer.observe(tenant);
        TenantState state = observed.state();
        TenantStep step = TenantPlanner.plan(state, TenantActuator.newPassword());
        if (step instanceof Report report) {
            if (report.reason() == TenantReason.EnsembleUnavailable
                    && wasReadyWith(tenant, observed.ensemble())
                    && observer.silence().compareTo(TOLERATED_SILENCE) < 0) {
                return BUSY_PERIOD;
            }
            write(tenant, state, report, context);
            // The foreign Secret may be that of a predecessor, which the garbage collector is about to delete.
            return switch (report.reason()) {
                case RotatingCredentials, ForeignObject, EnsembleUnavailable -> BUSY_PERIOD;
                default -> PERIOD;
            };
        }
        try {
            if (step instanceof TenantStep.IssuePassword || step instanceof TenantStep.SetTenant) {
                observer.restartOverlap();
            }
            new TenantActuator(client, tenant, observed.ensemble(), observed.members()).perform(step, state);
        } catch (StaleViewException e) {
            LOG.debug("Planning EnsembleTenant {} again: {}", state.name().user(), e.getMessage());
            return STALE_DELAY;
        } catch (StepRefusedException e) {
            write(tenant, state, new Report(TenantReason.Refused, e.problem().message()), context);
            return PERIOD;
        }
        LOG.info(
                "EnsembleTenant {}/{}: {}",
                state.name().namespace(),
                state.name().name(),
                step);
        if (step instanceof TenantStep.SkipDeletion skip) {
            Instant now = now();
            events.warn(
                    tenant,
                    TenantPlanner.status(state, skip.why(), null, now)
                            .conditions()
                            .getFirst(),
                    now);
        }
        return NEXT_STEP;
    }

    private static Optional<Condition> ready(EnsembleTenant tenant) {
        return Stream.ofNullable(tenant.getStatus())
                .flatMap(status -> status.conditions().stream())
                .findFirst();
    }

    /** A recreated Ensemble may have another CA and other passwords, so an earlier Ready says nothing about it. */
    static boolean wasReadyWith(EnsembleTenant tenant, @Nullable Ensemble ensemble) {
        return ensemble != null
                && ready(tenant)
                        .filter(ready -> ready.status() == Condition.Status.True)
                        .filter(ready -> !Instant.parse(ready.lastTransitionTime())
                                .isBefore(Instant.parse(ensemble.getMetadata().getCreationTimestamp())))
                        .isPresent();
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }

    private void write(EnsembleTenant tenant, TenantState state, Report report, Context<EnsembleTenant> context) {
        Instant now = now();
        Report advised = resources.namespaces.areListed() ? TenantPlanner.withFinalizerAdvice(state, report) : report;
        EnsembleTenantStatus status = TenantPlanner.status(state, advised, tenant.getStatus(), now);
        if (status.equals(tenant.getStatus())) {
            return;
        }
        var update = new EnsembleTenant();
        update.setStatus(status);
        if (StatusWrites.apply(tenant, update, context).isEmpty()) {
            return;
        }
        for (Condition condition : transitions(tenant.getStatus(), status)) {
            if (condition.status() == Condition.Status.False
                    || !condition.type().equals("Ready")) {
                events.warn(tenant, condition, now);
            } else {
                events.inform(tenant, condition, now);
            }
        }
    }

    /** Returns the conditions that are new or have another reason. */
    static List<Condition> transitions(@Nullable EnsembleTenantStatus before, EnsembleTenantStatus after) {
        List<Condition> earlier = before == null ? List.of() : before.conditions();
        return after.conditions().stream()
                .filter(condition -> earlier.stream()
                        .noneMatch(old -> old.type().equals(condition.type())
                                && old.reason().equals(condition.reason())))
                .toList();
    }
}
