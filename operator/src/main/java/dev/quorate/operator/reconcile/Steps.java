package dev.quorate.operator.reconcile;

import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.act.StaleViewException;
import dev.quorate.operator.act.StepRefusedException;
import dev.quorate.operator.plan.Planner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the next step. One that the API server refuses holds up only what relies on it: it is tried again in every
 * round, and another one is taken beside it.
 */
final class Steps {
    /** Nothing may have told of a change. */
    private static final Duration RESYNC = Duration.ofSeconds(30);

    /** The step changed something: there may be more to do. */
    private static final Duration NEXT_STEP = Duration.ofMillis(1);

    /** The step was decided on old news: the caches catch up in a moment. */
    private static final Duration STALE = Duration.ofMillis(100);

    /** Nothing is to be done now, but soon. */
    private static final Duration PASSING = Duration.ofSeconds(1);

    /** Somebody refused the step, who may allow it in a moment. */
    private static final Duration REFUSED = Duration.ofSeconds(1);

    /** The step changed nothing although it should have: do not spin. */
    private static final Duration NO_EFFECT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(Steps.class);

    private final Actuator actuator;
    private final OperatorMetrics metrics;

    Steps(Actuator actuator, OperatorMetrics metrics) {
        this.actuator = actuator;
        this.metrics = metrics;
    }

    /**
     * What came of a step.
     *
     * @param problem why it, or one before it, was not done
     * @param failure to be thrown, so that the round is tried again, later and later
     */
    record Outcome(Decision decision, Duration next, Optional<Problem> problem,
            @Nullable KubernetesClientException failure) {
        static Outcome of(Decision decision, Duration next) {
            return new Outcome(decision, next, Optional.empty(), null);
        }

        static Outcome failed(Decision decision, KubernetesClientException e) {
            String why = e.getStatus() == null || e.getStatus().getMessage() == null
                    ? e.getMessage()
                    : e.getStatus().getMessage();
            return new Outcome(decision, RESYNC,
                    Optional.of(new Problem(Problem.Reason.StepFailed,
                            "The API server refused a step (" + decision.step().summary() + "): " + why)),
                    e);
        }

        /** What waits for a human is no progress. */
        Decision reported() {
            return problem.filter(refused -> refused.severity() == Problem.Severity.NEEDS_ACTION
                    || refused.reason() == Problem.Reason.InvalidSpec)
                    .map(refused -> new Decision(decision.rule(), new Step.Wait(refused))).orElse(decision);
        }

        boolean isRefusal() {
            return failure == null ? isHeld() || is(Problem.Reason.StepFailed) : Actuator.isRefusal(failure);
        }

        /** Whether somebody else holds a field that nothing relies on. */
        boolean isHeld() {
            return is(Problem.Reason.FieldHeld);
        }

        private boolean is(Problem.Reason reason) {
            return problem.filter(refused -> refused.reason() == reason).isPresent();
        }

        /** The same after a step that was refused: where there was nothing else to do, that is all there is to say. */
        Outcome beside(Outcome refused) {
            if (refused.isHeld()) {
                return new Outcome(decision, next, problem.or(refused::problem), failure);
            }
            boolean rests = decision.step() instanceof Step.Wait || decision.step() instanceof Step.Done;
            return rests || isRefusal() ? refused : new Outcome(decision, next, refused.problem(), failure);
        }
    }

    Outcome next(ObservedState seen) {
        Outcome last = perform(seen, Planner.plan(seen));
        Outcome first = last;
        var refused = new TreeSet<String>();
        while (last.isRefusal() && refused.add(last.decision().rule())) {
            first = first.isHeld() ? last : first; // a field is named where nothing worse is to be said
            last = perform(seen, Planner.plan(seen, refused));
        }
        return refused.isEmpty() ? last : last.beside(first);
    }

    private Outcome perform(ObservedState seen, Decision decision) {
        Step step = decision.step();
        if (step instanceof Step.Wait wait) {
            boolean soon = passes(wait.until()) || seen.pods().values().stream().anyMatch(seen::isBackingOff);
            return Outcome.of(decision, soon ? PASSING : RESYNC);
        }
        if (step instanceof Step.Done) {
            return Outcome.of(decision, RESYNC);
        }
        String ensemble = seen.names().namespace() + "/" + seen.names().ensemble();
        LOG.info("{}: {} ({})", ensemble, step.summary(), decision.rule());
        try {
            boolean changed = actuator.perform(step, seen.names(), seen.owner());
            metrics.performed(decision.rule());
            return Outcome.of(decision, changed ? NEXT_STEP : NO_EFFECT);
        } catch (StaleViewException e) {
            LOG.info("{}: not done, {}", ensemble, e.getMessage());
            return Outcome.of(decision, STALE);
        } catch (StepRefusedException e) {
            LOG.info("{}: {}", ensemble, e.getMessage());
            return new Outcome(decision, passes(e.problem()) ? REFUSED : RESYNC,
                    Optional.of(weighed(e.problem(), decision.rule())), null);
        } catch (KubernetesClientException e) {
            return failed(ensemble, decision, e);
        }
    }

    /** A field that somebody else holds matters where other steps rely on it. */
    private static Problem weighed(Problem problem, String rule) {
        return problem.reason() != Problem.Reason.FieldHeld || Planner.isDispensable(rule)
                ? problem
                : new Problem(Problem.Reason.StepFailed, problem.message() + ". Until that ends no member is added, "
                        + "removed or restarted for a change");
    }

    private Outcome failed(String ensemble, Decision decision, KubernetesClientException e) {
        if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
            LOG.info("{}: changed meanwhile, {}", ensemble, e.getMessage());
            return Outcome.of(decision, STALE);
        }
        metrics.failed(decision.rule());
        return Outcome.failed(decision, e);
    }

    /** What gets better by itself is looked at again soon: time alone may be what it waits for. */
    private static boolean passes(Problem until) {
        return switch (until.severity()) {
            case TRANSIENT, PLANNED -> true;
            case BROKEN, NEEDS_ACTION, DEFERRED -> false;
        };
    }
}
