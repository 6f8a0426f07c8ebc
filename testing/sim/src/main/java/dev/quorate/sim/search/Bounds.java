package dev.quorate.sim.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The limits of one search.
 *
 * @param budgets how often a trace may take each kind of step; never if it is absent
 * @param faulty the members that faults and the passing of time can hit; all if it is empty
 * @param maxInFlight a state with more messages in flight is checked, but the search does not continue from it
 */
record Bounds(Map<Budget, Integer> budgets, List<Integer> faulty, int maxInFlight) {
    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final String IN_FLIGHT = "in-flight";

    /** Allows only the steps that have no budget. */
    static final Bounds NO_BUDGET = new Bounds(Map.of(), List.of(), UNLIMITED);

    /** Reads bounds such as {@code writes=2 crashes=1 in-flight=6}. */
    static Bounds of(String text) {
        Bounds bounds = NO_BUDGET;
        for (String bound : text.split(" ", -1)) {
            bounds = bounds.with(bound);
        }
        return bounds;
    }

    /** @throws IllegalArgumentException if the text is not a known name, "=" and a number within its range */
    Bounds with(String bound) {
        String[] parts = bound.split("=", 2);
        if (parts.length < 2 || !parts[1].matches("\\d{1,9}")) {
            throw new IllegalArgumentException("The bound '" + bound + "' is not of the form NAME=NUMBER");
        }
        int limit = Integer.parseInt(parts[1]);
        if (parts[0].equals(IN_FLIGHT)) {
            return new Bounds(budgets, faulty, limit);
        }
        Budget budget = budget(parts[0]);
        if (limit > Budget.MAX) {
            throw new IllegalArgumentException("The bound '" + bound + "' exceeds " + Budget.MAX);
        }
        Map<Budget, Integer> changed = new EnumMap<>(Budget.class);
        changed.putAll(budgets);
        changed.put(budget, limit);
        return new Bounds(changed, faulty, maxInFlight);
    }

    private static Budget budget(String flag) {
        for (Budget budget : Budget.values()) {
            if (budget.flag().equals(flag)) {
                return budget;
            }
        }
        throw new IllegalArgumentException("Unknown bound '" + flag + "'. Valid names: "
                + Arrays.stream(Budget.values()).map(Budget::flag).collect(Collectors.joining(", ")) + ", "
                + IN_FLIGHT);
    }

    Bounds withFaulty(List<Integer> members) {
        return new Bounds(budgets, members, maxInFlight);
    }

    /** Whether a trace that has spent these counts may take another such step on this member. */
    boolean allows(Budget budget, int spent, int member) {
        return budget.spentIn(spent) < budgets.getOrDefault(budget, 0)
                && (!budget.isFault() || faulty.isEmpty() || faulty.contains(member));
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        budgets.forEach((budget, limit) -> words.add(budget.flag() + "=" + limit));
        if (maxInFlight != UNLIMITED) {
            words.add(IN_FLIGHT + "=" + maxInFlight);
        }
        return (words.isEmpty() ? "no budgets" : String.join(" ", words))
                + (faulty.isEmpty() ? "" : ", faults on " + faulty);
    }
}
