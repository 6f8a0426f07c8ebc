package dev.quorate.operator.reconcile;

import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.act.IdentifyingLabels;
import dev.quorate.operator.act.KubernetesApi;
import dev.quorate.operator.act.PlanHintWriter;
import dev.quorate.operator.act.PodReadiness;
import dev.quorate.operator.act.RemovedPvcLabels;
import dev.quorate.operator.act.RoleLabels;
import dev.quorate.operator.client.ApiGuard;
import dev.quorate.operator.client.ReconcileThreads;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.execute.RestoreReporter;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.ViewCheck;
import dev.quorate.operator.plan.pods.RoleLabelPlanner;
import dev.quorate.operator.plan.pods.UnreachableMembers;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.reconcile.StepRunner.Outcome;
import dev.quorate.operator.reconcile.fleet.Fleet;
import dev.quorate.operator.reconcile.fleet.LevelBackups;
import dev.quorate.operator.reconcile.fleet.RolloutFollower;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import dev.quorate.operator.status.Notice;
import dev.quorate.operator.status.Notices;
import dev.quorate.operator.status.ProblemStatuses;
import dev.quorate.operator.status.StalledCondition;
import dev.quorate.operator.status.StatusWriter;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.prometheus.client.CollectorRegistry;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles an Ensemble: observes its state, plans and executes the next step, and writes the status. The next
 * reconciliation follows an event or a delay.
 */
@ControllerConfiguration(
        name = EnsembleReconciler.NAME,
        generationAwareEventProcessing = false,
        fieldManager = Actuator.FIELD_MANAGER)
public final class EnsembleReconciler implements Reconciler<Ensemble>, AutoCloseable {
    /** The name of the controller. */
    public static final String NAME = "ensemble";

    /** The conditions of an Ensemble that cannot be reconciled. Its members may still be serving. */
    private static final Map<String, Status> FAILED = Map.of(
            "Available",
            Status.Unknown,
            "Ready",
            Status.False,
            "Progressing",
            Status.False,
            "Degraded",
            Status.True,
            StalledCondition.TYPE,
            Status.True);

    private static final long LABEL_WAIT_LIMIT_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(EnsembleReconciler.class);

    private final StepRunner steps;
    private final RoleLabels roles;
    private final PlanHintWriter hints;
    private final RemovedPvcLabels removedPvcs;
    private final IdentifyingLabels identifyingLabels;
    private final PodReadiness readiness;
    private final Events events;
    private final OperatorMetrics metrics;
    private final FaultIsolation<Ensemble> faults;
    private final MemberPoller poller;
    private final ExitedPods exits = new ExitedPods();
    private final AdminClients admin = new AdminClients();
    private final KubernetesClient client;
    private final String serverImage;
    private final AccessCheck access;
    private final Fleet fleet;
    private final WatchedNamespaces namespaces;
    private final LevelBackups levelBackups;
    private final EnsembleStates states;
    private @Nullable EnsembleObserver observer;
    private volatile @Nullable String lease;

    /**
     * @param busyPoll how often members are polled while an ensemble is changing
     * @param settledPoll how often they are polled otherwise
     * @param serverImage the image of new ensembles whose spec names none, or empty
     */
    public EnsembleReconciler(
            KubernetesClient client,
            CollectorRegistry registry,
            Duration busyPoll,
            Duration settledPoll,
            String serverImage,
            AccessCheck access,
            Fleet fleet,
            WatchedNamespaces namespaces) {
        this.namespaces = namespaces;
        this.fleet = fleet;
        this.states = new EnsembleStates(client, admin, !namespaces.areListed(), EnsembleReconciler::monotonicMs);
        this.levelBackups = new LevelBackups(client, states::areBackupsAvailable);
        this.access = access;
        this.serverImage = serverImage;
        this.client = client;
        this.hints = new PlanHintWriter(client);
        this.roles = new RoleLabels(client);
        this.removedPvcs = new RemovedPvcLabels(client);
        this.identifyingLabels = new IdentifyingLabels(client);
        this.readiness = new PodReadiness(client, admin);
        this.events = new Events(client);
        this.metrics = new OperatorMetrics(registry);
        metrics.reportActive(() -> ApiGuard.mayAct(client));
        this.steps = new StepRunner(new Actuator(client, admin), metrics);
        registry.register(new EnsembleMetrics(states::metrics, EnsembleReconciler::monotonicMs));
        this.faults = new FaultIsolation<>(
                client,
                metrics,
                FAILED,
                ensemble -> states.named(names(ensemble))
                        .ifPresent(state -> state.metrics().clear()));
        this.poller = new MemberPoller(
                admin,
                EnsembleReconciler::monotonicMs,
                new MemberPoller.Periods(busyPoll, settledPoll),
                states::onDeleted);
    }

