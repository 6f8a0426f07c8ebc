package dev.quorate.sim.search;

import dev.quorate.sim.search.StateSpace.State;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state that a scenario can reach within its bounds, and checks every step. It searches breadth-first, so no
 * trace to a violation is shorter than the one that it reports.
 */
final class Search {
    /**
     * What a search has found.
     *
     * @param isComplete whether it has tried every step within the bounds
     * @param depth the number of steps to the most distant state
     * @param cutOff the states from which it did not continue, because too many messages were in flight
     * @param milestones for each milestone that was reached, the length of the shortest trace to it
     * @param trace the steps from the start to the violation; empty if there is none, or if it is in the opening
     */
    record Result(
            boolean isComplete,
            int states,
            int memberStates,
            int depth,
            int cutOff,
            Map<Milestone, Integer> milestones,
            @Nullable Violation violation,
            List<String> trace) {}

    private final Bounds bounds;
    private final StateSpace space;
    private final Opening opening;
    private final StateTable visited;
    private final Map<Milestone, Integer> milestones = new EnumMap<>(Milestone.class);
    private int depth;
    private int cutOff;

    private Search(Scenario scenario) {
        bounds = scenario.bounds();
        space = new StateSpace(scenario.setup());
        opening = scenario.start().steps().apply(new Opening(space));
        int[] start = opening.state().cells();
        visited = new StateTable(start.length);
        visited.add(start, StateTable.NO_PARENT);
    }

    /** @param maxStates the search stops incomplete when it has found more states */
    static Result run(Scenario scenario, int maxStates) {
        return new Search(scenario).run(maxStates);
    }

    private Result run(int maxStates) {
        int nextDepthFrom = 1;
        for (int index = 0; index < visited.size(); index++) {
            if (visited.size() > maxStates) {
                return result(false, opening.violation(), List.of());
            }
            if (index == nextDepthFrom) {
                depth++;
                nextDepthFrom = visited.size();
            }
            State state = stateAt(index);
            if (state.messagesInFlight() > bounds.maxInFlight()) {
                cutOff++;
                continue;
            }
            for (Step step : Choices.in(state, bounds)) {
                State next = state.after(step);
                if (next.violation() != null) {
                    return result(false, next.violation(), trace(index, step));
                }
                for (Milestone milestone : next.milestones()) {
                    milestones.putIfAbsent(milestone, depth + 1);
                }
                visited.add(next.cells(), index);
            }
        }
        return result(true, opening.violation(), List.of());
    }

    private Result result(boolean isComplete, @Nullable Violation violation, List<String> trace) {
        return new Result(
                isComplete, visited.size(), space.memberStates(), depth, cutOff, milestones, violation, trace);
    }

    private State stateAt(int index) {
        return space.stateOf(visited.get(index));
    }

    /** The table stores no steps. Each is found again as the one that leads from the parent to its child. */
    private List<String> trace(int lastIndex, Step lastStep) {
        Deque<String> lines = new ArrayDeque<>(List.of(TraceText.of(stateAt(lastIndex), lastStep)));
        for (int index = lastIndex; visited.parent(index) != StateTable.NO_PARENT; index = visited.parent(index)) {
            State parent = stateAt(visited.parent(index));
            int[] child = visited.get(index);
            Step step = Choices.in(parent, bounds).stream()
                    .filter(each -> Arrays.equals(parent.after(each).cells(), child))
                    .findFirst()
                    .orElseThrow();
            lines.addFirst(TraceText.of(parent, step));
        }
        return List.copyOf(lines);
    }
}
