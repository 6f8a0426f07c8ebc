package dev.quorate.operator.reconcile.rollout;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleRolloutStatus;
import dev.quorate.crds.EnsembleRolloutStatus.Entry;
import dev.quorate.crds.EnsembleRolloutStatus.Phase;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.plan.fleet.FleetEnsemble;
import dev.quorate.operator.plan.fleet.RolloutPlanner;
import dev.quorate.operator.plan.fleet.RolloutReason;
import dev.quorate.operator.plan.fleet.RolloutState;
import dev.quorate.operator.reconcile.EnsembleReconciler;
import dev.quorate.operator.reconcile.Events;
import dev.quorate.operator.reconcile.FaultIsolation;
import dev.quorate.operator.reconcile.fleet.Fleet;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.ResourceEventAware;
import io.prometheus.client.CollectorRegistry;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles an EnsembleRollout: plans its next status and stores it. The reconciler of Ensembles does the rest. This
 * one runs on a timer, because most of its decisions are deadlines, and it calls the API server only for a change.
 */
@ControllerConfiguration(name = "rollout", fieldManager = Actuator.FIELD_MANAGER)
public final class RolloutReconciler implements Reconciler<EnsembleRollout> {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** The conditions of a rollout that cannot be reconciled. */
    private static final Map<String, Status> FAILED =
            Map.of("Ready", Status.False, "Reconciling", Status.False, "Stalled", Status.True);

    private static final Logger LOG = LoggerFactory.getLogger(RolloutReconciler.class);

    private final KubernetesClient client;
    private final Fleet fleet;
    private final Events events;
    private final RolloutMetrics metrics;
    private final FaultIsolation<EnsembleRollout> faults;

    /** By the name of the rollout. */
    private final Map<String, Prober> probers = new ConcurrentHashMap<>();

    private final AtomicReference<Instant> watchingSince = new AtomicReference<>(Instant.MAX);

    /** @param ensembles the reconciler whose error metric this one shares */
    public RolloutReconciler(
            KubernetesClient client, Fleet fleet, CollectorRegistry registry, EnsembleReconciler ensembles) {
        this.client = client;
        this.fleet = fleet;
        this.events = new Events(client);
        this.metrics = new RolloutMetrics().register(registry);
        this.faults = new FaultIsolation<>(client, ensembles.metrics(), FAILED, rollout -> {});
    }

    @Override
    public List<EventSource<?, EnsembleRollout>> prepareEventSources(EventSourceContext<EnsembleRollout> context) {
        return List.of(new Deletions());
    }

    @Override
    public UpdateControl<EnsembleRollout> reconcile(EnsembleRollout cached, Context<EnsembleRollout> context) {
        try {
            Optional<EnsembleRollout> stored = fleet.refresh(cached);
            stored.map(EnsembleRollout::getStatus)
                    .ifPresent(status -> metrics.report(cached.getMetadata().getName(), status));
            return stored.map(rollout -> faults.run(rollout, context, () -> reconcileDecoded(rollout)))
                    .orElseGet(UpdateControl::noUpdate);
        } finally {
            if (context.getPrimaryCache().get(ResourceID.fromResource(cached)).isEmpty()) {
                forget(cached); // It was deleted meanwhile.
            }
        }
    }

    private UpdateControl<EnsembleRollout> reconcileDecoded(EnsembleRollout rollout) {
        fleet.ensemblesOf(rollout.getMetadata().getName()).ifPresent(ensembles -> advance(rollout, ensembles));
        return UpdateControl.<EnsembleRollout>noUpdate().rescheduleAfter(PERIOD);
    }