    /** Returns threads for this many concurrent reconciliations. Those that wait for a member do not count. */
    public static ExecutorService threads(int count) {
        return new ReconcileThreads(count);
    }

    /** Stops polling members. Stopping the event sources has the same effect. */
    @Override
    public void close() {
        poller.stop();
    }

    /** Names the operator's Lease in each status, so that a reader can tell whether the status is current. */
    public void reportLease(String namespaceAndName) {
        lease = namespaceAndName;
    }

    public OperatorMetrics metrics() {
        return metrics;
    }

    public EnsembleStates states() {
        return states;
    }

    private static ResourceNames names(Ensemble ensemble) {
        return new ResourceNames(
                ensemble.getMetadata().getNamespace(), ensemble.getMetadata().getName());
    }

    private static long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public List<EventSource<?, Ensemble>> prepareEventSources(EventSourceContext<Ensemble> context) {
        var caches = new Caches(context, exits);
        observer = new EnsembleObserver(
                client, caches, poller, EnsembleReconciler::monotonicMs, System::currentTimeMillis, serverImage);
        var sources = new ArrayList<>(caches.eventSources());
        sources.add(poller);
        sources.add(fleet.eventSource(context.getPrimaryCache()));
        return sources;
    }

    @Override
    public UpdateControl<Ensemble> reconcile(Ensemble ensemble, Context<Ensemble> context) {
        return faults.run(ensemble, context, () -> {
            try (var _ = metrics.startReconciliation()) {
                Duration delay = reconcileDecoded(ensemble, states.activate(ensemble), context);
                return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(delay);
            }
        });
    }

    /** Returns the delay until the next reconciliation. */
    private Duration reconcileDecoded(Ensemble ensemble, EnsembleState state, Context<Ensemble> context) {
        var id = ResourceID.fromResource(ensemble);
        boolean polled = poller.hasInitialReports(id);
        var rollout = new RolloutFollower(fleet, ensemble);
        ObservedState observed = observe(ensemble, state, rollout, polled);
        state.admin().update(observed);
        var check = new ViewCheck(
                new KubernetesApi(client, observed.names().namespace()), ensemble, observed, rollout::isCurrent);
        boolean awaitsLabels = awaitsLabels(observed, state);
        Optional<Outcome> recorded = awaitsLabels ? Optional.empty() : recordExits(observed, check);
        if (awaitsLabels || recorded.isPresent() || (!polled && !observed.pods().isEmpty())) {
            poller.setPods(id, observed.pods().values());
            forgetIfDeleted(ensemble, state, context);
            return recorded.map(state.backoff()::next)
                    .map(NextRound::afterCaches)
                    .orElse(awaitsLabels ? NextRound.CACHE_DELAY : NextRound.FIRST_REPORTS_DELAY);
        }

        boolean labeled = writeBesidePlanner(ensemble, observed);
        var published = new ArrayList<Notice>();
        RuntimeException unreported = null;
        try {
            observed = reportRestore(ensemble, observed, published);
        } catch (KubernetesClientException | StaleViewException e) {
            unreported = e; // The members are still repaired, but the status would lack the result.
        }
        Outcome outcome = steps.runNext(observed, check);
        Duration delay = state.backoff().next(outcome);
        Step step = outcome.decision().step();
        state.invalidateAfter(step);
        if (outcome.hasChanged()) {
            Notices.of(observed, step).ifPresent(notice -> events.publish(ensemble, notice, Instant.now()));
        }
        if (unreported instanceof KubernetesClientException e) {
            throw e;
        }
        if (unreported != null
                || (step instanceof Step.Adopt && outcome.problem().isEmpty())) {
            // After an adoption, a status would report an outage, because orphaned members do not count yet.
            forgetIfDeleted(ensemble, state, context);
            return NextRound.afterCaches(delay);
        }

        poller.track(id, observed.pods().values(), isSettled(step));
        EnsembleStatus status = report(ensemble, state, rollout, observed, outcome);
        forgetIfDeleted(ensemble, state, context);
        boolean written;
        try {
            written = update(ensemble, status, published, context);
        } catch (KubernetesClientException e) {
            if (!outcome.hasProgressed()) {
                throw e;
            }
            // An exception would raise the framework's back-off, and delay each further step by up to 10 s.
            LOG.warn(
                    "{}/{}: Failed to write the status after a step: {}",
                    observed.names().namespace(),
                    observed.names().ensemble(),
                    e.getMessage());
            metrics.onReconciliationFailed();
            state.backoff().recheckAfterNext();
            return NextRound.afterCaches(delay);
        }
        if (written) {
            noteOtherLease(ensemble, state.rival());
        }
        if (outcome.failure() != null) {
            throw new ReportedFailureException(outcome.failure());
        }
        var next = NextRound.of(delay, labeled, rollout.isWatched(), hasAgingReport(observed), written);
        if (next.pollAfter() != null) {
            poller.pollAfter(id, next.pollAfter());
        }
        return next.delay();
    }

