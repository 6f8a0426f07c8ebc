package dev.quorate.sim.search;

import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * One search.
 *
 * @param milestones what some trace must achieve, or the bounds do not reach the feature
 */
record Scenario(String name, Setup setup, Start start, Bounds bounds, Set<Milestone> milestones) {
    /** The state in which a search starts, and the steps that lead to it from a bootstrapped ensemble. */
    record Start(String description, UnaryOperator<Opening> steps) {}

    Scenario withBounds(Bounds other) {
        return new Scenario(name, setup, start, other, milestones);
    }
}
