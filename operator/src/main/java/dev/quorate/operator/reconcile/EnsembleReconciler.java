package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.MemberClient;
import dev.quorate.operator.act.RoleLabels;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.plan.RoleLabelPlanner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.reconcile.Steps.Outcome;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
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
import io.prometheus.client.Histogram;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One round: observe, plan, act, report. Then it waits for the next event, or looks again by itself after a while. */
@ControllerConfiguration(name = EnsembleReconciler.NAME, generationAwareEventProcessing = false,
        fieldManager = Actuator.FIELD_MANAGER)
public final class EnsembleReconciler implements Reconciler<Ensemble>, AutoCloseable {
    /** The name of the controller. */
    public static final String NAME = "ensemble";

    /** The caches catch up in a moment. */
    private static final Duration STALE = Duration.ofMillis(100);

    /** Nothing is to be done now, but soon. */
    private static final Duration SOON = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(EnsembleReconciler.class);

    private final Steps steps;
    private final RoleLabels roles;
    private final Events events;
    private final OperatorMetrics metrics;
    private final EnsembleMetrics ensembles;
    private final MemberReports answers;
    private final MemberStateTimers spells = new MemberStateTimers();
    private final Secrets secrets;
    private final KubernetesClient client;
    private @Nullable Observation observation;

    /**
     * @param busyPoll how often members are asked while something is going on
     * @param settledPoll how often they are asked otherwise
     */
    public EnsembleReconciler(KubernetesClient client, CollectorRegistry registry, Duration busyPoll,
            Duration settledPoll) {
        this.client = client;
        this.secrets = new Secrets((namespace, name) -> Optional.ofNullable(
                client.secrets().inNamespace(namespace).withName(name).get()), EnsembleReconciler::monotonicMs);
        var admin = new MemberClient();
        this.roles = new RoleLabels(client);
        this.events = new Events(client);
        this.metrics = new OperatorMetrics(registry);
        this.steps = new Steps(new Actuator(client, admin), metrics);
        this.ensembles = new EnsembleMetrics(EnsembleReconciler::monotonicMs).register(registry);
        this.answers = new MemberReports(admin, EnsembleReconciler::monotonicMs,
                new MemberReports.Pace(busyPoll, settledPoll),
                this::forget);
    }

    /** Ends what asks members. It needs no call where the event sources are stopped. */
    @Override
    public void close() {
        answers.stop();
    }

    private void forget(Ensemble ensemble) {
        ensembles.forget(names(ensemble));
        spells.forget(ResourceID.fromResource(ensemble));
        secrets.forget(ResourceID.fromResource(ensemble));
    }

    private static ResourceNames names(Ensemble ensemble) {
        return new ResourceNames(ensemble.getMetadata().getNamespace(), ensemble.getMetadata().getName());
    }

    private static long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public List<EventSource<?, Ensemble>> prepareEventSources(EventSourceContext<Ensemble> context) {
        var caches = new Caches(context);
        observation = new Observation(client, caches, secrets, answers, spells, EnsembleReconciler::monotonicMs,
                System::currentTimeMillis);
        var sources = new ArrayList<>(caches.eventSources());
        sources.add(answers);
        return sources;
    }

    @Override
    public UpdateControl<Ensemble> reconcile(Ensemble ensemble, Context<Ensemble> context) {
        Histogram.Timer round = metrics.startRound();
        try {
            var id = ResourceID.fromResource(ensemble);
            ObservedState seen = Objects.requireNonNull(observation, "event sources come first").of(ensemble);
            if (!answers.isAcquainted(id, seen.pods().values())) {
                forgetWhatIsGone(ensemble, context);
                return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(STALE);
            }
            boolean labelled = roles.write(RoleLabelPlanner.changes(seen), seen.names());
            Outcome outcome = steps.next(seen);
            Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            EnsembleStatus status = StatusWriter.status(seen, outcome.reported(), outcome.problem(),
                    ensemble.getStatus(), ensemble.getMetadata().getGeneration(), now);
            answers.follow(id, seen.pods().values(), isAtRest(outcome.decision().step()));
            ensembles.report(seen, outcome.decision(), status, outcome.problem(), now);
            forgetWhatIsGone(ensemble, context);
            boolean reported = report(ensemble, status, context);
            if (outcome.failure() != null) {
                throw outcome.failure();
            }
            Duration next = labelled ? outcome.next() : soonest(outcome.next(), SOON);
            return UpdateControl.<Ensemble>noUpdate().rescheduleAfter(reported ? next : soonest(next, STALE));
        } catch (RuntimeException e) {
            metrics.roundFailed();
            throw e;
        } finally {
            round.observeDuration();
        }
    }

    /** An Ensemble may be deleted in the middle of a round, which then would have it followed again. */
    private void forgetWhatIsGone(Ensemble ensemble, Context<Ensemble> context) {
        if (context.getPrimaryCache().get(ResourceID.fromResource(ensemble)).isEmpty()) {
            answers.onResourceDeleted(ensemble);
        }
    }

    /** Nothing changes until somebody does something, or a window opens. */
    private static boolean isAtRest(Step step) {
        return step instanceof Step.Done || (step instanceof Step.Wait wait
                && (wait.until().severity() == Problem.Severity.DEFERRED
                        || wait.until().severity() == Problem.Severity.NEEDS_ACTION));
    }

    private static Duration soonest(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /**
     * An unchanged status is not written.
     *
     * @return false where somebody else wrote at the same time, and it has to be tried again
     */
    private boolean report(Ensemble ensemble, EnsembleStatus status, Context<Ensemble> context) {
        EnsembleStatus before = ensemble.getStatus();
        if (status.equals(before)) {
            return true;
        }
        var report = new Ensemble();
        // With the uid a status can't land on an Ensemble that was made again meanwhile.
        report.setMetadata(new ObjectMetaBuilder().withName(ensemble.getMetadata().getName())
                .withNamespace(ensemble.getMetadata().getNamespace()).withUid(ensemble.getMetadata().getUid()).build());
        report.setStatus(status);
        try {
            context.resourceOperations().serverSideApplyPrimaryStatus(report);
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND || e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
                LOG.info("{}/{} is gone or was changed meanwhile, nothing is reported",
                        report.getMetadata().getNamespace(), report.getMetadata().getName());
                return e.getCode() == HttpURLConnection.HTTP_NOT_FOUND;
            }
            throw e;
        }
        events.transitions(ensemble, before, status, Instant.now());
        return true;
    }
}