    /** A plan would take a PVC that is in no cache for a lost one, so a wait that lasts fails the reconciliation. */
    private boolean awaitsLabels(ObservedState observed, EnsembleState state) {
        List<String> outdated = identifyingLabels.restore(observed);
        if (state.timers().labelWaitMs(!outdated.isEmpty(), observed.nowMs()) > LABEL_WAIT_LIMIT_MS) {
            throw new UnreadableObjectException("Its watch has not shown the labels of " + String.join(", ", outdated)
                    + " for " + LABEL_WAIT_LIMIT_MS / 1000
                    + " s. If another controller removes them, stop that controller."
                    + " Otherwise the operator replaces the watch within a minute");
        }
        return !outdated.isEmpty();
    }

    /** Returns an outcome if the observed state is outdated now. A plan from it would report that the old process may run. */
    private Optional<Outcome> recordExits(ObservedState observed, ViewCheck check) {
        return exits.clearNodes(observed)
                .map(step -> steps.perform(observed, new Decision(RuleName.NOTE_NODES, step), check))
                .filter(outcome -> outcome.problem().isEmpty());
    }

    private EnsembleObserver observer() {
        return Objects.requireNonNull(observer, "Event sources are not prepared");
    }

    private ObservedState observe(Ensemble ensemble, EnsembleState state, RolloutFollower rollout, boolean polled) {
        ObservedState found =
                state.optionalObjects().addTo(observer().observe(ensemble, state, rollout, polled), ensemble);
        ObservedState allowed =
                rollout.constrain(found.with(access.ofMembers(ensemble.getSpec(), found)), levelBackups);
        return observer()
                .withCordons(allowed)
                .withUnreadableNamespaces(
                        namespaces.unreadable(ensemble.getSpec().tenants()));
    }

    /** Writes what must not wait for its turn as a step, and returns whether all role labels were written. */
    private boolean writeBesidePlanner(Ensemble ensemble, ObservedState observed) {
        UnreachableMembers.of(observed)
                .ifPresent(suspects -> readiness.withdraw(
                        suspects, observed.names(), Instant.now().truncatedTo(ChronoUnit.SECONDS)));
        removedPvcs.write(observer().cachedPvcs(ensemble), observed.names());
        boolean labeled = roles.write(RoleLabelPlanner.changes(observed), observed.names());
        hints.write(observed);
        return labeled;
    }

