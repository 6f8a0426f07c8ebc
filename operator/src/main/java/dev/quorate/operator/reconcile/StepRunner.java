package dev.quorate.operator.reconcile;

import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.ApiFailures;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.Planner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Plans and executes the next step, and chooses the delay until the next reconciliation. A step that the API server
 * refuses blocks only the steps that depend on it: each reconciliation retries it, and then executes an independent
 * step.
 */
final class StepRunner {
    /** The delay while idle. It covers changes that trigger no event. */
    private static final Duration RESYNC = Duration.ofSeconds(30);

    /** The delay after a step that changed something, because more steps may follow. */
    private static final Duration NEXT_STEP = Duration.ofMillis(1);

    /** The delay after a step that was planned from stale state, so that the caches can catch up. */
    private static final Duration STALE = Duration.ofMillis(100);

    /** The delay while waiting for a problem that resolves itself. */
    private static final Duration WAITING = Duration.ofSeconds(1);

    /** The delay after a refusal that may be lifted soon. */
    private static final Duration REFUSED = Duration.ofSeconds(1);

    /** The delay after a step that unexpectedly changed nothing. It prevents a busy loop. */
    private static final Duration NO_EFFECT = Duration.ofSeconds(5);

    /** No change of the members waits for the steps of these rules. */
    private static final Set<RuleName> SIDE_RULES = EnumSet.of(RuleName.GROW_VOLUMES, RuleName.OBJECTS);

    private static final Logger LOG = LoggerFactory.getLogger(StepRunner.class);

    private final Actuator actuator;
    private final OperatorMetrics metrics;

    StepRunner(Actuator actuator, OperatorMetrics metrics) {
        this.actuator = actuator;
        this.metrics = metrics;
    }

    /**
     * The result of a step.
     *
     * @param next the delay until the next reconciliation
     * @param problem why this step, or one before it, was not executed
     * @param failure the exception to throw, so that the reconciliation is retried with back-off
     */
    record Outcome(
            Decision decision,
            Duration next,
            Optional<Problem> problem,
            @Nullable KubernetesClientException failure) {
        static Outcome of(Decision decision, Duration next) {
            return new Outcome(decision, next, Optional.empty(), null);
        }

        static Outcome failed(Decision decision, KubernetesClientException e) {
            String message =
                    ApiFailures.describe(e, "a step (" + decision.step().summary() + ")");
            return new Outcome(decision, RESYNC, Optional.of(new Problem(Problem.Reason.StepFailed, message)), e);
        }

        boolean hasChanged() {
            return next.equals(NEXT_STEP);
        }

        /** Returns whether the step has changed something, and none was refused. */
        boolean hasProgressed() {
            return hasChanged() && problem.isEmpty();
        }

        boolean isIdle() {
            return decision.step() instanceof Step.Wait || decision.step() instanceof Step.Done;
        }

        /** Returns the decision to report. A step that is blocked until a user acts is reported as waiting, unless other work goes on. */
        Decision reported() {
            return problem.filter(refused -> refused.severity() == Problem.Severity.NEEDS_ACTION
                            || refused.reason() == Problem.Reason.InvalidSpec)
                    .filter(refused -> next.equals(RESYNC))
                    .map(refused -> new Decision(decision.rule(), new Step.Wait(refused)))
                    .orElse(decision);
        }

        boolean isRefusal() {
            return failure == null ? isHeld() || hasReason(Problem.Reason.StepFailed) : ClusterApi.isRefusal(failure);
        }

        /** Returns whether nothing but a field that another writer overrides, or the feature level, is held up. */
        boolean isHeld() {
            return hasReason(Problem.Reason.FieldHeld) || hasReason(Problem.Reason.LevelHeld);
        }

        private boolean hasReason(Problem.Reason reason) {
            return problem.filter(refused -> refused.reason() == reason).isPresent();
        }

        /**
         * Combines this outcome with an earlier refusal. If there was nothing else to do, the refusal is the result.
         */
        Outcome afterRefusal(Outcome refused) {
            if (refused.isHeld() || awaitsOtherWorkThan(refused)) {
                return new Outcome(decision, next, problem.or(refused::problem), failure);
            }
            return isIdle() || isRefusal() ? refused : new Outcome(decision, next, refused.problem(), failure);
        }

        private boolean awaitsOtherWorkThan(Outcome refused) {
            return refused.failure == null
                    && SIDE_RULES.contains(refused.decision.rule())
                    && decision.step() instanceof Step.Wait wait
                    && wait.until().resolvesItself()
                    && wait.until().reason() != Problem.Reason.VolumesGrowing;
        }
    }

