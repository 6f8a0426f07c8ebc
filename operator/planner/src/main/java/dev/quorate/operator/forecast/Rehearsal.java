package dev.quorate.operator.forecast;

import dev.quorate.admin.diagnosis.Tolerance;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.operator.desired.backup.RestoreRecord;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.execute.MetadataPatch;
import dev.quorate.operator.forecast.Forecast.Obstacle;
import dev.quorate.operator.plan.Diagnosis;
import dev.quorate.operator.plan.Planner;
import dev.quorate.operator.plan.objects.Drift;
import dev.quorate.operator.plan.state.ObservedHealth;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.Problem.Severity;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Effect;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.storage.RestoreStaging;
import dev.quorate.operator.plan.storage.VolumeRules;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the planner on a simulated cluster, and records its steps. Where the planner waits for something that will end,
 * such as a pause, the rehearsal records a hold and ends it. What is still wrong in the end is a refusal.
 */
final class Rehearsal {
    /** Several times what the replacement of 99 members takes. */
    private static final int MAX_ROUNDS = 10_000;

    final List<Forecast.Action> steps = new ArrayList<>();
    final List<String> irreversible = new ArrayList<>();
    final Map<Obstacle, Reason> refusals = new LinkedHashMap<>();
    final Set<Obstacle> holds = new LinkedHashSet<>();
    Effect effect = Effect.None;

    @Nullable
    Integer tolerance;

    @Nullable
    Integer finalTolerance;

    boolean unavailable;
    ObservedState observed;

    private final SimulatedCluster cluster;

    /** A larger PVC is no fault, but a change that tries to shrink it has no effect. */
    private final boolean lowersSize;

    /** These rules need Secrets, clients or a rollout. None of them stops a member. */
    private final Set<RuleName> skipped = EnumSet.of(
            RuleName.ISSUE_CERTIFICATE,
            RuleName.ROTATE_CREDENTIALS,
            RuleName.REBALANCE_CLIENTS,
            RuleName.REQUEST_BACKUP);

    private final Set<String> stopped = new TreeSet<>();

    Rehearsal(SimulatedCluster cluster, Ensemble applied) {
        this.cluster = cluster;
        lowersSize =
                VolumeRules.lowersSize(cluster.spec.storage(), applied.getSpec().storage());
        cluster.apply(applied);
        observed = cluster.observe();
    }

    Rehearsal toEnd() {
        return until(() -> false);
    }

    /** Stops at the first step that is more than a live change. */
    Rehearsal toFirstEffect() {
        return until(() -> effect.compareTo(Effect.Live) > 0);
    }

    private Rehearsal until(BooleanSupplier enough) {
        for (int round = 0; !enough.getAsBoolean(); round++) {
            if (round == MAX_ROUNDS) {
                throw new IllegalStateException("The planner does not finish: "
                        + Planner.plan(observed, skipped).rule().label());
            }
            measure();
            Decision decision = Planner.plan(observed, skipped);
            if (decision.step() instanceof Step.Action step) {
                perform(step, decision.rule());
            } else if (heal() || endNextWait() || joinRollout()) {
                observed = cluster.observe();
            } else {
                if (steps.stream().noneMatch(Forecast.Action::held)) {
                    holds.clear();
                }
                Diagnosis.of(observed).forEach(this::conclude);
                VolumeRules.oversized(observed).filter(problem -> lowersSize).ifPresent(this::refuse);
                break;
            }
        }
        return this;
    }

    private void measure() {
        Tolerance now = ObservedHealth.of(observed).tolerance();
        finalTolerance = now == null ? null : now.members();
        if (now != null) {
            tolerance = tolerance == null ? now.members() : Math.min(tolerance, now.members());
        }
    }

    private void perform(Step.Action step, RuleName rule) {
        if (step instanceof Step.ExpandPvc expand && !isAllowed(expand)) {
            refuse(new Problem(Reason.VolumeCannotGrow, expand.refusal("its StorageClass does not allow that")));
            skipped.add(rule);
            return;
        }
        ObservedState before = observed;
        cluster.perform(step);
        observed = cluster.observe();
        if (MemberContacts.leader(before).isPresent()
                && MemberContacts.leader(observed).isEmpty()) {
            unavailable = true;
            tolerance = 0;
        }
        List<String> stops = podsOnlyIn(before, observed);
        stopped.addAll(stops);
        Effect own = step.impact().effect();
        boolean endsRestart = step instanceof Step.StartMembers && stopped.containsAll(podsOnlyIn(observed, before));
        if (own != Effect.None && !endsRestart && !changesOnlyOwners(step, before)) {
            effect = Collections.max(List.of(effect, own));
            String message = StepDescriptions.message(step, observed.names());
            steps.add(new Forecast.Action(step.reason(), message, stops, !holds.isEmpty()));
        }
        if (!step.impact().canBeUndone()) {
            irreversible.add(step.summary());
        }
        if (step instanceof Step.AddLearners add) {
            add.pvcs().forEach(this::awaitStorageClass);
        } else if (step instanceof Step.Bootstrap bootstrap) {
            bootstrap.missing().forEach(this::awaitStorageClass);
        }
    }

