package dev.quorate.operator.forecast;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.admin.diagnosis.Problem.Code;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.MemorySettings;
import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.forecast.Forecast.Obstacle;
import dev.quorate.operator.plan.Diagnosis;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Effect;
import dev.quorate.operator.plan.step.StepReason;
import dev.quorate.operator.status.ProblemStatuses;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Forecasts what the operator does once an Ensemble is applied. It reads and writes nothing. */
public final class Forecaster {
    /** These stop the operator now, for causes that a rehearsal cannot see. */
    private static final Set<Enum<?>> BLOCKING = Set.of(
            Code.TreesDiffer,
            Reason.CredentialsIncomplete,
            Reason.ForeignObject,
            Reason.UnknownAdminApi,
            Reason.UpgradeRequired);

    /** With these, the operator still applies the other fields. */
    private static final Set<Reason> PARTIAL = Set.of(Reason.VolumeCannotGrow, Reason.MemoryLimitTooLow);

    private static final Set<StepReason> NEED_STORAGE_CLASS =
            Set.of(StepReason.Bootstrap, StepReason.AddLearners, StepReason.GrowVolume);

    private Forecaster() {}

    /**
     * @param stored null if the Ensemble is new
     * @param applied as the API server would store it
     */
    public static Forecast of(@Nullable Ensemble stored, Ensemble applied, Surroundings surroundings) {
        var cluster = new SimulatedCluster(stored == null ? applied : stored, surroundings);
        ObservedState initial = cluster.observe();
        EnsembleSpec before = initial.spec();
        var existing =
                new LinkedHashSet<>(cluster.reported.stream().map(Obstacle::of).toList());
        var whole = new Rehearsal(cluster, applied);
        cluster.reported.stream()
                .filter(problem -> ProblemStatuses.causes(problem).anyMatch(BLOCKING::contains))
                .map(Obstacle::of)
                .forEach(whole.holds::add);
        whole.toEnd();
        List<Forecast.Field> fields =
                stored == null ? List.of() : new ChangedFields(stored, applied, surroundings).list(whole);
        var changed = new TreeSet<String>();
        fields.stream()
                .filter(field ->
                        field.effect() != Effect.None || whole.observed.pods().isEmpty())
                .forEach(field -> changed.add(field.path().get(1)));
        var notChecked = new ArrayList<String>();
        if (stored == null) {
            new ObjectMapper().valueToTree(applied.getSpec()).fieldNames().forEachRemaining(changed::add);
            notChecked.add("Whether another application has an object with one of these names");
        } else {
            whole.irreversible.addAll(risks(changed, applied.getSpec()));
            if (!whole.refusals.isEmpty()) {
                earlierRefusals(stored, surroundings, fields.isEmpty()).stream()
                        .filter(whole.refusals.keySet()::remove)
                        .forEach(existing::add);
            }
            if (whole.refusals.isEmpty() && lowersMemory(before, whole.observed.spec())) {
                notChecked.add(
                        "Whether the lower memory limit is enough. The operator refuses only one that is certainly too low");
            }
            if (stored.getStatus() == null || stored.getStatus().leader() == null) {
                notChecked.add(
                        "The tree's size, the members' release, which of them vote and the next member id, which only a leader reports");
            }
        }
        changed.forEach(field -> unknown(field).ifPresent(notChecked::add));
        notChecked.addAll(unknowns(whole, surroundings));
        existing.removeAll(whole.holds);
        existing.removeAll(whole.refusals.keySet());
        return new Forecast(
                fields,
                whole.steps,
                whole.tolerance,
                whole.finalTolerance,
                whole.unavailable,
                stored == null ? List.of() : Lockouts.between(stored, applied, initial, whole.observed),
                warnings(stored, applied.getSpec(), whole),
                whole.irreversible,
                List.copyOf(whole.refusals.keySet()),
                List.copyOf(whole.holds),
                List.copyOf(existing),
                notChecked,
                stored == null && whole.refusals.isEmpty() ? Footprint.of(whole.observed) : null);
    }

