package dev.quorate.operator.plan;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import java.util.Optional;
import java.util.function.Function;

/**
 * One entry in the {@link Planner}'s lists: a named function that may ask for a step, and the circumstances in which
 * the planner evaluates it.
 *
 * @param <I> the input that the rule needs
 * @param name the value of the {@code rule} metric label, which must not change
 * @param isDispensable whether all other rules may continue when this rule's step is refused, because they either do
 *     not depend on it or check its effect themselves
 * @param isIndependent whether the rule depends on no other, so that it runs whichever steps were refused
 * @param runsOnInvalidSpec whether the rule runs, with the last valid spec, while the current spec is invalid
 * @param runsWithoutCredentials whether the rule runs while the credentials Secret is missing or incomplete
 * @param runsInHibernation whether the rule runs during hibernation, because it records something before the members
 *     stop or keeps an object current while they are stopped
 */
record Rule<I>(
        String name,
        Function<I, Optional<? extends Step>> function,
        boolean isDispensable,
        boolean isIndependent,
        boolean runsOnInvalidSpec,
        boolean runsWithoutCredentials,
        boolean runsInHibernation) {
    /** The input of a rule that needs to know the ensemble's identity. */
    record Input(ObservedState observed, DesiredState desired, Membership membership) {}

    /** Returns the step that a rule asks for, or empty if the rule does not apply. */
    @FunctionalInterface
    interface Evaluator {
        Optional<? extends Step> evaluate(ObservedState observed, DesiredState desired, Membership membership);
    }

    /** Creates a rule that needs the ensemble's identity. */
    static Rule<Input> rule(String name, Evaluator evaluator) {
        return new Rule<>(
                name,
                input -> evaluator.evaluate(input.observed(), input.desired(), input.membership()),
                false,
                false,
                false,
                false,
                false);
    }

    /** Creates a rule that needs neither the desired state nor the membership. */
    static Rule<ObservedState> podRule(String name, Function<ObservedState, Optional<? extends Step>> function) {
        return new Rule<>(name, function, false, false, false, false, false);
    }

    Rule<I> dispensable() {
        return new Rule<>(
                name, function, true, isIndependent, runsOnInvalidSpec, runsWithoutCredentials, runsInHibernation);
    }

    Rule<I> independent() {
        return new Rule<>(
                name, function, isDispensable, true, runsOnInvalidSpec, runsWithoutCredentials, runsInHibernation);
    }

    Rule<I> alsoOnInvalidSpec() {
        return new Rule<>(
                name, function, isDispensable, isIndependent, true, runsWithoutCredentials, runsInHibernation);
    }

    Rule<I> alsoWithoutCredentials() {
        return new Rule<>(name, function, isDispensable, isIndependent, runsOnInvalidSpec, true, runsInHibernation);
    }

    Rule<I> alsoInHibernation() {
        return new Rule<>(
                name, function, isDispensable, isIndependent, runsOnInvalidSpec, runsWithoutCredentials, true);
    }

    Optional<Decision> decide(I input) {
        return function.apply(input).map(step -> new Decision(name, step));
    }
}