    /** @param viewCheck see {@link Actuator#perform} */
    Outcome runNext(ObservedState observed, Runnable viewCheck) {
        Outcome last = perform(observed, Planner.plan(observed), viewCheck);
        if (last.decision().step() instanceof Step.DeleteUnboundPvcs deletion
                && !last.isRefusal()
                && !last.next().equals(NEXT_STEP)) {
            startOthers(observed, last.decision().rule(), deletion, viewCheck);
        }
        Outcome first = last;
        var refused = EnumSet.noneOf(RuleName.class);
        while (last.isRefusal() && refused.add(last.decision().rule())) {
            first = first.isHeld() ? last : first; // Report an overridden field only if nothing worse happened.
            last = perform(observed, Planner.plan(observed, refused), viewCheck);
        }
        return refused.isEmpty() ? last : last.afterRefusal(first);
    }

    /** This deletion is the only checked step that precedes the start of lost Pods, which must not wait for the check. */
    private void startOthers(
            ObservedState observed, RuleName skipped, Step.DeleteUnboundPvcs deletion, Runnable viewCheck) {
        Decision next = Planner.plan(observed, EnumSet.of(skipped));
        if (next.step() instanceof Step.StartMembers start) {
            var others = start.starts().stream()
                    .filter(each -> !deletion.uidsByPvc().containsKey(each.pvc()))
                    .toList();
            if (!others.isEmpty()) {
                perform(observed, new Decision(next.rule(), new Step.StartMembers(others)), viewCheck);
            }
        }
    }

    Outcome perform(ObservedState observed, Decision decision, Runnable viewCheck) {
        Step step = decision.step();
        if (step instanceof Step.Wait wait) {
            // No event may announce the end of such a problem.
            boolean soon = wait.until().resolvesItself()
                    || wait.until().reason() == Problem.Reason.ClaimLost
                    || wait.until().reason() == Problem.Reason.ClaimTerminating
                    || observed.pods().values().stream().anyMatch(observed::isBackingOff);
            return Outcome.of(decision, soon ? WAITING : RESYNC);
        }
        if (step instanceof Step.Done) {
            return Outcome.of(decision, RESYNC);
        }
        String ensemble = observed.names().namespace() + "/" + observed.names().ensemble();
        try {
            boolean changed = actuator.perform(step, observed.names(), observed.owner(), viewCheck);
            // Logged afterward, because a step that stale caches repeat is skipped and should not appear twice.
            LOG.atLevel(changed ? Level.INFO : Level.DEBUG)
                    .log(
                            "{}: {} ({})",
                            ensemble,
                            step.summary(),
                            decision.rule().label());
            metrics.onStepExecuted(decision.rule());
            return Outcome.of(decision, changed ? NEXT_STEP : NO_EFFECT);
        } catch (StaleViewException e) {
            LOG.debug("{}: Planning again ({}): {}", ensemble, decision.rule().label(), e.getMessage());
            return Outcome.of(decision, STALE);
        } catch (StepRefusedException e) {
            LOG.info("{}: {}", ensemble, e.getMessage());
            return new Outcome(
                    decision,
                    e.problem().resolvesItself() ? REFUSED : RESYNC,
                    Optional.of(escalate(e.problem(), decision.rule())),
                    null);
        } catch (KubernetesClientException e) {
            return failed(ensemble, decision, e);
        }
    }

    /** Escalates an overridden field to a failed step if other steps depend on the field. */
    private static Problem escalate(Problem problem, RuleName rule) {
        return problem.reason() != Problem.Reason.FieldHeld || Planner.isDispensable(rule)
                ? problem
                : new Problem(
                        Problem.Reason.StepFailed,
                        problem.explanation()
                                .then(
                                        ". Until this is resolved, no member is added, removed or restarted for a spec change"));
    }

    private Outcome failed(String ensemble, Decision decision, KubernetesClientException e) {
        if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
            LOG.debug("{}: Planning again after a concurrent update: {}", ensemble, e.getMessage());
            return Outcome.of(decision, STALE);
        }
        metrics.onStepFailed(decision.rule());
        return Outcome.failed(decision, e);
    }
}