    private void advance(EnsembleRollout rollout, List<Ensemble> ensembles) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        watchingSince.compareAndSet(Instant.MAX, now);
        Prober prober = probers.computeIfAbsent(rollout.getMetadata().getName(), name -> new Prober());
        var seen = new HashMap<String, Fleet.Seen>();
        var fleetEnsembles = new ArrayList<FleetEnsemble>();
        for (Ensemble ensemble : ensembles) {
            ObjectMeta metadata = ensemble.getMetadata();
            Optional<Fleet.Seen> last = fleet.seen(ensemble, now);
            last.ifPresent(known -> seen.put(metadata.getUid(), known));
            fleetEnsembles.add(new FleetEnsemble(
                    metadata.getNamespace(),
                    metadata.getName(),
                    metadata.getUid(),
                    Instant.parse(metadata.getCreationTimestamp()),
                    Objects.requireNonNullElse(metadata.getLabels(), Map.of()),
                    last.filter(Fleet.Seen::hasRun).isPresent(),
                    last.map(Fleet.Seen::observation).orElse(null),
                    prober.latest(metadata.getUid())));
        }
        var state = new RolloutState(
                rollout.getSpec(),
                rollout.getMetadata().getGeneration(),
                rollout.getStatus(),
                fleetEnsembles,
                Objects.requireNonNull(watchingSince.get()),
                now);
        RolloutPlanner.plan(state).ifPresent(status -> {
            prober.probe(status.ensembles(), seen, now);
            if (!status.equals(rollout.getStatus()) && write(rollout, status)) {
                metrics.report(rollout.getMetadata().getName(), status);
                publish(rollout, status, ensembles, now);
            }
        });
    }

    /** The write names the resource version, so a status that was planned from an older spec or status is refused. */
    private boolean write(EnsembleRollout rollout, EnsembleRolloutStatus status) {
        var update = new EnsembleRollout();
        update.setMetadata(new ObjectMetaBuilder(rollout.getMetadata()).build());
        update.setSpec(rollout.getSpec());
        update.setStatus(status);
        try {
            fleet.onWritten(client.resource(update).updateStatus());
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            LOG.debug(
                    "Planning EnsembleRollout {} again after a concurrent update",
                    rollout.getMetadata().getName());
            return false;
        }
    }

    /** A failure is also an Event on the Ensemble, because its owner may not be able to read the rollout. */
    private void publish(EnsembleRollout rollout, EnsembleRolloutStatus status, List<Ensemble> ensembles, Instant now) {
        String name = rollout.getMetadata().getName();
        Optional<EnsembleRolloutStatus> before = Optional.ofNullable(rollout.getStatus());
        var phases = new HashMap<String, Phase>();
        before.ifPresent(old -> old.ensembles().forEach(entry -> phases.put(entry.uid(), entry.phase())));
        Condition ready = status.conditions().getFirst();
        boolean failed = false;
        for (Entry entry : status.ensembles()) {
            if (entry.phase() == phases.get(entry.uid())) {
                continue;
            }
            LOG.info(
                    "EnsembleRollout {}: {} is {} with image {}{}",
                    name,
                    entry.name(),
                    entry.phase(),
                    entry.image(),
                    entry.message() == null ? "" : ": " + entry.message());
            outcome(phases.get(entry.uid()), entry)
                    .ifPresent(message -> events.inform(rollout, entry.phase().name(), message, now));
            if (entry.phase() == Phase.Failed) {
                failed = true;
                String message = "EnsembleRollout " + name + " returns this ensemble to image " + entry.image()
                        + ", because it failed the check " + entry.reason() + ": " + entry.message();
                var condition = new Condition("Updated", Status.False, ready.reason(), message, now.toString(), 0);
                ensembles.stream()
                        .filter(ensemble -> ensemble.getMetadata().getUid().equals(entry.uid()))
                        .forEach(ensemble -> events.warn(ensemble, condition, now));
            }
        }
        boolean changed = before.stream()
                .flatMap(old -> old.conditions().stream())
                .noneMatch(old -> old.reason().equals(ready.reason()));
        if (failed || (changed && ready.reason().equals(RolloutReason.EmptyWave.name()))) {
            events.warn(rollout, ready, now);
        } else if (changed) {
            events.inform(rollout, ready, now);
        }
    }

    /** Says how an ensemble's turn has ended. A failure has its Warning, and joining with the image is no turn. */
    private static Optional<String> outcome(@Nullable Phase before, Entry entry) {
        String subject = entry.name() + " of wave " + entry.wave();
        if (entry.phase() == Phase.Skipped) {
            return Optional.of(subject + " keeps image " + entry.image() + ": " + entry.message());
        }
        if (before == Phase.Soaking && entry.phase() == Phase.Updated) {
            return Optional.of(subject + " has passed the checks with image " + entry.image());
        }
        return before == Phase.RollingBack && entry.phase() == Phase.Updated
                ? Optional.of(subject + " is back on image " + entry.image())
                : Optional.empty();
    }

    private void forget(EnsembleRollout rollout) {
        String name = rollout.getMetadata().getName();
        fleet.onRolloutDeleted(name);
        metrics.forget(name);
        probers.remove(name);
    }

    /** The framework reports a deletion only to event sources, unless the resource has a finalizer. */
    private final class Deletions extends AbstractEventSource<Void, EnsembleRollout>
            implements ResourceEventAware<EnsembleRollout> {
        Deletions() {
            super(Void.class, "deletions");
        }

        @Override
        public Set<Void> getSecondaryResources(EnsembleRollout primary) {
            return Set.of();
        }

        @Override
        public void onResourceDeleted(EnsembleRollout rollout) {
            forget(rollout);
        }
    }
}