    /** A NetworkPolicy gets each new PVC as an owner, which no client notices. */
    private static boolean changesOnlyOwners(Step step, ObservedState before) {
        return step instanceof Step.ApplyObjects apply
                && apply.objects().getFirst() instanceof NetworkPolicy policy
                && before.live(policy)
                        .filter(live -> !Drift.between(
                                policy.edit()
                                        .editMetadata()
                                        .withOwnerReferences(List.of())
                                        .endMetadata()
                                        .build(),
                                live))
                        .isPresent();
    }

    private void refuse(Problem problem) {
        refusals.put(Obstacle.of(problem), problem.reason());
    }

    private static List<String> podsOnlyIn(ObservedState one, ObservedState other) {
        return one.pods().values().stream()
                .filter(pod -> !other.pods().containsKey(pod.id()))
                .map(ObservedPod::name)
                .toList();
    }

    private boolean isAllowed(Step.ExpandPvc expand) {
        var pvc = cluster.objects.require(PersistentVolumeClaim.class, expand.pvc());
        String name = pvc.getSpec().getStorageClassName();
        Map<String, Boolean> classes = cluster.surroundings.expandable();
        return classes == null || (name != null && classes.getOrDefault(name, false));
    }

    /** This is no refusal, because the same pull request may add the class. */
    private void awaitStorageClass(PersistentVolumeClaim pvc) {
        String name = Objects.toString(pvc.getSpec().getStorageClassName(), "");
        Map<String, Boolean> classes = cluster.surroundings.expandable();
        if (classes != null && !name.isEmpty() && !classes.containsKey(name)) {
            holds.add(new Obstacle(
                    Reason.PodTrouble.name(),
                    "StorageClass " + name + " does not exist, so new members need existing volumes of that class"));
        }
    }

    private boolean heal() {
        var down = new TreeSet<>(cluster.members.down);
        observed.pods().values().stream().filter(pod -> !pod.ready()).forEach(pod -> down.add(pod.id()));
        down.retainAll(observed.pods().keySet());
        if (!down.isEmpty()) {
            down.forEach(id -> holds.add(whyDown(id)));
            cluster.heal();
        }
        return !down.isEmpty();
    }

    private Obstacle whyDown(int id) {
        return cluster.reported.stream()
                .filter(problem -> Objects.equals(problem.member(), id))
                .map(Obstacle::of)
                .findFirst()
                .orElse(new Obstacle(
                        Reason.MemberNotReady.name(), observed.names().pod(id) + " is not Ready"));
    }

    private boolean joinRollout() {
        return cluster.joinRollout()
                && holds.add(new Obstacle(
                        "RolloutTurn",
                        "EnsembleRollout " + cluster.spec.rolloutName() + " decides when the members get its image"));
    }

    /** Clients leave last, because a restart that does not wait for them cannot also switch their TLS mode. */
    private boolean endNextWait() {
        return Diagnosis.of(observed).stream()
                .sorted(Comparator.comparing(problem -> problem.reason() == Reason.SwitchingTls))
                .anyMatch(this::endWait);
    }

    /** Returns whether the problem was a wait, which has now ended. */
    private boolean endWait(Problem problem) {
        switch (problem.reason()) {
            case Paused -> cluster.spec = cluster.spec.toBuilder().paused(false).build();
            case MaintenanceWindow ->
                cluster.spec = cluster.spec.toBuilder().maintenance(null).build();
            case UpgradePending -> cluster.now = cluster.now.plusSeconds(cluster.spec.levelSettleSeconds());
            case SwitchingTls -> cluster.annotations().put(TlsAnnotations.DISCONNECT_CLIENTS, "true");
            case Restoring -> runRestoreJob();
            case VolumesGrowing -> {
                if (!refusals.isEmpty()) {
                    return false;
                }
                cluster.objects.all(PersistentVolumeClaim.class).forEach(cluster.objects::bind);
            }
            default -> {
                return false;
            }
        }
        return holds.add(Obstacle.of(problem));
    }

    /** Stands in for the restore Job, and for its record. */
    private void runRestoreJob() {
        var filled = new MetadataPatch().annotate(Labels.RESTORE, null);
        RestoreStaging.request(observed).ifPresent(request -> {
            filled.annotate(Labels.RESTORED_FROM, request.backup().file());
            cluster.annotations()
                    .put(
                            Labels.RESTORE_REQUEST,
                            RestoreRecord.start(request, cluster.now).text());
        });
        observed.pvcs().values().stream()
                .filter(pvc -> pvc.recorded().restore() != null)
                .forEach(pvc -> cluster.objects.patch(PersistentVolumeClaim.class, pvc.name(), filled));
    }

    private void conclude(Problem problem) {
        switch (problem.reason()) {
            case CertificateUnusable -> {} // Its Secret was not read.
            case LevelSettling -> irreversible.add(problem.message());
            case Hibernated -> {
                if (stopped.isEmpty()) {
                    holds.add(Obstacle.of(problem));
                }
            }
            case LeaderNotPreferred -> holds.add(Obstacle.of(problem));
            default -> {
                if (problem.severity() == Severity.BROKEN || problem.severity() == Severity.NEEDS_ACTION) {
                    refuse(problem);
                }
            }
        }
    }
}
