package dev.quorate.operator.reconcile.fleet;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.act.AdminClients;
import dev.quorate.operator.desired.ImagePin;
import dev.quorate.operator.plan.Planner;
import dev.quorate.operator.plan.fleet.Assignment;
import dev.quorate.operator.plan.fleet.Observations;
import dev.quorate.operator.plan.state.LevelHold;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies a rollout to the reconciliation of one Ensemble: it chooses the image, holds the feature level, and reports
 * back. It changes nothing for an Ensemble without {@code spec.rolloutName}.
 */
public final class RolloutFollower {
    private final Fleet fleet;
    private final Ensemble ensemble;
    private final @Nullable String rollout;

    /** Read once, so that the whole reconciliation follows one version of the rollout. */
    private final Optional<Assignment> assignment;

    public RolloutFollower(Fleet fleet, Ensemble ensemble) {
        this.fleet = fleet;
        this.ensemble = ensemble;
        this.rollout = ensemble.getSpec().rolloutName();
        this.assignment = rollout == null ? Optional.empty() : fleet.assignment(rollout, ensemble);
    }

    /** Returns the spec with its image. It never falls back on the operator's default for an Ensemble with a rollout. */
    public EnsembleSpec withImage(List<PersistentVolumeClaim> pvcs, String defaultImage) {
        EnsembleSpec spec = ensemble.getSpec();
        return assignment
                .map(each -> each.withImage(spec, pvcs))
                .orElseGet(() -> ImagePin.apply(spec, pvcs, rollout == null ? defaultImage : ""));
    }

    /** Returns whether an uncached read of the rollout gives this Ensemble the same image, with the same urgency. */
    public boolean isCurrent() {
        return rollout == null
                || assignment.isEmpty()
                || fleet.liveAssignment(rollout, ensemble)
                        .filter(stored ->
                                Objects.equals(stored.image(), assignment.get().image())
                                        && stored.urgent() == assignment.get().urgent())
                        .isPresent();
    }

    /** Returns the state that the planner is to see. */
    public ObservedState constrain(ObservedState observed, LevelBackups backups) {
        if (rollout == null) {
            return observed;
        }
        if (assignment.isEmpty()) {
            return observed.holdingLevel(
                    new LevelHold(new Problem(Problem.Reason.RolloutNotFound, fleet.describeMissing(rollout)), null));
        }
        ObservedState applied = assignment.get().applyTo(observed);
        return levelHold(rollout, applied, backups).map(applied::holdingLevel).orElse(applied);
    }

    /** A raise cannot be undone, so it is checked against an uncached read. */
    private Optional<LevelHold> levelHold(String name, ObservedState observed, LevelBackups backups) {
        Predicate<Assignment> allowsRaise = each -> observed.spec().image().equals(each.levelImage());
        Optional<LevelHold> held = Optional.of(LevelHold.because("The feature level stays until EnsembleRollout " + name
                + " has updated this ensemble, is complete and is not paused"));
        if (assignment.filter(allowsRaise).isEmpty()) {
            return held;
        }
        Optional<Integer> level = Planner.dueLevel(observed);
        if (level.isEmpty()) {
            return Optional.empty();
        }
        Optional<Assignment> live = fleet.liveAssignment(name, ensemble).filter(allowsRaise);
        return live.isEmpty()
                ? held
                : live.map(Assignment::backupKey)
                        .filter(key -> observed.spec().backup() != null)
                        .flatMap(key -> backups.hold(observed, level.get(), key));
    }

    /** Hands the result of the reconciliation to the rollout. */
    public void report(
            ObservedState observed,
            EnsembleStatus status,
            List<PersistentVolumeClaim> pvcs,
            AdminClients admin,
            Instant now) {
        if (rollout == null) {
            fleet.onResourceDeleted(ensemble); // An observation from before it left must not count when it returns.
            return;
        }
        var members = new TreeMap<String, AdminClients.Endpoint>();
        for (ObservedPod pod : observed.pods().values()) {
            if (pod.ours() && pod.status().ip() != null) {
                members.put(pod.name(), admin.of(pod.uid(), pod.status().ip()));
            }
        }
        boolean hasRun = !ImagePin.apply(ensemble.getSpec(), pvcs, "").image().isEmpty();
        fleet.record(
                ensemble, new Fleet.Seen(Observations.of(observed, ensemble.getSpec(), status, now), hasRun, members));
    }

    /** Whether the rollout waits for this ensemble's observations, so that it should be reconciled often. */
    public boolean isWatched() {
        return assignment.filter(Assignment::watched).isPresent();
    }
}
