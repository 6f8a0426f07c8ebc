package dev.quorate.e2e.rig;

import java.util.ArrayList;
import java.util.List;

/** Counts the runs of one scenario in which each product was the worse one. Both can be in the same run. */
final class Tally {
    enum Verdict {
        OPEN,
        PASSED,
        WORSE
    }

    private final Reference reference;
    private final int confirmingRuns;
    private final List<List<Finding>> ours = new ArrayList<>();
    private final List<List<Finding>> theirs = new ArrayList<>();

    /** @param confirmingRuns Quorate fails if it is worse in this many runs, plus as many for each of the reference's */
    Tally(Reference reference, int confirmingRuns) {
        this.reference = reference;
        this.confirmingRuns = confirmingRuns;
    }

    void add(List<Finding> againstQuorate, List<Finding> againstReference) {
        ours.add(againstQuorate);
        theirs.add(againstReference);
    }

    int runs() {
        return ours.size();
    }

    /** With three confirming runs: two clean runs pass, the same finding in five fails, and otherwise seven decide. */
    Verdict verdict() {
        if (oursWorse() == 0) {
            return runs() >= Math.max(1, confirmingRuns - 1) ? Verdict.PASSED : Verdict.OPEN;
        }
        if (ours.getFirst().stream().anyMatch(finding -> isInAll(ours, finding))) {
            return runs() >= 2 * confirmingRuns - 1 ? Verdict.WORSE : Verdict.OPEN;
        }
        int remainingRuns = 3 * confirmingRuns - 2 - runs();
        if (oursWorse() + remainingRuns < confirmingRuns * (1 + theirsWorse())) {
            return Verdict.PASSED;
        }
        return remainingRuns == 0 ? Verdict.WORSE : Verdict.OPEN;
    }

    private long oursWorse() {
        return ours.stream().filter(run -> !run.isEmpty()).count();
    }

    private long theirsWorse() {
        return theirs.stream()
                .filter(run -> run.stream().anyMatch(this::suggestsChance))
                .count();
    }

    /** What the reference does in every run is its weakness, and says nothing about chance. */
    private boolean suggestsChance(Finding finding) {
        return !isInAll(theirs, finding)
                && ours.stream().flatMap(List::stream).anyMatch(own -> reference.offsets(finding, own));
    }

    private static boolean isInAll(List<List<Finding>> runs, Finding finding) {
        return runs.stream().allMatch(run -> run.contains(finding));
    }

    @Override
    public String toString() {
        String text = "Quorate was worse in " + oursWorse() + " of " + runs() + " runs";
        return oursWorse() == 0
                ? text
                : text + ", and the other in " + theirsWorse() + ": "
                        + ours.stream().flatMap(List::stream).distinct().toList();
    }
}