    /** Stores what has become of {@code spec.restore}, and adds the Event of each end to {@code published}. */
    private ObservedState reportRestore(Ensemble ensemble, ObservedState observed, List<Notice> published) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        return new RestoreReporter(new KubernetesApi(client, observed.names().namespace()))
                .update(ensemble, observed, now, end -> {
                    published.add(Notices.of(end));
                    events.publish(ensemble, published.getLast(), now);
                });
    }

    /** Passes the outcome on to the rollout, the tenants and the metrics, and returns the new status. */
    private EnsembleStatus report(
            Ensemble ensemble, EnsembleState state, RolloutFollower rollout, ObservedState observed, Outcome outcome) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        EnsembleStatus status = StatusWriter.status(
                observed,
                outcome.reported(),
                outcome.problem(),
                ensemble.getStatus(),
                ensemble.getMetadata().getGeneration(),
                now,
                lease);
        status = state.backups().addTo(status, ensemble, now);
        rollout.report(observed, status, observer().dataPvcs(ensemble, observed.names()), admin, now);
        state.shared().report(ensemble, observed, admin, now);
        state.metrics().report(observed, outcome.decision(), status, outcome.problem(), now);
        return ProblemStatuses.adding(status, state.rival().warning(monotonicMs()));
    }

    /** @param ensemble with the status that has just been overwritten */
    private void noteOtherLease(Ensemble ensemble, RivalOperator rival) {
        String other =
                ensemble.getStatus() == null ? null : ensemble.getStatus().operatorLease();
        long nowMs = monotonicMs();
        if (other != null
                && !other.equals(lease)
                && rival.onOverwritten(other, ensemble.getMetadata().getResourceVersion(), nowMs)) {
            rival.warning(nowMs).ifPresent(problem -> events.publish(ensemble, Notices.of(problem), Instant.now()));
        }
    }

    /**
     * If the Ensemble was deleted during this reconciliation, drops the state that the reconciliation has just
     * recreated.
     */
    private void forgetIfDeleted(Ensemble ensemble, EnsembleState state, Context<Ensemble> context) {
        if (states.find(ensemble).filter(state::equals).isEmpty()) {
            states.drop(state);
        }
        if (context.getPrimaryCache().get(ResourceID.fromResource(ensemble)).isEmpty()) {
            poller.onResourceDeleted(ensemble);
            fleet.onResourceDeleted(ensemble);
        }
    }

    /** Returns whether nothing will change until a user acts or a maintenance window opens. */
    private static boolean isSettled(Step step) {
        return step instanceof Step.Done
                || (step instanceof Step.Wait wait
                        && (wait.until().severity() == Problem.Severity.DEFERRED
                                || wait.until().severity() == Problem.Severity.NEEDS_ACTION));
    }

    /**
     * Returns whether a report was too old for the steps that need recent ones, as is common in a settled ensemble. Such
     * a step may be due, and an unchanged report triggers no reconciliation.
     */
    private static boolean hasAgingReport(ObservedState observed) {
        return observed.pods().keySet().stream()
                .anyMatch(id -> observed.report(id).isPresent() && !observed.hasRecentReport(id));
    }

    /**
     * Writes the status if it has changed.
     *
     * @return false if a concurrent update caused a conflict, so that the write must be retried
     */
    private boolean update(
            Ensemble ensemble, EnsembleStatus status, List<Notice> published, Context<Ensemble> context) {
        EnsembleStatus before = ensemble.getStatus();
        if (status.equals(before)) {
            return true;
        }
        var update = new Ensemble();
        update.setStatus(status);
        try {
            Ensemble stored = StatusWrites.apply(ensemble, update, context).orElse(null);
            if (stored == null) {
                return true;
            }
            if ((isStalled(stored.getStatus()) && !isStalled(status))
                    || (status.problems() == null
                            && ProblemStatuses.of(stored.getStatus()).findAny().isPresent())) {
                faults.replaceReport(stored, status);
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND || e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
                LOG.info(
                        "{}/{}: Status not written, because the Ensemble was deleted or changed concurrently",
                        update.getMetadata().getNamespace(),
                        update.getMetadata().getName());
                return e.getCode() == HttpURLConnection.HTTP_NOT_FOUND;
            }
            throw e;
        }
        Notices.between(before, status, published).forEach(notice -> events.publish(ensemble, notice, Instant.now()));
        return true;
    }

    private static boolean isStalled(@Nullable EnsembleStatus status) {
        return status != null
                && status.conditions().stream().anyMatch(each -> each.type().equals(StalledCondition.TYPE));
    }
}