    private static List<String> warnings(@Nullable Ensemble stored, EnsembleSpec spec, Rehearsal whole) {
        var warnings = new ArrayList<String>();
        if (deletesPvcs(spec) && (stored == null || !deletesPvcs(stored.getSpec()))) {
            warnings.add("With claimPolicy Delete, deleting or pruning the Ensemble also deletes its data");
        }
        if (stored == null && Lockouts.admitsNoClient(spec)) {
            warnings.add(Lockouts.NO_CLIENT);
        }
        if (whole.refusals.isEmpty()) {
            Diagnosis.advice(whole.observed).stream()
                    .filter(advice -> advice.reason() == Reason.SelectorMatchesNoMember)
                    .forEach(advice -> warnings.add(advice.message()));
        }
        return warnings;
    }

    private static boolean deletesPvcs(EnsembleSpec spec) {
        return spec.storage().claimPolicy() == ClaimPolicy.Delete;
    }

    private static boolean lowersMemory(EnsembleSpec before, EnsembleSpec after) {
        return SpecCheck.problems(before).isEmpty()
                && SpecCheck.problems(after).isEmpty()
                && MemorySettings.limitBytes(after) < MemorySettings.limitBytes(before);
    }

    /** A change is not refused for a problem that it neither causes nor waits for. */
    private static List<Obstacle> earlierRefusals(Ensemble stored, Surroundings surroundings, boolean unchanged) {
        return new Rehearsal(new SimulatedCluster(stored, surroundings), stored)
                .toEnd().refusals.entrySet().stream()
                        .filter(refusal -> unchanged || PARTIAL.contains(refusal.getValue()))
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /** Returns what the change allows later, and what cannot be undone then. */
    private static List<String> risks(Set<String> changed, EnsembleSpec spec) {
        var risks = new ArrayList<String>();
        if (changed.contains("image") && spec.rolloutName() == null) {
            risks.add("If the image has a higher feature level, the operator activates it " + spec.levelSettleSeconds()
                    + " s after the update. The previous image cannot run after that");
        }
        if (changed.contains("rolloutName") && spec.rolloutName() != null) {
            risks.add(
                    "If the rollout's image has a higher feature level, the operator activates it once the rollout is complete");
        }
        if (changed.contains("recovery") && !spec.lostMembers().isEmpty()) {
            risks.add(
                    "Without a quorum, the operator gives up spec.recovery.lostMembers, and the writes that only they hold");
        }
        return risks;
    }

    private static Optional<String> unknown(String field) {
        return Optional.ofNullable(
                switch (field) {
                    case "image" ->
                        "Whether the image can be pulled, and supports the spec and the active feature level";
                    case "auth" -> "The Secrets of spec.auth";
                    case "tls" -> "The certificate, and whether the clients are ready for spec.tls";
                    case "backup" ->
                        "Whether the operator may use the backups' destination, and which backups it prunes";
                    case "bootstrap" -> "Whether the backup can be restored";
                    case "tenants" -> "Which EnsembleTenants gain or lose their access";
                    default -> null;
                });
    }

    private static List<String> unknowns(Rehearsal whole, Surroundings surroundings) {
        var unknowns = new ArrayList<String>();
        if (whole.effect.compareTo(Effect.Live) > 0 && whole.effect != Effect.Stop) {
            unknowns.add("Whether nodes, quotas and admission policies allow the new Pods and volumes");
        }
        if (whole.steps.stream().anyMatch(step -> step.reason() == StepReason.GrowVolume)) {
            unknowns.add("Whether the volumes grow while they are mounted. Otherwise each member restarts once");
        }
        if (surroundings.expandable() == null
                && whole.steps.stream().anyMatch(step -> NEED_STORAGE_CLASS.contains(step.reason()))) {
            unknowns.add("The StorageClass, because you may not list StorageClasses");
        }
        if (whole.observed.spec().maintenance() != null
                && whole.effect.compareTo(Effect.Live) > 0
                && MaintenanceWindows.isOpen(whole.observed)) {
            unknowns.add("Whether the maintenance window is still open when you apply the change");
        }
        String rollout = whole.observed.spec().rolloutName();
        if (rollout != null
                && (surroundings.rollouts() == null || !surroundings.rollouts().containsKey(rollout))) {
            unknowns.add(
                    "The image of EnsembleRollout " + rollout + ", which does not exist or which you may not list");
        }
        return unknowns;
    }
}
